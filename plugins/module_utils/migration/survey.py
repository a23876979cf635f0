"""The survey of an old service: what it has, what becomes of it, and what its users will notice."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase

import yaml

from ..programs.migration.facts import BUILT_IN
from . import obstacles
from .target import Facts, Target, access_objects

_WIDTH = 110
_SHOWN = 10  # subjects that are listed
_ENTITLEMENT = re.compile(r"urn:mace:egi\.eu:group:([a-z0-9._-]+)(?::role=member)?#aai\.egi\.eu")
_PATH = re.compile(r'^\s*(?:path\s+)?"([^"]*/[^"]*)"\s*:?\s*\{', re.MULTILINE)
# Paths in the policy `default` of a new server.
_STOCK = ("auth/token/", "cubbyhole/", "sys/", "identity/entity/", "identity/oidc/", "agent-registry/")


def report(facts: Facts, target: Target) -> str:
    """Return the survey as text."""
    sections = {
        "The old service": _found(facts),
        "Adopted: their data and users stay, and the inventory manages them": _adopted(facts, target),
        "Replaced": _replaced(facts, target),
        "Kept": _kept(facts, target),
        "Cannot work": [
            *(f"STOPS THE MOVE: {each}" for each in obstacles.blockers(facts, target)),
            *obstacles.dead_mounts(facts, target),
        ],
        "What users will notice": _noticed(facts, target),
        "Who the declared logins refuse": _refused(facts, target),
    }
    lines = []
    for heading, sentences in sections.items():
        wrapped = [
            textwrap.fill(each, _WIDTH, initial_indent="  - ", subsequent_indent="    ", break_long_words=False)
            for each in sentences
        ]
        lines += [heading, *(wrapped or ["  Nothing."]), ""]
    proposed = yaml.safe_dump(proposal(facts, target), sort_keys=False)
    return "\n".join([*lines, "Proposed for the inventory. Check, and add what it lacks", textwrap.indent(proposed, "  ")])


def proposal(facts: Facts, target: Target) -> dict[str, object]:
    """Return variables for the inventory, as far as the old service tells them."""
    texts = [group["alias"] for group in facts["groups"].values()]
    texts += [
        value for role in facts["roles"].values() for claim in role["bound_claims"] or {} for value in _bound(role, claim)
    ]
    vos = {name: f"urn:mace:egi.eu:group:{name}:role=member#aai.egi.eu" for name in facts["vo_folders"]}
    vos |= {found[1]: found[0] for found in map(_ENTITLEMENT.fullmatch, texts) if found}
    patterns = {f"*@{each.rpartition('@')[2]}" if "@" in each else each for each in facts["subjects"]}
    logins = facts["auth"].values()
    proposed = {
        "vault_config_issuer": next((each["issuer"] for each in logins if each.get("issuer")), ""),
        "vault_config_client_ids": sorted({*_clients(facts), *target.client_ids}),
        "vault_config_web_client_id": next((each["client"] for each in logins if each.get("client")), ""),
        "vault_config_subjects": sorted(patterns),
        "vault_config_vos": [{"name": name, "entitlement": entitlement} for name, entitlement in sorted(vos.items())],
    }
    return {name: value for name, value in proposed.items() if value}


def _found(facts: Facts) -> Iterator[str]:
    seal, tokens = facts["seal"], facts["tokens"]
    members = f", members {_listed(facts['members'])}" if "members" in facts else ""
    yield f"{obstacles.old_product(facts).title} {facts['version']}, storage {seal.get('storage_type')}{members}"
    yield f"Seal: {seal['type']}, {seal['t']} of {seal['n']} keys"
    for path, mount in _mounts(facts).items():
        count = f" version {mount['version']}, {facts['secrets'][path]} secrets" if path in facts["secrets"] else ""
        yield f"Mount {path}/: {mount['type']}{count}"
    for path, method in facts["auth"].items():
        roles = [name.rpartition("/")[2] for name in facts["roles"] if name.rpartition("/")[0] == path]
        yield f"Login {path}/: {method['type']}" + (f", roles {_listed(roles)}" if roles else "")
    yield f"Policies: {_listed(facts['policies'])}"
    yield f"Groups: {_listed(facts['groups'])}"
    audit = facts["audit"]
    devices = "cannot be told from a snapshot" if audit is None else _listed(f"{name} ({audit[name]})" for name in audit)
    yield f"Audit devices: {devices}"
    yield f"Live tokens: {tokens['all']}, of which {tokens['lockers']} lockers and {tokens['root']} root tokens"


def _adopted(facts: Facts, target: Target) -> Iterator[str]:
    names = [*(f"mount:{path}" for path in facts["mounts"]), *(f"auth:{path}" for path in facts["auth"])]
    yield from (name for name in names if name in target.objects)
    yield from (f"group:{old}, as group:{new}" for old, new in target.adopted_groups(facts).items())


def _replaced(facts: Facts, target: Target) -> Iterator[str]:
    yield "By the move: the unseal keys, by PGP shares. Root tokens are revoked; their children stay."
    yield "By the move: all audit devices and rate limits, by those of the inventory."
    same = [name for name in access_objects(facts) if name in target.objects and name.startswith(("role:", "policy:"))]
    same += [f"the settings of auth:{path}" for path in facts["auth"] if f"config:{path}" in target.objects]
    yield f"By the first egi.secrets.site: {_listed(same)}."


def _kept(facts: Facts, target: Target) -> Iterator[str]:
    if mounts := [f"{path}/" for path in _mounts(facts) if f"mount:{path}" not in target.objects]:
        yield f"For good: {_listed(mounts)}. After the old policies are gone, only a declared policy opens them."
    if old := target.old_objects(facts):
        yield f"Until egi.secrets.migrate.close_old_access: {_listed(old)}."
    yield "Until they end, or until close_old_access: all tokens and lockers."


def _noticed(facts: Facts, target: Target) -> Iterator[str]:
    tokens = facts["tokens"]
    yield "All: the service refuses connections during the move, and for the TTL of its names."
    yield "VMs with a locker: nothing. A locker keeps the groups of its owner, until these are closed."
    yield "Users and jobs with a token: nothing. They can renew it as before, through its old policies."
    own = [path for path in _PATH.findall(facts["policies"].get("default", "")) if not path.startswith(_STOCK)]
    if own:
        yield f"Lockers and new logins lose these paths of the policy default: {_listed(own)}."
    if tokens["only_default"]:
        yield f"{tokens['only_default']} tokens have only the policy default. They can no longer be renewed."
    yield f"Scripts with a root token ({tokens['root']} exist): they stop working, and so do its batch tokens and leases."
    for path, method in facts["auth"].items():
        if f"auth:{path}" not in target.objects:
            yield f"Users of the login {path}/: nothing until close_old_access, which removes it. Declare it to keep it."
        elif method.get("default_role"):
            yield (
                f"Users who log in at {path}/ without a role: they get the declared role in place of "
                f"{method['default_role']}. It opens their own folder; for VOs see docs/client.md."
            )
        if f"auth:{path}" in target.objects and target.issuer and method.get("issuer") not in (None, "", target.issuer):
            yield f"Users of {method['issuer']} at {path}/: they are refused, because vault_config_issuer differs."
    for name, role in facts["roles"].items():
        if role["user_claim"] not in (None, "sub"):
            yield f"Users of role:{name}: they have the folder of the claim {role['user_claim']}. New logins use sub."
    if vos := [name for name in facts["vo_folders"] if f"role:jwt/{name}" not in target.objects]:
        yield f"Members of {_listed(vos)}: close_old_access locks them out of their folder. Add them to vault_config_vos."
    if facts["leases"]:
        yield f"Users of leases in {_listed(facts['leases'])}: the old servers revoke them on time, unless you stop these."


def _refused(facts: Facts, target: Target) -> Iterator[str]:
    refused = [each for each in facts["subjects"] if not any(fnmatchcase(each, pattern) for pattern in target.subjects)]
    more = ", …" if len(refused) > _SHOWN else ""
    yield f"Subjects that vault_config_subjects refuses, of {len(facts['subjects'])}: {_listed(refused[:_SHOWN])}{more}."
    clients = sorted(_clients(facts) - set(target.client_ids))
    yield f"Clients of the old roles that vault_config_client_ids refuses: {_listed(clients)}."
    unbound = [name for name, role in facts["roles"].items() if role["role_type"] == "jwt" and not _bound(role, "azp")]
    if unbound:
        yield (
            f"Which other clients are in use cannot be told: {_listed(unbound)} accept tokens of any client, and the server "
            "keeps no record of them. Ask the users, and watch the last use of these roles in show_status."
        )


def _mounts(facts: Facts) -> dict[str, Facts]:
    return {path: mount for path, mount in sorted(facts["mounts"].items()) if mount["type"] not in BUILT_IN}


def _clients(facts: Facts) -> set[str]:
    return {client for role in facts["roles"].values() for client in _bound(role, "azp") if "*" not in client}


def _bound(role: Facts, claim: str) -> list[str]:
    value = (role["bound_claims"] or {}).get(claim) or []
    return [str(each) for each in (value if isinstance(value, list) else [value])]


def _listed(names: Iterable[str]) -> str:
    return ", ".join(sorted(names)) or "none"
