"""Find the standbys that could not become active if the active node failed."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.node import takeover
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import host_facts
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node, observe_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import key_rotation, standbys


class Options(ClusterOptions, LoginOptions):
    # Do not log in, and find only the standbys that report a missing encryption key. They do so after an election.
    # Waits up to a minute for standbys that are catching up. `restarted` and `joined` are ignored.
    anonymous: bool = False
    # Raft node id of a node that you have just restarted. The cluster then no longer records that it missed a rotation.
    # Before that restart, run `wait_until_healthy` with `restart`, which waits until the node has caught up.
    restarted: str = ""
    # Raft node id of a node that has just joined. If the cluster has recorded a key rotation and has fewer than 20,000
    # Raft entries, the node may have loaded an old key. It is then recorded as having missed the rotation.
    joined: str = ""


class ActionModule(Operation[Options]):
    """Find the standbys that cannot take over.

    An unsealed standby cannot take over from the active node if it has missed a rotation of the encryption key, if one of
    its audit devices differs from that of the active node, or if it is far behind in Raft.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Check whether each standby can become active.

        If a node has just restarted or joined, first update the stored list of nodes that missed an encryption key rotation.
        """
        apis, hosts, restarted = options.connect(), self.hosts(options.members), options.restarted
        if options.anonymous:
            missed = key_rotation.standbys_without_key(apis)
            problems = {name: str(takeover.Standby(name, missed_rotation=True).obstacle) for name in missed}
            return {"changed": False, "problems": problems, "missed_rotation": missed, "repairs": missed}
        leader, _ = active_node(apis)
        with session.as_operator(options.login, leader) as server:
            changed = bool(restarted) and restarted in standbys.read_record(server).nodes
            if changed and not self.check_mode:
                standbys.change_record(server, lambda record: record.without(restarted))
            joined = options.joined
            if joined and key_rotation.record_new_member(server, leader, joined, check_mode=self.check_mode):
                changed = True
                self.warn(
                    f"{joined} may have loaded an encryption key from before the last rotation. When it is a member, run "
                    "egi.secrets.operate.upgrade_cluster, which restarts it."
                )
            found = takeover.obstacles(standbys.read(server, apis, observe_nodes(apis), host_facts(hosts)).unsealed)
        missed = [each.node for each in found if each.cause is takeover.Cause.KEY]
        pending = [host["vault_node_id"] for host in hosts if (host.get("vault_server_state") or {}).get("restart_pending")]
        return {
            "changed": changed,
            "problems": {each.node: str(each) for each in found},
            "missed_rotation": missed,
            # A lagging standby is repaired first, because no other node can be stopped until it has caught up.
            "repairs": [
                each.node
                for each in sorted(found, key=lambda each: each.cause is not takeover.Cause.BEHIND)
                if each.node in (*missed, *pending)
            ],
        }
