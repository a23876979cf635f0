"""Detects plans that the server cannot apply, or that are probably caused by a typing mistake."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cache
from typing import Any

from ...module_utils.common.operations import MOUNT
from ...module_utils.errors import DeclarationError, RefusedError
from ...module_utils.products import product_of
from ..api.login import OPERATORS_AUTH
from ..api.server import Server
from .candidate import OPERATORS_ROLES
from .conflicts import in_the_way
from .fields import JWT_TYPES, unknown_field
from .ledger import VOS, Ledger
from .live import Live
from .objects import INNER, MOUNTED, DeclaredObject, Ident, about, api_path, quota_target
from .operator_clients import clients_of
from .plan import Plan, Reason

# Ends the message of a refused run.
IF_URGENT = (
    "Anybody whom your change removes still has access. If that is urgent, run egi.secrets.operate.block_user: "
    "docs/runbooks/block-user.md."
)
NOTHING_REVOKED = f"Nothing was changed in the logins and policies. {IF_URGENT}"


def refuse_unknown_fields(server: Server, plan: Plan, live: Live) -> None:
    """Refuse settings that the server would ignore, such as a misspelt limit of a role.

    The server lists the fields of an auth type only if a method of that type exists.

    Args:
        server: the API.
        plan: the changes.
        live: the server's configuration.

    Raises:
        DeclarationError: an object has such a field.
    """
    steps = [step for step in plan.steps if step.ident.kind not in INNER and step.ident not in plan.unwritten]
    existing = {ident.name: _family(each["type"]) for ident, each in live.content.items() if ident.kind == "auth"}
    new = {
        step.ident.name: _family(step.after["type"]) for step in steps if step.ident.kind == "auth" and "type" in step.after
    }
    of_type = {family: path for path, family in existing.items()}
    fields = cache(server.fields)
    problems = []
    for step in steps:
        kind, declared, auth = step.ident.kind, step.declared, step.ident.auth
        method = auth if auth in existing else of_type.get(new.get(auth, ""), "")
        if not declared or kind in ("policy", "group") or (auth and not method):
            continue
        given = set(declared.content["tune"]) if kind in MOUNTED else {*declared.content, *declared.secrets}
        name = {"role": f"{method}/x", "config": method, "quota": "x"}.get(kind, "x/tune")
        if given and (valid_fields := fields(api_path(Ident(kind, name)))):
            problems += [f"{step.ident} has {unknown_field(each, valid_fields)}" for each in sorted(given - valid_fields)]
    if problems:
        raise DeclarationError("\n".join([*problems, "No role, policy or quota was written."]))


def impossible_steps(plan: Plan, live: Live, conflicts: Mapping[Ident, Reason]) -> Iterator[str]:
    """Return the messages of the conflicts that refuse a run: the inventory itself causes them, or no run can work."""
    for step in (step for step in plan.steps if step.ident in conflicts):
        if step.ident == Ident("mount", MOUNT) or any(other in plan.removed for other in in_the_way(step, live)):
            yield conflicts[step.ident].message


def missing_types(server: Server, plan: Plan) -> Iterator[str]:
    """Return a message for each new mount or auth method whose type is not built in, unless it names an external plugin."""
    new = [step for step in plan.steps if step.action == "create" and step.ident.kind in MOUNTED]
    if not (new := [step for step in new if not step.after["tune"].get("plugin_version")]):
        return
    health = server.request("GET", "sys/health") or {}
    product = product_of(str(health.get("version")), has_vault_field="enterprise" in health)
    for step in new:
        if step.after["type"] not in (types := product.types[step.ident.kind]):
            advice = (
                f"Use one of: {', '.join(sorted(types))}. For a plugin that you have registered, set tune.plugin_version."
            )
            yield about(step.ident, f"{product.title} does not have the type {step.after['type']}. {advice}")


def misplaced_quotas(server: Server, plan: Plan, live: Live) -> Iterator[str]:
    """Return a message for each new rate limit whose path is in no mount."""
    steps = [step for step in plan.steps if step.ident.kind == "quota" and {"path", "role"} & step.after.keys()]
    mounted = (live.present | {step.ident for step in plan.steps}) - plan.removed
    prefixes = [
        f"{each.name}/" if each.kind == "mount" else f"auth/{each.name}/" for each in mounted if each.kind in MOUNTED
    ]
    prefixes += ["sys/", "identity/", "cubbyhole/", "auth/token/"]
    for step in steps:
        path, _ = quota_target(step.declared.content if step.declared else {})
        if not f"{path}/".startswith(tuple(prefixes)) and not _is_namespace(server, path.partition("/")[0]):
            yield about(step.ident, f"its path {path} is in no mount or auth method. Correct the path.")


def _family(auth_type: str) -> str:
    return JWT_TYPES[0] if auth_type in JWT_TYPES else auth_type


def _is_namespace(server: Server, name: str) -> bool:
    try:
        return bool(server.request("GET", f"{name}/sys/seal-status", missing_ok=True))
    except RefusedError:
        return False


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
    return written and f"To change {written}, its secret is needed. Apply this with --ask-vault-pass."


def key_after_restore(key: object) -> str:
    """Return the message about a key that a run does not generate, because the cluster was restored."""
    return (
        f"{key} is not in the restored backup, and was not generated. A new key cannot replace one that was in use. If no "
        "newer backup has it, add -e generate_keys=true. See docs/runbooks/restore-cluster.md."
    )


def untested_login(critical: Collection[Ident]) -> str:
    """Return the error message for a run without an access token, if it changes these objects of the operators' login."""
    changed = ", ".join(map(str, sorted(critical)))
    return changed and (
        f"This changes the operators' login ({changed}), which must be tested with an access token. Set OIDC_ACCESS_TOKEN "
        "or a working OIDC_AGENT_ACCOUNT when you apply it."
    )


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
