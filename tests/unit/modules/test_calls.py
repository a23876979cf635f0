"""Each task and each example that calls a module of ours gives it the options that it accepts."""

import functools
import importlib
import re

import yaml

from ansible_collections.egi.secrets.plugins.doc_fragments.operation import ModuleDocFragment
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action
from testkit.paths import ROOT

SET_BY_THE_ACTION = {"host_report": {"groups": []}}


def block(file, name):
    return "".join(re.findall(rf'(?ms)^{name} = r?"""(.*?)"""', file.read_text()))


def options_class(module):
    if not (ROOT / f"plugins/action/{module}.py").exists():
        return BaseOptions
    action = importlib.import_module(f"ansible_collections.egi.secrets.plugins.action.{module}").ActionModule
    return action.options_class() if issubclass(action, Action) else BaseOptions


@functools.cache
def options_of(module):
    """Return the documented options, or else those that an internal action declares."""
    file = ROOT / f"plugins/modules/{module}.py"
    if not file.exists():
        return options_class(module).argument_spec()
    documented = yaml.load(block(file, "DOCUMENTATION"), yaml.CSafeLoader)
    options = {}
    for fragment in documented.get("extends_documentation_fragment", []):
        part = fragment.removeprefix("egi.secrets.operation").removeprefix(".").upper() or "DOCUMENTATION"
        options |= yaml.load(getattr(ModuleDocFragment, part), yaml.CSafeLoader)["options"]
    return options | documented.get("options", {})


def calls(tasks):
    for task in tasks or ():
        for key, value in task.items():
            if key in ("tasks", "pre_tasks", "post_tasks", "handlers", "block", "rescue", "always"):
                yield from calls(value)
            elif key.startswith("egi.secrets.") and not isinstance(value, str):
                yield key.removeprefix("egi.secrets."), value or {}


def problems(module, given):
    options, given = options_of(module), SET_BY_THE_ACTION.get(module, {}) | given
    from_inventory = options_class(module).inventory_variables()
    yield from (f"{name} is unknown" for name in given.keys() - options.keys())
    for name, option in options.items():
        if option.get("required") and name not in given and name not in from_inventory:
            yield f"{name} is missing"
        value = given.get(name)
        if isinstance(value, str) and "{{" not in value and value not in option.get("choices", [value]):
            yield f"{name} cannot be {value}"


def test_each_call_has_the_options_of_its_module():
    patterns = (
        "playbooks/site.yml",
        "playbooks/*/*.yml",
        "playbooks/deploy/parts/*.yml",
        "roles/*/tasks/*.yml",
        "roles/*/handlers/*.yml",
    )
    texts = {file: file.read_text() for pattern in patterns for file in ROOT.glob(pattern)}
    texts |= {file: block(file, "EXAMPLES") for file in ROOT.glob("plugins/modules/*.py")}
    found = [(file, *call) for file, text in texts.items() for call in calls(yaml.load(text, yaml.CSafeLoader))]

    assert len(found) > 150
    assert [
        f"{file.name}, {module}: {problem}" for file, module, options in found for problem in problems(module, options)
    ] == []


def test_invalid_module_options_in_a_task_are_detected():
    found = problems("check_old_service", {"snapshot": "file", "product": "other"})

    assert set(found) == {"snapshot is unknown", "members is missing", "product cannot be other"}
