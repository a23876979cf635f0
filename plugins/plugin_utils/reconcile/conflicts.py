"""Finds objects that the server has in a form that no run can turn into the declared one.

Anybody with a root token can cause such a conflict, so it must not delay a revocation. A run skips the object (skipping.py),
applies the rest, and fails at its end. engines/contents.py finds the conflicts inside mounts.
"""

from collections.abc import Iterator

from ..api.server import Server
from .live import Live
from .objects import MOUNTED, Ident, about, api_path, quota_target
from .plan import Plan, Step


def find(server: Server, plan: Plan, live: Live) -> dict[Ident, list[str]]:
    """Return the messages about each object that is in conflict."""
    has_new_target = any(step.ident.kind == "quota" and {"path", "role"} & step.after.keys() for step in plan.steps)
    others = [ident for ident in plan.foreign if ident.kind == "quota" and has_new_target]
    limited = {quota_target(server.read(api_path(ident)) or {}): ident for ident in others}
    found = {step.ident: [*_of_mount(step, live), *_of_fields(step), *_of_quota(step, limited)] for step in plan.steps}
    return {ident: [about(ident, each) for each in messages] for ident, messages in found.items() if messages}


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
        yield (
            f"it has the type {step.before['type']}, but {step.after['type']} is declared. The type cannot be changed "
            "without losing the content. Declare the type that it has or another path, or restore a backup."
        )
    elif step.ident.kind == "mount" and step.before.get("options", {}).get("version") == "2":
        yield "it has KV version 2, which cannot be downgraded. Declare version 2 or another path, or restore a backup."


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
