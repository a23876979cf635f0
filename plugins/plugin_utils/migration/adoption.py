"""Adapts the old service's roles, policies and groups after a restore, so that applying the inventory removes no access."""

import time
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...module_utils.programs.migration import facts as read_facts
from ...module_utils.programs.migration.uses import CLAIMS
from ..api.server import Server
from ..reconcile.objects import Ident, api_path
from . import old_access
from .permissions import as_hcl
from .succession import read_role
from .target import Facts, Target

_OLD_DEFAULT_HEADING = "# The policy default of the old service, for tokens that have this policy too."
_OLD_DEFAULT_POLICY = "default.old"


def adopt(server: Server, target: Target, tokens: Sequence[Mapping[str, Any]]) -> None:
    """Prepare a restored copy for the first site.yml, and record its legacy access.

    Args:
        server: the API, with a root token.
        target: the new service.
        tokens: the old tokens, each with `accessor`, `policies` and `ends` (its expiry time).
    """
    facts = read_facts.configuration(server)
    old, adopted = target.old_objects(facts), target.adopted_groups(facts)
    # Do not append the old `default` rules to policies that only groups use. Lockers inherit the policies of their owner's
    # groups, and would gain those rules.
    inherited = {name for group in facts["groups"].values() for name in group["policies"]}
    inherited -= {name for each in (*tokens, *facts["roles"].values()) for name in _policies_of(each)}
    for name, text in facts["policies"].items():
        if f"policy:{name}" in old and name not in inherited:
            merged_policy = f"{as_hcl(text).rstrip()}\n\n{_OLD_DEFAULT_HEADING}\n{as_hcl(facts['policies']['default'])}"
            server.write(f"sys/policies/acl/{name}", {"policy": merged_policy})
    old += _prepare_roles(server, facts, old)
    if "control-group" in server.names("sys/policies/acl"):  # built into HashiCorp Vault, and a leftover in OpenBao
        server.delete("sys/policies/acl/control-group")
    for name, declared in adopted.items():
        server.write(f"identity/group/id/{facts['groups'][name]['id']}", {"name": declared})

    expiry_times = [token["ends"] for token in tokens if token["ends"]]
    record = old_access.Record(
        objects={name: facts["groups"][name[6:]]["policies"] if name.startswith("group:") else [] for name in old},
        lockers=len(expiry_times),
        lockers_end=max(expiry_times, default=0),
        moved=int(time.time()),
        default_roles=target.default_roles(facts),
        groups={
            declared: [each for each in facts["groups"][name]["policies"] if f"policy:{each}" in old]
            for name, declared in adopted.items()
        },
        older_folders=sum(map(target.is_older_folder, server.names("secrets/"))),
    )
    old_access.create(server, record, [token["accessor"] for token in tokens])


def _prepare_roles(server: Server, facts: Facts, old: Collection[str]) -> list[str]:
    """Update the old roles to record the OIDC client of each login, and to keep granting the old `default` rules.

    Return the ids of the objects that this creates.
    """
    added = []
    for name in (each for each in facts["roles"] if f"role:{each}" in old):
        role = read_role(server, name)
        changes: dict[str, Any] = {}
        # Copy the claims into the token metadata, which the audit log shows in clear text. The access token is hashed there.
        if role.get("user_claim"):
            changes["claim_mappings"] = role.get("claim_mappings", {}) | CLAIMS
        if not role.get("token_no_default_policy") and not any(f"policy:{each}" in old for each in _policies_of(role)):
            server.write(f"sys/policies/acl/{_OLD_DEFAULT_POLICY}", {"policy": facts["policies"]["default"]})
            changes["token_policies"], added = [*_policies_of(role), _OLD_DEFAULT_POLICY], [f"policy:{_OLD_DEFAULT_POLICY}"]
        if changes:
            server.write(api_path(Ident("role", name)), role | changes)
    return added


def _policies_of(token_or_role: Mapping[str, Any]) -> list[str]:
    return list(token_or_role.get("policies") or token_or_role.get("token_policies") or [])
