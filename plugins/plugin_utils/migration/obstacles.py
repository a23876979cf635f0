"""Finds the parts of an old service that cannot work on the new one."""

from collections.abc import Iterator

from ...module_utils.common.operations import MOUNT
from ...module_utils.products import OPENBAO, VAULT, Product, product_of
from ...module_utils.programs.migration.facts import BUILT_IN
from ..cluster.rolling import numbers
from . import permissions
from .target import Facts, Target, access_objects

REMOVE_PEER = "If a member no longer exists, remove it: `vault operator raft remove-peer <node ID>`."
# Name conflicts are harmless for these policies, because every user has them. Except for `default`, the old versions keep
# their rules until legacy access is closed.
_HARMLESS = ("policy:default", "policy:personal", "policy:web", "policy:personal-vo")
_OPENBAO_BUILT_IN_PLUGINS = {*OPENBAO.types["auth"], *OPENBAO.types["mount"]}


def old_product(facts: Facts) -> Product:
    """Return the product of the old service."""
    registry = any(mount["type"] == "agent_registry" for mount in facts["mounts"].values())
    return product_of(facts["version"], has_vault_field=registry)


def blockers(facts: Facts, target: Target) -> list[str]:
    """Return the problems that prevent the cutover, each with its remedy."""
    return [
        *facts.get("host_problems", ()),
        *_server_problems(facts, target),
        *_member_problems(facts),
        *_mount_problems(facts, target),
        *_policy_problems(facts, target),
        *_name_conflicts(facts, target),
    ]


def lacks_plugin(kind: str, facts: Facts, target: Target) -> bool:
    """Return whether the new servers cannot run a type of secrets engine or auth method."""
    if kind in _OPENBAO_BUILT_IN_PLUGINS or kind in BUILT_IN:
        return False
    external = facts.get("settings", {}).get("plugins") or ()
    return target.product == OPENBAO or any(plugin.partition("/")[2] == kind for plugin in external)


def dead_mounts(facts: Facts, target: Target) -> Iterator[str]:
    """Yield a message for each mount and auth method whose plugin the new servers lack. Its data is migrated."""
    for key, prefix, command in (("mounts", "", "secrets"), ("auth", "auth/", "auth")):
        for path, mount in sorted(facts[key].items()):
            if lacks_plugin(mount["type"], facts, target):
                yield (
                    f"{prefix}{path}/ has the type {mount['type']}, which is not built into {target.product.title}. The new "
                    "servers can neither use it nor delete its data. Save what you need from it, and disable it before the "
                    f"cutover: `vault {command} disable {path}`."
                )


def lost_data(facts: Facts, target: Target) -> list[str]:
    """Return a problem if a cutover would leave the data of a secrets engine unusable."""
    paths = [f"{path}/" for path, mount in sorted(facts["mounts"].items()) if lacks_plugin(mount["type"], facts, target)]
    if not paths:
        return []
    return [
        f"{target.product.title} lacks the plugin of {', '.join(paths)}, so nobody could use the data there. Save what you "
        "need, and run `vault secrets disable <path>` in the old service. To migrate anyway, add -e accept_data_loss=true."
    ]


def _server_problems(facts: Facts, target: Target) -> Iterator[str]:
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


def _member_problems(facts: Facts) -> Iterator[str]:
    """Yield a message if the old cluster has members that are missing from the inventory.

    The cutover cannot block users' access to such a member, so it could accept writes after the snapshot.
    """
    members = facts.get("members", ())
    if len(members) > len(facts.get("addresses", members)):
        dead = f" Not healthy: {', '.join(facts['dead_peers'])}." if facts.get("dead_peers") else ""
        yield (
            f"The old cluster has the members {', '.join(members)}. Put all into the group old_vault.{dead} {REMOVE_PEER}"
        )


def _policy_problems(facts: Facts, target: Target) -> Iterator[str]:
    for name, text in sorted(facts["policies"].items()):
        if target.product == OPENBAO and (unknown := permissions.only_in_vault(text)):
            yield (
                f"policy:{name} uses {' and '.join(unknown)}, so OpenBao cannot load it. In the old service, remove that "
                f"from the policy: `vault policy write {name} <file>`."
            )


def _mount_problems(facts: Facts, target: Target) -> Iterator[str]:
    secrets = facts["mounts"].get("secrets")
    if secrets and secrets["version"] != "1":
        yield "secrets/ is KV version 2, but EGI's clients need version 1. Rename the mount first: `vault secrets move`."
    if MOUNT in facts["mounts"]:
        yield f"{MOUNT}/ exists, but the new service needs that path. Rename the mount first: `vault secrets move`."
    for kind, key, command in (("mount", "mounts", "secrets"), ("auth", "auth", "auth")):
        for path, found in facts[key].items():
            declared = target.objects.get(f"{kind}:{path}", found)["type"]
            if declared != found["type"]:
                yield (
                    f"{kind}:{path} has the type {found['type']}, but the inventory declares {declared}. Rename it first: "
                    f"`vault {command} move`."
                )


def _name_conflicts(facts: Facts, target: Target) -> Iterator[str]:
    adopted = target.adopted_groups(facts)
    for name in access_objects(facts):
        kind, _, short = name.partition(":")
        # For these kinds, a name conflict would give the declared object's permissions to existing tokens, secret IDs or
        # group members.
        grants_access = (
            kind == "policy" or name.startswith("role:approle/") or (kind == "group" and adopted.get(short) != short)
        )
        if grants_access and name in target.objects and name not in _HARMLESS:
            yield (
                f"{name} is also declared, so its old users would get the new permissions. In the old service, give them "
                "one with another name, revoke the tokens that have this one, and delete it."
            )
