"""Finds objects that the server has in a form that no run can turn into the declared one.

Anybody with a root token can cause such a conflict, so it must not delay a revocation. A run then only revokes
(waiting.py), and fails at its end. engines/contents.py finds the conflicts inside mounts.
"""

from collections.abc import Iterator

from ..api.server import Server
from .live import Live
from .objects import MOUNTED, Ident, about, api_path, quota_target
from .plan import Plan, Reason, Step, Why

_OF_THE_SERVICE = ("mount:secrets", "mount:operations", "auth:jwt", "auth:oidc", "auth:vo", "auth:approle")


def find(server: Server, plan: Plan, live: Live) -> dict[Ident, Reason]:
    """Return the reason for each object that is in conflict."""
    has_new_target = any(step.ident.kind == "quota" and {"path", "role"} & step.after.keys() for step in plan.steps)
    others = [ident for ident in plan.foreign if ident.kind == "quota" and has_new_target]
    limited = {quota_target(server.read(api_path(ident)) or {}): ident for ident in others}
    found = {step.ident: [*_of_mount(step, live), *_of_fields(step), *_of_quota(step, limited)] for step in plan.steps}
    return {ident: Reason(Why.CONFLICT, about(ident, " ".join(messages))) for ident, messages in found.items() if messages}


def in_the_way(step: Step, live: Live) -> list[Ident]:
    """Return the mounts or auth methods that prevent the creation of one, because one path is inside the other."""
    if step.action != "create" or step.ident.kind not in MOUNTED:
        return []
    name, others = step.ident.name, (each for each in live.present if each.kind == step.ident.kind)
    return sorted(each for each in others if name.startswith(f"{each.name}/") or each.name.startswith(f"{name}/"))


def _of_mount(step: Step, live: Live) -> Iterator[str]:
    for other in in_the_way(step, live):
        yield (
            f"it cannot be created while {other} exists, because one is inside the other. Declare another path, or use two "
            f"runs: first only add {other} to vault_config_remove, then declare {step.ident}."
        )
    if step.action != "update" or step.ident.kind not in MOUNTED:
        return
    if "type" in step.after:
        has = f"the type {step.before['type']}"
        yield f"it has {has}, but {step.after['type']} is declared. A type cannot be changed. {_remedy(step.ident, has)}"
    elif "version" in step.after.get("options", {}) and step.before["options"]["version"] == "2":
        remedy = _remedy(step.ident, "the type kv-v2 and rules with data/,")
        yield (
            f"it has KV version 2, which cannot be downgraded. Its secrets are below {step.ident.name}/data/ now, so rules "
            f"without data/ no longer match, not even deny rules. {remedy}"
        )


def _remedy(ident: Ident, present: str) -> str:
    if str(ident) not in _OF_THE_SERVICE:
        return f"Declare {present} or another path, or restore a backup."
    if ident.kind == "auth":
        return f"The service needs this path. Run `bao auth disable {ident.name}`, and then egi.secrets.site."
    return "The service needs this mount as it was. Restore a backup: docs/runbooks/restore-secrets.md#restore-the-secrets."


def _of_fields(step: Step) -> Iterator[str]:
    fields = step.declared.fields if step.declared and step.action == "update" else {}
    for name in (name for name, field in fields.items() if field.fixed and name in step.after):
        yield f"{name} is {step.before[name]}, and cannot be changed. Keep it, or rename the role."


def _of_quota(step: Step, limited: dict[tuple[str, str], Ident]) -> Iterator[str]:
    if step.ident.kind == "quota" and step.declared and {"path", "role"} & step.after.keys():
        path, role = quota_target(step.declared.content)
        if other := limited.get((path, role)):
            advice = f"Use its name, or delete it: bao delete {api_path(other)}"
            yield f"{other} is not in the inventory, and already limits {path}. {advice}"
