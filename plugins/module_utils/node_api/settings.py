"""The settings of `secrets-backup`, which the role `backup` writes."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from ..common.backup_errors import BackupError

DIRECTORY = Path("/etc/secrets-backup")
SSH_KEY = "ssh/id_ed25519"  # in that directory


@dataclass(frozen=True)
class Member:
    """A member of the cluster.

    Attributes:
        name: its id in Raft.
        url: the URL of its API. Its certificate must have this host name.
        address: IP address to connect to; empty resolves the name.
        peer_address: IP address to use instead if `address` or the name leads to a loopback address.
        host: inventory name.
        listener: address and port of its API, as in its configuration. Its own host connects there.
    """

    name: str
    url: str
    address: str
    peer_address: str = ""
    host: str = ""
    listener: str = ""


@dataclass(frozen=True)
class Receiver:
    """A host that stores backups.

    Attributes:
        name: inventory name.
        address: its SSH address.
        port: its SSH port.
        pgp_key: its public PGP key, armored.
    """

    name: str
    address: str
    port: int
    pgp_key: str


@dataclass(frozen=True)
class Settings:
    """Settings of a host.

    Attributes:
        host: inventory name of this host.
        members: the cluster's members; the first that is active gives the snapshot.
        receivers: hosts that store backups, without this one.
        operators: the operators' public PGP keys, armored.
        operator_names: their names, in the same order.
        binary: the server's binary, to verify backups with.
        bundles: directory with the unseal bundles.
        storage: directory for received backups.
        interval: seconds between two backups.
        turn: this host's index among the hosts that take backups, starting at 0.
        turns: number of hosts that take backups; 0 if this host only stores them.
        limit: the maximum total size of one sender's backups, in bytes.
        hourly: the number of hourly backups to keep.
        daily: the number of daily backups to keep.
        monthly: the number of monthly backups to keep.
        copy_to: folder of an rclone remote for a further copy, such as `s3:backups`; empty for none.
        audit_logs: directory with this host's audit files; None if it has no server.
        audit_days: how long each member keeps its rotated audit files.
    """

    host: str
    binary: Path
    bundles: Path
    storage: Path
    interval: int
    limit: int
    hourly: int
    daily: int
    monthly: int
    members: tuple[Member, ...] = ()
    receivers: tuple[Receiver, ...] = ()
    operators: tuple[str, ...] = ()
    operator_names: tuple[str, ...] = ()
    turn: int = 0
    turns: int = 0
    copy_to: str = ""
    audit_logs: Path | None = None
    audit_days: Mapping[str, int] = field(default_factory=dict)
    directory: Path = DIRECTORY


def load(directory: Path = DIRECTORY) -> Settings:
    """Read the settings.

    Raises:
        BackupError: the file is missing or invalid.
    """
    path = directory / "settings.json"
    try:
        values = json.loads(path.read_text())
        values["members"] = tuple(Member(**fields) for fields in values.get("members", []))
        values["receivers"] = tuple(Receiver(**fields) for fields in values.get("receivers", []))
        values["operators"] = tuple(values.get("operators", []))
        values["operator_names"] = tuple(values.get("operator_names", []))
        for name in ("binary", "bundles", "storage"):
            values[name] = Path(values[name])
        values["audit_logs"] = Path(values["audit_logs"]) if values.get("audit_logs") else None
        return Settings(**values, directory=directory)
    except (OSError, ValueError, TypeError, KeyError) as error:
        raise BackupError(f"{path} cannot be used ({error}): run egi.secrets.deploy.backup") from None
