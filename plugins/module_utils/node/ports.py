"""Finds the processes that listen on TCP ports, from /proc. Needs root.

A server whose API port is in use does not start. With its cluster port in use it starts, and can even become active: it
reaches the other nodes, but they do not reach it. Autopilot then reports them as unhealthy, and they cannot vote.
"""

from __future__ import annotations

import ipaddress
import struct
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

Address = ipaddress.IPv4Address | ipaddress.IPv6Address
Json = dict[str, object]

PROC = Path("/proc")
_ALL_ADDRESSES = ipaddress.IPv6Address("::")
_TCP_ESTABLISHED, _TCP_LISTEN = "01", "0A"  # from include/net/tcp_states.h


def listening(address: str, ports: Sequence[int], proc: Path = PROC) -> dict[str, Json | None]:
    """Return the processes that listen on these ports, at an address that conflicts with the server's.

    Args:
        address: IP address that the server binds to, with or without brackets. A host name counts as all addresses.
        ports: TCP ports.
        proc: mount point of procfs.

    Returns:
        By port, as text: `pid` and `command` of the process, both None if the owner of the socket is unknown; or None if no
        process listens.
    """
    server_address = _address(address)
    inodes: dict[int, str] = {}
    for bound, port, inode in _sockets(proc):
        if port in ports and _addresses_overlap(bound, server_address):
            inodes.setdefault(port, inode)
    owners = _socket_owners(set(inodes.values()), proc) if inodes else {}
    return {
        str(port): owners.get(inodes[port], {"pid": None, "command": None}) if port in inodes else None for port in ports
    }


def taken(held: Mapping[str, Mapping[str, object] | None], process: Mapping[str, object] | None) -> dict[str, str]:
    """Return the ports that other processes use.

    Args:
        held: result of `listening`.
        process: the server's process, with its `pid`, or None if the server is stopped.

    Returns:
        By port: command and pid. Ports with an unknown owner are left out.
    """
    own = process["pid"] if process else None
    return {
        port: f"{holder['command']} (pid {holder['pid']})"
        for port, holder in held.items()
        if holder and holder["pid"] is not None and holder["pid"] != own
    }


def connected(port: int, proc: Path = PROC) -> list[str]:
    """Return the remote addresses of the open TCP connections that have this port at either end."""
    suffix = f":{port:04X}"
    ends = (fields[1:3] for fields in _rows(proc, _TCP_ESTABLISHED))
    remote = {there.partition(":")[0] for here, there in ends if here.endswith(suffix) or there.endswith(suffix)}
    return sorted({str(_decoded(address)) for address in remote})


def _address(text: str) -> Address:
    try:
        return ipaddress.ip_address(text.strip("[]"))
    except ValueError:
        return _ALL_ADDRESSES


def _addresses_overlap(one: Address, other: Address) -> bool:
    # Go binds [::] to all IPv4 addresses too.
    if _ALL_ADDRESSES in (one, other):
        return True
    return one == other or (one.version == other.version and (one.is_unspecified or other.is_unspecified))


def _sockets(proc: Path) -> Iterator[tuple[Address, int, str]]:
    """Yield address, port and inode of each listening socket."""
    for fields in _rows(proc, _TCP_LISTEN):
        address, _, port = fields[1].partition(":")
        yield _decoded(address), int(port, 16), fields[9]


def _rows(proc: Path, state: str) -> Iterator[list[str]]:
    """Yield the fields of each socket in this state; see proc_net_tcp(5)."""
    for table in ("tcp", "tcp6"):
        try:
            lines = (proc / "net" / table).read_text().splitlines()[1:]
        except OSError:  # a kernel without IPv6
            continue
        yield from (fields for fields in map(str.split, lines) if fields[3] == state)


def _decoded(text: str) -> Address:
    """Return an address from its 32-bit words, which are in the byte order of this machine."""
    words = [int(text[at : at + 8], 16) for at in range(0, len(text), 8)]
    packed = struct.pack(f"={len(words)}I", *words)
    address = ipaddress.ip_address(packed)
    return getattr(address, "ipv4_mapped", None) or address


def _socket_owners(inodes: set[str], proc: Path) -> dict[str, Json]:
    """Return the owner of each socket, by inode."""
    owners: dict[str, Json] = {}
    links = {f"socket:[{inode}]": inode for inode in inodes}
    for process in proc.glob("[0-9]*"):
        for target in _open_files(process):
            inode = links.get(target)
            if inode is not None and inode not in owners:
                owners[inode] = {"pid": int(process.name), "command": _command(process)}
        if len(owners) == len(inodes):
            break
    return owners


def _open_files(process: Path) -> Iterator[str]:
    try:
        names = list((process / "fd").iterdir())
    except OSError:  # the process has ended, or this user cannot see its files
        return
    for name in names:
        try:
            yield str(name.readlink())
        except OSError:
            continue


def _command(process: Path) -> str:
    try:
        return (process / "comm").read_text().strip()
    except OSError:
        return "a process that has ended"
