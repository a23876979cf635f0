"""Configuration changes that are postponed after a migration, until legacy access is closed.

An auth method keeps its default role, and a group keeps its policies. An old role or policy for users stays unchanged, and
a declared one with the same name is written as `<name>.new`. So old users lose no permission, and new users get no old one.
migration/old_access.py writes the record, and migration/succession.py ends this state.
"""

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ...module_utils.common import operations
from ..api.login import OPERATORS_AUTH
from ..api.server import Server
from . import ledger, live
from .candidate import OPERATORS_ROLES
from .declare import Declaration
from .objects import DeclaredObject, Ident

NEW = ".new"
USERS_POLICIES = ("policy:personal", "policy:web", "policy:personal-vo")
USERS_LOGINS = ("jwt", "oidc", "vo")
_USERS_ROLES = tuple(f"role:{path}/" for path in USERS_LOGINS)


def keeps_its_name(ident: str) -> bool:
    """Return whether a migrated object takes precedence over a declared one with the same id while legacy access is open."""
    of_operators = ident in (f"role:{OPERATORS_AUTH}/{name}" for name in OPERATORS_ROLES)
    return ident in USERS_POLICIES or (ident.startswith(_USERS_ROLES) and not of_operators)


@dataclass(frozen=True)
class Postponed:
    """The parts of the old service that stay in use instead of the declared ones.

    Attributes:
        moved: time of the cutover, in seconds since the epoch; 0 if nothing is postponed.
        taken: ids of old objects that keep their names.
        default_roles: path of an auth method → its old default role.
        groups: name of an adopted group → its old policies.
    """

    moved: int = 0
    taken: Collection[str] = ()
    default_roles: Mapping[str, str] = field(default_factory=dict)
    groups: Mapping[str, Sequence[str]] = field(default_factory=dict)

    def applied_to(self, declaration: Declaration) -> Declaration:
        """Return the declaration without the postponed changes."""
        if not self.moved:
            return declaration
        policies = [replace(each, name=self._name("policy", each.name)) for each in declaration.policies]
        return replace(declaration, policies=policies, objects=list(map(self._object, declaration.objects)))

    def _name(self, kind: str, name: str) -> str:
        return name + NEW if f"{kind}:{name}" in self.taken else name

    def _object(self, declared: DeclaredObject) -> DeclaredObject:
        kind, name, content = declared.ident.kind, declared.ident.name, dict(declared.content)
        for key in ("policies", "token_policies"):
            if names := content.get(key):
                content[key] = [self._name("policy", each) for each in names]
        if kind == "group":
            content["policies"] = sorted({*content["policies"], *self.groups.get(name, ())})
        if kind == "config" and name in self.default_roles:
            content["default_role"] = self.default_roles[name]
        elif kind == "config" and f"role:{name}/{content.get('default_role')}" in self.taken:
            content["default_role"] += NEW
        return replace(declared, ident=Ident(kind, self._name(kind, name)), content=content)


def read(server: Server) -> Postponed:
    """Read the postponed changes from the migration record. Ignore old objects that an operator has deleted since."""
    stored = (server.read(operations.MIGRATION.data()) or {}).get("data") or {}
    record = json.loads(stored.get("record") or "{}")
    if "moved" not in record:  # no migration, or its record has format 1
        return Postponed()
    managed = ledger.read(server)
    present = live.read(server, [], {*USERS_LOGINS, *record["default_roles"]}).present
    old = {str(each) for each in present if not managed.has(each)} & record["objects"].keys()
    return Postponed(
        record["moved"],
        set(filter(keeps_its_name, old)),
        {path: role for path, (role, _) in record["default_roles"].items() if f"role:{path}/{role}" in old},
        {group: [name for name in names if f"policy:{name}" in old] for group, names in record["groups"].items()},
    )
