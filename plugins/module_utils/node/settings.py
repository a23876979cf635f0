"""Reads the settings that a server has now, so that cluster/settings.py can compare them with the inventory.

It parses only files that the role vault_server has written. The unit copies them at each start: see state.py.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ..common.file_types import exists
from . import damage

Devices = Mapping[str, Mapping[str, Any]]  # name of an audit device → its `type` and `options`

_QUOTED_STRING_PATTERN = r'"(?:[^"\\\n]|\\.)*"'
_ASSIGNMENT_RE = re.compile(rf"^\s*(\w+)\s*=\s*({_QUOTED_STRING_PATTERN})", re.MULTILINE)
_AUDIT_BLOCK_RE = re.compile(
    rf"^audit ({_QUOTED_STRING_PATTERN}) ({_QUOTED_STRING_PATTERN}) \{{(.*?)^\}}", re.MULTILINE | re.DOTALL
)
_API_PORT_RE = re.compile(r'^\s*address\s*=\s*"[^"]*:(\d+)"', re.MULTILINE)
_READ_WRITE_PATHS_RE = re.compile(r"^ReadWritePaths=(.*)", re.MULTILINE)
_ALLOWED_ADDRESSES_RE = re.compile(r"saddr \{([^}]*)\} accept")


def read(config: Path, unit: Path, started_dir: Path | None, data_dir: Path, cluster_port: int) -> dict[str, Any] | None:
    """Return `settings` of the module node_state, or None if the host has no configuration.

    Args:
        config: the server's configuration file.
        unit: its unit file.
        started_dir: the directory with the copies of both from the last start; None if the server is stopped.
        data_dir: the data directory in the inventory.
        cluster_port: the cluster port in the inventory.
    """
    started, started_unit = (
        (_text(started_dir / file.name) if started_dir else "") or _text(file) for file in (config, unit)
    )
    if not started:
        return None
    return {
        # Audit devices from the last start take precedence, because a reload can add devices but cannot change them.
        "audit": audit_devices(_text(config)) | audit_devices(started),
        "api_ports": [int(port) for port in _API_PORT_RE.findall(started)],
        "raft_address": _raft_address(assignments(started).get("cluster_addr", ""), data_dir, cluster_port),
        "other_data_dir": _other_data_dir(storage(started).get("path", ""), data_dir),
        "writable": _writable_paths([started_unit]),
        "writable_by_drop_ins": _writable_paths(map(_text, unit.with_name(f"{unit.name}.d").glob("*.conf"))),
        "admitted": " ".join(_ALLOWED_ADDRESSES_RE.findall(_text(config.with_name("firewall.nft"))))
        .replace(",", " ")
        .split(),
    }


def assignments(text: str) -> dict[str, str]:
    """Return the first string value of each key in a part of the configuration."""
    return {key: _unquoted(value) for key, value in reversed(_ASSIGNMENT_RE.findall(text))}


def storage(configuration: str) -> dict[str, str]:
    """Return the settings of the Raft storage, such as `path` and `node_id`."""
    return assignments(configuration.partition('storage "raft"')[2])


def changed_devices(before: Mapping[str, object], after: Mapping[str, object]) -> list[str]:
    """Return the audit devices that keep their name but have another type or other options.

    The cluster stores its devices. A node whose configuration has such a device cannot become active.
    """
    return [name for name, device in after.items() if before.get(name, device) != device]


def unwritable_devices(devices: Devices, writable: Iterable[str]) -> list[str]:
    """Return the audit devices whose file is in none of the directories to which the unit lets the server write."""
    folders = [*writable, "/dev"]
    files = {name: Path(device["options"].get("file_path", "")) for name, device in devices.items()}
    return [name for name, file in files.items() if file.is_absolute() and not any(map(file.is_relative_to, folders))]


def audit_devices(configuration: str) -> dict[str, dict[str, Any]]:
    """Return the audit devices in a configuration, by name."""
    return {
        _unquoted(name): {"type": _unquoted(kind), "options": assignments(body)}
        for kind, name, body in _AUDIT_BLOCK_RE.findall(configuration)
    }


def _raft_address(url: str, data_dir: Path, port: int) -> str:
    """Return the `host:port` under which Raft knows this node.

    Raft's data takes precedence over the configuration file, so that an operator can revert a wrongly configured port.
    """
    configured = urlsplit(url).netloc
    wanted = f"{configured.rpartition(':')[0]}:{port}"
    if configured not in ("", wanted):
        with suppress(OSError):
            if any(damage.contains(data_dir / file, wanted.encode()) for file in ("raft/peers.json", "vault.db")):
                return wanted
    return configured


def _other_data_dir(configured: str, wanted: Path) -> str:
    """Return the configured directory if it has Raft data and is not that of the inventory; otherwise an empty string."""
    with suppress(OSError):
        if configured and not (exists(wanted) and wanted.samefile(configured)):
            return configured if damage.has_raft_data(Path(configured, "raft/raft.db")) else ""
    return ""


def _writable_paths(units: Iterable[str]) -> list[str]:
    return [path.lstrip("-+") for unit in units for line in _READ_WRITE_PATHS_RE.findall(unit) for path in line.split()]


def _unquoted(value: str) -> str:
    try:
        return str(json.loads(value))
    except ValueError:  # edited by hand
        return value[1:-1]


def _text(file: Path) -> str:
    try:
        return file.read_text(errors="replace")
    except OSError:
        return ""
