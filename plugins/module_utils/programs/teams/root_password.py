"""Rotates the root password of this host. It stores the new password in the service before it sets it.

If a rotation is interrupted, the working password is still in the service: it is one of the versions from `in_use` (in the
secret's metadata) to the newest. The local state file is written last, so the next run rotates again.

A locked root account is skipped, because setting a password would unlock it. `locked_at` in the metadata lets the nodes
report the lock.
"""

from __future__ import annotations

import hashlib
import json
import secrets
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from ...common import commands, files
from ...common.file_types import exists
from ...common.outcome import Outcome
from .api import Api, TeamError

KEPT_VERSIONS = 10  # the server's default number of versions per secret
_COMMAND_TIMEOUT = 300.0  # seconds
_ATTEMPTS_BEFORE_BACKOFF = 5  # after this many unfinished rotations, try only once a day
# Easy to type on a console: no y or z, which some keyboard layouts swap, and no look-alike characters.
_LETTERS, _DIGITS = "abcdefghjkmnpqrstuvwx", "23456789"
_LOCKED_MESSAGE = (
    "Root is locked, so its password is not rotated. To remove the lock, run `passwd -u root`, then `team-host run`. To "
    "keep it, set team_host_root_password to false for this host, and run egi.secrets.deploy.teams."
)


@dataclass(frozen=True)
class Schedule:
    """When to rotate: `every` is the password's maximum age, and `after_read` the delay after a user first reads it."""

    every: timedelta
    after_read: timedelta


def new_password() -> str:
    """Generate a password of six groups like `Ak3mp`, joined by dashes: 35 characters with 120 bits of entropy.

    The form is fixed, so that pam_pwquality never refuses one by chance. It has at least five characters of each of the
    four classes, at most two of one class in a row, and no character twice in a row.
    """
    groups = (secrets.SystemRandom().sample(_LETTERS, 4) for _ in range(6))
    return "-".join(f"{a.upper()}{b}{secrets.choice(_DIGITS)}{c}{d}" for a, b, c, d in groups)


