"""Turns teams into the mounts, auth methods, policies and groups that the operation `configure` applies.

Members log in through a separate auth method. So each member has exactly one entity for teams, which no locker shares.
Each member is a group, whose alias is their subject. The group has the policies, so a change also applies to existing
tokens. Control groups name these groups as approvers.
"""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.common import own_server
from .declaration import RESERVED, Folder, Names, Team

AUTH, SECRETS, KEYS = "team", "teams", "team_keys"  # paths of the auth method and the mounts
WATCH_ROLE, KEYS_ROLE = "team-watch", "team-keys"  # AppRoles, each with the policy of that name
_APPROVER_POLICY = "team-approver"
_WRITE = ["create", "update", "patch", "delete"]
_SERVICE_TOKEN_SETTINGS = {"token_type": "batch", "token_no_default_policy": True, "token_ttl": "5m", "token_max_ttl": "5m"}

Json = dict[str, Any]


@dataclass(frozen=True)
class Policy:
    """A policy of a team, and the members who have it. `key` is the path of the key that it is for."""

    name: str
    file: str
    variables: Mapping[str, str] = field(default_factory=dict)
    holders: Names = ()
    key: str = ""

    @property
    def needs_approval(self) -> bool:
        """Whether it has a control group."""
        return "approvers" in self.variables


def host_role(host: str) -> str:
    """Return the name of a host's AppRole and policy."""
    return f"team-host.{host}"


def key_types(teams: Sequence[Team]) -> dict[str, str]:
    """Return name → type of the keys in the mount `KEYS`."""
    signing = {f"{team.name}.{key.name}": "ed25519" for team in teams for key in team.signing_keys}
    return signing | {f"{team.name}.{key.name}": "rsa-4096" for team in teams for key in team.backup_keys}


def members(teams: Sequence[Team]) -> dict[str, str]:
    """Return name → subject of the members of all teams."""
    return {name: subject for team in teams for name, subject in team.members.items()}


def approved_paths(teams: Sequence[Team]) -> list[str]:
    """Return the API paths that need an approval. A path that ends in a slash includes everything below it."""
    folders = [f"{SECRETS}/data/{team.name}/{each.name}/" for team in teams for each in team.folders if each.approve]
    keys = [f"{team.name}.{key.name}" for team in teams for key in team.backup_keys]
    # Protect the key's `config` endpoint too, because it can make the key exportable.
    endpoints = ("decrypt/{}", "keys/{}/config", "export/encryption-key/{}", "export/encryption-key/{}/", "backup/{}")
    return folders + [f"{KEYS}/{endpoint.format(key)}" for key in keys for endpoint in endpoints]


def open_folders(teams: Sequence[Team]) -> list[str]:
    """Return the API paths of the folders that are read without an approval."""
    names = {team.name: [*RESERVED, *(each.name for each in team.folders if not each.approve)] for team in teams}
    return [f"{SECRETS}/data/{team}/{folder}/" for team, folders in names.items() for folder in folders]


def policies_by_subject(teams: Sequence[Team]) -> dict[str, list[str]]:
    """Return subject → policies of each member."""
    texts = policies(teams)
    return {subject: [each.name for each in texts if name in each.holders] for name, subject in members(teams).items()}


def policies(teams: Sequence[Team]) -> list[Policy]:
    """Return all policies of the teams, their hosts and their services."""
    approvers = tuple(sorted({name for team in teams for each in team.approved for name in each.approve}))
    return [
        *(policy for team in teams for policy in _team_policies(team)),
        *([Policy(_APPROVER_POLICY, "team-approver.hcl", holders=approvers)] if approvers else []),
        *(Policy(name, f"{name}.hcl") for name in (WATCH_ROLE, KEYS_ROLE)),
    ]


def _team_policies(team: Team) -> Iterator[Policy]:
    prefix, own = f"team.{team.name}", {"team": team.name}

    def approval(approvers: Names) -> dict[str, str]:
        return {"approvers": json.dumps([_group(name) for name in approvers]), "ttl": team.approval_ttl}

    yield Policy(prefix, "team-member.hcl", own, tuple(team.members))
    yield Policy(f"{prefix}.root.read", "team-root.hcl", own, team.root_readers)
    yield Policy(f"{prefix}.tls.write", "team-write.hcl", {"folder": f"{team.name}/tls"}, team.tls_writers)
    for folder in team.folders:
        name, variables = f"{prefix}.{folder.name}", {"folder": f"{team.name}/{folder.name}"}
        if folder.approve:
            yield from _approved_folder_policies(name, folder, variables | approval(folder.approve))
        else:
            yield Policy(f"{name}.read", "team-read.hcl", variables, folder.read)
            yield Policy(f"{name}.write", "team-write.hcl", variables, folder.write)
    for key in team.signing_keys:
        variables, path = own | {"key": key.name}, f"{KEYS}/keys/{team.name}.{key.name}"
        for permission in ("sign", "certify"):
            yield Policy(f"{prefix}.{key.name}.{permission}", f"team-{permission}.hcl", variables, key.use, path)
    for key in team.backup_keys:
        variables = {"key": f"{team.name}.{key.name}"} | approval(key.approve)
        yield Policy(
            f"{prefix}.{key.name}.decrypt", "team-decrypt.hcl", variables, key.use, f"{KEYS}/keys/{variables['key']}"
        )
    for host in team.hosts:
        yield Policy(host_role(host), "team-host.hcl", own | {"host": host})


