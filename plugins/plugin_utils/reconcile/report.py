"""Describes a plan for the operator: its steps, its diff, and the objects that are kept or not written."""

from collections.abc import Collection, Mapping, Sequence
from typing import Any

import yaml

from . import narrowing
from .backups import can_remove_a_right
from .objects import LOGINS, Ident
from .plan import Plan, Step, Why

_MAX_LISTED = 10  # objects in a message. Changes that leave a right are all listed
_CONTENT = {
    "mount": "may contain data",
    "auth": "its tokens stay valid until they expire",
    "vo": "any secrets in its folder stay, and nobody can read them",
}


def steps_of(plan: Plan) -> list[dict[str, str]]:
    """Return action and id of each change, in order."""
    return [{"action": step.action, "id": str(step.ident)} for step in plan.steps]


def diff_of(plan: Plan) -> dict[str, str]:
    """Return the fields that differ, in the format of Ansible's diff."""
    before = {str(step.ident): dict(step.before) for step in plan.steps if step.action != "create"}
    after = {str(step.ident): dict(step.after) for step in plan.steps if step.action != "remove"}
    return {"before": _yaml(before), "after": _yaml(after), "before_header": "the server", "after_header": "the inventory"}


def kept_objects(plan: Plan) -> list[str]:
    """Return a message for each object that is kept, with the way to remove it."""
    return [
        f"{name} is kept. It is no longer declared, but {_CONTENT[name.partition(':')[0]]}. To remove it permanently, add "
        "it to vault_config_remove."
        for name in plan.kept
        if not name.startswith("config:")
    ]


def foreign_objects(idents: Sequence[str]) -> list[str]:
    """Return one message about the objects that others have created, or none."""
    return [f"Not created by this project, and not changed: {', '.join(idents)}"] if idents else []


def problems(plan: Plan) -> list[str]:
    """Return the messages about the unwritten objects: each cause with its remedy, and then what waits because of it."""
    found = _messages(plan, Why.CONFLICT)
    waiting = _having(plan, Why.WAITS, Why.NO_BACKUP, Why.POSTPONED)
    rights = [step for step in plan.withheld if _leaves_a_right(step, waiting, _having(plan, Why.CONFLICT))]
    if plan.waits and (waiting or rights):
        cause = "the conflict is resolved" if found else "there is a backup"
        found.append(f"Until {cause}, a run only removes operators, roles, and the users or clients of roles.")
    if refused := _messages(plan, Why.REFUSED):
        found += [f"The server refused {len(refused)} of the changes:", *refused[:_MAX_LISTED]]
        found.append("No secret was deleted. Correct the inventory, and run this again.")
    if emptied := sorted(plan.removed & plan.unwritten.keys()):
        found.append(f"These roles have lost all their users, and are deleted until then: {_names(emptied)}.")
    if rights:
        changes = ", ".join(f"{step.action} {step.ident}" for step in rights)
        found.append(
            f"These changes wait, so any right that they remove is still in effect: {changes}. If that is urgent, run "
            "egi.secrets.operate.block_user: docs/runbooks/block-user.md."
        )
    if others := sorted(waiting - {step.ident for step in rights}):
        found.append(f"The changes of these objects wait: {_names(others)}.")
    return found + _messages(plan, Why.SKIPPED)


def _having(plan: Plan, *whys: Why) -> set[Ident]:
    return {ident for ident, reason in plan.unwritten.items() if reason.why in whys}


def _messages(plan: Plan, why: Why) -> list[str]:
    return [reason.message for _, reason in sorted(plan.unwritten.items()) if reason.why is why and reason.message]


def _leaves_a_right(step: Step, waiting: Collection[Ident], in_conflict: Collection[Ident]) -> bool:
    """A role loses its users although it waits or is in conflict, so only its other fields count."""
    fixed = {name for name, field in (step.declared.fields if step.declared else {}).items() if field.fixed}
    is_harmless = step.after and step.after.keys() <= narrowing.FIELDS | fixed
    stays = step.ident in waiting or (step.ident in in_conflict and step.ident.kind in LOGINS)
    return stays and can_remove_a_right(step) and not is_harmless


def _names(idents: Sequence[Ident]) -> str:
    more = len(idents[_MAX_LISTED:])
    return ", ".join(map(str, idents[:_MAX_LISTED])) + (f" and {more} more" if more else "")


class _Dumper(yaml.SafeDumper):
    """Writes texts with several lines, such as policies, as blocks."""


def _represent_text(dumper: yaml.SafeDumper, text: str) -> yaml.ScalarNode:
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, style="|" if "\n" in text else None)


_Dumper.add_representer(str, _represent_text)


def _yaml(objects: Mapping[str, Any]) -> str:
    return yaml.dump(objects, Dumper=_Dumper, sort_keys=True, width=120) if objects else ""
