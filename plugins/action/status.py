"""Print the status of the service, from the results of the tasks of show_status.yml."""

import json
import time
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.filter.hosts import with_report
from ansible_collections.egi.secrets.plugins.module_utils.common import files
from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.health import mutes
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import (
    muted_warnings,
    notifications,
    part_reports,
    redundancy,
    terminal,
    units_status,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.service_status import service_status
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import Status, with_reports
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen


class Options(BaseOptions):
    json_file: str = ""  # Write the status to this file for scripts, instead of printing it.


class ActionModule(Operation[Options]):
    """Reads the results that show_status.yml has registered for each host. Contacts no host. Fails if action is needed."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        status = self._status()
        if options.json_file:
            self._write_json(status, Path(options.json_file))
            terminal.conclude(f"See {options.json_file}.")
            problems = "\n".join(map(str, status.todo))
        else:
            operators = self.variable("vault_config_operators") if "vault_config_operators" in self.variables else []
            terminal.conclude(screen(status, {operator["subject"].strip(): operator["name"] for operator in operators}))
            problems = f'Problems: {len(status.todo)}. See "To do" above.'
        return {"changed": False} | ({"failed": True, "msg": problems} if status.todo else {})

    def _status(self) -> Status:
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
        return redundancy.added_to(status, nodes, backups)

    def _write_json(self, status: Status, file: Path) -> None:
        snapshot = None
        if "vault_cluster_snapshot_dir" in self.variables:
            snapshot = _newest_snapshot(Path(self.variable("vault_cluster_snapshot_dir")))
        try:
            files.write(file, json.dumps(status.as_json() | {"snapshot": snapshot}))
        except OSError as error:
            raise SecretsError(
                f"The status cannot be written to {file} ({error.strerror}). Choose another file with -e output_file=<path>."
            ) from None


def _newest_snapshot(directory: Path) -> tuple[str, float] | None:
    """Return the name and age in seconds of a directory's newest snapshot, or None."""
    try:  # skip hidden files: these snapshots have not been verified yet
        ages = {file.name: time.time() - file.stat().st_mtime for file in directory.glob("[!.]*.snap")}
    except OSError:
        return None
    return min(ages.items(), key=lambda item: item[1], default=None)
