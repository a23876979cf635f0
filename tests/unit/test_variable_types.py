"""Each role variable has the same meaning whether it is set in YAML or passed as a string with -e."""

import functools
import re
from collections.abc import Iterator

import jinja2
import pytest
import yaml
from jinja2 import nodes

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import known_variables
from testkit.paths import ROOT

KNOWN = known_variables.load()
KINDS = {name: known_variables.kind(name, spec) for name, spec in KNOWN.specs.items()}
FILTERS = {"bool": "egi.secrets.boolean", "int": "egi.secrets.integer", "float": "egi.secrets.number"}
CONDITIONS = ("when", "that", "until", "changed_when", "failed_when")


def templates(value: object, key: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        yield from (each for name, inner in value.items() for each in templates(inner, name))
    elif isinstance(value, list):
        yield from (each for inner in value for each in templates(inner, key))
    elif isinstance(value, str) and (key, value) != ("no_log", "{{ hide_secrets }}"):  # Ansible converts its keywords
        yield f"{{{{ {value} }}}}" if key in CONDITIONS else value


def unread(node: nodes.Node, above: tuple[nodes.Node, ...] = ()) -> Iterator[str]:
    """Yield the variables that are used without their type filter. A number that is only printed needs no filter."""
    if isinstance(node, nodes.Name) and KINDS.get(node.name) in FILTERS:
        user = next(each for each in above if not (isinstance(each, nodes.Filter) and each.name == "default"))
        printed = isinstance(user, nodes.Output | nodes.Mod | nodes.Concat) and KINDS[node.name] != "bool"
        if not printed and getattr(user, "name", "") not in (FILTERS[KINDS[node.name]], "egi.secrets.api_ports"):
            yield node.name
    for child in node.iter_child_nodes():
        yield from unread(child, (node, *above))


@functools.cache
def uses_without_filter() -> list[str]:
    patterns = ("roles/*/[tvdh]*/**/*.yml", "roles/**/*.j2", "playbooks/[dom]*/*.yml", "files/inventory-defaults.yml")
    typed = re.compile("|".join(name for name, kind in KINDS.items() if kind in FILTERS))
    found = []
    for file in (file for pattern in patterns for file in ROOT.glob(pattern) if typed.search(file.read_text())):
        texts = [file.read_text()] if file.suffix == ".j2" else templates(yaml.load(file.read_text(), yaml.CSafeLoader))
        trees = [jinja2.Environment(autoescape=True).parse(text) for text in texts if typed.search(text)]
        found += [f"{file.relative_to(ROOT)}: {name}" for tree in trees for name in unread(tree)]
    return found


def test_each_boolean_and_number_variable_is_used_with_its_type_filter():
    assert uses_without_filter() == []


def test_a_use_without_the_filter_is_found():
    tree = jinja2.Environment(autoescape=True).parse("{{ not vault_server_ui }} {{ [vault_api_port] }} {{ vault_api_port }}")
    assert list(unread(tree)) == ["vault_server_ui", "vault_api_port"]


@pytest.mark.parametrize("name", [name for name, kind in KINDS.items() if kind in known_variables.READERS])
def test_a_value_is_accepted_as_text_and_an_invalid_one_is_reported(name):
    spec = KNOWN.specs[name]
    right = {"bool": "No", "int": "7", "float": "0.5", "duration": "2h30m"}[KINDS[name]]

    assert list(known_variables.problems(name, right, spec)) == []
    assert next(known_variables.problems(name, "2,5", spec)).startswith(f"{name} is '2,5'")


def test_each_duration_variable_is_validated_as_a_duration():
    durations = [name for name, spec in KNOWN.specs.items() if re.fullmatch(r"\d+[smhd]", str(spec.get("default")))]
    assert {KINDS[name] for name in durations} == {"duration"}


def test_input_validation_recognises_each_public_variable():
    public = re.findall(r"^\| `(\w+)`", (ROOT / "docs/variables.md").read_text(), re.MULTILINE)
    assert len(public) > 100
    assert set(public) - KNOWN.words == set()


def test_each_playbook_checks_its_input_and_knows_its_options():
    for file in ROOT.glob("playbooks/[dom]*/*.yml"):
        plays = yaml.load(file.read_text(), yaml.CSafeLoader)
        firsts = [(play.get("pre_tasks") or play.get("tasks") or [{}])[0] for play in plays]
        check, *repeated = (task["egi.secrets.check_input"] or {} for task in firsts if "egi.secrets.check_input" in task)
        assert all(each == check for each in repeated), file.name  # --limit can skip the first play
        header = re.findall(r"(?m)^#(?: Options)? +-e (\w+)=", file.read_text())
        options = {name for name in header if not name.startswith("ansible_")}  # every playbook accepts those of Ansible
        assert options - KNOWN.specs.keys() <= set(check.get("options", {})), file.name
