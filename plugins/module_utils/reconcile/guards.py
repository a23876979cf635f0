"""Detects plans that are probably caused by a typing mistake."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from .. import spelling
from ..client.login import OPERATORS_AUTH
from ..client.server import Server
from ..errors import DeclarationError
from .candidate import OPERATORS_ROLES
from .ledger import VOS, Ledger
from .live import Live
from .objects import DeclaredObject, Ident, api_path
from .operator_clients import clients_of
from .plan import Plan, Step


def refuse_unknown_fields(server: Server, steps: Iterable[Step], methods: Collection[Ident]) -> None:
    """Refuse settings that the server would ignore, such as a misspelt limit of a role.

    Args:
        server: the API.
        steps: the planned changes.
        methods: the auth methods that exist. The server lists the valid fields only for these.

    Raises:
        DeclarationError: an object has such a field.
    """
    fields: dict[tuple[str, str], set[str]] = {}
    problems = []
    for step in steps:
        kind, declared, path = step.ident.kind, step.declared, api_path(step.ident)
        method = step.ident.name.partition("/")[0] if kind in ("role", "config") else ""
        if not declared or kind in ("policy", "group") or (method and Ident("auth", method) not in methods):
            continue
        given = {*declared.content, *declared.secrets}
        if kind in ("mount", "auth"):
            given, path = set(declared.content["tune"]), f"{path}/tune"
        if given and (kind, method) not in fields:
            fields[kind, method] = server.fields(path)
        valid_fields = fields.get((kind, method))
        for name in sorted(given - valid_fields) if valid_fields else ():
            nearest = spelling.nearest(name, valid_fields or ())
            advice = f"Did you mean {nearest}?" if nearest else "Remove it."
            problems.append(f"{step.ident} has the field {name}, which the server would ignore. {advice}")
    if problems:
        raise DeclarationError("\n".join([*problems, "No role, policy or quota was written."]))


def change_of_the_user_claim(plan: Plan, ledger: Ledger) -> str:
    """Return an error message if a plan changes the claim that names users' folders; otherwise an empty string.

    A changed inventory setting affects both operator roles. If only one role differs, it was changed by hand and is reset.
    """
    roles = {Ident("role", f"{OPERATORS_AUTH}/{name}") for name in OPERATORS_ROLES}
    steps = [step for step in plan.steps if step.ident in roles and ledger.has(step.ident) and "user_claim" in step.before]
    if len(steps) < len(roles) or any(step.action != "update" for step in steps):
        return ""
    before, after = steps[0].before["user_claim"], steps[0].after["user_claim"]
    return (
        f"vault_config_user_claim is {after}, but this service names its users by {before}, so it was not changed. Users "
        f"could lose their folders or get those of others, and blocks would end. Set it to {before}."
    )


def write_without_secret(plan: Plan, incomplete: Collection[Ident]) -> str:
    """Return an error message if a plan writes an object whose secret is unknown; otherwise an empty string."""
    written = ", ".join(str(step.ident) for step in plan.steps if step.ident in incomplete)
    return written and f"To change {written}, its secret is needed. Apply this with --ask-vault-pass. Nothing was changed."


def lockout_of_all_vos(plan: Plan, live: Live, ledger: Ledger) -> str:
    """Return an error message if a plan removes a way to log in from every VO; otherwise an empty string.

    VOs that vault_config_remove names do not count.
    """

    def with_role(idents: Iterable[Ident]) -> set[str]:
        return {ident.name.partition("/")[2] for ident in idents if ident.kind == "role"} & ledger.managed[VOS]

    vos = with_role(live.present) - set(plan.removed_vos)
    if not vos or not vos <= with_role(step.ident for step in plan.steps if step.action == "remove"):
        return ""
    return (
        f"This removes a way to log in from all VOs at once ({len(vos)}, such as {min(vos)}). Check vault_config_vos and "
        "vault_config_web_client_id. If you want that, add -e vault_config_lock_out_all_vos=true."
    )


def lockout_of_all_users(plan: Plan, declared: Iterable[DeclaredObject], of_programs: Collection[str] = ()) -> str:
    """Return an error message if a plan replaces all of the users' OIDC clients with untested ones, or else "".

    Only the operators' clients count as tested, because the login test uses no others. `of_programs` lists the clients of
    portals and service accounts, which are ignored.
    """

    def clients(role: Mapping[str, Any]) -> set[str]:
        return set(clients_of(role)) - {each.strip() for each in of_programs}

    users, operators = (Ident("role", f"{OPERATORS_AUTH}/{name}") for name in ("personal", "operator"))
    tested = {client for each in declared if each.ident == operators for client in clients(each.content)}
    for step in plan.steps:
        before, after = (clients(step.before), clients(step.after)) if step.ident == users else (set(), set())
        if before and after and not after & (before | tested):
            return (
                f"The users' login would accept none of its present clients ({', '.join(sorted(before))}), so it was not "
                "changed. Check vault_config_client_ids. To replace all clients, add the new ones in one run, and remove "
                "the old ones in the next."
            )
    return ""
