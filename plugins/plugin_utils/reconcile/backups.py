"""Decides whether a plan needs a backup before it, or after it. Pure functions."""

from .access import closed_logins
from .objects import Ident
from .plan import COMPARE, Plan, Step

_DEFAULT_VERSIONS = 10  # what the server keeps if max_versions is 0


def is_needed_after(plan: Plan) -> bool:
    """Return whether the restore of an older backup would bring back revoked access, or lose a new key."""
    may_close_login = any(step.action == COMPARE and step.ident.kind == "certs" for step in plan.steps)
    return bool(closed_logins(plan) or may_close_login or plan.removed_vos or plan.generates_keys)


def endangered(plan: Plan) -> dict[Ident, str]:
    """Return the objects whose change destroys secrets, and what happens to these secrets."""
    deleted = [*sorted(each for each in plan.removed if each.kind == "mount"), *(Ident("vo", vo) for vo in plan.removed_vos)]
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
