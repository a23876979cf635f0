"""Records from the audit log when each role, policy and old locker was last used, and which clients use old roles."""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ...common import files

LOCKERS, LOGINS = "lockers", "logins"
SUBJECT = "old_subject"
# Claims that old roles copy into a token's metadata. As JSON pointers, they do not replace the role's own mappings.
CLAIMS = {"/sub": SUBJECT, "/azp": "old_azp", "/client_id": "old_client_id"}
_SUBJECTS_A_DOMAIN, _SUBJECTS = 2, 20  # that are noted of one client
_LOGIN = re.compile(r"auth/(.+?)/(login(/.*)?|oidc/(callback|poll))")
_TOKEN_ROLE = "auth/token/create/"  # noqa: S105 - a path
_STEP = 60  # seconds; a later use within this time does not write the file again


def role_of(path: str, details: Mapping[str, str]) -> str:
    """Return `<login>/<role>` for the path that has made a token, and its metadata; empty if that was no login."""
    login = _LOGIN.fullmatch(path)
    return f"{login[1]}/{(details.get('role') or details.get('role_name') or '').lower()}" if login else ""


def client_of(details: Mapping[str, str]) -> str:
    """Return the client in the metadata of a token of an old role."""
    return details.get("old_azp") or details.get("old_client_id") or ""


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
    if made and (role := role_of(path, made.get("metadata") or {})):
        yield from (f"auth:{role.rpartition('/')[0]}", f"role:{role}")
    if made and path.startswith(_TOKEN_ROLE):
        yield f"token-role:{path.removeprefix(_TOKEN_ROLE)}"


def follow(lines: Iterable[str], file: Path, moved: float) -> None:
    """Keep name → time of the last use in a JSON file, and under `logins` the numbers of logins."""
    last = files.read_or_empty(file)
    _write(file, last)
    # After a restart, the log is read from its beginning.
    counted = max([moved, *(each["last"] for each in last.get(LOGINS, {}).values())])
    for line in lines:
        with suppress(ValueError, KeyError, AttributeError):  # a line that was cut when the disk was full
            entry = json.loads(line)
            time = _seconds(entry["time"])
            new = {name: time for name in used(entry, moved) if time >= max(moved, last.get(name, 0) + _STEP)}
            if (time > counted and _count(entry, time, last.setdefault(LOGINS, {}))) or new:
                last |= new
                _write(file, last)


def _write(file: Path, last: Mapping[str, Any]) -> None:
    files.write(file, json.dumps(last), 0o644, durable=False)  # at each login, and the server needs the same disk


def _count(entry: Mapping[str, Any], time: float, logins: dict[str, Any]) -> bool:
    """Count a login with an old role under `<login>/<role> <client>`. Return whether the entry is one."""
    details = ((entry.get("response") or {}).get("auth") or {}).get("metadata") or {}
    role = role_of(entry["request"].get("path", ""), details)
    if entry.get("error") or not role or SUBJECT not in details:
        return False
    noted = logins.setdefault(f"{role} {client_of(details)}", {"count": 0, "last": 0, "subjects": [], "for_itself": True})
    noted["count"] += 1
    noted["last"] = max(noted["last"], time)
    subject, subjects = details[SUBJECT], noted["subjects"]
    # Keycloak gives only service accounts both claims. RFC 9068 proposes the client as their subject.
    noted["for_itself"] &= details.keys() >= set(CLAIMS.values()) or subject == client_of(details)
    alike = [each for each in subjects if each.partition("@")[2] == subject.partition("@")[2]]
    if subject not in alike and len(alike) < _SUBJECTS_A_DOMAIN and len(subjects) < _SUBJECTS:
        subjects.append(subject)
    return True


def _seconds(text: str) -> float:
    return dt.datetime.fromisoformat(text).timestamp()
