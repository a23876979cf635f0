"""Decides whether a plan needs a backup before it, or after it. Pure functions."""

from .objects import LOGINS, Ident
from .plan import COMPARE, Plan, Step

_DEFAULT_VERSIONS = 10  # what the server keeps if max_versions is 0


def is_needed_after(plan: Plan) -> bool:
    """Return whether the restore of an older backup could bring back revoked access or deleted secrets, or lose a key."""
    return bool(any(map(can_remove_a_right, plan.steps)) or endangered(plan) or plan.new_keys)


def can_remove_a_right(step: Step) -> bool:
    """Return whether a step changes or deletes a login, role, group or policy. Even a new rule can outrank an old one."""
    kind = "role" if step.ident.kind == "object" and "/roles/" in step.ident.name else step.ident.kind
    return step.action != "create" and kind in ("auth", "config", *LOGINS, "group", "policy")


def endangered(plan: Plan) -> dict[Ident, str]:
    """Return the objects whose change destroys secrets, and what happens to these secrets."""
    deleted = sorted(each for each in plan.removed if each.kind in ("mount", "vo"))
    return {
        **dict.fromkeys(deleted, "deleted"),
        **dict.fromkeys(plan.upgraded, "converted to KV version 2"),
        **{step.ident: "limited to fewer versions" for step in plan.steps if _may_keep_fewer_versions(step)},
    }


def warnings(plan: Plan) -> list[str]:
    """Return a warning for each change that destroys secrets without vault_config_remove."""
    converted = [
        f"WARNING: {ident} is converted to KV version 2, which cannot be undone. Its secrets move to "
        f"{ident.name}/data/, so clients and policies with the old paths stop working."
        for ident in plan.upgraded
    ]
    return converted + [
        f"WARNING: {step.ident} {'may lower' if step.action == COMPARE else 'lowers'} max_versions. The next write of a "
        f"secret permanently destroys all but its newest {step.after['max_versions'] or _DEFAULT_VERSIONS} versions."
        for step in plan.steps
        if _may_keep_fewer_versions(step)
    ]


def _may_keep_fewer_versions(step: Step) -> bool:
    if step.ident.kind != "object" or step.action == "create" or "max_versions" not in step.after:
        return False
    before, after = (each.get("max_versions") or _DEFAULT_VERSIONS for each in (step.before, step.after))
    return step.action == COMPARE or int(after) < int(before)
