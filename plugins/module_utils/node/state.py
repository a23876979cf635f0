"""Reads the state of a node, on the node: process, files, listeners, filesystems. Changes nothing and needs no token.

A restart is pending if the process runs other files than those on disk. File times do not show that reliably. So the unit
copies its configuration and unit file into a root-owned directory at each start, and this module compares the copies, and
`/proc/PID/exe`, with the files on disk.
"""

from __future__ import annotations

import grp
import hashlib
import http.client
import ipaddress
import json
import os
import pwd
import re
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common import commands, http_client
from ..common.file_types import exists, is_symlink
from ..common.polling import poll
from ..errors import PemError
from . import (
    accounts,
    certificates,
    damage,
    listeners,
    missing_key,
    nft,
    pem,
    raft_index,
    raft_key,
    renewal_record,
    restore_marker,
    settings,
    units,
    version,
)
from . import ports as tcp_ports
from .listeners import Listener

Json = dict[str, Any]
Runner = Callable[[Sequence[str]], str]  # runs a command and returns its output

_PROC = Path("/proc")
_TIMEOUT = 5.0  # s
_START_TIMEOUT = 4.0  # seconds; a server that cannot start fails within this time
_SAMPLE = re.compile(r"^(?P<name>[a-zA-Z_:][\w:]*)(?:\{(?P<labels>[^}]*)\})?\s+(?P<value>\S+)")
_LABEL = re.compile(r'(\w+)="((?:[^"\\]|\\.)*)"')
# With these parameters the status is always 200. The body has the node's state.
_HEALTH_PATH = "sys/health?standbyok=true&perfstandbyok=true&sealedcode=200&uninitcode=200"


@dataclass(frozen=True)
class Node:
    """What to read on a node. The module `node_state` documents the fields."""

    unit: str
    install_dir: Path
    binary: str
    version: str
    started_dir: Path
    started_files: tuple[Path, ...]
    socket: Path
    name: str
    ports: tuple[int, ...]
    certificate: Path
    ca: Path
    audit_files: tuple[Path, ...]
    filesystems: tuple[Path, ...]
    listen_address: str
    cluster_port: int
    tls_files: tuple[Path, ...]
    raft_log: Path
    firewall: tuple[str, str] | None = None  # name and expected definition of the nftables table
    recovery_record: Path | None = None
    previous_dir: Path | None = None

    @classmethod
    def from_options(cls, options: Mapping[str, Any]) -> Node:
        """Create a `Node` from the options of the module `node_state`."""
        definition, record = options.get("firewall_definition"), options.get("recovery_record")
        return cls(
            unit=options["unit"],
            install_dir=Path(options["install_dir"]),
            binary=options["binary"],
            version=str(options["version"]),
            started_dir=Path(options["started_dir"]),
            started_files=tuple(map(Path, options["started_files"])),
            socket=Path(options["socket"]),
            name=options["name"],
            ports=tuple(options["ports"]),
            listen_address=options["listen_address"],
            cluster_port=options["cluster_port"],
            certificate=Path(options["certificate"]),
            ca=Path(options["ca"]),
            audit_files=tuple(map(Path, options["audit_files"])),
            filesystems=tuple(map(Path, options["filesystems"])),
            tls_files=tuple(map(Path, options["tls_files"])),
            raft_log=Path(options["raft_log"]),
            firewall=(options["firewall_table"], definition) if definition else None,
            recovery_record=Path(record) if record else None,
            previous_dir=Path(previous) if (previous := options.get("previous_dir")) else None,
        )


