"""Plan the changes that make the Raft members match the inventory, and remove a peer."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.cluster import membership, membership_server
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/membership.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Plan the changes that make the Raft members match the inventory, and remove a peer."""
        known = frozenset([*(options["members"] or []), *(node["name"] for node in options["nodes"])])
        request = membership.Request(tuple(options["remove"]), options["wipe"], known)
        inputs = membership_server.Inputs(options, arguments.connection(options), options["hosts"], request)
        if options["act"] and not self.check_mode:
            membership_server.remove_member(inputs, options["act"])
        plan = membership_server.make_plan(inputs, 0.0 if options["act"] else options["patience"])
        last = plan.steps[-1]
        result = {
            "changed": bool(options["act"]),
            "plan": membership.describe(plan.steps),
            "next": asdict(plan.steps[0]),
            "removals": [step.name for step in plan.steps if step.kind is membership.Kind.REMOVE],
            "changes": [step.name for step in plan.steps if step.kind in membership.CHANGES],
            "notes": list(plan.notes),
            "peers": list(plan.peers),
        }
        if last.kind is not membership.Kind.DONE and not options["act"]:
            return {"failed": True, "msg": " ".join([last.why, *plan.notes]), **result}
        return result
