"""Follows the audit log of this node, to detect reads of root passwords and bypassed approvals.

The log does not show a policy's text. So any change to a team's policies, roles, groups or mounts is reported at once, while
other changes are detected only when somebody uses them to access team secrets. Changes are reported even while a playbook
holds the lock, because any configurator can take the lock.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

from ...common import audit_files

Json = Mapping[str, Any]

_LINE_FILTER = re.compile(rb"team|control-group|/polic|remount", re.IGNORECASE)  # only such lines are parsed
_ROOT_PASSWORD_PATH_RE = re.compile(r"teams/data/([^/]+/root/[^/]+)")
# Match names as the server does: ignore case, and spaces around a policy name. The policy `default` is included, because
# every team member has it.
_TEAM_CONFIG_PATH_RE = re.compile(
    r"sys/polic(y|ies/acl)/\s*(team[.-]|default\s*$)|sys/(auth|mounts|mounts/auth)/team|sys/remount"
    r"|auth/team/(config|role/)|identity/group/name/team-|auth/approle/role/team-[^/]+($|/(?!secret-id(-accessor/\w+)?$))",
    re.IGNORECASE,
)
_HARMLESS_KEY_PATH_RE = re.compile(r"team_keys/(sign/[^/]+|keys/[^/]*)")  # all other paths can decrypt or export a key
_WRITE_OPERATIONS = ("create", "update", "patch", "delete")
_APPROVAL_PATH = "sys/control-group/authorize"


def new_entries(current: Path, offsets: dict[str, int], since: float, damaged: list[str]) -> Iterator[Json]:
    """Yield the response entries that may concern teams: see `audit_files.new_entries`."""
    return audit_files.new_entries(current, offsets, since, damaged, _LINE_FILTER)


def root_password_read(entry: Json) -> str:
    """Return `<team>/root/<host>` if the entry is a read of that password, or an empty string."""
    match = _ROOT_PASSWORD_PATH_RE.fullmatch(_path(entry))
    return match[1] if match and entry["request"]["operation"] == "read" and not entry.get("error") else ""


def danger(entry: Json, open_folders: Collection[str], member_policies: Mapping[str, Collection[str]]) -> str:
    """Return a warning if a request changes or bypasses a team's permissions, or an empty string.

    Args:
        entry: an entry of the audit log.
        open_folders: API paths that may be read without approval. All other folders are protected, even those removed from
            the inventory.
        member_policies: subject → policies of each member.
    """
    if entry.get("error"):
        return ""
    path, operation, auth = _path(entry), entry["request"]["operation"], entry.get("auth") or {}
    user, policies = str(auth.get("display_name") or "Somebody"), set(auth.get("policies") or ()) - {"default"}
    if operation in _WRITE_OPERATIONS and _TEAM_CONFIG_PATH_RE.match(path):
        return f"{user} changed the policies, roles, groups or mounts of teams"
    if operation == "help" or not path.startswith(("teams/", "team_keys/", _APPROVAL_PATH)):
        return ""
    # Groups and aliases are changed by ID, and the log has only hashes of their names. So check the policies in use instead.
    if user.startswith("team-") and (declared := member_policies.get(user.removeprefix("team-"))) is not None:
        undeclared = policies - set(declared)
        return f"{user} has the policy {min(undeclared)}, which the inventory does not give them" if undeclared else ""
    reads = operation == "read" and path.startswith("teams/data/") and not path.startswith(tuple(open_folders))
    if not reads and (path.startswith("teams/") or _HARMLESS_KEY_PATH_RE.fullmatch(path)):
        return ""
    granting = {policy.get("name") for policy in (auth.get("policy_results") or {}).get("granting_policies") or ()}
    non_team = [policy for policy in (*sorted(policies & granting), *sorted(policies)) if not re.match(r"team[.-]", policy)]
    detail = (
        f" with the policy {non_team[0]}, which is not a team policy"
        if non_team
        else ", but is not logged in as a team member"
    )
    return f"{user} approved a request or accessed a protected secret or key{detail}"


def _path(entry: Json) -> str:
    return str(entry["request"].get("path", ""))
