"""The settings, which the role auto_unseal writes."""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from ...common import files
from .errors import DamagedError, UnsealError


@dataclass(frozen=True)
class Settings:
    """The settings of one node.

    Attributes:
        node: its Raft node id.
        peers: Raft node id of each other member → its addresses. Requests go to the first one.
        address: tang's listen address. Unless it is a wildcard address, requests to other members are also sent from it.
        port: tang's port, which is the same on all members.
        patience: seconds to wait for unreachable members, once a member that can decrypt the key has responded.
        state: directory with the node's key, its tang keys, and the pause state.
        runtime: directory in memory.
        metrics: file for the node exporter.
        socket: the server's Unix socket.
        bundle: the node's unseal bundle.
        raft_log: the server's Raft log.
        recovery: the record of the last recovery of the quorum.
        rollback: exists while an upgrade can still return to the previous release.
        ignore_clocks: unseal even if this node's clock is far ahead of all others.
    """

    node: str
    peers: Mapping[str, list[str]]
    address: str
    port: int
    patience: float
    state: Path
    runtime: Path
    metrics: Path
    socket: Path
    bundle: Path
    raft_log: Path
    recovery: Path
    rollback: Path
    ignore_clocks: bool = False

    @classmethod
    def load(cls, file: Path) -> Settings:
        """Read the settings.

        Raises:
            UnsealError: the file is missing or damaged.
        """
        try:
            values = json.loads(file.read_text(encoding="utf-8"))
            return cls(**{name: Path(path) for name, path in values.pop("paths").items()} | values)
        except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
            raise UnsealError(f"{file} cannot be read ({error}). Run egi.secrets.site.") from None

    @property
    def source(self) -> str:
        """The address from which requests are sent. Empty: the kernel chooses it."""
        return "" if ipaddress.ip_address(self.address).is_unspecified else self.address

    def member_at(self, address: str) -> str:
        """Return the other member that has this address; empty if there is none."""
        parsed = ipaddress.ip_address(address.removeprefix("::ffff:") if "." in address else address)
        return next((name for name, addresses in self.peers.items() if parsed in map(ipaddress.ip_address, addresses)), "")

    def recovered(self) -> str:
        """Return the time of the last quorum recovery known to this node, as a sortable string; empty if there was none.

        Raises:
            DamagedError: the record is damaged.
        """
        record = files.read_json(self.recovery, DamagedError, time=str)
        if record and not record["time"][:4].isdecimal():
            raise DamagedError(self.recovery)
        return str(record.get("time", ""))
