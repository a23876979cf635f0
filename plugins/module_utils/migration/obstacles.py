"""Decides what of an old service cannot work on the new one."""

from __future__ import annotations

from collections.abc import Iterator

from ..cluster.rolling import numbers
from ..products import OPENBAO, VAULT, Product, product_of
from ..programs.migration.facts import BUILT_IN
from ..reconcile.ledger import MOUNT
from .target import Facts, Target, access_objects

# Each user has these. Old ones other than `default` keep their rules until the closing.
_HARMLESS = ("policy:default", "policy:personal", "policy:web", "policy:personal-vo")
# `bao plugin list` of OpenBao 2.7.2. The others are external plugins there.
_IN_OPENBAO = {
    *("approle", "cert", "jwt", "kubernetes", "oidc", "userpass"),
    *("database", "kv", "pki", "rabbitmq", "ssh", "totp", "transit"),
}


def old_product(facts: Facts) -> Product:
    """Return the product of the old service."""
    registry = any(mount["type"] == "agent_registry" for mount in facts["mounts"].values())
    return product_of(facts["version"], has_vault_field=registry)


def blockers(facts: Facts, target: Target) -> list[str]:
    """Return why the move is refused, each with what to do first."""
    return [
        *facts.get("host_problems", ()),
        *_of_server(facts, target),
        *_of_mounts(facts, target),
        *_of_names(facts, target),
    ]


def dead_mounts(facts: Facts, target: Target) -> list[str]:
    """Return the mounts and logins whose plugin the new product lacks. Their data stays, but they answer no request."""
    if target.product != OPENBAO or old_product(facts) == OPENBAO:
        return []
    found = {f"{path}/": each["type"] for path, each in facts["mounts"].items()}
    found |= {f"auth/{path}/": each["type"] for path, each in facts["auth"].items()}
    return [
        f"{path} has the type {kind}, which is not built into OpenBao. It will answer no request."
        for path, kind in sorted(found.items())
        if kind not in _IN_OPENBAO and kind not in BUILT_IN
    ]


def _of_server(facts: Facts, target: Target) -> Iterator[str]:
    product, seal = old_product(facts), facts["seal"]
    version = facts["version"].partition("+")[0].partition("-")[0]
    if seal["type"] != "shamir":
        yield f"The seal is {seal['type']}. Migrate the old service to unseal keys first: `operator unseal -migrate`."
    if seal.get("storage_type") != "raft":
        yield f"The storage is {seal.get('storage_type')}. Migrate the old service to Raft first: `operator migrate`."
    if "+ent" in facts["version"]:
        yield "The data of Vault Enterprise cannot be restored to another edition."
    if product.too_old(version):
        yield f"{product.title} {version} is too old. Upgrade it to {'.'.join(map(str, product.oldest))} or later first."
    if (product, target.product) == (OPENBAO, VAULT):
        yield "HashiCorp Vault cannot read the data of OpenBao. Set vault_product: openbao."
    if product == target.product and (numbers(target.version) or ()) < (numbers(version) or ()):
        yield f"vault_version is {target.version}, which cannot read the data of {version}. Set {version} or later."


def _of_mounts(facts: Facts, target: Target) -> Iterator[str]:
    secrets = facts["mounts"].get("secrets")
    if secrets and secrets["version"] != "1":
        yield "secrets/ is KV version 2, and EGI's clients need version 1. Move it first: `secrets move`."
    if MOUNT in facts["mounts"]:
        yield f"{MOUNT}/ exists, and the new service keeps its own records there. Move it first: `secrets move`."
    for kind, key, command in (("mount", "mounts", "secrets"), ("auth", "auth", "auth")):
        for path, found in facts[key].items():
            declared = target.objects.get(f"{kind}:{path}", found)["type"]
            if declared != found["type"]:
                yield f"{kind}:{path} has the type {found['type']}, and {declared} is declared. Move it: `{command} move`."


def _of_names(facts: Facts, target: Target) -> Iterator[str]:
    adopted = target.adopted_groups(facts)
    for name in access_objects(facts):
        kind, _, short = name.partition(":")
        # The holders of its tokens or secret IDs, or its members, would get the rights of the declared object.
        gives_rights = (
            kind == "policy" or name.startswith("role:approle/") or (kind == "group" and adopted.get(short) != short)
        )
        if gives_rights and name in target.objects and name not in _HARMLESS:
            yield (
                f"{name} is also declared, so its old users would get the new rights. In the old service, give them one "
                "with another name, end the tokens that have this one, and delete it."
            )