def read_state(node: Node, *, with_binary: bool = True) -> Json:
    """Return the state of a node, as the module `node_state` documents it. Unknown values are None.

    Args:
        node: what to read.
        with_binary: compute the checksum of the binary, which takes most of the time.
    """
    unit = unit_after_start(node.unit)
    process = process_of(unit["pid"])
    versions = versions_of(node.install_dir, node.binary, process)
    tls = tls_of(node)
    server = server_of(node.socket) if process else None
    sealed_itself = process is not None and missing_key.has_sealed_itself(unit["invocation"], run)
    config_dir, data_dir = node.recovery_record.parent if node.recovery_record else None, node.raft_log.parent.parent
    firewall = firewall_correct(*node.firewall) if node.firewall else None
    return {
        "time": time.time(),
        "unit": unit,
        "running": process is not None,
        "starts_at_boot": unit["enabled"] == "enabled",
        "daemon_reload_pending": units.needs_daemon_reload(),
        "account": accounts.read(node.unit.removesuffix(".service")),
        "process": process,
        "versions": versions,
        "binary": binary_of(node.install_dir / node.version / node.binary) if with_binary else None,
        "restart_pending": restart_reasons(node, unit, process, versions) + [missing_key.SEALED_ITSELF] * sealed_itself,
        "sealed_itself": sealed_itself,
        "deployed_with": version.deployed(),
        "started_files_known": has_rollback_copies(node),
        "has_previous_dir": exists(node.previous_dir) if node.previous_dir else None,
        "reload_pending": reload_reasons(node, tls, running=process is not None),
        "server": server,
        "ports": tcp_ports.listening(node.listen_address, [*node.ports, node.cluster_port]),
        "cluster_peers": tcp_ports.connected(node.cluster_port),
        "settings": settings_of(node, running=process is not None),
        "tls": tls,
        "tls_files": [pem_file_of(path) for path in node.tls_files],
        "firewall_correct": firewall,
        "firewall_removed": firewall is False and node.firewall is not None and firewall_removed(node.firewall[0]),
        "audit": {str(path): audit_of(path, unit["pid"]) for path in node.audit_files},
        "has_raft_data": damage.has_raft_data(node.raft_log),
        "raft_index": raft_index.last_index(node.raft_log),
        "damage": damage_of(node, unit, server),
        "write_problem": damage.write_problem(unit["pid"], node.raft_log),
        "raft_key_written": raft_key.written(node.unit, run),
        "recovery": text_of(node.recovery_record) if node.recovery_record else "",
        "restore": restore_marker.read(config_dir, data_dir) if config_dir else None,
        "restored_keys": restore_marker.restored_keys(config_dir, data_dir) if config_dir else None,
        "restore_ids": restore_marker.restore_ids(config_dir, data_dir) if config_dir else None,
        "filesystems": {str(path): filesystem_of(path) for path in node.filesystems},
    }


_PROPERTIES = {
    "LoadState": "load",
    "ActiveState": "active",
    "UnitFileState": "enabled",
    "MainPID": "pid",
    "Result": "result",
    "InvocationID": "invocation",
    "NeedDaemonReload": "need_daemon_reload",
}


def run(command: Sequence[str]) -> str:
    """Return the output of `command`, or an empty string if it cannot run."""
    try:
        return commands.run(command, _TIMEOUT).stdout
    except OSError:
        return ""


def unit_of(name: str, runner: Runner = run) -> Json:
    """Return the state of a systemd unit."""
    text = runner(["systemctl", "show", "--property", ",".join(_PROPERTIES), name])
    properties = dict(line.partition("=")[::2] for line in text.splitlines())
    state: Json = {field: properties.get(property_, "") for property_, field in _PROPERTIES.items()}
    state["pid"] = int(properties.get("MainPID") or 0)
    state["need_daemon_reload"] = properties.get("NeedDaemonReload") == "yes"
    return state


def unit_after_start(name: str, runner: Runner = run) -> Json:
    """Return the state of a unit. Wait briefly if it is starting, because systemd clears the failure at each retry."""
    return poll(
        lambda: unit_of(name, runner),
        until=lambda unit: (unit["active"], unit["result"]) != ("activating", "success"),
        timeout=_START_TIMEOUT,
        pause=0.1,
    )


