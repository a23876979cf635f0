"""Take a snapshot of the cluster, and verify it by restoring it."""

from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.operator_shares import OperatorShares
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import snapshot


class ActionModule(Operation):
    """The manual names this action, so plugins/modules/snapshot.py documents it."""

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.KEYS,
        **specs.LOGIN,
        "binary": {"type": "path", "required": True},
        "directory": {"type": "path", "required": True},
        "label": {"type": "str", "required": True},
        "keep": {"type": "int", "default": 10},
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Take a snapshot of the cluster, and verify it by restoring it."""
        if self.check_mode:
            return {"changed": True}
        kept = arguments.bundle(options, self.variables, check_mode=False)
        apis = arguments.connection(options)
        leader, _ = active_node(apis)
        cluster_id = leader.seal_status().cluster_id
        with snapshot.draft(Path(options["directory"]), options["label"]) as draft:
            with session.as_operator(options, leader) as server:
                draft.download(server, apis)
            proof = snapshot.prove(
                Path(options["binary"]),
                draft.path,
                kept,
                OperatorShares(kept.keys, options["gnupg_homes"]),
                cluster_id,
            )
            taken = draft.keep(max(options["keep"], 1))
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
