"""Compares the objects inside mounts and auth methods with the inventory, and writes them.

A plan may lack the permission to read an object, and the server describes the fields of a type only if it has such a mount.
So a run takes that permission before it compares, and compares the objects of a new mount again before it writes them.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Any

from ....module_utils.common.polling import retry
from ....module_utils.errors import DeclarationError, RefusedError
from ...api.server import FORBIDDEN, Server
from .. import plan as plans
from ..fields import Table
from ..ledger import Ledger
from ..live import Live
from ..objects import INNER, DeclaredObject, Ident, about, api_path
from ..plan import COMPARE, NO_CHANGES, Plan, Reason, Step, Why
from . import keys, mistakes, needs, paths, revocation, schema
from .paths import Place

UNKNOWN = "(known after apply)"
_WRITER = api_path(Ident("policy", paths.WRITER))
_VERSIONS_TIMEOUT = 15.0  # seconds until a new KV mount can store versions
_LOST = (
    "This key existed, but the server no longer has it, so no new one is generated. Restore it from a backup. For a new "
    "key, remove it from `objects`, apply that, and declare it again."
)
_REPLACED = (
    "This CA was replaced: its fingerprint was {}, and is {}. Restore the old CA from a backup, or make it the default "
    "issuer again. To accept the new CA, remove it from `objects`, apply that, and declare it again."
)


@dataclass
class Comparison:
    """What the server has, and the changes that follow.

    Attributes:
        live: the objects that were read.
        unknown: why an object could not be compared. Such an object is neither written nor forgotten.
        invalid: what is wrong with the declaration of an object.
        refused: why an object must not be written. See refusals.py.
        conflicts: how the server contradicts an object, in a way that no run corrects.
        plan: the changes.
    """

    live: Live = field(default_factory=Live)
    unknown: dict[Ident, RefusedError] = field(default_factory=dict)
    invalid: dict[Ident, list[str]] = field(default_factory=dict)
    refused: dict[Ident, list[str]] = field(default_factory=dict)
    conflicts: dict[Ident, list[str]] = field(default_factory=dict)
    plan: Plan = NO_CHANGES

    @property
    def fingerprints(self) -> dict[str, str]:
        """The fingerprint of each CA that is as declared, by its name in the ledger."""
        found = {ident: each.get(keys.FINGERPRINT) for ident, each in self.live.content.items() if ident.kind == "key"}
        return {ident.name: each for ident, each in found.items() if each and ident not in self.conflicts}

    def unreadable(self) -> dict[Ident, Reason]:
        """Return the reasons not to write the declared objects that could not be compared."""
        unknown = (step.ident for step in self.plan.steps if step.action == COMPARE)
        return {ident: Reason(Why.SKIPPED, f"{ident}: {self.unknown[ident]}") for ident in unknown}


class Contents:
    """The objects inside mounts and auth methods. Without any in the inventory or the ledger, no request is made.

    Args:
        declared: all declared objects, including the policies. If there are none, nothing is changed or forgotten.
        ledger: the ledger as it was read.
        left_out: declared objects that are missing from `declared`, because their mount has another type or version.

    Attributes:
        objects: the declared objects inside mounts and auth methods.
        places: the place of each of them.
    """

    def __init__(self, declared: Sequence[DeclaredObject], ledger: Ledger, left_out: Collection[Ident]) -> None:
        self.objects = [each for each in declared if each.ident.kind in INNER]
        self.places = paths.declared_places(declared)
        self._ledger = ledger
        self._declared = {each.ident: each.content for each in declared}
        listed = {Ident(kind, name) for kind in INNER for name in ledger.managed[kind] if declared}
        self._dropped = listed - {*self.places, *left_out}
        self._still_declared = listed - self._dropped

    def compare_first(self, server: Server, mounts: Live, *, check_mode: bool) -> Comparison:
        """Compare for the plan. A run knows each conflict before its first change, and a plan notes what it cannot read.

        Raises:
            DeclarationError: an object has an invalid field.
        """
        found = self.compare(server, mounts)
        if not check_mode and any(error.status == FORBIDDEN for error in found.unknown.values()):
            with suppress(RefusedError), self.permissions(server, mounts):  # a refusal must not delay a revocation
                found = self.compare(server, mounts)
        if problems := [about(ident, each) for ident, messages in found.invalid.items() for each in messages]:
            raise DeclarationError("\n".join(problems))
        return found if check_mode else replace(found, plan=found.plan.without(found.unreadable()))

    @contextmanager
    def permissions(self, server: Server, mounts: Live) -> Iterator[None]:
        """Give the run the permissions for all declared and removable objects. After a kill, the next run corrects them."""
        stored = (server.read(_WRITER) or {}).get("policy", "")
        places = {*self.places.values(), *self._removable(mounts).values()}
        wider = paths.with_rights(paths.WRITER, paths.without_rights(stored), places)
        if not stored or wider.strip() == stored.strip():
            yield
            return
        server.write(_WRITER, {"policy": wider})
        try:
            yield
        finally:
            server.write(_WRITER, {"policy": stored})

    def managed(self, found: Comparison, plan: Plan) -> dict[str, set[str]]:
        """Return the names for the ledger, by kind. A key is listed only once it exists, so that its loss is noticed."""
        if not self._declared:
            return {}
        applied = (each.ident for each in self.objects if not each.implicit and each.ident not in plan.unwritten)
        idents = {ident for ident in applied if ident.kind != "key" or ident in found.live.present}
        idents |= (self._still_declared - {each.ident for each in self.objects if each.implicit}) | found.plan.removed
        return {kind: {each.name for each in idents if each.kind == kind} for kind in INNER}

    def notes(self, found: Comparison, mounts: Live, removed: Collection[Ident]) -> list[str]:
        """Return messages about the objects that a plan could not read, or that no run corrects.

        Args:
            found: the comparison.
            mounts: the server's mounts and auth methods.
            removed: what the run removes, which can include mounts.
        """
        notes = [
            f"{ident} is deleted permanently with its mount."
            if place.mount in removed
            else f"{ident} is no longer declared. It stays as it is until its mount is removed."
            for ident, place in paths.locate(self._dropped, mounts.mounted).items()
            if not place.type.folder
        ]
        for ident in found.unknown.keys() - found.plan.unwritten.keys():
            error, denied = found.unknown[ident], f"{UNKNOWN}, because the run adds the permission to read it."
            notes.append(f"{ident}: {denied if error.status == FORBIDDEN else error}")
        written = {step.ident: step.after for step in found.plan.steps}
        for ident in (ident for ident, place in self.places.items() if place.type is paths.PKI_CRL):
            settings = {**found.live.content.get(ident, {}), **written.get(ident, {})}
            # Implied settings get their grace period only when they are compared.
            if (ident in found.live.content or revocation.GRACE in settings) and (delay := revocation.delay(settings)):
                notes.append(f"{ident}: a revoked certificate {delay}. See docs/engines.md#the-revocation-list.")
        return sorted(notes) + [
            f"WARNING: {ident} has {name}, which cannot be turned off. Use a new key instead."
            for ident, content in found.live.content.items()
            for name in ("exportable", "allow_plaintext_backup")
            if content.get(name)
        ]

    def write(self, server: Server, step: Step) -> None:
        """Write a declared object."""
        if not step.declared:
            return
        if step.ident.kind == "key":
            keys.write(server, step.declared, step.after, generate=step.action == "create")
        else:  # a write of a role resets the fields that it omits
            server.write(api_path(step.ident), {**step.after, **step.declared.content})
        if (place := self.places[step.ident]).type is paths.PKI_CRL:
            revocation.rebuild(server, place)

    # --- comparison ----------------------------------------------------------------------------------------------------

    def _removable(self, mounts: Live) -> dict[Ident, Place]:
        return {ident: place for ident, place in paths.locate(self._dropped, mounts.mounted).items() if place.type.folder}

    def compare(self, server: Server, mounts: Live) -> Comparison:
        """Compare the objects with those in these mounts and auth methods."""
        found, removable = Comparison(), self._removable(mounts)
        objects = {each.ident: each for each in self.objects}
        existing = paths.locate(objects, mounts.mounted) | removable
        # A mount of the same type can describe the fields of one that does not exist yet.
        samples = {place.type: place for place in paths.places_of(mounts.mounted)}

        @cache
        def table(place: Place) -> Table:
            return schema.table(server, place)

        @cache
        def listed(place: Place) -> set[Ident]:
            names = server.names(place.prefix + place.type.folder.rstrip("/")) if place.type.folder else []
            return {place.ident(place.type.folder + name) for name in names}

        def read(ident: Ident) -> None:
            if ident in objects and (sample := existing.get(ident) or samples.get(self.places[ident].type)):
                objects[ident], problems = schema.typed(objects[ident], sample.type, table(sample))
                if problems:
                    found.invalid[ident] = problems
                    return
            if ident in objects:
                self._check_needs(server, objects[ident], found, exists=ident in existing)
                objects[ident] = mistakes.without_ignored(self.places[ident].type, objects[ident])
            if ident in existing:
                found.live.present.update(listed(existing[ident]))
                if (content := _read(server, ident, existing[ident], objects.get(ident))) is not None:
                    found.live.present.add(ident)
                    found.live.content[ident] = content
            if ident in objects and objects[ident].implicit:
                objects[ident] = revocation.completed(objects[ident], found.live.content.get(ident, {}))

        found.unknown.update(server.try_each([*objects, *removable], read)[1])
        for ident in objects.keys() - found.unknown.keys() - found.invalid.keys():
            if ident.kind == "key":
                self._check_key(objects[ident], found)
        found.live.present |= removable.keys() & found.unknown.keys()  # deleting it does no harm if it is already gone
        plan = plans.make(objects.values(), found.live, self._ledger, vos=(), remove=())
        steps = [_as_shown(step, found) for step in plan.steps]
        found.conflicts = {step.ident: each for step in steps if (each := _changes_of_a_key(step))} | found.conflicts
        # Settings exist as soon as their mount does, so they do not count as adopted.
        adopted = [each for each in plan.adopted if each.kind == "key" or self.places[each].type.folder]
        reasons = {ident: Reason(Why.CONFLICT, f"{ident}: {' '.join(each)}") for ident, each in found.conflicts.items()}
        found.plan = replace(plan, steps=steps, adopted=adopted, kept=[]).without(reasons)
        return found

    def _check_needs(self, server: Server, item: DeclaredObject, found: Comparison, *, exists: bool) -> None:
        arguments = (server if exists else None, self.places[item.ident], item.content, self._declared)
        if messages := list(needs.missing_issuer(*arguments)):
            found.conflicts[item.ident] = messages
        object_type, given = self.places[item.ident].type, self._declared[item.ident]
        if messages := [*mistakes.find(object_type, given), *needs.missing_cluster(*arguments)]:
            found.refused[item.ident] = [about(item.ident, each) for each in messages]

    def _check_key(self, item: DeclaredObject, found: Comparison) -> None:
        ident = item.ident
        if ident in found.live.present:
            present = found.live.content[ident].get(keys.FINGERPRINT)
            if (recorded := self._ledger.fingerprints.get(ident.name, present)) != present:
                found.conflicts[ident] = [_REPLACED.format(recorded, present)]
        elif self._ledger.has(ident):
            found.conflicts[ident] = [_LOST]
        else:
            place = self.places[ident]
            too_short = needs.short_mount_lifetime(place, item.content, self._declared)
            for message in (*too_short, *mistakes.split_subject(place.type, self._declared[ident])):
                found.refused.setdefault(ident, []).append(about(ident, message))


def _read(server: Server, ident: Ident, place: Place, declared: DeclaredObject | None) -> Mapping[str, Any] | None:
    if declared and ident.kind == "key":
        return keys.read(server, place, declared)
    if place.type.folder:
        return server.read(api_path(ident))
    response = retry(  # settings always exist, so HTTP 404 is an error
        lambda: server.request("GET", api_path(ident)),
        is_temporary=lambda error: isinstance(error, RefusedError) and "upgrad" in str(error.reasons).lower(),
        timeout=_VERSIONS_TIMEOUT,
        pause=0.05,
    )
    return dict((response or {})["data"])


def _as_shown(step: Step, found: Comparison) -> Step:
    """Return a step as the plan shows it."""
    if not step.declared:
        return replace(step, before=found.live.content.get(step.ident, {}))
    return replace(step, action=COMPARE, before={"content": UNKNOWN}) if step.ident in found.unknown else step


def _changes_of_a_key(step: Step) -> list[str]:
    """Return a message for each field of a step that only a new key could have."""
    fields = step.declared.fields if step.declared and step.action == "update" else {}
    return [
        f"{name} is {'not set' if step.before[name] in ('', []) else step.before[name]}, and a key is never replaced. "
        "Declare what the key has, or use another path."
        for name in step.after
        if name in fields and fields[name].fixed
    ]
