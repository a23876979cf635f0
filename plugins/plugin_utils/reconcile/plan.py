"""Decides which changes turn the server's configuration into the declared one."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from typing import Any

from . import mounts
from .candidate import CANDIDATE_AUTH, DEFAULT
from .compare import differences, in_declared_form
from .field_types import is_empty
from .fields import JWT_TYPES, OLDER_NAMES, ROLE_ID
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
        ident: identity of the object. The folder of a VO has the kind `vo`.
        declared: the declared object; None for a removal.
        before: the current values of the fields that differ.
        after: the new values of these fields.
    """

    action: str
    ident: Ident
    declared: DeclaredObject | None = None
    before: Mapping[str, Any] = field(default_factory=dict)
    after: Mapping[str, Any] = field(default_factory=dict)


class Why(Enum):
    """Why a run does not make an object as declared."""

    CONFLICT = auto()  # no run can turn it into the declared one
    NO_BACKUP = auto()  # its change destroys secrets, and the backup has failed
    WAITS = auto()  # another object has one of these two reasons. See waiting.py
    SKIPPED = auto()  # a problem that concerns no other object
    ISOLATED = auto()  # the server cannot reach the identity provider, as expected
    REFUSED = auto()  # the server has refused the request
    POSTPONED = auto()  # it needs a change that the server has refused


@dataclass(frozen=True)
class Reason:
    """Why an object is not written. `message` has the cause and the remedy, if they are particular to this object."""

    why: Why
    message: str = ""


@dataclass(frozen=True)
class Plan:
    """The changes, and the objects that are not changed.

    Attributes:
        steps: the changes in order; removals are last.
        foreign: objects that others created.
        kept: VOs, mounts and auth methods that are no longer declared but contain users' data or logins.
        adopted: objects that existed before they were declared.
        unwritten: the reason for each object that stays different from the inventory. A role can still lose users.
        withheld: the changes that these objects need.
    """

    steps: list[Step] = field(default_factory=list)
    foreign: list[Ident] = field(default_factory=list)
    kept: list[str] = field(default_factory=list)
    adopted: list[Ident] = field(default_factory=list)
    unwritten: Mapping[Ident, Reason] = field(default_factory=dict)
    withheld: list[Step] = field(default_factory=list)

    @property
    def waits(self) -> bool:
        """Whether the run only revokes."""
        return any(reason.why in (Why.CONFLICT, Why.NO_BACKUP) for reason in self.unwritten.values())

    @property
    def removed_vos(self) -> list[str]:
        """The VOs whose secrets it deletes."""
        return [step.ident.name for step in self.steps if step.ident.kind == "vo"]

    @property
    def removed(self) -> set[Ident]:
        """The objects that it removes."""
        return {step.ident for step in self.steps if step.action == "remove"}

    @property
    def new_keys(self) -> list[Ident]:
        """The CAs and keys that it generates, or may generate because it could not read them."""
        return [step.ident for step in self.steps if step.action in ("create", COMPARE) and step.ident.kind == "key"]

    @property
    def upgraded(self) -> list[Ident]:
        """The mounts that it converts from KV version 1 to 2."""
        updates = (step for step in self.steps if step.ident.kind == "mount" and "type" not in step.after)
        return [step.ident for step in updates if step.after.get("options", {}).get("version") == "2"]

    def without(self, reasons: Mapping[Ident, Reason]) -> Plan:
        """Return the plan without the changes of some objects. An object keeps the first reason that it gets."""
        return replace(
            self,
            steps=[step for step in self.steps if step.ident not in reasons],
            adopted=[ident for ident in self.adopted if ident not in reasons],
            unwritten={**reasons, **self.unwritten},
            withheld=[*self.withheld, *(step for step in self.steps if step.ident in reasons)],
        )

    def merged(self, other: Plan) -> Plan:
        """Return one plan with the changes of two plans for different objects."""
        steps = sorted([*self.steps, *other.steps], key=lambda step: step.action == "remove")
        lists = (self.foreign + other.foreign, self.kept + other.kept, self.adopted + other.adopted)
        return Plan(steps, *lists, {**self.unwritten, **other.unwritten}, self.withheld + other.withheld)


NO_CHANGES = Plan()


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
        return Plan(steps, adopted=sorted(adopted))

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
    for vo in (Ident("vo", name) for name in sorted(ledger.managed[VOS] - declared_vos)):
        if str(vo) in removable:
            removals.append(Step("remove", vo, before={"secrets": "all in its folder"}))
        else:
            kept.append(str(vo))
    return Plan(steps + removals, foreign, kept, sorted(adopted))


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
    for ident in plan.removed:
        by_kind[VOS if ident.kind == "vo" else ident.kind].discard(ident.name)
        if ident.kind == "auth":  # its settings go with it
            by_kind["config"].discard(ident.name)
    return by_kind


def as_stored(declared: DeclaredObject, live: Mapping[str, Any]) -> DeclaredObject:
    """Return an object with the fields that the server has, in a form that it accepts again."""
    omitted = {name for name, each in declared.fields.items() if not each.stored}
    omitted |= {older for older, name in OLDER_NAMES.items() if name in live}
    content = {name: value for name, value in live.items() if name not in omitted and not is_empty(value)}
    if "tune" in live:
        content["tune"] = {name: value for name, value in live["tune"].items() if not is_empty(value)}
    return replace(declared, content=content, secrets={}, exact=False)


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
