"""The operators' PGP keys, which backups are encrypted to. gpg refuses a list of keys if one cannot be used."""

from __future__ import annotations

import tempfile
from dataclasses import dataclass

from ...backup_base.settings import Settings
from ...common import commands

_GPG_TIMEOUT = 300.0  # seconds; long, because the unit runs with idle I/O priority
_UNUSABLE = {"r": "is revoked", "e": "has expired", "i": "is invalid", "d": "is disabled"}  # GnuPG's doc/DETAILS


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
    """Return the state of each of `settings.operators`, in their order."""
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
    if primary[1] in _UNUSABLE:
        return OperatorKey(name, _UNUSABLE[primary[1]])
    usable = [key for key in keys if "e" in key[11] and key[1] not in _UNUSABLE]
    if not usable:
        return OperatorKey(name, "has no valid encryption subkey")
    ends = [primary[6], *([max((key[6] for key in usable), key=int)] if all(key[6] for key in usable) else [])]
    return OperatorKey(name, expires=min((int(end) for end in ends if end), default=None))
