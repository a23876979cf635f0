"""Notes from the audit log when each login, policy and old locker was last used, for show_status."""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..backup import json_files

LOCKERS = "lockers"
_LOGIN = re.compile(r"auth/(.+?)/(login(/.*)?|oidc/(callback|poll))")
_TOKEN_ROLE = "auth/token/create/"  # noqa: S105 - a path
_STEP = 60  # seconds; a later use within this time does not write the file again


def used(entry: Mapping[str, Any], moved: float) -> Iterator[str]:
    """Yield what a successful request has used.

    Args:
        entry: a line of the audit log.
        moved: when the service moved, in seconds since the epoch. Lockers from before are old.
    """
    if entry.get("type") != "response" or entry.get("error"):
        return
    token, path = entry.get("auth") or {}, entry["request"].get("path", "")
    made = (entry.get("response") or {}).get("auth") or {}
    yield from (f"policy:{name}" for name in token.get("policies") or [])
    yield from (f"group-policy:{name}" for name in token.get("identity_policies") or [])
    if token.get("token_policies") == ["default"] and _seconds(token.get("token_issue_time") or entry["time"]) < moved:
        yield LOCKERS
    if made and (login := _LOGIN.fullmatch(path)):
        details = made.get("metadata") or {}
        yield from (f"auth:{login[1]}", f"role:{login[1]}/{details.get('role') or details.get('role_name')}")
    if made and path.startswith(_TOKEN_ROLE):
        yield f"token-role:{path.removeprefix(_TOKEN_ROLE)}"


def follow(lines: Iterable[str], file: Path, moved: float) -> None:
    """Keep name → time of the last use in a JSON file."""
    last = json_files.read(file)
    json_files.write(file, last)
    for line in lines:
        with suppress(ValueError, KeyError, AttributeError):  # a line that was cut when the disk was full
            entry = json.loads(line)
            time = _seconds(entry["time"])
            if new := {name: time for name in used(entry, moved) if time >= max(moved, last.get(name, 0) + _STEP)}:
                last |= new
                json_files.write(file, last)


def _seconds(text: str) -> float:
    return dt.datetime.fromisoformat(text).timestamp()
