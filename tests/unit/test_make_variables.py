"""The generator of docs/variables.md reports contradictions between argument specs and role defaults."""

import importlib.util
import sys
from types import ModuleType
from typing import Any

import pytest

from testkit.messages import Mentions
from testkit.paths import ROOT

SCRIPT = ROOT / "docs" / "make_variables.py"


@pytest.fixture(scope="module")
def generator() -> ModuleType:
    spec = importlib.util.spec_from_file_location("make_variables", SCRIPT)
    assert spec is not None and spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    sys.modules["make_variables"] = module
    spec.loader.exec_module(module)
    return module


def spec_problems(generator: ModuleType, options: dict[str, Any], defaults: dict[str, Any]) -> list[str]:
    """Return the problems that the script reports for a role with these options and defaults."""
    entry_points = {"main": {"short_description": "One outcome", "options": options}}
    return list(generator.disagreements(generator.Role("some", entry_points, defaults)))


def test_matching_specs_and_defaults_give_no_message(generator: ModuleType) -> None:
    options = {"some_port": {"type": "int", "default": 1}, "some_name": {"required": True}, "some_key": {"required": True}}

    assert spec_problems(generator, options, {"some_port": 1, "some_name": ""}) == []


def test_a_default_without_a_spec_is_found(generator: ModuleType) -> None:
    assert spec_problems(generator, {}, {"some_port": 1}) == [Mentions("some: some_port", "no argument spec")]


def test_an_option_without_a_default_is_found(generator: ModuleType) -> None:
    assert spec_problems(generator, {"some_port": {"default": 1}}, {}) == [Mentions("some: some_port", "no default")]


def test_conflicting_defaults_are_found(generator: ModuleType) -> None:
    assert spec_problems(generator, {"some_port": {"default": 1}}, {"some_port": 2}) == [
        Mentions("some: some_port", "2 in defaults/main.yml", "1 in the argument spec")
    ]


def test_a_default_of_a_required_variable_is_found(generator: ModuleType) -> None:
    assert spec_problems(generator, {"some_port": {"required": True}}, {"some_port": 2}) == [
        Mentions("some: some_port is required", "2")
    ]


@pytest.mark.parametrize(
    ("name", "entry_point", "internal", "shown"),
    [
        ("some_name", "main", False, "must be set"),
        ("some_name", "main", True, "passed by the calling role"),
        ("some_name", "restore", False, "passed by the playbook"),
        ("vault_cluster_name", "main", False, "set by the inventory plugin"),
    ],
)
def test_a_required_variable_says_who_sets_it(
    generator: ModuleType, name: str, entry_point: str, internal: bool, shown: str
) -> None:
    point = {"short_description": "One outcome"}
    entry_points = {"main": point, entry_point: point | {"options": {name: {"required": True}}}}

    assert f"| `{name}` | str | {shown} |" in generator.section(generator.Role("some", entry_points, {}, internal), set())


def test_nested_options_have_rows_of_their_own(generator: ModuleType) -> None:
    inner = {"name": {"type": "str", "required": True}}
    option = {"type": "list", "elements": "dict", "options": inner, "description": "Who."}

    assert [row.name for row in generator.rows("some_people", option, [])] == ["some_people", "some_people[].name"]


@pytest.mark.parametrize(("description", "shown"), [("The default is the node.", "computed"), ("A host.", "`{{ node }}`")])
def test_an_expression_is_shown_unless_the_description_explains_it(generator: ModuleType, description: str, shown: str):
    (row,) = generator.rows("some_host", {"description": description}, "{{ node }}")

    assert row.default == shown
