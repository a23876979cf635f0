"""Makes the active node step down, and waits until another node is active."""

import time
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass

from ...module_utils.common.polling import poll
from ...module_utils.errors import LeadershipError, NodeError, RefusedError, SecretsError, UnreachableError
from ...module_utils.node import takeover
from ...module_utils.raft import NO_ACTIVE_NODE, TAKEOVER
from ..api import session
from ..api.api import Api, in_parallel
from ..api.nodes import observe_nodes
from ..api.operator_login import Login
from ..api.server import Server
from ..waiting import Wait
from . import downloads, standbys

ATTEMPTS = 5  # a node that has stepped down may win the next election
_STEP_DOWN_COOLDOWN = 10.0  # seconds for which a node cannot become active after a step-down; the API does not report this
_DOWNLOAD_TIMEOUT = 300.0  # seconds; the snapshot of 100,000 users needs about 170 s at 20 Mbit/s
_DOWNLOAD_POLL_INTERVAL = 1.0  # seconds; each request is written to the audit log
_PAUSE = 0.1


@dataclass(frozen=True)
class StepDown:
    """The result of a step-down.

    Attributes:
        leader: name of the active node afterwards.
        attempts: number of requests to step down; 0 if the node was not active.
        seconds: time from the first request until another node was active.
    """

    leader: str
    attempts: int
    seconds: float


def step_down(server: Server, apis: list[Api], name: str, hosts: Sequence[standbys.HostFacts] = ()) -> StepDown:
    """Make a node step down until another one is active.

    Args:
        server: API of the node, logged in as an operator.
        apis: APIs of all members.
        name: Raft node id of the node.
        hosts: see `standbys.read`.

    Raises:
        LeadershipError: a standby cannot take over, a snapshot download does not end, or no other node became active.
    """
    _require_successors(server, apis, hosts)
    for attempt in range(ATTEMPTS + 1):
        leader = _wait_until_free(server, apis, name, hosts) if attempt < ATTEMPTS else _wait_for_active_node(apis)
        if not attempt:
            began = time.monotonic()
        if leader != name:
            return StepDown(leader, attempt, round(time.monotonic() - began, 2))
        if attempt < ATTEMPTS:
            with suppress(UnreachableError):  # the node may close the connection when it steps down
                _request_step_down(server)
            _wait_for_change(apis, name)
    raise LeadershipError(
        f"{name} has stepped down {ATTEMPTS} times and became active again each time. Check that the other nodes are "
        "healthy and have caught up: egi.secrets.operate.show_status. If they are, restart the server on "
        f"{name}, and unseal it."
    )


def _wait_until_free(server: Server, apis: list[Api], name: str, hosts: Sequence[standbys.HostFacts]) -> str:
    """Wait until the node `name` sends no snapshot, or another node is active. Return the active node."""
    wait, has_waited = Wait(_DOWNLOAD_TIMEOUT), False
    while (leader := _wait_for_active_node(apis)) == name:
        try:
            clients = ", ".join(downloads.running(server))
        except NodeError as error:  # the node may still be carrying out the previous request to step down
            if wait.is_over(f"{name} does not report whether it is sending a snapshot.", possible=False):
                raise LeadershipError(
                    f"{name} has not stepped down, because it may be sending a snapshot. {error}"
                ) from None
        else:
            if not clients:
                if has_waited:  # a standby may have failed meanwhile
                    _require_successors(server, apis, hosts)
                break
            if wait.is_over(f"{name} is sending a snapshot to {clients}."):
                raise LeadershipError(
                    f"{name} is still sending a snapshot to {clients}. A step-down would stop the service until that "
                    f"download ends. Stop the program that downloads, or run `sudo ss --kill --tcp dst <address>:<port>` on "
                    f"{name}. Then run this again. See docs/failover.md#snapshots-and-elections."
                )
            has_waited = True
        time.sleep(_DOWNLOAD_POLL_INTERVAL)
    return leader


def _require_successors(server: Server, apis: list[Api], hosts: Sequence[standbys.HostFacts]) -> None:
    """Raise LeadershipError if a step-down could elect a node that cannot take over."""
    known = standbys.read(server, apis, observe_nodes(apis), hosts)
    if found := takeover.step_down_obstacles([*known.unsealed, *known.unreachable]):
        advice = [
            f"This controller cannot reach {each.name}, but Raft could still elect it. First repair the connection or "
            "the host. If the host is lost, run egi.secrets.operate.replace_site."
            for each in known.unreachable
        ]
        raise LeadershipError(" ".join([f"{server.node.name} was not asked to step down.", *map(str, found), *advice]))


def move_to(login: Login, apis: list[Api], names: Collection[str]) -> list[str]:
    """Make active nodes step down until one of the given nodes is active.

    This can fail, because Raft chooses the voter with the longest log. The server writes just before it steps down, so that
    is usually the nearest standby, and the leadership can alternate between two sites without ever reaching the third.

    Args:
        login: that of an operator.
        apis: APIs of all members.
        names: Raft node ids of the nodes that may be active.

    Returns:
        The names of the active nodes in their order. The last one is active now.

    Raises:
        LeadershipError: a node did not step down.
    """
    leaders = [_wait_for_active_node(apis)]
    ready = any(state.name in names and state.role == "standby" for state in observe_nodes(apis))
    for attempt in range(ATTEMPTS if ready else 0):
        if leaders[-1] in names:
            break
        if attempt:
            # Wait until the previous leader may become active again. If Raft re-elected it sooner, the cluster would have no
            # active node until its cooldown ends.
            time.sleep(_STEP_DOWN_COOLDOWN)
        with session.as_operator(login, next(api for api in apis if api.node.name == leaders[-1])) as server:
            leaders.append(step_down(server, apis, leaders[-1]).leader)
    return leaders


def successor(server: Server) -> str:
    """Guess which voter will become active next. If all have caught up, Raft picks the first one in its configuration."""
    peers = (server.read("sys/storage/raft/configuration") or {})["config"]["servers"]
    return next((str(peer["node_id"]) for peer in peers if peer["voter"] and not peer["leader"]), server.node.name)


def _request_step_down(server: Server) -> None:
    try:
        server.request("POST", "sys/step-down", {})
    except RefusedError as error:
        reasons = "; ".join(error.reasons) or "no reason given"
        raise LeadershipError(
            f"{server.node.name} refuses to step down: HTTP {error.status}, {reasons}. A node refuses this if it cannot "
            "write its audit log. Check its disk and journal."
        ) from None


def _active_nodes(apis: list[Api]) -> list[str]:
    responses = in_parallel(apis, lambda api: api.health())
    return [
        api.node.name
        for api, health in zip(apis, responses, strict=True)
        if not isinstance(health, SecretsError) and health.role == "active"
    ]


def _wait_for_active_node(apis: list[Api]) -> str:
    wait = Wait(TAKEOVER)
    while True:
        found = _active_nodes(apis)
        if len(found) == 1:
            return found[0]
        if wait.is_over("several nodes are active. An election is in progress." if found else NO_ACTIVE_NODE):
            raise LeadershipError(
                f"For {TAKEOVER:g} s no node was active, or several were. Check the members with "
                "egi.secrets.operate.show_status."
            )
        time.sleep(_PAUSE)


def _wait_for_change(apis: list[Api], name: str) -> None:
    """Wait until a node is not active any more, for 3 s at most: it may have won the next election at once."""
    poll(lambda: _active_nodes(apis) != [name], timeout=3, pause=_PAUSE)
