"""Checks a node as the status does, on the node, and prints the result as metrics. The role `monitoring` installs it.

Usage: python3 -m secrets_node.programs.node_check SETTINGS
"""

from __future__ import annotations

import hashlib
import json
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ...node import member_state, renewal_record, state, units, updates
from ...node.problems import node_todo
from ...node.tls_problems import served_by, soonest
from ...node.unit_problems import is_excused, steady_for
from ..common import commands
from ..common.metrics import line
from ..common.report import NODE_PROBLEM

_UPDATES = Path("/var/lib/secrets-metrics/node/updates")
_APT_SECONDS = 60.0


def metrics(settings: Mapping[str, Any]) -> Iterator[str]:
    """Yield the lines of the metrics.

    Args:
        settings: `node` (Raft node id), `options` (of the module node_state), `member` (options of the module member_state),
            and `firewall_file`. The firewall is compared with that file, because the members can change without this role.
    """
    firewall = {"firewall_definition": state.text_of(Path(settings["firewall_file"]))}
    node, member = state.Node.from_options(settings["options"] | firewall), settings["member"]
    found = state.read_state(node, with_binary=False)
    found["restart_pending"] = []  # it has an alert of its own, and the version in the settings can be old
    for todo in dict.fromkeys(node_todo(settings["node"], found, has_checkers=False)):
        if todo.alert == NODE_PROBLEM:
            yield line("secrets_node_problem", 1, what=" ".join(todo.what.split()), runbook=todo.runbook)
    if certificate := soonest(served_by(found)) or found["tls"]["file"]:
        yield line("secrets_certificate_lifetime_seconds", round(certificate["lifetime_seconds"]))
    if renewal_record.renews(found):
        yield line("secrets_certificate_renewal_failed", int(bool(renewal_record.problem(found))))
    bundle = state.text_of(Path(member["bundle"]))
    yield line("secrets_unseal_bundle", 1, digest=hashlib.sha256(bundle.encode()).hexdigest()[:12] if bundle else "none")
    root = member_state.root_attempt(node.socket, member["attempt_path"], member["root_record"])
    for what, is_open in open_ceremonies(_object(bundle), _object(root["record"]), root["attempt"] or {}).items():
        yield line("secrets_ceremony_open", int(is_open), what=what)
    if units.registered():
        yield from host_metrics(found, _UPDATES)
    yield line("secrets_node_check_timestamp_seconds", round(found["time"]))


def host_metrics(found: Mapping[str, Any], kept: Path) -> Iterator[str]:
    """Yield the metrics of the units and of Debian's updates.

    Args:
        found: the state of the node.
        kept: file for the answer of apt.
    """
    read, steady = units.read(), steady_for([found])
    for fault in read["faults"]:
        if not is_excused(fault, steady):  # the reason is no label: it changes, and can name a user
            yield line("secrets_unit_failed", 1, unit=fault["unit"])
    yield line("secrets_test_alarm", int(read["test_alarm"]))
    printed = commands.run(["env", f"kept={kept}", "sh", "-c", updates.SCRIPT], _APT_SECONDS).stdout.splitlines()
    yield line("secrets_updates_overdue", int(updates.HostUpdates.from_simulation(printed).overdue))


def open_ceremonies(bundle: Mapping[str, Any], record: Mapping[str, Any], attempt: Mapping[str, Any]) -> dict[str, bool]:
    """Return whether the operators have left each ceremony unfinished.

    Args:
        bundle: the node's unseal bundle.
        record: its record of generate_root.
        attempt: the server's attempt to make a root token.
    """
    being_made = attempt.get("started") or record.get("message") or (record.get("nonce") and not record.get("accessor"))
    return {
        "installation": bool(bundle) and not bundle.get("root_token", {}).get("revoked_at"),
        "rekey": bool(bundle.get("pending") or bundle.get("previous")),
        "attempt to make a root token": bool(being_made),
    }


def _object(text: str) -> dict[str, Any]:
    try:
        content = json.loads(text)
    except ValueError:
        return {}
    return content if isinstance(content, dict) else {}


if __name__ == "__main__":
    print("\n".join(metrics(json.loads(Path(sys.argv[1]).read_text()))))