def newest(metadata: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the newest version in the metadata of a secret; empty if there is none."""
    version: Mapping[str, Any] = (metadata.get("versions") or {}).get(str(metadata.get("current_version"))) or {}
    return version


def is_stored(metadata: Mapping[str, Any]) -> bool:
    """Return whether a secret exists, and its newest version is not deleted."""
    version = newest(metadata)
    return bool(version) and not version["deletion_time"] and not version["destroyed"]


def first_read(metadata: Mapping[str, Any]) -> datetime | None:
    """Return when a user first read the newest version, as recorded by watch.py; None if nobody has."""
    try:
        read = datetime.fromisoformat((metadata.get("custom_metadata") or {})["read_at"])
        return read if read >= datetime.fromisoformat(newest(metadata)["created_time"]) else None
    except (KeyError, ValueError, TypeError):
        return None


def is_locked(password_hash: str, *, rotated_before: bool) -> bool:
    """Return whether somebody has locked root. Pure function.

    Args:
        password_hash: the second field of /etc/shadow.
        rotated_before: whether this program has set a password here. On a new host, a bare `!` or `*` means "no password".
    """
    return password_hash.startswith(("!", "*")) and (rotated_before or "$" in password_hash)


def reason(metadata: Mapping[str, Any], record: Mapping[str, str], shadow: str, schedule: Schedule, now: datetime) -> str:
    """Return why the password must be rotated now, or an empty text. Pure function.

    Args:
        metadata: the secret's metadata in the service; empty if the secret does not exist.
        record: `created` and `shadow` of the last rotation that finished.
        shadow: digest of root's present password hash.
        schedule: when to rotate.
        now: the server's time, in whole seconds.

    Raises:
        TeamError: rotations have failed too often to try again today.
    """
    version, read = newest(metadata), first_read(metadata)
    if not is_stored(metadata):
        return "the service has none"
    age = now - datetime.fromisoformat(version["created_time"])
    if _count_unfinished(metadata) >= _ATTEMPTS_BEFORE_BACKOFF and age < timedelta(days=1):
        raise TeamError(
            f"The last {_count_unfinished(metadata)} rotations did not finish: see `journalctl -u team-host`. The next "
            "one is in a day. After a repair, run `team-host root-password --now`."
        )
    causes = {
        "the last rotation did not finish, or the service was restored": record.get("created") != version["created_time"],
        "it was changed on this host": record.get("shadow") != shadow,
        "a user has read it": read is not None and now >= read.replace(microsecond=0) + schedule.after_read,
        "it has reached its maximum age": age >= schedule.every,
    }
    return next((cause for cause, applies in causes.items() if applies), "")


def rotate_if_due(api: Api, secret: str, record_file: Path, schedule: Schedule, outcome: Outcome, *, now: bool) -> None:
    """Rotate the root password if it is due, or if `now` is true. If root is locked, report that instead.

    Args:
        api: the API client.
        secret: path below the mount, `<team>/root/<host>`.
        record_file: the local state file that describes the last completed rotation.
        schedule: when to rotate.
        outcome: collects the changes and warnings.
        now: whether to rotate in any case.

    Raises:
        TeamError: a step failed, or root is locked and `now` is true. The password in use is still known.
    """
    metadata_path = f"teams/metadata/{secret}"
    metadata = api.request("GET", metadata_path)
    locked = is_locked(_password_hash(), rotated_before=exists(record_file))
    if metadata and locked != ("locked_at" in (metadata.get("custom_metadata") or {})):
        api.request("PATCH", metadata_path, {"custom_metadata": {"locked_at": api.now.isoformat() if locked else None}})
    if locked:
        if now:
            raise TeamError(_LOCKED_MESSAGE)
        outcome.report(_LOCKED_MESSAGE, warning=True)
        return
    cause = (
        "--now was given" if now else reason(metadata, files.read_or_empty(record_file), _shadow_digest(), schedule, api.now)
    )
    if not cause:
        return
    # Keep more versions, or repeated failures would delete the password in use.
    if unfinished := _count_unfinished(metadata):
        api.request("PATCH", metadata_path, {"max_versions": unfinished + KEPT_VERSIONS})
    password = new_password()
    content = {"data": {"password": password}, "options": {"cas": metadata.get("current_version", 0)}}
    stored = api.request("POST", f"teams/data/{secret}", content)
    if is_locked(_password_hash(), rotated_before=exists(record_file)):  # root was locked during the request
        raise TeamError(_LOCKED_MESSAGE)
    try:
        _run("chpasswd", text=f"root:{password}\n")
    except TeamError as error:
        raise TeamError(
            f"This host did not accept version {stored['version']} of teams/{secret}, so log in with the password from "
            f"before. After a repair, run `team-host root-password --now`. {error}"
        ) from None
    custom_metadata = {"in_use": str(stored["version"]), "rotate_by": f"{api.now + schedule.every:%Y-%m-%d}"}
    api.request("PATCH", metadata_path, {"custom_metadata": custom_metadata, "max_versions": KEPT_VERSIONS})
    files.write(record_file, json.dumps({"created": stored["created_time"], "shadow": _shadow_digest()}))
    outcome.report(
        f"Rotated the root password, because {cause}. It is version {stored['version']} of teams/{secret}.", change=True
    )


def _count_unfinished(metadata: Mapping[str, Any]) -> int:
    """Return the number of versions that were stored after the last rotation that finished."""
    in_use = str((metadata.get("custom_metadata") or {}).get("in_use", ""))
    return max(0, int(metadata.get("current_version", 0)) - (int(in_use) if in_use.isdecimal() else 0))


def _password_hash() -> str:
    return _run("getent", "shadow", "root").split(":")[1]


def _shadow_digest() -> str:
    return hashlib.sha256(_password_hash().encode()).hexdigest()


def _run(*command: str, text: str = "") -> str:
    result = commands.run(command, _COMMAND_TIMEOUT, stdin=text)
    if result.returncode:
        raise TeamError(f"{command[0]} failed with code {result.returncode}: {' '.join(result.stderr.split())}")
    return result.stdout
