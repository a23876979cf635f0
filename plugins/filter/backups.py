"""Filters for the roles backup and recovery. Keep imports light: every task that uses a filter loads this file."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import results_of
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import backup_verdict
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.keys import backup_recipients

DOCUMENTATION = """
name: backups
short_description: Internal. Evaluate the results of a backup or a recovery
description:
  - Internal to this collection. It can change in any release.
"""

Result = Mapping[str, Any]


def judge_backup(hosts: Iterable[HostVars], sender: str, request: Result | None) -> backup_verdict.Verdict:
    """Return the verdict on a backup, from the variables of the hosts of the play that store backups."""
    return backup_verdict.verdict(results_of(hosts, "backup_status"), sender=sender, request=request)


def backup_sender(nodes: Iterable[HostVars]) -> str:
    """Return the first of the nodes that can take a backup; empty if there is none."""
    return backup_verdict.first_sender(results_of(nodes, "__backup_deployed"))


def recipient_warnings(read: Result, node: str, operators: Iterable[Mapping[str, str]] | None) -> list[str]:
    """Return a warning if a node's recipients are outdated. `read` is the result of reading its backup settings."""
    key_files = {each["name"]: each["pgp_key_file"] for each in operators or ()}
    return backup_recipients.warnings(node, read, key_files)


class FilterModule:
    """Filters for backups and recovery."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "awaits_verification": backup_verdict.awaits_verification,
            "backup_attempt": backup_verdict.backup_attempt,
            "backup_sender": backup_sender,
            "judge_backup": judge_backup,
            "recipient_warnings": recipient_warnings,
        }
