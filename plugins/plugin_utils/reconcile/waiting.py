"""The rule for a run that must wait, after a conflict, a failed backup or a refused conversion. Pure functions.

Such a run only revokes, and keeps the operators' login. Whether another change would open a secret beside the object that
stays behind depends on the server's whole logic of policies, so every other change waits.
"""

from collections.abc import Collection
from dataclasses import replace

from .live import Live
from .narrowing import narrowed
from .objects import LOGINS, Ident
from .plan import Plan, Reason, Step, Why


def only_revocations(plan: Plan, live: Live, why: Why = Why.WAITS, done: Collection[Ident] = ()) -> Plan:
    """Return the plan with only the changes that never wait, and those that are `done` already. The others get `why`."""
    plan = plan.without({step.ident: Reason(why) for step in plan.steps if not (step.ident in done or _never_waits(step))})
    updates = (step for step in plan.withheld if step.action == "update" and step.ident.kind in LOGINS)
    parts = [part for step in updates if (part := narrowed(step, live.content[step.ident]))]
    whole = {part.ident for part in parts if part in plan.withheld and plan.unwritten[part.ident].why is why}
    return replace(
        plan,
        steps=sorted([*plan.steps, *parts], key=lambda step: step.action == "remove"),
        withheld=[step for step in plan.withheld if step.ident not in whole],
        unwritten={ident: reason for ident, reason in plan.unwritten.items() if ident not in whole},
    )


def _never_waits(step: Step) -> bool:
    """A policy or a group can deny something, so its removal waits. Users share the settings of the operators' login."""
    if not step.declared:
        return step.ident.kind in ("auth", "config", "object", *LOGINS)  # an object that can be removed is a role
    return step.declared.access and (step.action == "create" or step.ident.kind in ("role", "policy"))
