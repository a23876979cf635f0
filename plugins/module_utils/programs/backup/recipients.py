"""Checks which operators' PGP keys can encrypt backups, because gpg fails if any one recipient's key is unusable."""

from __future__ import annotations

import tempfile
from dataclasses import dataclass

from ...common import commands
from ...node_api.settings import Settings

_GPG_TIMEOUT = 300.0  # seconds; long, because the unit runs with idle I/O priority
# Keyed by validity code: see doc/DETAILS in GnuPG's source.
_UNUSABLE_REASONS = {"r": "is revoked", "e": "has expired", "i": "is invalid", "d": "is disabled"}


@dataclass(frozen=True)
class OperatorKey:
    """The state of an operator's public key.

    Attributes:
        operator: name in the inventory.
        problem: why nothing can be encrypted to it, such as `has expired`; empty if it can be used.
        expires: when it cannot encrypt any more, in seconds since the epoch; None: never, or it has a problem.
    """

    operator: str
    problem: str = ""
    expires: int | None = None


def states(settings: Settings) -> list[OperatorKey]:
    """Return the state of each operator's PGP key, in the order of `settings.operators`."""
    names = settings.operator_names or [f"operator {number + 1}" for number in range(len(settings.operators))]
    with tempfile.TemporaryDirectory() as home:
        return [_state(name, key, home) for name, key in zip(names, settings.operators, strict=True)]


def _state(name: str, armored: str, home: str) -> OperatorKey:
    command = ["gpg", "--homedir", home, "--batch", "--no-autostart", "--with-colons", "--show-keys"]
    listing = commands.run(command, _GPG_TIMEOUT, stdin=armored).stdout
    keys = [line.split(":") for line in listing.splitlines() if line.startswith(("pub:", "sub:"))]
    if not keys:
        return OperatorKey(name, "cannot be read")
    primary = keys[0]
    if primary[1] in _UNUSABLE_REASONS:
        return OperatorKey(name, _UNUSABLE_REASONS[primary[1]])
    usable = [key for key in keys if "e" in key[11] and key[1] not in _UNUSABLE_REASONS]
    if not usable:
        return OperatorKey(name, "has no valid encryption subkey")
    ends = [primary[6], *([max((key[6] for key in usable), key=int)] if all(key[6] for key in usable) else [])]
    return OperatorKey(name, expires=min((int(end) for end in ends if end), default=None))
