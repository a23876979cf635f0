"""The survey of an old service: what it has, what becomes of it, and what its users will notice."""

import re
import textwrap
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase

import yaml

from ...module_utils.products import OPENBAO, VAULT
from ...module_utils.programs.migration.facts import BUILT_IN
from ..reconcile import older_folders
from ..reconcile.postponed import keeps_its_name
from . import clients, obstacles, other_settings, permissions
from .target import Facts, Target, access_objects

_LINE_WIDTH = 110
_SHOWN = 10  # subjects or folders that are listed
_ENTITLEMENT_RE = re.compile(r"urn:mace:egi\.eu:group:([a-z0-9._-]+)(?::role=member)?#aai\.egi\.eu")
_SUPPORTED = "1.14.1"  # the only Vault version that OpenBao supports: https://openbao.org/docs/migration-guide


def report(facts: Facts, target: Target) -> str:
    """Return the survey as text."""
    sections = {
        "The old service": [*_overview(facts), *_support_warning(facts, target)],
        "Adopted: their data and users stay, and the inventory manages them": _describe_adopted(facts, target),
        "Replaced": _describe_replaced(facts, target),
        "Kept": _describe_kept(facts, target),
        "Permissions today, and after close_old_access": permissions.comparison(facts, target),
        "Cannot work": [
            *(f"STOPS THE MOVE: {each}" for each in obstacles.blockers(facts, target)),
            *obstacles.dead_mounts(facts, target),
            *_broken_roles(facts, target),
            *_inaccessible_secrets(facts, target),
        ],
        "Settings outside the inventory. Make any change in the old service, before the cutover": other_settings.findings(
            facts
        ),
        "Not checked": other_settings.not_checked(facts),
        "What users will notice": _user_impact(facts, target),
        "Who cannot log in after close_old_access": _refused_logins(facts, target),
    }
    lines = []
    for heading, messages in sections.items():
        wrapped = [
            textwrap.fill(
                each,
                _LINE_WIDTH,
                initial_indent="  - ",
                subsequent_indent="    ",
                break_long_words=False,
                break_on_hyphens=False,
            )
            for each in messages
        ]
        lines += [heading, *(wrapped or ["  Nothing."]), ""]
    proposed = yaml.safe_dump(proposal(facts, target), sort_keys=False)
    return "\n".join(
        [*lines, "Proposed for the inventory. Review these, and add the missing ones", textwrap.indent(proposed, "  ")]
    )


def proposal(facts: Facts, target: Target) -> dict[str, object]:
    """Return the inventory variables that can be derived from the old service."""
    texts = [group["alias"] for group in facts["groups"].values()]
    texts += [
        value
        for role in facts["roles"].values()
        for claim in role["bound_claims"] or {}
        for value in _bound_values(role, claim)
    ]
    vos = {name: f"urn:mace:egi.eu:group:{name}:role=member#aai.egi.eu" for name in facts["vo_folders"]}
    vos |= {found[1]: found[0] for found in map(_ENTITLEMENT_RE.fullmatch, texts) if found}
    older = _older_folders(facts, target)
    logins = facts["auth"].values()
    proposed = {
        "vault_config_issuer": next((each["issuer"] for each in logins if each.get("issuer")), ""),
        "vault_config_portals": list(map(clients.program, _other_clients(facts, target))),
        "vault_config_web_client_id": next((each["client"] for each in logins if each.get("client")), ""),
        "vault_config_subjects": sorted(set(map(clients.pattern_of, {*facts["subjects"], *older}))),
        older_folders.VARIABLE: bool(older),
        "vault_config_vos": [{"name": name, "entitlement": entitlement} for name, entitlement in sorted(vos.items())],
    }
    return {name: value for name, value in proposed.items() if value}


def _overview(facts: Facts) -> Iterator[str]:
    seal, tokens = facts["seal"], facts["tokens"]
    members = f", members {_listed(facts['members'])}" if "members" in facts else ""
    yield f"{obstacles.old_product(facts).title} {facts['version']}, storage {seal.get('storage_type')}{members}"
    if facts.get("dead_peers"):
        yield f"Raft peers that are not healthy: {_listed(facts['dead_peers'])}. {obstacles.REMOVE_PEER}"
    yield f"Seal: {seal['type']}, {seal['t']} of {seal['n']} keys"
    for path, mount in _mounts(facts).items():
        count = f" version {mount['version']}, {facts['secrets'][path]} secrets" if path in facts["secrets"] else ""
        yield f"Mount {path}/: {mount['type']}{count}"
    for path, method in facts["auth"].items():
        roles = [name.rpartition("/")[2] for name in facts["roles"] if name.rpartition("/")[0] == path]
        yield f"Auth method {path}/: {method['type']}" + (f", roles {_listed(roles)}" if roles else "")
    yield f"Policies: {_listed(facts['policies'])}"
    groups = (name + _in_brackets(group.get("policies", ())) for name, group in facts["groups"].items())
    yield f"Groups, with their policies: {_listed(groups)}"
    audit = facts["audit"]
    devices = "cannot be read from a snapshot" if audit is None else _listed(f"{name} ({audit[name]})" for name in audit)
    yield f"Audit devices: {devices}"
    yield f"Live tokens: {tokens['all']}, of which {tokens['lockers']} lockers and {tokens['root']} root tokens"
    if tokens.get("long_lived"):
        yield f"Non-root tokens that last longer than 32 days: {tokens['long_lived']}"


