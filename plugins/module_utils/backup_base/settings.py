"""The settings of `secrets-backup`, which the role `backup` writes."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from .errors import BackupError

DIRECTORY = Path("/etc/secrets-backup")
SSH_KEY = "ssh/id_ed25519"  # in that directory


@dataclass(frozen=True)
class Member:
    """A member of the cluster.

    Attributes:
        name: its id in Raft.
        url: of its API; its certificate has this name.
        address: IP address to connect to; empty resolves the name.
        peer_address: IP address to connect to if that leads to loopback.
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
        address: for SSH.
        port: for SSH.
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
        turn: number of this host among those that take backups, from 0.
        turns: number of hosts that take backups; 0 if this host only stores them.
        limit: bytes that one sender's backups may take.
        hourly: number of hours of which a backup is kept.
        daily: number of days.
        monthly: number of months.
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
        BackupError: they are missing or not as the role writes them.
    """
    path = directory / "settings.json"
    try:
        given = json.loads(path.read_text())
        given["members"] = tuple(Member(**each) for each in given.get("members", []))
        given["receivers"] = tuple(Receiver(**each) for each in given.get("receivers", []))
        given["operators"] = tuple(given.get("operators", []))
        given["operator_names"] = tuple(given.get("operator_names", []))
        for name in ("binary", "bundles", "storage"):
            given[name] = Path(given[name])
        given["audit_logs"] = Path(given["audit_logs"]) if given.get("audit_logs") else None
        return Settings(**given, directory=directory)
    except (OSError, ValueError, TypeError, KeyError) as error:
        raise BackupError(f"{path} cannot be used ({error}): run egi.secrets.deploy.backup") from None
