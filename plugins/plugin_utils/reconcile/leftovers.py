"""Finds what is not declared, and stays in effect after a run: auth methods and fields. Pure functions."""

import json
from collections.abc import Iterable

from .compare import left_set
from .fields import JWT_TYPES, TUNING
from .live import Live
from .objects import MOUNTED, DeclaredObject, Ident
from .plan import Plan

_NEED_A_ROLE = (*JWT_TYPES, "approle", "kubernetes")  # without a role, these auth types admit nobody
_ACCESS_FIELDS = ("bound_", "policies")  # prefixes of the fields that say who logs in, and with which permissions


def open_methods(plan: Plan, live: Live) -> dict[str, str]:
    """Return id → message, for each auth method that is kept and may still admit logins."""
    with_roles = {ident.auth for ident in live.present - plan.removed if ident.kind == "role"}
    kept = [Ident("auth", each.removeprefix("auth:")) for each in plan.kept if each.startswith("auth:")]
    return {
        str(ident): (
            f"{ident} is not declared, but its users can still log in. Declare it again, or delete it with all its users "
            f'and tokens: add "{ident}" to vault_config_remove.'
        )
        for ident in kept
        if ident.name in with_roles or live.content[ident]["type"] not in _NEED_A_ROLE
    }


def undeclared_fields(declared: Iterable[DeclaredObject], live: Live) -> tuple[list[str], list[str]]:
    """Return notes and problems about fields that are set and cannot be reset. A field that gives access is a problem."""
    notes, problems = [], []
    for each in declared:
        current = live.content.get(each.ident, {})
        if each.ident.kind in MOUNTED:
            tuning = current.get("tune") or {}
            notes += [
                f"{each.ident} has the tuning field {key} = {json.dumps(tuning[key])}, which this collection cannot reset. "
                "It is not changed."
                for key in left_set(each.content.get("tune", {}), tuning, TUNING, exact=True)
            ]
        elif each.fields:
            # Some auth types return only `<secret>_set`. No values are shown, because those of other types may be secret.
            given = {**each.content, **each.secrets, **{f"{key}_set": True for key in each.secrets}}
            names = left_set(given, current, each.fields, exact=each.exact)
            if of_access := [name for name in names if name.startswith(_ACCESS_FIELDS)]:
                problems.append(
                    f"{each.ident} has undeclared fields that still give access: {', '.join(of_access)}. Declare each with "
                    'its value, or with "" to clear it.'
                )
            if others := [name for name in names if name not in of_access]:
                notes.append(
                    f"{each.ident} has undeclared fields that this collection cannot reset: {', '.join(others)}. To change "
                    "or clear one, declare it. See docs/declarations.md."
                )
    return notes, problems