def _describe_adopted(facts: Facts, target: Target) -> Iterator[str]:
    names = [*(f"mount:{path}" for path in facts["mounts"]), *(f"auth:{path}" for path in facts["auth"])]
    yield from (name for name in names if name in target.objects)
    yield from (f"group:{old}, as group:{new}" for old, new in target.adopted_groups(facts).items())


def _describe_replaced(facts: Facts, target: Target) -> Iterator[str]:
    yield "At the cutover: PGP-encrypted shares replace the unseal keys. Root tokens are revoked, but not their children."
    yield "At the cutover: the inventory's audit devices and rate limits replace all old ones."
    same = [name for name in access_objects(facts) if name in target.objects and name.startswith(("role:", "policy:"))]
    same = [name for name in same if not keeps_its_name(name)]
    same += [f"the settings of auth:{path}" for path in facts["auth"] if f"config:{path}" in target.objects]
    yield f"By the first egi.secrets.site: {_listed(same)}."
    if later := [name for name in target.old_objects(facts) if name in target.objects]:
        yield f"By close_old_access: {_listed(later)}. Until then, the names of the declared ones end in .new."


def _describe_kept(facts: Facts, target: Target) -> Iterator[str]:
    if mounts := [f"{path}/" for path in _mounts(facts) if f"mount:{path}" not in target.objects]:
        yield f"Permanently: {_listed(mounts)}. After the old policies are gone, only a declared policy gives access."
    if old := target.old_objects(facts):
        yield f"Until egi.secrets.migrate.close_old_access: {_listed(old)}."
    yield "Until they expire, or until close_old_access: all tokens and lockers."


def _support_warning(facts: Facts, target: Target) -> Iterator[str]:
    if (obstacles.old_product(facts), target.product) == (VAULT, OPENBAO) and facts["version"] != _SUPPORTED:
        yield (
            f"OpenBao supports a migration only from Vault {_SUPPORTED}. These playbooks also accept {facts['version']}, so "
            "rehearse: that tests it with your data."
        )


def _broken_roles(facts: Facts, target: Target) -> Iterator[str]:
    kept = target.old_objects(facts)
    for name, role in facts["roles"].items():
        settings = target.objects.get(f"config:{name.rpartition('/')[0]}")
        if f"role:{name}" not in kept:
            yield f"role:{name}: egi.secrets.site replaces it. In the old service, give its users a role with another name."
        elif settings and role["role_type"] == "oidc":
            client = settings.get("oidc_client_id")
            if not client or client not in (role.get("bound_audiences") or [client]):
                yield f"role:{name}, after egi.secrets.site: the declared auth method lacks this role's OIDC client."


def _inaccessible_secrets(facts: Facts, target: Target) -> Iterator[str]:
    found = permissions.inaccessible_secrets(facts, target)
    if older := found.pop(f"secrets/{permissions.SUBJECT}/", 0):
        yield (
            f"After close_old_access: {older} secrets in the older layout, secrets/{permissions.SUBJECT}/. Their owners "
            f"keep them with {older_folders.VARIABLE}: true, if vault_config_subjects accepts them."
        )
    if found:
        folders = ", ".join(f"{count} in {folder}" for folder, count in found.most_common(_SHOWN))
        yield (
            f"After close_old_access: {found.total()} secrets that no declared policy covers: {folders}"
            f"{', …' if len(found) > _SHOWN else ''}. They stay stored. Declare their VO, their subject, or a policy."
        )


def _older_folders(facts: Facts, target: Target) -> set[str]:
    names = {found[1] for path in facts.get("paths", ()) if (found := re.match("secrets/([^/]+)/", path))}
    return {name for name in names if target.is_older_folder(f"{name}/")}


