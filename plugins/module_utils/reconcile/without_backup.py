"""Takes the changes that need a backup out of a plan, after that backup has failed. Pure functions."""

from __future__ import annotations

import re
from dataclasses import replace

from .access import closed_logins
from .live import Live
from .objects import Ident, policies_of
from .plan import Plan, Step


def keeping_secrets(plan: Plan, live: Live) -> Plan:
    """Return the plan without the deletion of mounts and VO folders, and without conversions to KV version 2.

    A mount that is not converted needs its old paths. So its policies wait too, and so do the roles and groups that would
    switch to these policies, unless that delays a revocation.
    """
    postponed = {*plan.upgraded, *(ident for ident in plan.removed if ident.kind == "mount")}
    policies = {step.ident.name for step in plan.steps for mount in plan.upgraded if _writes_rules_for(step, mount.name)}
    revocations = {step.ident for step in closed_logins(plan)}
    in_use: set[str] = set()
    for step in plan.steps:
        held = policies_of(live.content.get(step.ident, {}))
        if step.declared and step.ident not in revocations and (policies_of(step.declared.content) - held) & policies:
            postponed.add(step.ident)
            in_use |= held
    postponed |= {Ident("policy", name) for name in policies} | (plan.removed & {Ident("policy", name) for name in in_use})
    return replace(plan, steps=[step for step in plan.steps if step.ident not in postponed], removed_vos=[])


def _writes_rules_for(step: Step, mount: str) -> bool:
    if step.ident.kind != "policy" or not step.declared or step.declared.access:
        return False
    return any(re.search(f'"/?{re.escape(mount)}/', each.get("policy") or "") for each in (step.before, step.after))
