"""Decides which changes turn the server's configuration into the declared one."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from .candidate import CANDIDATE_AUTH, DEFAULT
from .compare import declared_or_set, differences, normalise_live_value, reset_value
from .ledger import VOS, Ledger, matches
from .live import Live
from .objects import KEPT_KINDS, KINDS, LOCKOUT, DeclaredObject, Ident

HIDDEN = "(hidden)"
LISTED = ("mount", "auth", "policy", "role", "group", "quota")  # kinds of which live.py lists all names
_READ_ONLY_FIELDS = {"quota": ("name", "type", "inheritable"), "config": ("status",), "role": ("role_id",)}
# The tuning fields of the tested releases of OpenBao and Vault. The default of any other field is unknown, so resetting it
# could turn off a protection that a newer server has added.
_KNOWN_TUNING = (
    "allowed_managed_keys",
    "allowed_response_headers",
    "audit_non_hmac_request_keys",
    "audit_non_hmac_response_keys",
    "default_lease_ttl",
    "delegated_auth_accessors",
    "force_no_cache",
    "identity_token_key",
    "listing_visibility",
    "max_lease_ttl",
    "override_pinned_version",
    "passthrough_request_headers",
    "plugin_name",
    "plugin_version",
    "token_type",
    "trim_request_trailing_slashes",
    LOCKOUT,
)


@dataclass(frozen=True)
class Step:
    """A change of one object.

    Attributes:
        action: create, update or remove.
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
        if str(ident) in removable or (ledger.has(ident) and (ident.kind not in KEPT_KINDS or _is_login_test_copy(ident))):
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
    by_kind[VOS] -= set(plan.removed_vos)
    return by_kind


def unknown_tuning(declared: Iterable[DeclaredObject], live: Live) -> list[str]:
    """Return a note for each tuning field that is set on the server, but is neither declared nor known."""
    return [
        f"{each.ident} has the tuning field {key} = {json.dumps(value)}, which this collection does not know. "
        "It is not changed."
        for each in declared
        for key, value in _tuning(each, live.content.get(each.ident, {}))[1].items()
    ]


def _tuning(desired: DeclaredObject, current: Mapping[str, Any]) -> tuple[dict[str, Any], dict[str, Any]]:
    """Split the current tuning fields that are declared or set into those to compare, and the unknown ones."""
    declared = desired.content.get("tune") or {}
    fields = declared_or_set(current.get("tune") or {}, declared)
    unknown = {key: value for key, value in fields.items() if key not in declared and key not in _KNOWN_TUNING}
    return {key: value for key, value in fields.items() if key not in unknown}, unknown


def _step(desired: DeclaredObject, live: Live, ledger: Ledger) -> Step | None:
    secret = {
        key: HIDDEN
        for key, value in desired.secrets.items()
        if not matches(value, ledger.hashes.get(f"{desired.ident}:{key}", ""))
    }
    current = live.content.get(desired.ident)
    if current is None:
        return Step("create", desired.ident, desired, {}, {**desired.content, **secret})
    comparable = _comparable(desired, current)
    after = differences(desired.content, comparable, exact=desired.exact) | secret
    if desired.ident.kind == "group" and "type" not in desired.content and current.get("type") not in (None, "external"):
        after["type"] = "external"
    if not after:
        return None
    if "tune" in after:
        declared = desired.content.get("tune") or {}
        tuned = comparable["tune"]
        after["tune"] = {**{key: reset_value(value) for key, value in tuned.items() if key not in declared}, **declared}
    before = {key: HIDDEN if key in secret else normalise_live_value(after[key], comparable.get(key)) for key in after}
    return Step("update", desired.ident, desired, before, after)


def _comparable(desired: DeclaredObject, current: Mapping[str, Any]) -> dict[str, Any]:
    """Return the current fields without read-only and secret ones, and without default or unknown tuning."""
    kind, fields = desired.ident.kind, dict(current)
    for key in (*_READ_ONLY_FIELDS.get(kind, ()), *desired.secrets):
        if key not in desired.content:
            fields.pop(key, None)
    if kind in ("mount", "auth"):
        fields["tune"], _ = _tuning(desired, current)
        if not desired.content.get("options"):
            fields.pop("options", None)
    return fields


def _is_login_test_copy(ident: Ident) -> bool:
    """Return whether this is a temporary auth method that an interrupted login test (candidate.py) left behind."""
    return ident.kind == "auth" and ident.name.endswith(CANDIDATE_AUTH)
