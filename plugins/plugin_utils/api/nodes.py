"""The state of the nodes and the active node, as their APIs report them."""

import time
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from typing import Any
from urllib.parse import urlsplit

from ...module_utils.common.quorum import is_majority
from ...module_utils.errors import NoLeaderError, SecretsError, UnknownLeaderError, UnreachableError
from ...module_utils.node.members import waits_to_join
from ...module_utils.raft import ELECTION, NO_ACTIVE_NODE, TAKEOVER
from ..waiting import Wait
from .api import Api, Health, SealStatus, in_parallel

Hosts = Mapping[str, Mapping[str, Any] | None]  # node → vault_server_state; None if this run has not read it

_PAUSE = 0.2
RESTART = 15.0  # seconds to wait for members that may be restarting
_NO_DATA = SealStatus(initialized=False, sealed=True, threshold=0, shares=0, progress=0, nonce="", cluster_id="", version="")


@dataclass(frozen=True)
class NodeState:
    """The state of a node.

    Attributes:
        name: Raft node id.
        role: active, standby, sealed, uninitialised or unreachable.
        status: its seal status; None if it is unreachable.
        problem: a message that says why it is unreachable; otherwise empty.
        product: title of its product; empty if it is unreachable.
        second: its clock, in seconds since the epoch; 0 if it is not known.
        waits: it has no data, and its server stays stopped until it can join.
    """

    name: str
    role: str
    status: SealStatus | None
    problem: str = ""
    product: str = ""
    second: int = field(default=0, compare=False)
    waits: bool = False

    @property
    def initialized(self) -> bool:
        """Whether it is initialised. A node that has not joined is not."""
        return self.status is not None and self.status.initialized

    @property
    def sealed(self) -> bool:
        """Whether it is initialised and sealed."""
        return self.status is not None and self.status.initialized and self.status.sealed

    @property
    def cluster_id(self) -> str:
        """The id of its cluster; empty unless it is unsealed."""
        return self.status.cluster_id if self.status else ""

    def brief(self) -> dict[str, object]:
        """Return the state as shown in a diff."""
        return {"role": self.role, "progress": self.status.progress if self.status else None}

    def result(self) -> dict[str, object]:
        """Return the state as part of a task's result."""
        return {
            "name": self.name,
            "role": self.role,
            "problem": self.problem,
            **(asdict(self.status) if self.status else {"initialized": None, "sealed": None}),
        }


def observe_nodes(apis: list[Api], hosts: Hosts | None = None) -> list[NodeState]:
    """Return the state of all nodes, read in parallel. If a node does not respond, its role is `unreachable`.

    Args:
        apis: APIs of the nodes.
        hosts: what SSH has read. If there is a cluster, a server that is stopped until it can join is `uninitialised`.
    """
    states = [
        NodeState(api.node.name, "unreachable", None, str(state)) if isinstance(state, SecretsError) else state
        for api, state in zip(apis, in_parallel(apis, _observe_node), strict=True)
    ]
    has_cluster = any(state.initialized for state in states)
    waiting = {name: host for name, host in (hosts or {}).items() if host and waits_to_join(host)}
    return [
        NodeState(state.name, "uninitialised", _NO_DATA, second=_clock_of(waiting[state.name]), waits=True)
        if has_cluster and state.status is None and state.name in waiting
        else state
        for state in states
    ]


def _clock_of(host: Mapping[str, Any]) -> int:
    """Return the time that SSH has read on a host, plus the time that has passed since. 0 if that is not known."""
    return int(host["time"] + time.time() - host["controller_time"]) if "controller_time" in host else 0


def _observe_node(api: Api) -> NodeState:
    name, health = api.node.name, api.health()
    try:
        return NodeState(name, health.role, api.seal_status(), product=health.product, second=health.second)
    except UnreachableError:
        # Only sys/health responds, which means that the server hangs while joining (see keys/unseal.py).
        raise UnreachableError(name, hung_server_message(name)) from None


def mixed_products(states: Sequence[NodeState]) -> list[str]:
    """Return a message if the nodes run both products. Such a cluster works until an OpenBao node becomes active."""
    products = sorted({state.product for state in states} - {""})
    if len(products) <= 1:
        return []
    listed = "; ".join(f"{each} on {', '.join(s.name for s in states if s.product == each)}" for each in products)
    return [
        f"The nodes run different products ({listed}). In one Raft cluster, the HashiCorp Vault members would crash. Stop "
        "the servers that do not belong to the cluster. To change the product, see docs/migration.md."
    ]


