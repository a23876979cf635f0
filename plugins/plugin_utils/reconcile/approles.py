"""The AppRoles of service accounts: which ones are accepted, and how long their credentials outlast the account's access.

The server does not record who created a secret ID, and an AppRole's tokens do not belong to the account's entity. So a block
or a removal cannot revoke them, and only the AppRole's own limits end that access. programs.py grants the permission.

Source of the API: https://openbao.org/api-docs/auth/approle/
"""

import math
import re
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from ...module_utils.errors import DeclarationError
from ..api.server import Server
from . import budgets, policies
from .compare import seconds
from .declare import Declaration
from .objects import Ident, api_path, policies_of

Json = Mapping[str, Any]
Objects = Mapping[Ident, Json]

AUTH = "approle"
POLICY = """
path "sys/policies/acl" { capabilities = ["list"] }
path "identity/group/name/account-*" { capabilities = ["read"] }
path "auth/approle/role/+" { capabilities = ["read"] }
"""
_GRANT_RE = re.compile(r"(account-[^.]+)\.(.+)-approle")  # name of a policy that programs.py generates: group, role
_LONGEST_TTL = 24 * 3600  # seconds
_CLEAN_UP = 120  # seconds. HashiCorp Vault accepts an expired secret ID until its clean-up, which runs once a minute.
_GENERAL_FILES = ("default.hcl", "vo-read.hcl", "vo-write.hcl")  # each other built-in policy is for one kind of login
_ACCESS_CONTROL = ("auth", "identity", "sys")
_OWN_TOKEN = ("auth/token/renew-self", "auth/token/revoke-self", "sys/capabilities-self")
_HARMLESS = ("read", "list", "scan", "deny")


def granted(policy_names: Iterable[str]) -> list[tuple[str, Ident]]:
    """Return the account's group and the AppRole of each policy that lets a service account use an AppRole."""
    matches = map(_GRANT_RE.fullmatch, sorted(policy_names))
    return [(each[1], Ident("role", f"{AUTH}/{each[2]}")) for each in matches if each]


def refuse_unsafe(declared: Json, declaration: Declaration) -> None:
    """Validate the AppRoles that service accounts use.

    Args:
        declared: the option of the operation `configure`.
        declaration: the complete declaration that was read from it.

    Raises:
        DeclarationError: an AppRole gives too much access, or gives it for too long.
    """
    used = [(account["name"], name) for account in declared["service_accounts"] for name in account["approles"]]
    if not used:
        return
    objects = {each.ident: each.content for each in declaration.all_objects({})}
    files = {each.name: Path(each.file).name for each in declaration.policies}
    reserved = {path.name for path in policies.BUILT_IN.glob("*.hcl")} - set(_GENERAL_FILES)
    reserved |= {budgets.JOB, *(f"service-{each['name']}.hcl" for each in declared["services"])}
    problems = []
    for account, name in used:
        role = objects[Ident("role", f"{AUTH}/{name}")]
        found = list(_setting_problems(role))
        for policy in sorted(policies_of(role) - {"default"}):
            if policy not in files or files[policy] in reserved:
                found.append(f"has the policy {policy}, which is for operators, services, teams or users. Give it its own.")
            elif path := _writable_access_control(policy, objects[Ident("policy", policy)]["policy"]):
                found.append(f"could extend its own access, because its policy {policy} can write {path}. Remove that rule.")
        problems += [f"vault_config_service_accounts: {account} has the AppRole {name}, which {each}" for each in found]
    if problems:
        raise DeclarationError("\n".join(dict.fromkeys(problems)))


def notes_for_plan(before: Objects, after: Objects) -> list[str]:
    """Return when the access ends for each service account that loses an AppRole.

    Removing the AppRole itself deletes its secret IDs, and access.py reports its tokens.
    """
    lost = sorted(_users(before) - _users(after))
    return [_note(subject, role, before[role], after[role]) for subject, role in lost if before.get(role) and role in after]


def notes_for_user(server: Server, subject: str) -> list[str]:
    """Return when the access ends for each AppRole that the server lets a subject use.

    Args:
        server: the API, with `POLICY`.
        subject: the user who is blocked or removed.
    """
    notes = []
    for group, role in granted(server.names("sys/policies/acl")):
        member = _member(server.read(api_path(Ident("group", group))) or {})
        if member.lower() == subject.lower() and (settings := server.read(api_path(role))):
            notes.append(_note(subject, role, settings, settings))
    return notes


def _users(objects: Objects) -> set[tuple[str, Ident]]:
    """Return the subject and the AppRole of each permission to use one."""
    names = [ident.name for ident, content in objects.items() if ident.kind == "policy" and content]
    members = [(_member(objects.get(Ident("group", group), {})), role) for group, role in granted(names)]
    return {(subject, role) for subject, role in members if subject}


def _member(group: Json) -> str:
    alias = group.get("alias") or ""
    return str(alias.get("name", "") if isinstance(alias, Mapping) else alias)  # the server returns an object


def _note(subject: str, role: Ident, before: Json, after: Json) -> str:
    """A secret ID keeps the lifetime with which it was created, but a login with it gets the role's newest settings."""
    lifetime = _limit(before, "secret_id_ttl") + _CLEAN_UP + max(_limit(each, "token_max_ttl") for each in (before, after))
    if math.isinf(lifetime) or any(_is_periodic(each) or not each.get("bind_secret_id", True) for each in (before, after)):
        end = "the AppRole's settings do not limit their lifetime"
    else:
        hours, minutes = divmod(math.ceil(lifetime / 60), 60)
        end = "they stop working within " + " ".join(f"{n} {unit}" for n, unit in ((hours, "h"), (minutes, "min")) if n)
    return (
        f"The service account {subject} may have secret IDs and tokens of the AppRole {role.name.partition('/')[2]}. This "
        f"does not revoke them, and {end}. To revoke them now, see docs/runbooks/programs.md#end-the-access-to-an-approle."
    )


def _setting_problems(role: Json) -> Iterator[str]:
    for field in ("secret_id_ttl", "token_max_ttl"):
        if _limit(role, field) > _LONGEST_TTL:
            has = f"has {field}: {role[field]}" if role.get(field) else f"has no {field}"
            yield f"{has}. In vault_config_roles, set it to a duration from 1s to 24h."
    if _is_periodic(role):
        yield "has a token_period (or period), so its tokens could be renewed for ever. Remove that setting."
    if not role.get("bind_secret_id", True):
        yield "has bind_secret_id turned off, so its role ID alone would log in for ever. Remove that setting."


def _limit(role: Json, field: str) -> float:
    """Return a lifetime in seconds. The server rounds it down to whole seconds, and 0 means no limit."""
    return math.floor(seconds(str(role.get(field))) or 0) or math.inf


def _is_periodic(role: Json) -> bool:
    return seconds(str(role.get("token_period") or 0)) != 0


def _writable_access_control(name: str, text: str) -> str:
    """Return a path of a policy through which a token could create credentials or permissions, or "" if there is none."""
    try:
        rules = policies.capabilities(name, text)
    except policies.UnreadableError:  # the run is refused, or fails at its end: refusals.py
        return ""
    for rule, capability in sorted(rules):
        path = rule.partition(" (")[0].lstrip("/")
        top = re.sub(r"\+|\{\{.*", "*", path.partition("/")[0])
        if (
            capability not in _HARMLESS
            and path not in _OWN_TOKEN
            and any(fnmatchcase(each, top) for each in _ACCESS_CONTROL)
        ):
            return path
    return ""
