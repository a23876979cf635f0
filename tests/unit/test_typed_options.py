"""The class that declares an action's options gives both its argument spec and its types."""

import os
import subprocess
import sys
from dataclasses import FrozenInstanceError
from typing import Literal, TypedDict

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, PathStr, option
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login
from testkit.paths import ROOT


class Holder(BaseOptions):
    name: str
    shares: int = 1


class Limits(TypedDict):
    seconds: int


class Options(BaseOptions):
    key: str
    file: PathStr | None = None
    state: Literal["held", "released"] = "held"
    holders: list[Holder] = option(variable="vault_cluster_operators", default=[])
    limits: Limits | None = None
    names: list[str] = []  # noqa: RUF012


def validated(**arguments):
    return ArgumentSpecValidator(Options.argument_spec()).validate(arguments)


def options(**arguments):
    return Options.from_validated(validated(**arguments).validated_parameters)


def test_values_get_their_declared_types(monkeypatch):
    monkeypatch.setenv("HOME", "/home/ada")
    got = options(key="k", file="~/key", holders=[{"name": "ada", "shares": "2"}, {"name": "bob"}], limits={"more": 1})

    assert (got.file, got.state, got.limits) == ("/home/ada/key", "held", {"more": 1})
    assert [(holder.name, holder.shares) for holder in got.holders] == [("ada", 2), ("bob", 1)]


@pytest.mark.parametrize(
    ("arguments", "problem"),
    [
        ({}, "missing required arguments: key"),
        ({"key": "k", "state": "gone"}, "must be one of: held, released"),
        ({"key": "k", "holders": [{}]}, "missing required arguments: name"),
        ({"key": "k", "stat": "held"}, "stat. Supported parameters include"),
    ],
)
def test_ansible_refuses_what_the_class_does_not_allow(arguments, problem):
    assert problem in " ".join(validated(**arguments).error_messages)


def test_a_task_cannot_change_the_options_of_another():
    first = options(key="k")
    first.names.append("one")

    assert options(key="k").names == []
    with pytest.raises(FrozenInstanceError):
        first.key = "other"


def test_no_repr_shows_a_secret():
    assert "hunter2" not in repr([options(key="hunter2"), Login(token="hunter2", jwt="hunter2")])


@pytest.mark.slow
def test_a_misspelt_option_fails_mypy(tmp_path):
    action = ROOT / "collections/ansible_collections/egi/secrets/plugins/action/step_down.py"
    misspelt = tmp_path / "misspelt.py"
    misspelt.write_text(
        action.read_text().replace("options.node", "options.nod").replace("options.members", "options.member")
    )
    version = (ROOT / ".python-version").read_text().strip()
    command = [sys.executable, "-m", "mypy", "--python-version", version, "--cache-dir", os.devnull, str(misspelt)]

    output = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False).stdout

    assert '"Options" has no attribute "nod"' in output
    assert '"Options" has no attribute "member"' in output
