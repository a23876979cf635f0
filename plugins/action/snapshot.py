"""Take a snapshot of the cluster, and verify it by restoring it."""

from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    KeyOptions,
    LoginOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.operator_shares import OperatorShares
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import snapshot

_NOT_OPENED = "but not unsealed, which is normal: that needs the shares of more operators"


class Options(ClusterOptions, KeyOptions, LoginOptions):
    binary: PathStr
    directory: PathStr
    label: str
    keep: int = 10


class ActionModule(Operation[Options]):
    """The manual names this action, so plugins/modules/snapshot.py documents it."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        if self.check_mode:
            return {"changed": True}
        kept = options.read_bundle(self.variables)
        apis = options.connect()
        leader, _ = active_node(apis)
        cluster_id = leader.seal_status().cluster_id
        with snapshot.draft(Path(options.directory), options.label) as draft:
            with session.as_operator(options.login, leader) as server:
                draft.download(server, apis)
            proof = snapshot.prove(
                Path(options.binary),
                draft.path,
                kept,
                OperatorShares(kept.keys, options.gnupg_homes),
                cluster_id,
            )
            taken = draft.keep(max(options.keep, 1))
        terminal.say(
            f"{taken.path}: {taken.size} bytes, up to Raft entry {taken.index}. It was restored to a temporary server "
            f"{'and unsealed there' if proof.opened else _NOT_OPENED} ({proof.seconds} s)."
        )
        return {
            "changed": True,
            "path": str(taken.path),
            "size": taken.size,
            "index": taken.index,
            "sha256": taken.sha256,
            "opened": proof.opened,
            "missing": proof.missing,
            "seconds": proof.seconds,
        }
