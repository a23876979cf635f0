"""Follows the audit log of this node, to detect reads of root passwords and bypassed approvals.

The log has no text of a policy. So a change counts if it is one of the teams' own objects, and other changes count when they
are used. Whether a playbook holds the lock does not matter: a configurator can take it.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

from ...common import audit_files

Json = Mapping[str, Any]

_MARKS = re.compile(rb"team|control-group|/polic|remount", re.IGNORECASE)  # only such lines are parsed
_ROOT_PASSWORD = re.compile(r"teams/data/([^/]+/root/[^/]+)")
# The server ignores the letter case of these names, and spaces around that of a policy. Each member has `default`.
_TEAM_OBJECT = re.compile(
    r"sys/polic(y|ies/acl)/\s*(team[.-]|default\s*$)|sys/(auth|mounts|mounts/auth)/team|sys/remount"
    r"|auth/team/(config|role/)|identity/group/name/team-|auth/approle/role/team-[^/]+($|/(?!secret-id(-accessor/\w+)?$))",
    re.IGNORECASE,
)
_OPEN_KEY_USE = re.compile(r"team_keys/(sign/[^/]+|keys/[^/]*)")  # all else can decrypt, or can give a key away
_CHANGES = ("create", "update", "patch", "delete")
_APPROVE = "sys/control-group/authorize"


def new_entries(current: Path, offsets: dict[str, int], since: float, damaged: list[str]) -> Iterator[Json]:
    """Yield the response entries that may concern teams: see `audit_files.new_entries`."""
    return audit_files.new_entries(current, offsets, since, damaged, _MARKS)


def root_password_read(entry: Json) -> str:
    """Return `<team>/root/<host>` if the entry is a read of that password, or an empty string."""
    found = _ROOT_PASSWORD.fullmatch(_path(entry))
    return found[1] if found and entry["request"]["operation"] == "read" and not entry.get("error") else ""


def danger(entry: Json, open_folders: Collection[str], rights: Mapping[str, Collection[str]]) -> str:
    """Return a warning if a request changes or bypasses a team's permissions, or an empty string.

    Args:
        entry: of the audit log.
        open_folders: API paths that are read without an approval. All other folders are guarded, also those that have left
            the inventory.
        rights: subject → policies of each member.
    """
    if entry.get("error"):
        return ""
    path, operation, auth = _path(entry), entry["request"]["operation"], entry.get("auth") or {}
    who, used = str(auth.get("display_name") or "Somebody"), set(auth.get("policies") or ()) - {"default"}
    if operation in _CHANGES and _TEAM_OBJECT.match(path):
        return f"{who} changed the policies, roles, groups or mounts of teams"
    if operation == "help" or not path.startswith(("teams/", "team_keys/", _APPROVE)):
        return ""
    # Groups and aliases are changed by their ids, and the log has only hashes of their names. So their use counts.
    if who.startswith("team-") and (declared := rights.get(who.removeprefix("team-"))) is not None:
        more = used - set(declared)
        return f"{who} has the policy {min(more)}, which the inventory does not give them" if more else ""
    reads = operation == "read" and path.startswith("teams/data/") and not path.startswith(tuple(open_folders))
    if not reads and (path.startswith("teams/") or _OPEN_KEY_USE.fullmatch(path)):
        return ""
    granting = {each.get("name") for each in (auth.get("policy_results") or {}).get("granting_policies") or ()}
    others = [each for each in (*sorted(used & granting), *sorted(used)) if not re.match(r"team[.-]", each)]
    how = (
        f" with the policy {others[0]}, which is not a team policy" if others else ", but is not logged in as a team member"
    )
    return f"{who} approved a request or accessed a protected secret or key{how}"


def _path(entry: Json) -> str:
    return str(entry["request"].get("path", ""))