def several_clusters(states: Sequence[NodeState]) -> list[str]:
    """Return a message if the nodes belong to different clusters. A sealed node does not report its cluster."""
    members: dict[str, list[str]] = {}
    for state in states:
        if state.cluster_id:
            members.setdefault(state.cluster_id, []).append(state.name)
    if len(members) <= 1:
        return []
    listed = "; ".join(f"{' and '.join(names)} in {cluster_id}" for cluster_id, names in members.items())
    return [
        f"The nodes of group `vault` belong to {len(members)} clusters ({listed}). Sealed nodes are not listed. Somebody "
        "else may have initialised a new node. Find out which cluster has the users' secrets, and do not delete anything "
        "until you know. Then move the other nodes to the group `spare`."
    ]


def active_node(apis: list[Api], patience: float = RESTART) -> tuple[Api, Health]:
    """Return the active node and its health. Only the active node returns the latest data.

    Waits for an election while a majority of the nodes is unsealed.

    Args:
        apis: APIs of all members.
        patience: seconds to wait while fewer are unsealed. A caller that can continue without an active node passes 0,
            and does not wait for a long takeover either.

    Raises:
        NoLeaderError: no node is active. UnknownLeaderError: the active node is not one of `apis`.
    """
    wait = Wait(max(TAKEOVER, patience) if patience else ELECTION, stuck_timeout=patience)
    election_ends = time.monotonic() + ELECTION  # until then, standbys can still name an earlier active node
    while True:
        standbys, responded = [], False
        for api, health in _health_as_it_arrives(apis):
            if health.role == "active":
                return api, health
            standbys += [api] if health.role == "standby" else []
            responded = True
        has_majority = is_majority(len(standbys), len(apis))
        is_over = wait.is_over(NO_ACTIVE_NODE, possible=has_majority)
        if is_over or time.monotonic() >= election_ends:
            _refuse_unknown_leader(standbys, apis)
        if is_over:
            break
        time.sleep(_PAUSE)
    if not responded:
        raise NoLeaderError(
            "The cluster has no active node that this controller can reach: no node responds. Check DNS, the network and "
            "the certificates. If the servers are stopped, start them and run egi.secrets.operate.unseal."
        )
    if has_majority:
        raise NoLeaderError(
            "The cluster has no active node that this controller can reach, although a majority is unsealed. The elected "
            "node may still be loading its data, or the network is cut. Run egi.secrets.operate.show_status."
        )
    raise NoLeaderError(
        "The cluster has no active node. Unseal a majority of its members first: egi.secrets.operate.unseal."
    )


def _refuse_unknown_leader(standbys: list[Api], apis: list[Api]) -> None:
    """Raise UnknownLeaderError if the standbys follow only a host that is not one of `apis`.

    Ports are not compared, because a node announces its old port until it is restarted.
    """
    answers = in_parallel(standbys, lambda api: api.leader_address())
    leaders = sorted({answer for answer in answers if answer and isinstance(answer, str)})
    hosts = {urlsplit(api.node.url).hostname for api in apis}
    if leaders and not any(urlsplit(leader).hostname in hosts for leader in leaders):
        raise UnknownLeaderError(unknown_leader_message(leaders))


def unknown_leader_message(addresses: Sequence[str]) -> str:
    """Return the message about an active node that the inventory does not have."""
    return (
        f"The active node {', '.join(addresses)} is not in the inventory's group vault. Get the current inventory "
        "(git pull), and run this playbook again."
    )


def _health_as_it_arrives(apis: list[Api]) -> Iterator[tuple[Api, Health]]:
    """Yield each node's health as soon as it responds, so that the caller need not wait for an unresponsive node."""
    pool = ThreadPoolExecutor(max(1, len(apis)))
    asked = {pool.submit(api.health): api for api in apis}
    pool.shutdown(wait=False)
    for future in as_completed(asked):
        with suppress(SecretsError):
            yield asked[future], future.result()


def applied_indexes(apis: list[Api], states: Sequence[NodeState]) -> dict[str, int]:
    """Return node → index of the last Raft entry that it has applied, of unsealed nodes that report it.

    Autopilot updates these indexes only every few seconds (OpenBao 2.7), which is hundreds of entries under load. The active
    node is read first, so that a standby that keeps up never seems to be behind.
    """
    roles = {state.name: state.role for state in states}
    found: dict[str, int] = {}
    for role in ("active", "standby"):
        asked = [api for api in apis if roles.get(api.node.name) == role]
        for api, index in zip(asked, in_parallel(asked, lambda api: api.raft_index()), strict=True):
            if not isinstance(index, SecretsError):
                found[api.node.name] = index
    return found


def hung_server_message(name: str) -> str:
    """Return the message about a server that answers only sys/health."""
    return (
        f"{name} responds to sys/health but hangs on all other requests: while it was joining, it received a share that "
        "does not belong to this cluster. Restart its server (systemctl restart on that host) and run this again. It has "
        "no data yet."
    )
