"""Compares the objects inside mounts and auth methods with the inventory, and applies the differences.

The plan can be incomplete, because the mounts, or the permissions to read them, may come with the same run. So a run
compares again after it has written both, and acts only on that second comparison.

What the server has in one mount never delays a revocation. An object that conflicts with the inventory is skipped
(skipping.py), and the run fails at its end. That is not reported through the writer, whose failures hold back removals.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Any

from ....module_utils.common.polling import retry
from ....module_utils.errors import DeclarationError, RefusedError, SecretsError
from ...api.server import FORBIDDEN, Server
from .. import live as lives
from .. import plan as plans
from .. import refusals, skipping
from ..fields import Table
from ..ledger import Ledger
from ..live import Live
from ..objects import INNER, DeclaredObject, Ident, about, api_path
from ..plan import COMPARE, NO_CHANGES, Plan, Step
from ..write import Writer
from . import keys, mistakes, needs, paths, revocation, schema
from .paths import Place

UNKNOWN = "(known after apply)"
_WRITER = Ident("policy", paths.WRITER)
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
class _Comparison:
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
    unknown: dict[Ident, SecretsError] = field(default_factory=dict)
    invalid: dict[Ident, list[str]] = field(default_factory=dict)
    refused: dict[Ident, list[str]] = field(default_factory=dict)
    conflicts: dict[Ident, list[str]] = field(default_factory=dict)
    plan: Plan = NO_CHANGES

    def fingerprints(self) -> dict[str, str]:
        """Return the fingerprint of each CA that is as declared, by its name in the ledger."""
        found = {ident: each.get(keys.FINGERPRINT) for ident, each in self.live.content.items() if ident.kind == "key"}
        return {ident.name: each for ident, each in found.items() if each and ident not in self.conflicts}


class Contents:
    """The objects inside mounts and auth methods. Without any in the inventory or the ledger, no request is made.

    Args:
        server: the API.
        declared: all declared objects, including the policies. If there are none, nothing is changed or forgotten.
        ledger: the ledger as it was read.
        live: the server's mounts and auth methods.
        left_out: declared objects that are missing from `declared`, because their mount has another type or version.

    Attributes:
        objects: the declared objects inside mounts and auth methods.
        waiting: the objects that were skipped because of a conflict that only the second comparison has found.
        unchanged: for each object that was written, the fields that did not take their values.
        fingerprints: the fingerprint of each declared CA, for the ledger. One that the ledger has is never replaced.

    Raises:
        DeclarationError: an object has an invalid field, or the run would write a refused object.
    """

    def __init__(
        self, server: Server, declared: Sequence[DeclaredObject], ledger: Ledger, live: Live, *, left_out: Collection[Ident]
    ) -> None:
        self._server, self._ledger, self._all = server, ledger, declared
        self.waiting: set[Ident] = set()
        self._skipped: set[Ident] = set()
        self._left_out = {ident for ident in left_out if ledger.has(ident)}
        self.objects = [each for each in declared if each.ident.kind in INNER]
        self.unchanged: dict[Ident, list[str]] = {}
        self._unread: dict[Ident, SecretsError] = {}
        self._declared = {each.ident: each.content for each in declared}
        self._policy = next((each.content["policy"] for each in declared if each.ident == _WRITER), "")
        self._places = paths.declared_places(declared)
        self._is_partial = not declared
        self._dropped = {Ident(kind, name) for kind in INNER for name in ledger.managed[kind] if declared} - {
            *self._places,
            *left_out,
        }
        self._done: set[Ident] = set()
        self._found = self._compare(live)
        if problems := [about(ident, each) for ident, found in self._found.invalid.items() for each in found]:
            raise DeclarationError("\n".join(problems))
        written = refusals.written_by(self._found.plan.steps) - self._found.conflicts.keys()
        refusals.enforce(self._found.refused, written)  # `problems` has the others
        self.fingerprints = self._found.fingerprints() | ledger.fingerprints
        self._staying = {
            ident: place for ident, place in paths.locate(self._dropped, live.content).items() if not place.form.folder
        }

    @property
    def conflicts(self) -> dict[Ident, Ident]:
        """The mount of each object that is in conflict, according to the last comparison."""
        return {ident: self._places[ident].mount for ident in self._found.conflicts}

    def skip(self, idents: Collection[Ident]) -> None:
        """Leave these objects out of the changes, also after the second comparison."""
        self._skipped.update(idents)
        self._found.plan = self._found.plan.without(self._skipped)

    def added_to(self, plan: Plan) -> Plan:
        """Return a plan with the results of the last comparison."""
        own = self._found.plan
        steps = sorted([*plan.steps, *own.steps], key=lambda step: step.action == "remove") if own.steps else plan.steps
        return replace(plan, steps=steps, foreign=plan.foreign + own.foreign, adopted=plan.adopted + own.adopted)

    def managed(self) -> dict[str, set[str]]:
        """Return the names for the ledger, by kind. A key is listed only once it exists, so that its loss is noticed."""
        if self._is_partial:
            return {}
        existing = (self._found.live.present - self._found.conflicts.keys()) | self._done
        idents = {each for each in self._places if each.kind != "key" or each in existing or self._ledger.has(each)}
        idents -= {each.ident for each in self.objects if each.implied}
        idents |= (self._found.plan.removed - self._done) | self._left_out
        return {kind: {each.name for each in idents if each.kind == kind} for kind in INNER}

    def problems(self) -> list[str]:
        """Return the messages with which the run fails at its end, according to the last comparison."""
        found = self._found
        conflicts = [
            f"{ident}: {' '.join(messages)} Until then, nothing is created in {self._places[ident].prefix}."
            for ident, messages in sorted(found.conflicts.items())
        ]
        unread = [f"{ident}: {error}" for ident, error in sorted(self._unread.items()) if ident in self._places]
        return [*conflicts, *unread, *(each for ident in sorted(found.refused) for each in found.refused[ident])]

    def notes(self, removed: Collection[Ident]) -> list[str]:
        """Return messages about the objects that the last comparison could not read, or that no run corrects.

        Args:
            removed: what the run removes, which can include mounts.
        """
        notes = [
            f"{ident} is deleted permanently with its mount."
            if place.mount in removed
            else f"{ident} is no longer declared. It stays as it is until its mount is removed."
            for ident, place in self._staying.items()
        ]
        for ident, error in self._found.unknown.items():
            denied = isinstance(error, RefusedError) and error.status == FORBIDDEN
            reason = f"{UNKNOWN}, because the run adds the permission to read it." if denied else error
            notes.append(f"{ident}: {reason}")
        return sorted(notes) + [
            f"WARNING: {ident} has {name}, which cannot be turned off. Use a new key instead."
            for ident, content in self._found.live.content.items()
            for name in ("exportable", "allow_plaintext_backup")
            if content.get(name)
        ]

    def apply(self, writer: Writer) -> None:
        """Compare again, and apply the differences. Call this after the mounts and the policies are written."""
        if not self._found.plan.steps:
            return
        mounts = lives.read(self._server, [], ())
        with self._permissions(writer, mounts):
            self._found = found = self._compare(mounts)
            stopped = set(self.conflicts.values())
            late = skipping.find(found.plan.without(self._skipped), found.conflicts, stopped, self._all, found.live)
            self.waiting = late - found.conflicts.keys()
            self.skip({*late, *found.refused})
            writer.live.content |= found.live.content
            self._unread, found.unknown = found.unknown, {}
            writer.failed |= {ident: DeclarationError(" ".join(each)) for ident, each in found.invalid.items()}
            # After a refused tuning, the server could shorten the lifetime of a new CA.
            untuned = {ident for ident, place in self._places.items() if place.mount in writer.failed}
            missed = {*writer.failed, *untuned, *(self._unread.keys() & self._places.keys())}
            steps = found.plan.without(missed).steps
            writer.delete(steps)
            for kind in INNER:
                writer.write(steps, [kind], self._write)
        self._done = {step.ident for step in steps} & writer.done
        again = self._compare(mounts)
        found.conflicts |= again.conflicts
        self.fingerprints = again.fingerprints() | found.fingerprints() | self.fingerprints
        updates = (step for step in again.plan.steps if step.ident in self._done and step.action == "update")
        self.unchanged = {step.ident: sorted(step.after) for step in updates}

    @contextmanager
    def _permissions(self, writer: Writer, mounts: Live) -> Iterator[None]:
        """Keep the permissions for a place while its last objects are deleted. After a kill, the next run removes them."""
        places = {*self._places.values(), *self._removable(mounts).values()}
        if not self._policy or places == set(self._places.values()) or writer.has_missed(_WRITER):
            yield
            return
        wider = paths.with_rights(paths.WRITER, paths.without_rights(self._policy), places)
        self._server.write(api_path(_WRITER), {"policy": wider})
        try:
            yield
        finally:
            self._server.write(api_path(_WRITER), {"policy": self._policy})

    def _write(self, step: Step) -> None:
        if not step.declared:
            return
        if step.ident.kind == "key":
            keys.write(self._server, step.declared, step.after, generate=step.action == "create")
        else:  # a write of a role resets the fields that it omits
            self._server.write(api_path(step.ident), {**step.after, **step.declared.content})
        if (place := self._places[step.ident]).form is paths.PKI_CRL:
            revocation.rebuild(self._server, place)

    # --- comparison ----------------------------------------------------------------------------------------------------

    def _removable(self, mounts: Live) -> dict[Ident, Place]:
        return {ident: place for ident, place in paths.locate(self._dropped, mounts.content).items() if place.form.folder}

    def _compare(self, mounts: Live) -> _Comparison:
        found, removable = _Comparison(), self._removable(mounts)
        objects = {each.ident: each for each in self.objects}
        existing = paths.locate(objects, mounts.content) | removable
        # A mount of the same type can describe the fields of one that does not exist yet.
        samples = {place.form: place for place in paths.places_of(mounts.content)}

        @cache
        def table(place: Place) -> Table:
            return schema.table(self._server, place)

        @cache
        def listed(place: Place) -> set[Ident]:
            names = self._server.names(place.prefix + place.form.folder.rstrip("/")) if place.form.folder else []
            return {place.ident(place.form.folder + name) for name in names}

        def read(ident: Ident) -> None:
            if ident in objects and (sample := existing.get(ident) or samples.get(self._places[ident].form)):
                objects[ident], problems = schema.typed(objects[ident], sample.form, table(sample))
                if problems:
                    found.invalid[ident] = problems
                    return
            if ident in objects:
                self._check_needs(objects[ident], found, exists=ident in existing)
                objects[ident] = mistakes.without_ignored(self._places[ident].form, objects[ident])
            if ident in existing:
                found.live.present.update(listed(existing[ident]))
                if (content := self._read(ident, existing[ident], objects.get(ident))) is not None:
                    found.live.present.add(ident)
                    found.live.content[ident] = content
            if ident in objects and objects[ident].implied:
                objects[ident] = revocation.completed(objects[ident], found.live.content.get(ident, {}))

        found.unknown.update(self._server.try_each([*objects, *removable], read)[1])
        for ident in objects.keys() - found.unknown.keys() - found.invalid.keys():
            if ident.kind == "key":
                self._check_key(objects[ident], found)
        found.live.present |= removable.keys() & found.unknown.keys()  # deleting it does no harm if it is already gone
        plan = plans.make(objects.values(), found.live, self._ledger, vos=(), remove=())
        steps = [_as_shown(step, found) for step in plan.steps]
        found.conflicts = {step.ident: each for step in steps if (each := _changes_of_a_key(step))} | found.conflicts
        # Settings exist as soon as their mount does, so they do not count as adopted.
        adopted = [each for each in plan.adopted if each.kind == "key" or self._places[each].form.folder]
        found.plan = replace(plan, steps=steps, adopted=[each for each in adopted if each not in found.conflicts])
        return found

    def _check_needs(self, item: DeclaredObject, found: _Comparison, *, exists: bool) -> None:
        arguments = (self._server if exists else None, self._places[item.ident], item.content, self._declared)
        if messages := list(needs.missing_issuer(*arguments)):
            found.conflicts[item.ident] = messages
        form, given = self._places[item.ident].form, self._declared[item.ident]
        if messages := [*mistakes.find(form, given), *needs.missing_cluster(*arguments)]:
            found.refused[item.ident] = [about(item.ident, each) for each in messages]

    def _check_key(self, item: DeclaredObject, found: _Comparison) -> None:
        ident = item.ident
        if ident in found.live.present:
            present = found.live.content[ident].get(keys.FINGERPRINT)
            if (recorded := self._ledger.fingerprints.get(ident.name, present)) != present:
                found.conflicts[ident] = [_REPLACED.format(recorded, present)]
        elif self._ledger.has(ident):
            found.conflicts[ident] = [_LOST]
        else:
            place = self._places[ident]
            too_short = needs.short_mount_lifetime(place, item.content, self._declared)
            for message in (*too_short, *mistakes.split_subject(place.form, self._declared[ident])):
                found.refused.setdefault(ident, []).append(about(ident, message))

    def _read(self, ident: Ident, place: Place, declared: DeclaredObject | None) -> Mapping[str, Any] | None:
        if declared and ident.kind == "key":
            return keys.read(self._server, place, declared)
        if place.form.folder:
            return self._server.read(api_path(ident))
        response = retry(  # settings always exist, so HTTP 404 is an error
            lambda: self._server.request("GET", api_path(ident)),
            is_temporary=lambda error: isinstance(error, RefusedError) and "upgrad" in str(error.reasons).lower(),
            timeout=_VERSIONS_TIMEOUT,
            pause=0.05,
        )
        return dict((response or {})["data"])


def _as_shown(step: Step, found: _Comparison) -> Step:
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