def process_of(pid: int) -> Json | None:
    """Return binary and start time of a process, or None if there is no such process."""
    home = _PROC / str(pid)
    try:
        exe = str((home / "exe").readlink())
        ticks = int((home / "stat").read_text().rpartition(")")[2].split()[19])
        kernel = (_PROC / "stat").read_text().splitlines()
        booted = float(next(line.split()[1] for line in kernel if line.startswith("btime")))
    except (OSError, StopIteration, ValueError, IndexError):
        return None
    return {
        "pid": pid,
        "exe": exe.removesuffix(" (deleted)"),
        "exe_deleted": exe.endswith(" (deleted)"),
        "started": round(booted + ticks / os.sysconf("SC_CLK_TCK"), 2),
    }


def versions_of(install_dir: Path, binary: str, process: Json | None) -> Json:
    """Return the installed server versions, the target of the symlink `current`, and the running version."""
    installed = sorted(path.parent.name for path in install_dir.glob(f"*/{binary}") if not is_symlink(path.parent))
    current = running = None
    with suppress(OSError):
        current = (install_dir / "current").readlink().name
    if process:
        exe = Path(process["exe"])
        running = exe.parent.name if exe.parent.parent == install_dir else str(exe)
    return {"installed": installed, "current": current, "running": running}


def restart_reasons(node: Node, unit: Mapping[str, object], process: Json | None, versions: Json) -> list[str]:
    """Return why a restart is pending. Empty if none is, or if the server is stopped."""
    if process is None:
        return []
    reasons = []
    if process["exe_deleted"]:
        reasons.append(f"the binary of {versions['running']} was replaced")
    elif versions["running"] != node.version:
        reasons.append(f"it runs {versions['running']}, the inventory has {node.version}")
    elif versions["running"] != versions["current"]:
        reasons.append(f"it runs {versions['running']}, the next start would run {versions['current']}")
    for path in node.started_files:
        started = digest_of(node.started_dir / path.name)
        if started is None:
            reasons.append(f"it is not known which version of {path} it runs with")
        elif started != digest_of(path):
            reasons.append(f"{path} changed")
    if unit["need_daemon_reload"]:
        reasons.append("systemd has not reloaded the unit file")
    return reasons


def has_rollback_copies(node: Node) -> bool:
    """Return whether there are copies of all files that the server was started with. A rollback needs them."""
    return all(digest_of(node.started_dir / path.name) is not None for path in node.started_files)


def settings_of(node: Node, *, running: bool) -> Json | None:
    """Return the server's effective settings. In `started_files`, the configuration is first and the unit file last."""
    if not node.started_files:
        return None
    config, unit, data_dir = node.started_files[0], node.started_files[-1], node.raft_log.parent.parent
    return settings.read(config, unit, node.started_dir if running else None, data_dir, node.cluster_port)


def reload_reasons(node: Node, tls: Json, *, running: bool) -> list[str]:
    """Return why the server must reload its certificate. Empty if the listeners serve the one on disk."""
    if not running:
        return []
    served = [listener["chain"] for listener in tls["listeners"] if listener["chain"]]
    disk = _fingerprints(node.certificate)
    if any(chain[:1] != disk[:1] for chain in served if disk):
        return ["a listener serves another certificate than the one on disk"]
    if any(chain != disk for chain in served if disk):
        return ["a listener serves other intermediate certificates than those on disk"]
    return []


def _fingerprints(certificate: Path) -> list[str]:
    try:
        return certificates.fingerprints(text_of(certificate))
    except ValueError:
        return []


def digest_of(path: Path) -> str | None:
    """Return the SHA-256 of a file, or None if it cannot be read."""
    try:
        with path.open("rb") as handle:
            return hashlib.file_digest(handle, "sha256").hexdigest()
    except OSError:
        return None


def binary_of(path: Path) -> Json | None:
    """Return checksum, owner and mode of a binary, or None if it does not exist."""
    try:
        status = path.lstat()
    except OSError:
        return None
    return {
        "sha256": digest_of(path),
        "uid": status.st_uid,
        "gid": status.st_gid,
        "mode": f"{status.st_mode & 0o7777:04o}",
    }


