"""Find the largest folders of users and VOs."""

import tempfile
from dataclasses import asdict
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.errors import UserError
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import snapshots
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.snapshot import download_snapshot
from ansible_collections.egi.secrets.plugins.plugin_utils.users import folders


class Options(ClusterOptions, LoginOptions):
    shown: int = 10


class ActionModule(Operation[Options]):
    """The manual names this action, so plugins/modules/usage.py documents it."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        if options.shown < 1:
            raise UserError(f"The number of folders to show is {options.shown}. Set it to 1 or more.")
        apis = options.connect()
        leader, _ = active_node(apis)
        try:
            # Use an anonymous temporary file, so that nothing is left on disk if the run is killed.
            with tempfile.TemporaryFile() as file:
                with session.as_operator(options.login, leader) as server:
                    download_snapshot(server, apis, file)
                file.seek(0)
                found = folders.usage(snapshots.sizes(Path(f"/dev/fd/{file.fileno()}")))
        except (BackupError, OSError) as error:
            raise UserError(
                f"The snapshot could not be read: {error}. If this disk is full, set TMPDIR to another."
            ) from None
        return {"changed": False, "folders": list(map(asdict, found)), "screen": folders.table(found, options.shown)}
