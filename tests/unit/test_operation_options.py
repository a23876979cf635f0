"""Operations take their options from the task, the inventory and the environment."""

import importlib
import json
import os
import time
from types import SimpleNamespace

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from testkit.paths import ROOT

NODE = {"vault_node_id": "one", "vault_api_address": "https://one.test", "vault_connect_address": ""}
NODE |= {"inventory_hostname": "one", "site_name": "one"}


def run(operation, arguments=None, operate=None, **variables):
    """Run an action plugin with these task arguments and variables, and return its result."""
    variables = {
        "hostvars": {"one": NODE | {"group_names": ["vault"]}},
        "groups": {"vault": ["one"]},
        "vault_cluster_ca_file": "ca.crt",
    } | variables
    task = SimpleNamespace(args=arguments or {}, check_mode=False, no_log=False, async_val=0, action=operation)
    connection, loader = SimpleNamespace(_shell=SimpleNamespace(tmpdir="")), DataLoader()
    plugin = importlib.import_module(f"ansible_collections.egi.secrets.plugins.action.{operation}")
    action = plugin.ActionModule(task, connection, None, loader, Templar(loader, variables), None)
    action.operate = operate or action.operate
    return action.run(task_vars=variables)


def options(*arguments, **variables):
    """Return the options that the operation would get."""
    got = []
    run(*arguments, operate=lambda given: got.append(given) or {}, **variables)
    return got[0]


def test_the_login_comes_only_from_the_environment(monkeypatch):
    monkeypatch.setenv("VAULT_TOKEN", "token\n")
    monkeypatch.delenv("OIDC_ACCESS_TOKEN", raising=False)
    got = options("usage", vault_cluster_token="variable", vault_cluster_jwt="variable")

    assert (got.login.token, got.login.jwt) == ("token", "")


def test_the_health_gate_takes_the_tolerance_from_its_variable_unless_the_task_sets_it():
    assert options("wait_until_healthy", vault_cluster_tolerance="2").tolerance == 2
    assert options("wait_until_healthy", {"tolerance": 0}, vault_cluster_tolerance="2").tolerance == 0


def test_the_status_reports_the_newest_tested_snapshot(tmp_path):
    def snapshot(directory):
        run("status", {"json_file": f"{tmp_path}/status.json"}, vault_cluster_snapshot_dir=str(directory))
        return json.loads((tmp_path / "status.json").read_text())["snapshot"]

    for name, age in {"old.snap": 900, "new.snap": 600, ".untested.snap": 0, "other.txt": 0}.items():
        (tmp_path / name).touch()
        os.utime(tmp_path / name, (time.time() - age,) * 2)

    assert snapshot(tmp_path) == ["new.snap", pytest.approx(600, abs=60)]
    assert snapshot(tmp_path / "missing") is None


def test_the_probe_has_the_version_of_the_collection():
    """Users copy this one file, so it cannot read galaxy.yml."""
    version = DataLoader().load_from_file(str(ROOT / "galaxy.yml"))["version"]

    assert f'\nVERSION = "{version}"' in (ROOT / "files/probes/check_secrets").read_text()
