"""The documented options of a module are those that it accepts, and it declares its check mode."""

import functools
import importlib
import json
import os
import re
import runpy
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.module_utils import basic

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import preload
from testkit.paths import ROOT

CODE = {path.stem: path.read_text() for path in sorted((ROOT / "plugins/modules").glob("*.py"))}
ACTIONS = [name for name, code in CODE.items() if "\ndef main(" not in code]  # the file has only their documentation
MODULES = ACTIONS + [name for name, code in CODE.items() if "AnsibleModule(" in code]


class StopError(Exception):
    """Stops a module after it has defined its options."""


@functools.cache
def documented() -> dict[str, Any]:
    result = subprocess.run(
        [
            str(Path(sys.executable).with_name("ansible-doc")),
            "--type",
            "module",
            "--json",
            *(f"egi.secrets.{module}" for module in MODULES),
        ],
        cwd=ROOT,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
        capture_output=True,
        text=True,
        check=True,
    )
    found: dict[str, Any] = json.loads(result.stdout)
    return found


def accepted(module: str, monkeypatch: pytest.MonkeyPatch) -> Mapping[str, Any]:
    if module in ACTIONS:
        monkeypatch.setattr(preload, "load_common_plugins", lambda: None)  # check_input calls it when it is imported
        action = importlib.import_module(f"ansible_collections.egi.secrets.plugins.action.{module}").ActionModule
        return action.options_class().argument_spec()
    specs: list[Mapping[str, Any]] = []

    class Recorder:
        """Records the options of a module."""

        def __init__(self, argument_spec: Mapping[str, Any], **_: object) -> None:
            specs.append(argument_spec)
            raise StopError

    monkeypatch.setattr(basic, "AnsibleModule", Recorder)
    with pytest.raises(StopError):
        runpy.run_path(str(ROOT / f"plugins/modules/{module}.py"), run_name="__main__")
    return specs[0]


def differences(spec: Mapping[str, Any], docs: Mapping[str, Any], place: str = "") -> list[str]:
    found = [f"{place}{name} is only in one of them" for name in spec.keys() ^ docs.keys()]
    for name in spec.keys() & docs.keys():
        actual, documented = spec[name], docs[name]
        found += [
            f"{place}{name}: {key} is {actual.get(key, default)!r}, but documented as {documented.get(key, default)!r}"
            for key, default in (
                ("type", "str"),
                ("required", False),
                ("default", None),
                ("elements", None),
                ("choices", None),
            )
            if actual.get(key, default) != documented.get(key, default)
        ]
        found += differences(actual.get("options") or {}, documented.get("suboptions") or {}, f"{place}{name}.")
    return found


@pytest.mark.parametrize("module", MODULES)
def test_the_documentation_has_the_options_of_the_module(module: str, monkeypatch: pytest.MonkeyPatch) -> None:
    assert differences(accepted(module, monkeypatch), documented()[f"egi.secrets.{module}"]["doc"].get("options", {})) == []


def test_each_module_declares_its_check_mode() -> None:
    for name, code in CODE.items():
        (text,) = re.findall(r'(?s)DOCUMENTATION = r?"""(.*?)"""', code)
        declared = yaml.load(text, yaml.CSafeLoader).get("attributes", {}).get("check_mode", {})

        assert declared.get("support") in ("full", "partial", "none"), f"{name} needs attributes.check_mode.support"
        assert declared["support"] == "full" or declared.get("details"), f"{name} must say in `details` what it does"
        if "AnsibleModule(" in code:
            assert ("supports_check_mode=True" in code) == (declared["support"] != "none"), name
