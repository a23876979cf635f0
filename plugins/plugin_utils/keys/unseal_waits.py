"""Waits for one node while it joins the cluster and unseals. unseal.py lists the behaviour of the server."""

import time
from collections.abc import Callable
from dataclasses import dataclass

from ...module_utils.errors import NodeError, UnreachableError
from ..api.api import Api
from ..api.nodes import hung_server_message
from ..waiting import Wait
from .unseal_result import NodeResult

POLL_INTERVAL = 0.15  # seconds between requests
# A joining node that does not respond for this many seconds has received a wrong key.
_BLOCKED_AFTER = 30.0
# Seconds between two checks whether a joining node has its data. The server logs each check as a failed join.
_TRANSFER_CHECK_INTERVAL = 10.0


class StillSealedError(NodeError):
    """A node has accepted a threshold of shares, and has not been unsealed by them."""


@dataclass(frozen=True)
class Timeouts:
    """Seconds to wait until a node has joined, until it is unsealed, and until there is an active node."""

    join: float
    unseal: float
    leader: float


@dataclass(frozen=True)
class NodeWaits:
    """The waits for one node. Each raises NodeError if the node is down, hangs, or takes too long."""

    api: Api
    result: NodeResult
    timeouts: Timeouts

    def until_joined(self, leader: Api) -> None:
        """Wait until the node has a join challenge from the active node."""
        wait = Wait(self.timeouts.join)
        name = self.api.node.name
        while not self.ask(self.api.seal_status).initialized:
            if wait.is_over(f"{name} has not joined yet."):
                raise NodeError(
                    name,
                    f"{name} did not join the cluster of {leader.node.name} within {self.timeouts.join:g} s. Read its "
                    f"journal: it must resolve and reach {leader.node.url}, and trust its certificate (retry_join).",
                )
            time.sleep(POLL_INTERVAL)

    def ask[Result](self, request: Callable[[], Result]) -> Result:
        """Send a request and return the response. Retry while the node is unresponsive because it is joining the cluster."""
        wait = Wait(_BLOCKED_AFTER)
        while True:
            try:
                return request()
            except UnreachableError:
                self.api.health()  # raises if the server is down
            if wait.is_over(f"{self.api.node.name} is joining."):
                raise self._hung_node_error()
            time.sleep(POLL_INTERVAL)

    def _wait_for_data(self) -> None:
        """Wait while a joining node, which has all its shares, receives the cluster's data."""
        name, seconds = self.api.node.name, max(self.timeouts.join, self.timeouts.unseal)
        wait, checked = Wait(seconds), time.monotonic()
        while self.ask(self.api.seal_status).sealed:
            is_over = wait.is_over(f"{name} is waiting for the transfer of the cluster's data.")
            if is_over or time.monotonic() - checked >= _TRANSFER_CHECK_INTERVAL:
                if not self.ask(self.api.is_joining):
                    return
                checked = time.monotonic()
            if is_over:
                raise NodeError(
                    name,
                    f"{name} has all its shares, but is still sealed, because the transfer of the cluster's data has not "
                    f"finished within {seconds:g} s. If its data directory is growing, run this again later, or raise "
                    "vault_cluster_join_timeout. If not, read its journal, and check that the nodes reach each other on "
                    "the cluster port (8201).",
                )
            time.sleep(POLL_INTERVAL)

    def until_unsealed(self) -> None:
        """Wait until the node, which has all its shares, is unsealed. Raise StillSealedError after the timeout."""
        if self.result.joining:
            self._wait_for_data()
        wait = Wait(self.timeouts.unseal, stuck_timeout=_BLOCKED_AFTER)
        name = self.api.node.name
        while True:
            try:
                if not self.api.seal_status().sealed:
                    return
                responds = True
            except UnreachableError:
                responds = False
            if wait.is_over(f"{name} has all its shares, but is not unsealed yet.", possible=responds):
                break
            time.sleep(POLL_INTERVAL)
        if not responds:
            raise self._hung_node_error()
        raise StillSealedError(
            name,
            f"{name} has all its shares, but is still sealed after {self.timeouts.unseal:g} s. Read its journal.",
        )

    def _hung_node_error(self) -> NodeError:
        """Return the error for an unresponsive node. If the node was joining, mark it as needing a restart."""
        self.api.health()  # raises if the server is down
        self.result.blocked = self.result.joining or not self.result.before.initialized
        return NodeError(self.api.node.name, hung_server_message(self.api.node.name))
