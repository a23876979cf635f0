"""Choose the backup that operators open with their shares."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.programs.backup.errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.status.backups import to_open
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.service_status import backup_reports


class ActionModule(Operation):
    """See plugins/modules/choose_backup.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Run the operation."""
        reports = backup_reports(self.hosts(self.variable("ansible_play_hosts")))
        try:
            return {"changed": False, **to_open(reports, options["folder"], options["before"])}
        except BackupError as error:
            return {"failed": True, "msg": f"{error}. Nothing was changed."}
