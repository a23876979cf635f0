"""Plan the changes that make the Raft members match the inventory, and remove a peer."""

from dataclasses import asdict
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.node.damage import Damage
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import membership, membership_server


class Disk(BaseOptions):
    name: str  # Raft node id.
    has_data: bool | None = None  # Whether the host's disk holds Raft data. Null if the host is unreachable.
    damage: Damage | None = None  # As `node_state` returns it.


class Options(ClusterOptions, LoginOptions):
    hosts: list[Disk]  # The hosts of the group `vault`. `members` also contains the hosts that are leaving the group.
    remove: list[str] = []  # Raft node ids that the operator agrees to remove.
    wipe: bool = False  # Whether the disks of the nodes in `remove` may be wiped if they are not members.
    act: str = ""  # The peer to remove. If empty, the task only returns the plan.
    patience: float = 60.0  # Seconds to wait for a temporary condition to end.


class ActionModule(Operation[Options]):
    """Plan the changes that make the Raft members match the inventory, and remove a peer.

    Compares the Raft configuration and autopilot's reports with the inventory, and returns the necessary changes in order.
    If the changes are not possible, the task fails with the reason. With `act`, it removes that peer if its removal is the
    next change. If the peer is the active node, it steps down first.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        known = frozenset([*(options.members or []), *(node["name"] for node in options.nodes)])
        request = membership.Request(tuple(options.remove), options.wipe, known)
        hosts = [membership.Host(disk.name, has_data=disk.has_data, damage=disk.damage) for disk in options.hosts]
        inputs = membership_server.Inputs(options.login, options.connect(), hosts, request)
        if options.act and not self.check_mode:
            membership_server.remove_member(inputs, options.act)
        plan = membership_server.make_plan(inputs, 0.0 if options.act else options.patience)
        last = plan.steps[-1]
        result = {
            "changed": bool(options.act),
            "plan": membership.describe(plan.steps),
            "next": asdict(plan.steps[0]),
            "removals": [step.name for step in plan.steps if step.kind is membership.Kind.REMOVE],
            "changes": [step.name for step in plan.steps if step.kind in membership.CHANGES],
            "notes": list(plan.notes),
            "peers": list(plan.peers),
        }
        if last.kind is not membership.Kind.DONE and not options.act:
            return {"failed": True, "msg": " ".join([last.why, *plan.notes]), **result}
        return result
