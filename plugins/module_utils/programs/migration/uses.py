"""Records from the audit log when each role, policy and old locker was last used, and which clients use old roles."""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ...common import audit_files, files

LOCKERS, LOGINS = "lockers", "logins"
SUBJECT = "old_subject"
# JWT claims that legacy roles copy into token metadata. They are written as JSON pointers, so that they do not overwrite a
# role's existing mappings for the same claims.
CLAIMS = {"/sub": SUBJECT, "/azp": "old_azp", "/client_id": "old_client_id"}
_MAX_SUBJECTS_PER_DOMAIN, _MAX_SUBJECTS = 2, 20  # limits on the example subjects recorded for each OIDC client
_LOGIN = re.compile(r"auth/(.+?)/(login(/.*)?|oidc/(callback|poll))")
_TOKEN_ROLE_PREFIX = "auth/token/create/"  # noqa: S105 - a path
_WRITE_INTERVAL = 60  # seconds; a last-use time is updated at most this often, to limit writes


def role_of(path: str, metadata: Mapping[str, str]) -> str:
    """Return `<auth mount>/<role>` from a token's creation path and metadata; empty if no login created the token."""
    login = _LOGIN.fullmatch(path)
    return f"{login[1]}/{(metadata.get('role') or metadata.get('role_name') or '').lower()}" if login else ""


def client_of(metadata: Mapping[str, str]) -> str:
    """Return the OIDC client ID from the metadata of a token that a legacy role issued; empty if there is none."""
    return metadata.get("old_azp") or metadata.get("old_client_id") or ""


def used(entry: Mapping[str, Any], moved: float) -> Iterator[str]:
    """Yield the names of the policies, roles, auth methods and old lockers that a successful request has used.

    Args:
        entry: a line of the audit log.
        moved: the time of the cutover, in seconds since the epoch. Lockers that were created earlier count as old.
    """
    if entry.get("type") != "response" or entry.get("error"):
        return
    token, path = entry.get("auth") or {}, entry["request"].get("path", "")
    new_token = (entry.get("response") or {}).get("auth") or {}
    yield from (f"policy:{name}" for name in token.get("policies") or [])
    yield from (f"group-policy:{name}" for name in token.get("identity_policies") or [])
    if token.get("token_policies") == ["default"] and _timestamp(token.get("token_issue_time") or entry["time"]) < moved:
        yield LOCKERS
    if new_token and (role := role_of(path, new_token.get("metadata") or {})):
        yield from (f"auth:{role.rpartition('/')[0]}", f"role:{role}")
    if new_token and path.startswith(_TOKEN_ROLE_PREFIX):
        yield f"token-role:{path.removeprefix(_TOKEN_ROLE_PREFIX)}"


def follow(lines: Iterable[str], file: Path, moved: float) -> None:
    """Read audit log lines, and record in a JSON file when each role or policy was last used, and the login counts."""
    last_uses = files.read_or_empty(file)
    _write(file, last_uses)
    # Skip logins that were already counted, because the log is read from its beginning after a restart.
    counted_until = max([moved, *(login["last"] for login in last_uses.get(LOGINS, {}).values())])
    for line in lines:
        with suppress(ValueError, KeyError, AttributeError):  # skip a line that a full disk has truncated
            entry = audit_files.parse(line.encode(errors="replace"))
            time = _timestamp(entry["time"])
            new = {name: time for name in used(entry, moved) if time >= max(moved, last_uses.get(name, 0) + _WRITE_INTERVAL)}
            if (time > counted_until and _count_login(entry, time, last_uses.setdefault(LOGINS, {}))) or new:
                last_uses |= new
                _write(file, last_uses)


def _write(file: Path, last_uses: Mapping[str, Any]) -> None:
    # No fsync: this runs at each login, and would slow down the server's disk.
    files.write(file, json.dumps(last_uses), 0o644, durable=False)


def _count_login(entry: Mapping[str, Any], time: float, logins: dict[str, Any]) -> bool:
    """Count a login with an old role under `<auth mount>/<role> <client>`. Return whether the entry is such a login."""
    metadata = ((entry.get("response") or {}).get("auth") or {}).get("metadata") or {}
    role = role_of(entry["request"].get("path", ""), metadata)
    if entry.get("error") or not role or SUBJECT not in metadata:
        return False
    record = logins.setdefault(f"{role} {client_of(metadata)}", {"count": 0, "last": 0, "subjects": [], "for_itself": True})
    record["count"] += 1
    record["last"] = max(record["last"], time)
    subject, subjects = metadata[SUBJECT], record["subjects"]
    # Detect service accounts. Keycloak gives only them both `azp` and `client_id`; under RFC 9068, their subject is the
    # client ID.
    record["for_itself"] &= metadata.keys() >= set(CLAIMS.values()) or subject == client_of(metadata)
    same_domain = [other for other in subjects if other.partition("@")[2] == subject.partition("@")[2]]
    if subject not in same_domain and len(same_domain) < _MAX_SUBJECTS_PER_DOMAIN and len(subjects) < _MAX_SUBJECTS:
        subjects.append(subject)
    return True


def _timestamp(text: str) -> float:
    return dt.datetime.fromisoformat(text).timestamp()