def _approved_folder_policies(prefix: str, folder: Folder, variables: Mapping[str, str]) -> Iterator[Policy]:
    """Yield the policies of a folder that needs an approval. Each member has at most one of them.

    From 2.7.4 on, OpenBao fails every request of a token whose policies have different control groups for one path. Two
    policies would differ while a run changes the approvers or the TTL.
    """
    both = tuple(name for name in folder.read if name in folder.write)
    readers, writers = (tuple(name for name in names if name not in both) for names in (folder.read, folder.write))
    yield Policy(f"{prefix}.read", "team-read-approved.hcl", variables, readers)
    for permission, capabilities, holders in (("write", _WRITE, writers), ("read-write", ["read", *_WRITE], both)):
        own = {**variables, "capabilities": json.dumps(capabilities)}
        yield Policy(f"{prefix}.{permission}", "team-write-approved.hcl", own, holders)


def declared(teams: Sequence[Team], service: Mapping[str, Any]) -> dict[str, list[Json]]:
    """Return what the teams add to the option `declared` of the operation `configure`.

    Args:
        teams: the declared teams; must not be empty.
        service: `auth`, `tune` and `role`, the settings of the login with access tokens; `node_addresses`; `login_rate`
            and `request_rate`, in requests a second; `operators`, the bound claims of their logins.
    """
    texts, subjects, member_policies = policies(teams), members(teams), policies_by_subject(teams)
    rates = {f"auth/{AUTH}/login": "login_rate", f"{SECRETS}/": "request_rate", f"{KEYS}/": "request_rate"}
    return {
        "mounts": [
            {"path": SECRETS, "type": "kv", "description": "Secrets of teams", "options": {"version": "2"}},
            {"path": KEYS, "type": "transit", "description": "Keys of teams, which never leave the server"},
        ],
        "auth": [
            {
                "path": AUTH,
                "type": "jwt",
                "description": "EGI Check-in access tokens, for members of teams",
                "tune": dict(service.get("tune", {})),
                "settings": {key: value for key, value in service["auth"].items() if key != "default_role"},
            }
        ],
        "policies": [
            {"name": each.name, "file": each.file, "variables": dict(each.variables), "key": each.key} for each in texts
        ],
        "roles": [
            *(_member_role(name, subject, service) for name, subject in subjects.items()),
            *(_service_role(host_role(host), addresses) for team in teams for host, addresses in team.hosts.items()),
            _service_role(WATCH_ROLE, [*service["node_addresses"], own_server.SOURCE]),
            _service_role(KEYS_ROLE, [], secret_id_num_uses=1, secret_id_ttl=60),
        ],
        "groups": [
            {"name": _group(name), "auth": AUTH, "alias": subject, "policies": member_policies[subject]}
            for name, subject in subjects.items()
        ],
        "quotas": [
            {"name": f"team-{name}", "settings": {"path": path, "rate": service[rate]}}
            for name, (path, rate) in zip(("logins", "secrets", "keys"), rates.items(), strict=True)
        ],
    }


def _group(member: str) -> str:
    return f"team-member-{member}"


def _member_role(name: str, subject: str, service: Mapping[str, Any]) -> Json:
    """Return a team member's login role. The server stores the role's name in the entity, so approvers see who is asking."""
    common, claim = service["role"], service["role"].get("user_claim", "sub")
    operators = service.get("operators") or {claim: []}
    # A member who is also an operator must use an operators' OIDC client. With any other client, an operator gets only the
    # permissions of an ordinary user.
    clients = operators if subject in (each.strip() for each in operators[claim]) else {}
    own = {
        "bound_claims": {**common["bound_claims"], **clients, claim: [subject]},
        "groups_claim": claim,
        "token_max_ttl": common["token_ttl"],
    }
    return {"auth": AUTH, "name": name, "settings": {**common, **own}}


def _service_role(name: str, addresses: Sequence[str], **more: object) -> Json:
    networks = [each if "/" in each else f"{each}/{128 if ':' in each else 32}" for each in addresses]
    bound = {"token_bound_cidrs": networks, "secret_id_bound_cidrs": networks}
    return {
        "auth": "approle",
        "name": name,
        "settings": {**_SERVICE_TOKEN_SETTINGS, "token_policies": [name], **bound, **more},
    }