def pem_file_of(path: Path) -> Json | None:
    """Return checksum, owner, group and mode of a PEM file, or None if it does not exist.

    The checksum is that of the normalised content: the same certificates in another form count as the same file.
    """
    info = binary_of(path)
    if info is None:
        return None
    content = path.read_bytes()
    for read in (pem.certificates, pem.private_key):
        with suppress(PemError):
            info["sha256"] = hashlib.sha256(read(content).encode()).hexdigest()
    try:
        owner, group = pwd.getpwuid(info["uid"]).pw_name, grp.getgrgid(info["gid"]).gr_name
    except KeyError:
        owner = group = "unknown"
    return {"sha256": info["sha256"], "owner": owner, "group": group, "mode": info["mode"]}


def firewall_correct(name: str, definition: str) -> bool | None:
    """Return whether the table in the kernel has the expected rules. None if nft fails, such as on a host without it."""
    try:
        table = nft.Table("inet", name)
        return nft.live(table) == nft.normalised(table, definition)
    except nft.NftError:
        return None


def firewall_removed(name: str) -> bool:
    """Return whether the table in the kernel is missing, or has no rule that rejects a connection."""
    try:
        return "reject" not in nft.live(nft.Table("inet", name))
    except nft.NftError:
        return False


def damage_of(node: Node, unit: Json, server: Json | None, runner: Runner = run) -> damage.Damage | None:
    """Return why the server cannot use its data, or cannot start; None if no reason is known.

    Args:
        node: what to read.
        unit: result of `unit_of`.
        server: result of `server_of`; None if it does not run.
        runner: runs a command and returns its output.
    """
    if ((server or {}).get("health") or {}).get("sealed") is False:
        return None
    data = damage.data_problem(node.raft_log)
    # A joining server has incomplete files, which is not damage. It opens its cluster port before it writes them, so
    # checking the port after the files avoids a race.
    if data and server and any(tcp_ports.listening(node.listen_address, [node.cluster_port]).values()):
        return None
    return damage.of_server(data, damage.crash_reason(unit, runner))


def audit_of(path: Path, pid: int) -> Json | None:
    """Return an audit file's modification time, and whether the server has it open (None if unknown).

    The result is None if the file does not exist.
    """
    try:
        file = path.stat()
    except OSError:
        return None
    is_open: bool | None
    try:
        is_open = any(_refers_to_file(descriptor, file) for descriptor in (_PROC / str(pid) / "fd").iterdir())
    except OSError:
        is_open = None
    return {"modified": file.st_mtime, "open": is_open}


def _refers_to_file(descriptor: Path, file: os.stat_result) -> bool:
    try:
        status = descriptor.stat()
    except OSError:  # the process has closed it
        return False
    return (status.st_dev, status.st_ino) == (file.st_dev, file.st_ino)


def filesystem_of(path: Path) -> Json | None:
    """Return the free space and inodes of the filesystem of `path`, or None if the path does not exist."""
    try:
        usage = os.statvfs(path)
    except OSError:
        return None
    return {
        "free_percent": round(100 * usage.f_bavail / usage.f_blocks, 1) if usage.f_blocks else 0.0,
        "free_inodes_percent": round(100 * usage.f_favail / usage.f_files, 1) if usage.f_files else 100.0,  # Btrfs has 0
    }


def get(unix_socket: Path, path: str, status: int = http.client.OK) -> str | None:
    """Return the response to GET /v1/`path` through the Unix socket, or None if it has another HTTP status."""
    try:
        with http_client.request(http_client.UnixConnection(unix_socket, _TIMEOUT), "GET", f"/v1/{path}") as response:
            return response.read().decode(errors="replace") if response.status == status else None
    except http_client.FAILURES:
        return None


