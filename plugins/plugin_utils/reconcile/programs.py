"""Portals and service accounts: programs that log in with an access token of their own client, and send no role.

They share the role `personal` with all users, so that role cannot simply have the policy for a VO or an AppRole. Neither
can a group, because lockers inherit the policies of groups. So the role gets a policy with a templated path that resolves
only for the member of the service account's group.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...module_utils.errors import DeclarationError
from ..api.login import OPERATORS_AUTH
from . import approles

Json = Mapping[str, Any]

PORTALS, ACCOUNTS = "vault_config_portals", "vault_config_service_accounts"
_NAME = re.compile(r"[a-z0-9][a-z0-9_-]{0,63}")  # no dots, because they are separators in policy templates
_CLIENT_ID_RE = re.compile(r"[!-)+-~]+")  # visible ASCII without *
# The subject becomes a folder name, so `users` and `vos` are reserved.
_SUBJECT = re.compile(r"(?!(users|vos)$)[A-Za-z0-9][A-Za-z0-9@._:=-]*")


def added_to(declared: Json) -> dict[str, Any]:
    """Return the option `declared` of the operation `configure`, with service accounts' access to VOs and AppRoles added.

    Raises:
        DeclarationError: an account has an AppRole that is not declared.
    """
    groups: list[Json] = []
    policies: list[Json] = []
    for account in (each for each in declared["service_accounts"] if each["vos"] or each["approles"]):
        group = f"account-{account['name']}"
        member = {"auth": OPERATORS_AUTH, "alias": account["subject"]}
        metadata = {"folder": "vos"} | ({"auth": approles.AUTH} if account["approles"] else {})
        groups.append({"name": group, **member, "policies": [], "metadata": metadata})
        policies += [
            {
                "name": f"{group}.{vo['name']}-{vo['access']}",
                "file": f"account-{vo['access']}.hcl",
                "variables": {"group": group, "vo": vo["name"]},
                "access": False,
            }
            for vo in account["vos"]
        ]
        policies += [
            {
                "name": f"{group}.{role}-approle",
                "file": "account-approle.hcl",
                "variables": {"group": group, "role": role},
                "access": False,
            }
            for role in _approles_of(account, declared["roles"])
        ]

    def with_program_policies(role: Json) -> Json:
        if not groups or (role["auth"], role["name"]) != (OPERATORS_AUTH, "personal"):
            return role
        settings = role["settings"]
        names = [*settings["token_policies"], *(each["name"] for each in policies)]
        return {**role, "settings": {**settings, "groups_claim": settings["user_claim"], "token_policies": names}}

    return {
        **declared,
        "groups": [*declared["groups"], *groups],
        "policies": [*declared["policies"], *policies],
        "roles": [with_program_policies(role) for role in declared["roles"]],
    }


def _approles_of(account: Json, roles: Sequence[Json]) -> list[str]:
    for name in account["approles"]:
        if (approles.AUTH, name) not in ((each["auth"], each["name"]) for each in roles):
            raise DeclarationError(
                f"{ACCOUNTS}: {account['name']} has the AppRole {name!r}, which is not in vault_config_roles. Correct the "
                f"name, or declare the role there with `auth: {approles.AUTH}`."
            )
    return list(dict.fromkeys(account["approles"]))


def problems(
    portals: Sequence[Json],
    accounts: Sequence[Json],
    *,
    operators: Sequence[Json],
    clients: Sequence[str],
    vos: Sequence[Json],
) -> Iterator[str]:
    """Validate vault_config_portals and vault_config_service_accounts, and return a message for each mistake.

    Args:
        portals: `name` and `client_id` of each portal.
        accounts: `name` and `client_id` of each service account, and optionally `subject`, `vos` and `approles`.
        operators: `subject` of each operator.
        clients: the clients whose access tokens give operator permissions.
        vos: `name` of each declared VO.
    """
    for variable, programs in ((PORTALS, portals), (ACCOUNTS, accounts)):
        for program in programs:
            name, client = str(program["name"]), _text(program["client_id"])
            if not _NAME.fullmatch(name):
                yield f"{variable}: {name!r} is not a valid name. Use up to 64 lower-case letters, digits, dashes and _."
            if not _CLIENT_ID_RE.fullmatch(client):
                yield f"{variable}: {name} has the client_id {client!a}. Write the complete value, without * or spaces."
            elif client in map(_text, clients):
                yield (
                    f"{variable}: {name} has the client {client}, whose access tokens give operator permissions. Set "
                    "vault_config_operator_client_ids to a list without it."
                )
        for field in ("name", "subject"):
            for value, times in Counter(_text(each.get(field)) for each in programs).items():
                if value and times > 1:
                    yield f"{variable} has the {field} {value} {times} times. Write one entry for each program."
    for account in accounts:
        yield from (f"{ACCOUNTS}: {account['name']} {problem}" for problem in _account_problems(account, operators, vos))


def _account_problems(account: Json, operators: Sequence[Json], vos: Sequence[Json]) -> Iterator[str]:
    subject, folders = _text(account.get("subject")), account.get("vos") or []
    if not subject and (granted := " and ".join(field for field in ("vos", "approles") if account.get(field))):
        yield f"has {granted}, but no subject. Add the subject of its access tokens: docs/runbooks/programs.md."
    elif account.get("subject") and not _SUBJECT.fullmatch(subject):
        yield f"has the subject {subject!a}. Write the complete value, without *, +, / or spaces."
    elif subject in (_text(each["subject"]) for each in operators):
        yield "has the subject of an operator. Write the subject of its own access tokens."
    for name, times in Counter(each["name"] for each in folders).items():
        if name not in (each["name"] for each in vos):
            yield f"has the VO {name!r}, which is not in vault_config_vos. Correct the name, or add the VO."
        elif times > 1:
            yield f"has the VO {name} {times} times. Write it once: `access: write` includes reading."


def _text(value: object) -> str:
    return str(value or "").strip()
