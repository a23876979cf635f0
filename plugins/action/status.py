"""Combine the results of the tasks of show_status.yml."""

import json
import time
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.filter.hosts import with_report
from ansible_collections.egi.secrets.plugins.module_utils.health import mutes
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import (
    muted_warnings,
    notifications,
    part_reports,
    redundancy,
    units_status,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.service_status import service_status
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import with_reports
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen


class ActionModule(Operation[BaseOptions]):
    """Reads the results that show_status.yml has registered for each host. Contacts no host, and changes nothing."""

    @override
    def operate(self, options: BaseOptions) -> dict[str, Any]:
        groups, hostvars = self.variables["groups"], self.variables["hostvars"]
        nodes, backups = ([with_report(hostvars[host]) for host in groups.get(group, [])] for group in ("vault", "backup"))
        locks = [host.get("vault_server_report", {}).get("api", {}).get("lock") for host in nodes]
        lock = next(filter(None, locks), None)
        ours = dict.fromkeys(host for group in units_status.GROUPS for host in groups.get(group, []))
        others = [hostvars[host] for host in ours if host not in groups.get("vault", [])]
        status = service_status(nodes, lock, [*nodes, *backups], others)
        units = units_status.reports([with_report(hostvars[host]) for host in ours])
        entries = self.variable(mutes.VARIABLE) if mutes.VARIABLE in self.variables else []
        muted, invalid = muted_warnings.read(entries, groups, hostvars)
        ended = muted_warnings.ended(entries, groups, hostvars)
        status = with_reports(status, [*units, *part_reports.reports(self.variables, status.blocked)], muted, ended)
        status.notes.extend(f"{problem} This mute is ignored." for problem in invalid)
        status.notes.extend(notifications.warnings(groups, hostvars))
        status = redundancy.added_to(status, nodes, backups)
        snapshot = None
        if "vault_cluster_snapshot_dir" in self.variables:
            snapshot = _newest_snapshot(Path(self.variable("vault_cluster_snapshot_dir")))
        operators = self.variable("vault_config_operators") if "vault_config_operators" in self.variables else []
        return {
            "changed": False,
            "screen": screen(status, {each["subject"].strip(): each["name"] for each in operators}),
            "json": json.dumps(status.as_json() | {"snapshot": snapshot}),
            "todo": [str(todo) for todo in status.todo],
        }


def _newest_snapshot(directory: Path) -> tuple[str, float] | None:
    """Return the name and age in seconds of a directory's newest snapshot, or None."""
    try:  # skip hidden files: these snapshots have not been verified yet
        ages = {file.name: time.time() - file.stat().st_mtime for file in directory.glob("[!.]*.snap")}
    except OSError:
        return None
    return min(ages.items(), key=lambda item: item[1], default=None)
