"""Types for a node of the inventory, and for the smaller sections of a host's report (node/report.py)."""

from __future__ import annotations

from typing import NotRequired, TypedDict

from .state import NodeState


class Host(TypedDict):
    """A node of the inventory, and what could be read there."""

    node_id: str
    site: str
    state: NodeState | None
    missing: NotRequired[str]  # if `state` is None: unreachable, failed or not asked
    why: NotRequired[str]  # why the state is missing, or else why the unseal bundle could not be read
    address_error: NotRequired[str]  # why the members' addresses are not known
    api_role: NotRequired[str]  # what its API reports to the controller
    unreachable_ports: NotRequired[list[int]]  # API ports that the controller cannot connect to


class Fault(TypedDict):
    """A systemd unit that does not work. See node/units.py."""

    unit: str
    state: str
    reason: str
    ago: NotRequired[float]


class Units(TypedDict):
    """The systemd units of a host (`units` in its report)."""

    registered: list[str]
    faults: list[Fault]
    test_alarm: bool


class System(TypedDict):
    """Log rotation and time synchronisation (`system` in the report). A value that does not apply is None or missing."""

    rotates_logs: NotRequired[bool | None]
    clock_synchronised: NotRequired[bool | None]


class RootAttempt(TypedDict):
    """The response to sys/generate-root/attempt."""

    started: NotRequired[bool]
    nonce: NotRequired[str]


class Root(TypedDict):
    """The state of generating a root token."""

    record: str
    attempt: RootAttempt | None


class KeyFiles(TypedDict):
    """The section `member` of a host's report: the unseal bundle, its path, and the state of root token generation."""

    bundle: str
    path: NotRequired[str]
    root: NotRequired[Root | None]


class Output(TypedDict):
    """The result of a command."""

    stdout: str