def server_of(unix_socket: Path, getter: Callable[[Path, str], str | None] = get) -> Json:
    """Return the server's state from its API, which needs no token on the Unix socket."""
    health, seal, leader = (_decoded(getter(unix_socket, path)) for path in (_HEALTH_PATH, "sys/seal-status", "sys/leader"))
    metrics = getter(unix_socket, "sys/metrics?format=prometheus")
    errors = get(unix_socket, "sys/leader", http.client.INTERNAL_SERVER_ERROR) if health and not leader else None
    return {
        "health": health,
        "seal": seal,
        "leader": leader,
        "missing_key": missing_key.term_in(errors),
        "autopilot": autopilot_from(metrics) if metrics else None,
        "applied_index": _applied_index(metrics) if metrics else None,
    }


def _decoded(text: str | None) -> Json | None:
    try:
        value = json.loads(text) if text else None
    except ValueError:
        return None
    return value if isinstance(value, dict) else None


def samples(metrics: str, names: Iterable[str]) -> list[tuple[str, dict[str, str], float]]:
    """Return name, labels and value of the samples in the Prometheus text format whose metric is in `names`."""
    selected, found = set(names), []
    for line in metrics.splitlines():
        match = _SAMPLE.match(line)
        if match and match["name"] in selected:
            found.append((match["name"], dict(_LABEL.findall(match["labels"] or "")), float(match["value"])))
    return found


def autopilot_from(metrics: str) -> Json | None:
    """Return autopilot's view of the cluster, or None on a node that is not active, whose view is outdated.

    This shows the voters without a token: if all n servers vote, `failure_tolerance` is (n - 1) // 2. Only gauges that
    autopilot updates regularly are read. Others, such as vault_raft_peers, expire.
    """
    names = (
        "vault_core_active",
        "vault_autopilot_healthy",
        "vault_autopilot_failure_tolerance",
        "vault_autopilot_node_healthy",
    )
    active, healthy, tolerance, node = names
    gauges: dict[str, float] = {}
    nodes: dict[str, bool] = {}
    for name, labels, value in samples(metrics, names):
        if name == node:
            nodes[labels.get("node_id", "")] = value == 1
        else:
            gauges[name] = value
    if gauges.get(active) != 1 or healthy not in gauges:
        return None
    return {
        "healthy": gauges[healthy] == 1,
        "failure_tolerance": int(gauges.get(tolerance, 0)),
        "nodes": nodes,
    }


def _applied_index(metrics: str) -> int | None:
    found = samples(metrics, ["vault_raft_storage_stats_applied_index"])
    return int(found[-1][2]) if found else None


def tls_of(node: Node) -> Json:
    """Return the certificate on disk, the certificates that the listeners serve, and the CAs that the node trusts.

    The expiry of the certificate on disk is the earliest one in its file.
    """
    now = time.time()
    trust = text_of(node.ca)
    address = local_address(node.listen_address)
    states = [listeners.check(Listener(node.name, address, port, (node.name,)), trust) for port in node.ports]
    first = states[0]
    return {
        "file": _certificate_on_disk(node.certificate, now),
        "served": first.certificate.as_dict(now) if first.certificate else None,
        "error": first.errors.get(node.name),
        "listeners": [state.as_dict() for state in states],
        "authorities": list(first.authorities),
        "trust": _trusted_cas(trust, now),
        "renewal": renewal_record.read(node.certificate.parent),
    }


def local_address(listen_address: str) -> str:
    """Return the address of a listener for connections from this host: 127.0.0.1 if it binds to all addresses."""
    bare = listen_address.strip("[]")
    try:
        return "127.0.0.1" if ipaddress.ip_address(bare).is_unspecified else bare
    except ValueError:  # a host name
        return bare


def text_of(path: Path) -> str:
    """Return the text of a file; empty if it cannot be read."""
    try:
        return path.read_text()
    except (OSError, ValueError):
        return ""


def _certificate_on_disk(path: Path, now: float) -> Json | None:
    try:
        return certificates.first(text_of(path)).as_dict(now)
    except (ValueError, IndexError):
        return None


def _trusted_cas(ca: str, now: float) -> list[Json]:
    try:
        return [certificates.read(der).as_dict(now) for der in certificates.from_pem(ca)]
    except (ValueError, IndexError):
        return []
