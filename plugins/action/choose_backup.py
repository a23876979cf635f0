"""Choose the backup that operators open with their shares."""

from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.service_status import backup_reports
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets, rehearsal_record
from ansible_collections.egi.secrets.plugins.plugin_utils.status.backups import to_open


class Options(BaseOptions):
    folder: str = ""  # The folder or secret to restore. If empty, the restore is only rehearsed.
    before: str = ""  # Selects the newest backup before this time, in UTC. If empty, the newest backup is used.
    # File on the controller for the record of a rehearsal. The task fails if it cannot be written. If empty, there is no
    # record.
    record: str = ""


class ActionModule(Operation[Options]):
    """Reads the state of the backups, which an earlier task has registered. Fails if there is none. Changes nothing."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        if options.record:
            rehearsal_record.check(Path(options.record).expanduser())
        reports = backup_reports(self.hosts(self.variable("ansible_play_hosts")))
        teams = [team.get("name") for team in self.optional_variable("team_secrets_teams") or ()]
        folder = lost_secrets.folder_of(options.folder, teams) if options.folder else ""
        asked = {"folder": options.folder, "before": options.before, "record": options.record}
        given = "".join(f" {values.option(name, value)}" for name, value in asked.items() if value)
        try:
            chosen = to_open(reports, folder, options.before)
        except BackupError as error:
            return {"failed": True, "msg": f"{error}. Nothing was changed."}
        if self.check_mode:
            terminal.conclude(f"The backup would be {chosen['name']} of {chosen['host']}.")
        return {"changed": False, "folder": folder, "options": given, **chosen}
