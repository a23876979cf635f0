"""Run one of our plugins as a task does: a module, or an operation of plugins/action."""

import importlib
import io
import json
import os
import subprocess
import sys
from contextlib import redirect_stderr, redirect_stdout, suppress
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any
from unittest import mock

from ansible.module_utils import basic
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from testkit.paths import ROOT

PLUGINS = "ansible_collections.egi.secrets.plugins"
ALONE = """
import json
from testkit.local.plugins import run_plugin
print(json.dumps(run_plugin(**json.loads(input())).values))
"""


@dataclass(frozen=True)
class Result:
    """A task's result, and all that it printed."""

    values: dict[str, Any]
    output: str

    def __getitem__(self, key: str) -> Any:
        assert key in self.values, self.output
        return self.values[key]

    @property
    def failed(self) -> bool:
        return bool(self.values.get("failed"))

    @property
    def message(self) -> str:
        return str(self.values.get("msg", ""))

    @property
    def warnings(self) -> str:
        return json.dumps(self.values.get("warnings", []))

    def succeeded(self) -> Result:
        assert not self.failed, self.output
        return self

    def refused(self) -> str:
        """Assert that the task failed without a traceback, and return its error message."""
        assert self.failed, self.output
        assert "Traceback" not in self.output, self.output
        return self.message


def run_plugin(name: str, *, check_mode: bool = False, token: str = "", jwt: str = "", **arguments: Any) -> Result:
    """Run one plugin in this process.

    Args:
        name: of a file in plugins/action, or in plugins/modules.
        check_mode: as in a task.
        token: for VAULT_TOKEN.
        jwt: for OIDC_ACCESS_TOKEN.
        arguments: as in a task. For an operation also `nodes`, the members as the inventory describes them (name, url,
            connect_address, and further variables), and `task_vars`, the results of earlier tasks.
    """
    run = _run_operation if (ROOT / f"plugins/action/{name}.py").exists() else _run_module
    printed = io.StringIO()
    login = {"VAULT_TOKEN": token, "OIDC_ACCESS_TOKEN": jwt}
    with mock.patch.dict(os.environ, login), redirect_stdout(printed), redirect_stderr(printed):
        print(json.dumps(run(name, arguments, check_mode)))
    return Result(json.loads(printed.getvalue().splitlines()[-1]), printed.getvalue())


def _run_operation(name: str, arguments: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    addresses = {"vault_node_id": "name", "vault_api_address": "url", "vault_connect_address": "connect_address"}
    hosts = {
        node["name"]: {variable: node.get(key, "") for variable, key in addresses.items()} | node
        for node in arguments.pop("nodes", [])
    }
    variables = {
        "hostvars": hosts,
        "groups": {"vault": list(hosts)},
        "ansible_play_hosts": list(hosts),
        "vault_product": "openbao",
        **arguments.pop("task_vars", {}),
    }
    task = SimpleNamespace(
        args=arguments, check_mode=check_mode, diff=True, no_log=False, async_val=0, action=name, delegate_to="delegate"
    )
    connection, loader, warnings = SimpleNamespace(_shell=SimpleNamespace(tmpdir="")), DataLoader(), list[str]()
    plugin = importlib.import_module(f"{PLUGINS}.action.{name}")
    action = plugin.ActionModule(task, connection, None, loader, Templar(loader, variables), None)
    action.warn = warnings.append
    result: dict[str, Any] = action.run(task_vars=variables)
    return result | {"warnings": warnings}


def _run_module(name: str, arguments: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    module_input = {"ANSIBLE_MODULE_ARGS": {**arguments, "_ansible_check_mode": check_mode, "_ansible_diff": True}}
    sent = mock.patch.multiple(basic, _ANSIBLE_ARGS=json.dumps(module_input).encode(), _ANSIBLE_PROFILE="legacy")
    with sent, redirect_stdout(io.StringIO()) as output, suppress(SystemExit):
        importlib.import_module(f"{PLUGINS}.modules.{name}").main()
    result: dict[str, Any] = json.loads(output.getvalue())
    return result


def start_plugin(name: str, **arguments: Any) -> subprocess.Popen[str]:
    """Start one plugin in a process that the test can kill. See `run_plugin`."""
    process = start_python(ALONE)
    assert process.stdin is not None
    process.stdin.write(json.dumps({"name": name, **arguments}) + "\n")
    process.stdin.flush()
    return process


def start_python(code: str) -> subprocess.Popen[str]:
    """Start a program that can import this module."""
    environment = {**os.environ, "PYTHONPATH": f"{ROOT}:{ROOT}/collections"}
    command = [sys.executable, "-c", code]
    return subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
