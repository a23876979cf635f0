"""Compares the secrets in two snapshots without decrypting them.

A restore copies each storage entry unchanged. So a secret whose ciphertext is the same has the same value, and each write,
even of the same value, gives another ciphertext.
"""

import hashlib
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.common.operations import MOUNT
from ...module_utils.errors import MigrationError, RefusedError
from ...module_utils.programs.migration import facts
from ...module_utils.snapshots import snapshots
from ..api.api import Api
from ..api.server import Server
from ..recovery.snapshot import draft

_SAMPLE = 20  # number of secrets per mount that are read back during the downtime
_SHOWN = 10  # maximum number of unreadable secrets in a message


@dataclass(frozen=True)
class Difference:
    """The differences between two snapshots, as numbers of storage records per mount.

    Attributes:
        same: those in both snapshots.
        written: new or changed ones.
        missing: those that only the earlier snapshot has. Lockers that have expired are not counted.
    """

    same: Counter[str]
    written: Counter[str]
    missing: Counter[str]

    @property
    def changes(self) -> str:
        """What differs, as a part of a message; empty if nothing does."""
        kinds = (("written", self.written), ("missing", self.missing))
        return ", ".join(f"{count} {kind} in {path}/" for kind, counts in kinds for path, count in sorted(counts.items()))


def compare(server: Server, snapshot: Path, members: Sequence[Api] = (), *, all_engines: bool = False) -> Difference:
    """Compare the KV mounts and lockers in a snapshot with the server's current data.

    Args:
        server: the API. Its token must be able to list mounts and take a snapshot, but need not be able to read secrets.
        snapshot: the earlier data.
        members: APIs of the members, if the server belongs to the new cluster: see `Draft.download`.
        all_engines: compare the other secrets engines too. Some of them, such as PKI, also write by themselves.
    """
    mounts = {path: mount for path, mount in facts.mounts(server).items() if path != MOUNT}
    if not mounts:  # every server has built-in ones
        raise MigrationError(f"{server.node.name} did not list its mounts, so no secret was compared. Run this again.")
    stores = {
        mount["uuid"]: path
        for path, mount in mounts.items()
        if mount["type"] in ("kv", "cubbyhole") or (all_engines and mount["type"] not in facts.BUILT_IN)
    }
    with draft(snapshot.parent, "migration") as now:
        now.download(server, members)
        return _difference(snapshot, now.path, stores)


def _difference(earlier: Path, later: Path, stores: Mapping[str, str]) -> Difference:
    before, after = _digests(earlier, stores), _digests(later, stores)
    return Difference(
        same=Counter(mount for (mount, path), digest in after.items() if before.get((mount, path)) == digest),
        written=Counter(mount for (mount, path), digest in after.items() if before.get((mount, path)) != digest),
        missing=Counter(mount for mount, _ in before.keys() - after.keys() if mount != "cubbyhole"),
    )


def prove(
    server: Server, snapshot: Path, members: Sequence[Api] = (), *, read_all: bool = False, rehearsed: bool = False
) -> str:
    """Verify that a server has every secret of a snapshot, and return a summary.

    Args:
        server: the API, with a root token.
        snapshot: the file that was restored.
        members: APIs of the new cluster's members.
        read_all: read each secret of KV version 1, not only a sample.
        rehearsed: a rehearsal has read each of them.

    Raises:
        MigrationError: a secret is missing, differs, or cannot be read.
    """
    difference = compare(server, snapshot, members)
    if difference.changes:
        raise MigrationError(f"The new cluster differs from the snapshot: {difference.changes}. Users must not use it.")
    mounts = facts.mounts(server)
    kv1_mounts = {each["uuid"]: path for path, each in mounts.items() if (each["type"], each["version"]) == ("kv", "1")}
    stored = sorted(_digests(snapshot, kv1_mounts))
    sample = []
    for mount in kv1_mounts.values():
        paths = [f"{mount}/{path}" for each, path in stored if each == mount]
        sample += paths if read_all else paths[:: len(paths) // _SAMPLE + 1]
    if failures := list(filter(None, server.each(sample, lambda path: _failure(server, path)))):
        heading = (
            f"The new cluster has all records, but cannot return {len(failures)} of {len(sample)} secrets that were read:"
        )
        advice = "A known cause of HTTP 500 is a number beyond 1.8e308. Let the owner store it as text in the old service."
        raise MigrationError("\n".join([heading, *failures[:_SHOWN], advice]))
    counts = [
        f"{count} {'secrets' if mount in kv1_mounts.values() else 'records'} in {mount}/"
        for mount, count in sorted(difference.same.items())
    ]
    summary = (
        f"{', '.join(counts) or 'the old service has none'}. All have the same ciphertext. Of the {len(stored)} secrets in "
        f"KV version 1, {len(sample)} were also read."
    )
    if read_all or rehearsed:
        return f"Every secret is there: {summary}"
    return f"Copied: {summary} No rehearsal has passed, so it is not known whether the new service can return the others."


def _failure(server: Server, path: str) -> str:
    """Return why a secret cannot be read; empty if it can."""
    try:
        return "" if server.read(path) is not None else f"  {path}: not found"
    except RefusedError as error:
        # Redact the number that the server quotes in its error, because it is part of the secret.
        cause = re.sub(r"number \S+", "a number", "; ".join(error.reasons))
        return f"  {path}: HTTP {error.status}, {cause or 'without a reason'}"


def _digests(snapshot: Path, stores: Mapping[str, str]) -> dict[tuple[str, str], bytes]:
    """Return (mount, relative path) → digest for each storage entry in the mounts of `stores`, which maps UUID → path."""
    found = {}
    for name, record in snapshots.read_values(snapshot, lambda name: name.startswith("logical/")).items():
        uuid, _, path = name.removeprefix("logical/").partition("/")
        if uuid in stores:
            found[stores[uuid], path] = hashlib.sha256(record).digest()
    return found
