"""Compares the objects inside mounts and auth methods with the inventory, and applies the differences.

The plan can be incomplete, because the mounts, or the permissions to read them, may come with the same run. So a run
compares again after it has written both, and acts only on that second comparison.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Any

from ...api.server import FORBIDDEN, Server
from ...common.polling import retry
from ...errors import DeclarationError, ReconcileError, RefusedError, SecretsError
from .. import live as lives
from .. import plan as plans
from ..fields import Table
from ..ledger import Ledger
from ..live import Live
from ..objects import INNER, DeclaredObject, Ident, about, api_path
from ..plan import COMPARE, NO_CHANGES, Plan, Step
from ..write import Writer
from . import keys, paths, schema
from .paths import Place

UNKNOWN = "(known after apply)"
_WRITER = Ident("policy", paths.WRITER)
_VERSIONS_TIMEOUT = 15.0  # seconds until a new KV mount can store versions
_LOST = (
    "This key existed, but the server no longer has it, so no new one is generated. Restore it from a backup. For a new "
    "key, remove it from `objects`, apply that, and declare it again."
)


@dataclass
class _Comparison:
    """What the server has, and the changes that follow.

    Attributes:
        live: the objects that were read.
        unknown: why an object could not be compared. Such an object is neither written nor forgotten.
        invalid: what is wrong with the declaration of an object.
        plan: the changes.
    """

    live: Live = field(default_factory=Live)
    unknown: dict[Ident, SecretsError] = field(default_factory=dict)
    invalid: dict[Ident, list[str]] = field(default_factory=dict)
    plan: Plan = NO_CHANGES


class Contents:
    """The objects inside mounts and auth methods. Without any in the inventory or the ledger, no request is made.

    Args:
        server: the API.
        declared: all declared objects, including the policies. If there are none, nothing is changed or forgotten.
        ledger: the ledger as it was read.
        live: the server's mounts and auth methods.

    Attributes:
        objects: the declared objects inside mounts and auth methods.
        unchanged: for each object that was written, the fields that did not take their values.
        problems: a message for each key that a run found lost, or could not read.

    Raises:
        DeclarationError: an object has an invalid field, or would change a key.
    """

    def __init__(self, server: Server, declared: Sequence[DeclaredObject], ledger: Ledger, live: Live) -> None:
        self._server, self._ledger = server, ledger
        self.objects = [each for each in declared if each.ident.kind in INNER]
        self.unchanged: dict[Ident, list[str]] = {}
        self.problems: list[str] = []
        self._policy = next((each.content["policy"] for each in declared if each.ident == _WRITER), "")
        self._places = paths.declared_places(declared)
        self._is_partial = not declared
        self._dropped = {
            Ident(kind, name) for kind in INNER for name in ledger.managed[kind] if declared
        } - self._places.keys()
        self._done: set[Ident] = set()
        self._found = self._compare(live)
        problems = [about(ident, each) for ident, found in self._found.invalid.items() for each in found]
        # Until it is converted, `config` is the name of a secret, which the generated permissions must not open.
        problems += [
            about(ident, f"{place.mount} exists with another type or version. Declare `objects` after its conversion.")
            for ident, place in self._places.items()
            if place.mount in live.present and ident not in paths.locate([ident], live.content)
        ]
        if problems:
            raise DeclarationError("\n".join(problems))
        self._staying = [
            ident for ident, place in paths.locate(self._dropped, live.content).items() if not place.form.folder
        ]

    def added_to(self, plan: Plan) -> Plan:
        """Return a plan with the results of the last comparison."""
        own = self._found.plan
        steps = sorted([*plan.steps, *own.steps], key=lambda step: step.action == "remove") if own.steps else plan.steps
        return replace(plan, steps=steps, foreign=plan.foreign + own.foreign, adopted=plan.adopted + own.adopted)

    def managed(self) -> dict[str, set[str]]:
        """Return the names for the ledger, by kind. A key is listed only once it exists, so that its loss is noticed."""
        if self._is_partial:
            return {}
        existing = self._found.live.present | self._done
        idents = {each for each in self._places if each.kind != "key" or each in existing or self._ledger.has(each)}
        idents |= self._found.plan.removed - self._done
        return {kind: {each.name for each in idents if each.kind == kind} for kind in INNER}

    def notes(self) -> list[str]:
        """Return messages about the objects that the last comparison could not read, or that no run corrects."""
        notes = [f"{each} is no longer declared. It stays as it is until its mount is removed." for each in self._staying]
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
            writer.live.content |= found.live.content
            # A failure of the writer would hold back the removal of auth methods, and the backup after it.
            unread = [ident for ident in sorted(found.unknown) if ident.kind == "key"]
            self.problems = [f"{ident}: {found.unknown.pop(ident)}" for ident in unread]
            failed = found.unknown | {ident: DeclarationError(" ".join(each)) for ident, each in found.invalid.items()}
            # After a refused tuning, the server could shorten the lifetime of a new CA.
            waiting = {ident for ident, place in self._places.items() if place.mount in writer.failed}
            writer.failed |= {ident: error for ident, error in failed.items() if ident in self._places}
            steps = [step for step in found.plan.steps if step.ident not in {*writer.failed, *waiting, *unread}]
            writer.delete(steps)
            for kind in INNER:
                writer.write(steps, [kind], self._write)
        self._done = {step.ident for step in steps} & writer.done
        again = self._compare(mounts).plan.steps
        self.unchanged = {
            step.ident: sorted(step.after) for step in again if step.ident in self._done and step.action == "update"
        }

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
            if ident in existing:
                found.live.present.update(listed(existing[ident]))
                if (content := self._read(ident, existing[ident], objects.get(ident))) is not None:
                    found.live.present.add(ident)
                    found.live.content[ident] = content

        found.unknown.update(self._server.try_each([*objects, *removable], read)[1])
        for ident in objects.keys() - found.live.present - found.unknown.keys() - found.invalid.keys():
            if ident.kind == "key" and self._ledger.has(ident):
                found.unknown[ident] = ReconcileError(_LOST)
        found.live.present |= removable.keys() & found.unknown.keys()  # deleting it does no harm if it is already gone
        plan = plans.make(objects.values(), found.live, self._ledger, vos=(), remove=())
        # Settings exist as soon as their mount does, so they do not count as adopted.
        adopted = [each for each in plan.adopted if each.kind == "key" or self._places[each].form.folder]
        found.plan = replace(plan, steps=[_checked(step, found) for step in plan.steps], adopted=adopted)
        return found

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


def _checked(step: Step, found: _Comparison) -> Step:
    """Return a step as the plan shows it. Add to `found.invalid` if it would change a key."""
    if not step.declared:
        return replace(step, before=found.live.content.get(step.ident, {}))
    if step.ident in found.unknown:
        return replace(step, action=COMPARE, before={"content": UNKNOWN})
    for name in step.after if step.action == "update" else ():
        if step.declared.fields[name].fixed:
            problem = f"{name} is {step.before[name]}, and a key is never replaced. Declare that value, or use another path."
            found.invalid.setdefault(step.ident, []).append(problem)
    return step
