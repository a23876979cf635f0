"""What the inventory declares for the new service, and how the old service's objects relate to it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..products import Product

Facts = Mapping[str, Any]  # see programs/migration/facts.py


@dataclass(frozen=True)
class Target:
    """The new service.

    Attributes:
        product: its product.
        version: its version.
        objects: id, such as `policy:personal` → `type` of a mount, `auth` and `alias` of a group.
        subjects: patterns of the subjects that may log in.
        client_ids: clients whose access tokens are accepted.
        issuer: of access tokens.
    """

    product: Product
    version: str
    objects: Mapping[str, Mapping[str, str]]
    subjects: Sequence[str] = ()
    client_ids: Sequence[str] = ()
    issuer: str = ""

    def adopted_groups(self, facts: Facts) -> dict[str, str]:
        """Return old name → declared name of the groups that have a declared alias. An alias can have only one group."""
        declared = {
            (each["auth"], each["alias"].casefold()): name.removeprefix("group:")
            for name, each in self.objects.items()
            if name.startswith("group:")
        }
        aliases = {name: (group["auth"], group["alias"].casefold()) for name, group in facts["groups"].items()}
        return {name: declared[alias] for name, alias in aliases.items() if alias in declared}

    def old_objects(self, facts: Facts) -> list[str]:
        """Return the ids of the logins, roles, policies and groups that are not declared. They give access too."""
        adopted = self.adopted_groups(facts)
        return [
            name for name in access_objects(facts) if name not in self.objects and name.removeprefix("group:") not in adopted
        ]


def access_objects(facts: Facts) -> list[str]:
    """Return the ids of a server's logins, roles, policies and groups."""
    kinds = {"auth": "auth", "role": "roles", "token-role": "token_roles", "policy": "policies", "group": "groups"}
    return [f"{kind}:{name}" for kind, key in kinds.items() for name in sorted(facts[key])]
