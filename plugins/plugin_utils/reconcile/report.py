"""Describes a plan for the operator: its steps, its diff, and the objects that are kept."""

from collections.abc import Mapping
from typing import Any

import yaml

from .plan import Plan

_CONTENT = {
    "mount": "may contain data",
    "auth": "its tokens stay valid until they expire",
    "vo": "any secrets in its folder stay, and nobody can read them",
}


def steps_of(plan: Plan) -> list[dict[str, str]]:
    """Return action and id of each change, in order."""
    steps = [{"action": step.action, "id": str(step.ident)} for step in plan.steps]
    return steps + [{"action": "remove", "id": f"vo:{name}"} for name in plan.removed_vos]


def diff_of(plan: Plan) -> dict[str, str]:
    """Return the fields that differ, in the format of Ansible's diff."""
    before = {str(step.ident): dict(step.before) for step in plan.steps if step.action != "create"}
    after = {str(step.ident): dict(step.after) for step in plan.steps if step.action != "remove"}
    before |= {f"vo:{name}": {"secrets": "all in its folder"} for name in plan.removed_vos}
    return {"before": _yaml(before), "after": _yaml(after), "before_header": "the server", "after_header": "the inventory"}


def kept_objects(plan: Plan) -> list[str]:
    """Return a message for each object that is kept, with the way to remove it."""
    return [
        f"{name} is kept. It is no longer declared, but {_CONTENT[name.partition(':')[0]]}. To remove it permanently, add "
        "it to vault_config_remove."
        for name in plan.kept
        if not name.startswith("config:")
    ]


class _Dumper(yaml.SafeDumper):
    """Writes texts with several lines, such as policies, as blocks."""


def _represent_text(dumper: yaml.SafeDumper, text: str) -> yaml.ScalarNode:
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, style="|" if "\n" in text else None)


_Dumper.add_representer(str, _represent_text)


def _yaml(objects: Mapping[str, Any]) -> str:
    return yaml.dump(objects, Dumper=_Dumper, sort_keys=True, width=120) if objects else ""