def _user_impact(facts: Facts, target: Target) -> Iterator[str]:
    tokens = facts["tokens"]
    yield "All users: connections are refused during the cutover, and then until the DNS TTL has passed."
    yield (
        f"Users of the old nodes' own names{_in_brackets(facts.get('addresses', ()))}: they are refused after the cutover. "
        "Only the generic names move. An old name works again when you give it to a new node "
        "(docs/migration.md#retire-the-old-servers), or if its host becomes a node (docs/migration.md#keep-your-hosts)."
    )
    yield "Portals: rate limits apply per IP address. See vault_config_login_rate and vault_config_request_rate."
    yield "VMs with a locker: no change. A locker keeps the permissions of its owner's old groups until close_old_access."
    if tokens.get("shortened"):
        yield (
            f"Jobs with a long-lived renewable token ({tokens['shortened']} exist): by default, the new servers have a "
            "max_lease_ttl of 32 days. A renewal then cuts a token's lifetime or period to 32 days, and fails for an older "
            "token that is not periodic. Set the old max_lease_ttl in vault_server_options. Otherwise stop renewing these "
            "tokens, or replace them with periodic ones: `vault token create -period=720h`. "
            "Before close_old_access, give each job a login: docs/runbooks/programs.md#logins-for-jobs."
        )
    yield "Users and jobs with a token: they can renew it through its old policies, by default up to an age of 32 days."
    if own := permissions.added_to_default(facts):
        yield f"Lockers and declared roles lose these paths of the policy default: {_listed(own)}."
    if tokens["only_default"]:
        yield f"{tokens['only_default']} tokens have only the policy default. They lose its old rules and cannot be renewed."
    yield f"Scripts with a root token ({tokens['root']} exist): they stop working, and so do its batch tokens and leases."
    for path, method in facts["auth"].items():
        if obstacles.lacks_plugin(method["type"], facts, target):
            yield f"Users of the auth method {path}/: they cannot log in after the cutover."
        elif f"auth:{path}" not in target.objects:
            yield f"Users of the auth method {path}/: no change until close_old_access removes it. Declare it to keep it."
        elif method.get("default_role"):
            yield (
                f"Users who log in at {path}/ without a role: no change until close_old_access. Then they get the declared "
                f"role in place of {method['default_role']}. It covers their own folder; for VOs see docs/client.md."
            )
        if f"auth:{path}" in target.objects and target.issuer and method.get("issuer") not in (None, "", target.issuer):
            yield f"Users of {method['issuer']} at {path}/: they are refused, because vault_config_issuer differs."
    for name, role in facts["roles"].items():
        if role["user_claim"] not in (None, target.user_claim):
            yield (
                f"Users of role:{name}: they have the folder of the claim {role['user_claim']}. New logins use "
                f"{target.user_claim}. If the values differ, set vault_config_user_claim before the cutover."
            )
    if vos := [name for name in facts["vo_folders"] if f"role:jwt/{name}" not in target.objects]:
        yield f"Members of {_listed(vos)}: close_old_access locks them out of their folder. Add them to vault_config_vos."
    if facts["leases"]:
        yield f"Users of leases in {_listed(facts['leases'])}: until stopped, the old servers also revoke them at expiry."


def _refused_logins(facts: Facts, target: Target) -> Iterator[str]:
    refused = [each for each in facts["subjects"] if not any(fnmatchcase(each, pattern) for pattern in target.subjects)]
    more = ", …" if len(refused) > _SHOWN else ""
    yield f"Subjects that vault_config_subjects refuses, of {len(facts['subjects'])}: {_listed(refused[:_SHOWN])}{more}."
    yield f"Clients of the old roles that are not declared: {_listed(_other_clients(facts, target))}."
    roles = {name: role for name, role in facts["roles"].items() if role["role_type"] == "jwt"}
    unbound = [name for name, role in roles.items() if not _bound_values(role, target.client_claim)]
    if unbound:
        yield (
            f"Other clients may be in use: {_listed(unbound)} accept tokens of any client, and the server "
            "keeps no record of them. After the cutover, show_status names each client that logs in."
        )


def _mounts(facts: Facts) -> dict[str, Facts]:
    return {path: mount for path, mount in sorted(facts["mounts"].items()) if mount["type"] not in BUILT_IN}


def _other_clients(facts: Facts, target: Target) -> list[str]:
    bound = {client for role in facts["roles"].values() for client in _bound_values(role, target.client_claim)}
    return sorted(client for client in bound - set(target.client_ids) if "*" not in client)


def _bound_values(role: Facts, claim: str) -> list[str]:
    value = (role["bound_claims"] or {}).get(claim) or []
    return [str(each) for each in (value if isinstance(value, list) else [value])]


def _in_brackets(names: Iterable[str]) -> str:
    return f" ({_listed(names)})" if names else ""


def _listed(names: Iterable[str]) -> str:
    return ", ".join(sorted(names)) or "none"
