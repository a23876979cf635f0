"""The result of the module node_state, which documents the fields. Times are in seconds since the epoch."""

from __future__ import annotations

from typing import NotRequired, TypedDict

from ...node.renewal_record import Renewal


class Process(TypedDict):
    """The server's process."""

    pid: int
    started: float


class Versions(TypedDict):
    """The releases of the server. `current` is the one for the next start."""

    running: str | None
    current: NotRequired[str | None]
    installed: NotRequired[list[str]]


class Health(TypedDict):
    """The response to sys/health."""

    initialized: bool
    sealed: bool
    cluster_id: NotRequired[str | None]


class Leader(TypedDict):
    """The response to sys/leader, which can omit empty values."""

    is_self: NotRequired[bool]
    leader_address: NotRequired[str | None]
    active_time: NotRequired[str]


class AutopilotView(TypedDict):
    """The cluster according to the metrics of the active node."""

    healthy: bool
    failure_tolerance: int
    nodes: dict[str, bool]


class Server(TypedDict):
    """The server's responses on its Unix socket. None means that there was no response."""

    health: Health | None
    leader: Leader | None
    autopilot: AutopilotView | None
    missing_key: NotRequired[int]
    applied_index: NotRequired[int | None]


class Settings(TypedDict):
    """The settings that the server runs with."""

    audit: dict[str, dict[str, object]]


class PortHolder(TypedDict):
    """The process that listens on a port."""

    pid: int | None
    command: str | None


class Certificate(TypedDict):
    """A certificate of the node."""

    sha256: str
    not_after: str
    not_after_seconds: float
    lifetime_seconds: float


class Authority(TypedDict):
    """A trusted CA."""

    sha256: str
    subject: str
    not_after: str
    not_after_seconds: float


class Listener(TypedDict):
    """The result of a TLS handshake with one port."""

    port: int
    certificate: Certificate | None
    errors: dict[str, str]  # by server name, which is empty if the connection failed


class Tls(TypedDict):
    """The certificates on disk and in use."""

    file: Certificate | None
    listeners: list[Listener]
    authorities: list[str]
    trust: list[Authority]
    renewal: NotRequired[Renewal | None]


class AuditFile(TypedDict):
    """An audit log."""

    modified: float
    open: NotRequired[bool | None]


class Filesystem(TypedDict):
    """The filesystem of the data or of the audit log."""

    free_percent: float
    free_inodes_percent: NotRequired[float]


class TlsFile(TypedDict):
    """The CA, the certificate or the key on a node's disk."""

    mode: str


class Damage(TypedDict):
    """Why the server cannot start, or cannot use its data."""

    kind: str
    why: str


class NodeState(TypedDict):
    """The state of a node."""

    time: float
    running: bool
    starts_at_boot: bool
    process: Process | None
    versions: Versions
    restart_pending: list[str]
    reload_pending: list[str]
    server: Server | None
    ports: dict[str, PortHolder | None]
    tls: Tls
    firewall_correct: bool | None
    audit: dict[str, AuditFile | None]
    filesystems: dict[str, Filesystem | None]
    firewall_removed: NotRequired[bool]
    settings: NotRequired[Settings | None]
    deployed_with: NotRequired[str | None]
    tls_files: NotRequired[list[TlsFile | None]]
    has_raft_data: NotRequired[bool | None]
    damage: NotRequired[Damage | None]
    write_problem: NotRequired[str]
    raft_key_written: NotRequired[float | None]
    recovery: NotRequired[str]
