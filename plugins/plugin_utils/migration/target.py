"""What the inventory declares for the new service, and how the old service's objects relate to it."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

from ...module_utils.products import Product
from ..reconcile.older_folders import SHARED
from ..reconcile.postponed import keeps_its_name

Facts = Mapping[str, Any]  # see programs/migration/facts.py


@dataclass(frozen=True)
class Target:
    """The new service.

    Attributes:
        product: its product.
        version: its version.
        objects: id, such as `policy:personal` → some of its fields: see the result of the operation `configure`.
        subjects: patterns of the subjects that may log in.
        client_ids: clients whose access tokens are accepted.
        issuer: the issuer of access tokens.
        client_claim: the claim with the client.
        user_claim: the claim with the subject.
    """

    product: Product
    version: str
    objects: Mapping[str, Mapping[str, Any]]
    subjects: Sequence[str] = ()
    client_ids: Sequence[str] = ()
    issuer: str = ""
    client_claim: str = "azp"
    user_claim: str = "sub"

    def is_older_folder(self, name: str) -> bool:
        """Return whether a name in the list of secrets/ is a user's folder."""
        subject = name.removesuffix("/")
        return subject not in (name, *SHARED) and ("@" in name or any(fnmatchcase(subject, each) for each in self.subjects))

    def default_roles(self, facts: Facts) -> dict[str, tuple[str, str]]:
        """Return path → old and declared default role, of each auth method whose settings are declared."""
        return {
            path: (method["default_role"].lower(), self.objects[f"config:{path}"].get("default_role", ""))
            for path, method in facts["auth"].items()
            if "default_role" in method and f"config:{path}" in self.objects
        }

    def adopted_groups(self, facts: Facts) -> dict[str, str]:
        """Return old name → declared name of the groups that have a declared alias. An alias can have only one group."""
        declared = {
            (each["auth"], each["alias"].casefold()): name.removeprefix("group:")
            for name, each in self.objects.items()
            if name.startswith("group:") and "alias" in each
        }
        aliases = {name: (group["auth"], group["alias"].casefold()) for name, group in facts["groups"].items()}
        return {name: declared[alias] for name, alias in aliases.items() if alias in declared}

    def old_objects(self, facts: Facts) -> list[str]:
        """Return the ids of the auth methods, roles, policies and groups that stay until legacy access is closed."""
        adopted = self.adopted_groups(facts)
        return [
            name
            for name in access_objects(facts)
            if (name not in self.objects or keeps_its_name(name)) and name.removeprefix("group:") not in adopted
        ]


def access_objects(facts: Facts) -> list[str]:
    """Return the ids of a server's auth methods, roles, policies and groups."""
    kinds = {"auth": "auth", "role": "roles", "token-role": "token_roles", "policy": "policies", "group": "groups"}
    return [f"{kind}:{name}" for kind, key in kinds.items() for name in sorted(facts[key])]
