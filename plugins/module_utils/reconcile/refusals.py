"""Refuses objects that an earlier release has accepted, without delaying a revocation after the upgrade.

If a run would write such an object, it is refused before any change. If the server already has it unchanged, the run
applies the rest, and fails at its end. Add each new check of a declaration to `find`.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from ..errors import DeclarationError
from . import policies
from .declare import Declaration
from .objects import Ident
from .plan import COMPARE, Step


def find(declaration: Declaration, written: Collection[Ident] = ()) -> dict[Ident, list[str]]:
    """Return the messages about each refused object. This needs no server.

    Args:
        declaration: the declared configuration.
        written: the objects that a run would write. Of the other policies of VOs, one is checked for each file.
    """
    objects = {each.ident: each for each in declaration.all_objects({})}
    checked = {*declaration.distinct_policies(), *(ident for ident in written if ident.kind == "policy")}
    found = {ident: policies.refusals(ident.name, objects[ident].content["policy"]) for ident in checked}
    return {ident: found[ident] for ident in sorted(found) if found[ident]}


def written_by(steps: Iterable[Step]) -> set[Ident]:
    """Return the objects that these steps are known to write."""
    return {step.ident for step in steps if step.declared and step.action != COMPARE}


def enforce(found: Mapping[Ident, list[str]], written: Collection[Ident]) -> list[str]:
    """Return the messages with which a run fails at its end.

    Raises:
        DeclarationError: the run would write a refused object.
    """
    if refused := [message for ident in found if ident in written for message in found[ident]]:
        raise DeclarationError("\n".join(refused))
    return [
        f"{message} The server already has this, so it does not delay other changes."
        for messages in found.values()
        for message in messages
    ]
