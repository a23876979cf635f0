"""Decides which changes turn the server's configuration into the declared one."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from . import mounts
from .candidate import CANDIDATE_AUTH, DEFAULT
from .compare import differences, in_declared_form
from .fields import JWT_TYPES, ROLE_ID
from .ledger import VOS, Ledger, matches
from .live import Live
from .objects import KEPT_KINDS, KINDS, MOUNTED, DeclaredObject, Ident

HIDDEN = "(hidden)"
COMPARE = "compare"  # the action for an object that the plan could not read
LISTED = ("mount", "auth", "policy", "role", "group", "quota")  # kinds of which live.py lists all names


@dataclass(frozen=True)
class Step:
    """A change of one object.

    Attributes:
        action: create, update, remove or `COMPARE`.
        ident: identity of the object.
        declared: the declared object; None for a removal.
        before: the current values of the fields that differ.
        after: the new values of these fields.
    """

    action: str
    ident: Ident
    declared: DeclaredObject | None = None
    before: Mapping[str, Any] = field(default_factory=dict)
    after: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Plan:
    """The changes, and the objects that are not changed.

    Attributes:
        steps: the changes in order; removals are last.
        foreign: objects that others created.
        kept: VOs, mounts and auth methods that are no longer declared but contain users' data or logins.
        adopted: objects that existed before they were declared.
        removed_vos: VOs whose secrets will be deleted.
    """

    steps: list[Step]
    foreign: list[Ident]
    kept: list[str]
    adopted: list[Ident]
    removed_vos: list[str]

    @property
    def changes(self) -> bool:
        """Whether the plan changes anything."""
        return bool(self.steps or self.removed_vos)

    @property
    def removed(self) -> set[Ident]:
        """The objects that it removes."""
        return {step.ident for step in self.steps if step.action == "remove"}

    @property
    def generates_keys(self) -> bool:
        """Whether it generates a CA or a key, or may do so because it could not read one."""
        return any(step.action in ("create", COMPARE) and step.ident.kind == "key" for step in self.steps)

    @property
    def upgraded(self) -> list[Ident]:
        """The mounts that it converts from KV version 1 to 2."""
        updates = (step for step in self.steps if step.ident.kind == "mount" and "type" not in step.after)
        return [step.ident for step in updates if step.after.get("options", {}).get("version") == "2"]

    def without(self, skipped: Collection[Ident]) -> Plan:
        """Return the plan without the changes of some objects. A VO has the kind `vo`."""
        steps = [step for step in self.steps if step.ident not in skipped]
        return replace(self, steps=steps, removed_vos=[vo for vo in self.removed_vos if Ident("vo", vo) not in skipped])


NO_CHANGES = Plan([], [], [], [], [])


def make(
    declared: Iterable[DeclaredObject],
    live: Live,
    ledger: Ledger,
    *,
    vos: Iterable[str],
    remove: Iterable[str],
    partial: bool = False,
) -> Plan:
    """Plan the changes. After they are applied, the next plan is empty.

    Args:
        declared: the declared objects.
        live: the server's configuration.
        ledger: the managed objects.
        vos: names of the declared VOs.
        remove: objects with users' data or logins that may be removed, as `kind:name`.
        partial: `declared` is only a part of the declaration, so nothing is removed.
    """
    objects = {each.ident: each for each in declared}
    steps = [step for each in objects.values() if (step := _step(each, live, ledger))]
    steps.sort(
        key=lambda step: (KINDS.index(step.ident.kind), not (step.declared and step.declared.access), step.ident.name)
    )
    adopted = [ident for ident in objects if ident in live.present and not ledger.has(ident) and ident != DEFAULT]
    if partial:
        return Plan(steps, [], [], sorted(adopted), [])

    removable, declared_vos = set(remove), set(vos)
    removals, kept, foreign = [], [], []
    for ident in sorted(live.present - objects.keys() - {DEFAULT}):
        if str(ident) in removable or (ledger.has(ident) and (ident.kind not in KEPT_KINDS or _has_no_data(ident, live))):
            removals.append(Step("remove", ident))
        elif ident.kind == "role" and f"auth:{ident.name.rpartition('/')[0]}" in removable:
            continue  # the server deletes this object together with its auth method
        elif ledger.has(ident):
            kept.append(str(ident))
        elif ident.kind != "config":
            foreign.append(ident)
    removals.sort(key=lambda step: KINDS.index(step.ident.kind), reverse=True)
    undeclared_vos = sorted(ledger.managed[VOS] - declared_vos)
    removed_vos = [name for name in undeclared_vos if f"vo:{name}" in removable]
    kept += [f"vo:{name}" for name in undeclared_vos if name not in removed_vos]
    return Plan(steps + removals, foreign, kept, sorted(adopted), removed_vos)


def without_missing(managed: Mapping[str, set[str]], declared: Iterable[DeclaredObject], live: Live) -> dict[str, set[str]]:
    """Return the ledger's object names, except for objects that are neither on the server nor in the inventory.

    Args:
        managed: names by kind in the ledger.
        declared: the declared objects.
        live: the server's configuration.
    """
    existing_or_declared = live.present | {each.ident for each in declared}
    return {
        kind: {name for name in names if kind not in LISTED or Ident(kind, name) in existing_or_declared}
        for kind, names in managed.items()
    }


def with_names(managed: Mapping[str, set[str]], idents: Iterable[Ident], vos: Iterable[str] = ()) -> dict[str, set[str]]:
    """Return the managed names by kind, with the given objects and VOs added."""
    by_kind = {kind: set(names) for kind, names in managed.items()}
    for ident in idents:
        by_kind[ident.kind].add(ident.name)
    by_kind[VOS] |= set(vos)
    return by_kind


def without_removed(managed: Mapping[str, set[str]], plan: Plan) -> dict[str, set[str]]:
    """Return the managed names by kind, without those that the plan removes."""
    by_kind = {kind: set(names) for kind, names in managed.items()}
    for step in plan.steps:
        if step.action == "remove":
            by_kind[step.ident.kind].discard(step.ident.name)
            if step.ident.kind == "auth":  # its settings go with it
                by_kind["config"].discard(step.ident.name)
    by_kind[VOS] -= set(plan.removed_vos)
    return by_kind


def field_changes(desired: DeclaredObject, current: Mapping[str, Any]) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the current and the new values of the fields that differ, except for secret ones."""
    if desired.ident.kind in MOUNTED:
        return mounts.changes(desired.content, current)
    visible = {key: value for key, value in current.items() if key not in desired.secrets}
    after = differences(desired.content, visible, desired.fields, exact=desired.exact)
    if desired.ident.kind == "group" and "type" not in desired.content and current.get("type") not in (None, "external"):
        after["type"] = "external"
    return {key: in_declared_form(after[key], visible.get(key), desired.fields.get(key)) for key in after}, after


def _step(desired: DeclaredObject, live: Live, ledger: Ledger) -> Step | None:
    current = live.content.get(desired.ident)
    if current is None:
        return Step("create", desired.ident, desired, {}, {**desired.content, **dict.fromkeys(desired.secrets, HIDDEN)})
    secret = {
        key: HIDDEN
        for key, value in desired.secrets.items()
        if ledger.has_hashes and not matches(value, ledger.hashes.get(f"{desired.ident}:{key}", ""))
    }
    if ROLE_ID not in desired.secrets and ROLE_ID in desired.fields and f"{desired.ident}:{ROLE_ID}" in ledger.hashes:
        secret[ROLE_ID] = HIDDEN
    before, after = field_changes(desired, current)
    return Step("update", desired.ident, desired, before | secret, after | secret) if after or secret else None


def _has_no_data(ident: Ident, live: Live) -> bool:
    """Return whether this is the settings of a jwt method, or the copy of an interrupted login test (candidate.py)."""
    if ident.kind == "config":
        return live.content.get(Ident("auth", ident.name), {}).get("type") in JWT_TYPES
    return ident.kind == "auth" and ident.name.endswith(CANDIDATE_AUTH)
