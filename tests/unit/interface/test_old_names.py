"""Variables and options from earlier releases still take effect in action plugins and roles."""

from __future__ import annotations

import importlib
import json
import os
import time
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleActionFail
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.egi.secrets.plugins.plugin_utils import old_names
from tests.integration.servers import Authority
from tests.inventories import ROOT, Inventory

NODE = {"vault_node_id": "one", "vault_api_address": "https://one.test", "vault_connect_address": ""}
NODE |= {"inventory_hostname": "one", "site_name": "one"}
TEMPLATE = dict.fromkeys(("folder", "cli_auth", "claim", "read_policy", "write_policy"), "x")
CONFIGURE = {"declared": {"vo_template": TEMPLATE | {"role_policies": [], "role_settings": {}}}, "policy_dir": "policies"}


@pytest.fixture(autouse=True)
def _no_login(monkeypatch):
    monkeypatch.delenv("VAULT_TOKEN", raising=False)
    monkeypatch.delenv("OIDC_ACCESS_TOKEN", raising=False)


def run(operation, arguments=None, called=None, operate=None, **variables):
    """Run an action plugin with these task arguments and variables, and return its result."""
    variables = {
        "hostvars": {"one": NODE | {"group_names": ["vault"]}},
        "groups": {"vault": ["one"]},
        "vault_cluster_ca_file": "ca.crt",
    } | variables
    task = SimpleNamespace(args=arguments or {}, check_mode=False, no_log=False, async_val=0, action=called or operation)
    connection, loader = SimpleNamespace(_shell=SimpleNamespace(tmpdir="")), DataLoader()
    plugin = importlib.import_module(f"ansible_collections.egi.secrets.plugins.action.{operation}")
    action = plugin.ActionModule(task, connection, None, loader, Templar(loader, variables), None)
    action.operate = operate or action.operate
    return action.run(task_vars=variables)


def options(*arguments, **variables):
    """Return the options that the operation would get."""
    got = {}
    run(*arguments, operate=lambda given: got.update(given) or {}, **variables)
    return got


@pytest.mark.parametrize("role", ["vault_cluster", "vault_config", "endpoint_failover"])
@pytest.mark.parametrize(("kind", "name"), [("jwt", "OIDC_ACCESS_TOKEN"), ("token", "VAULT_TOKEN")])
def test_a_login_variable_overrides_the_environment_only_in_its_own_role(role, kind, name, monkeypatch):
    variable = {f"{role}_{kind}": trust_as_template("{{ 'variable' }}")}
    other = "vault_cluster" if role == "vault_config" else "vault_config"
    assert options("clocks", role_name="backup", **variable)[kind] == "variable"

    monkeypatch.setenv(name, "environment")

    assert options("clocks", role_name=role, **variable)[kind] == "variable"
    assert options("clocks", role_name=other, **variable)[kind] == "environment"


def test_variables_of_vault_config_apply_only_to_it():
    variables = {"vault_config_request_timeout": 9, "vault_config_gnupg_homes": ["a"], "vault_cluster_request_timeout": 2}
    got = options("configure", CONFIGURE, **variables)

    assert (got["timeout"], got["gnupg_homes"], options("clocks", **variables)["timeout"]) == (9, ["a"], 2)


def test_the_health_gate_takes_tolerance_and_versions_from_variables_unless_the_task_sets_them():
    variables = {"vault_cluster_tolerance": "2", "vault_cluster_versions": {"one": "2.7.2"}}
    got = options("wait_until_healthy", **variables)

    assert (got["tolerance"], got["versions"]) == (2, {"one": "2.7.2"})
    assert options("wait_until_healthy", {"tolerance": 0}, **variables)["tolerance"] == 0


def test_an_old_module_takes_its_old_options(monkeypatch):
    monkeypatch.setenv("VAULT_TOKEN", "environment")
    nodes = [{"name": "two", "url": "https://two.test"}]
    arguments = {"nodes": nodes, "jwt": "j", "token": "", "login_path": "jwt", "site": "", "state": "told", "lasts": "2h"}

    got = options("site_hold", arguments, called="egi.secrets.vault_site_hold")

    assert got["nodes"] == [{"name": "two", "url": "https://two.test", "connect_address": ""}]
    assert (got["token"], got["jwt"], got["state"], got["duration"]) == ("", "j", "read", "2h")


def test_an_old_module_with_its_own_nodes_needs_no_members_in_the_inventory(tmp_path):
    arguments = {"nodes": [{"name": "one", "url": "https://127.0.0.1:1"}], "ca_file": str(Authority(tmp_path).ca_file)}
    arguments |= {"bundle_file": str(tmp_path / "bundle.json"), "cluster_name": "test", "root_token_operator": "alice"}
    arguments |= {"operators": [], "threshold": 2}

    result = run("initialise", arguments, called="egi.secrets.vault_cluster_init", groups={})

    assert "127.0.0.1:1" in result["msg"]


def test_a_custom_login_path_is_refused():
    with pytest.raises(AnsibleActionFail, match="login_path"):
        options("site_hold", {"login_path": "other"}, called="egi.secrets.vault_site_hold")


@pytest.mark.parametrize(
    ("role", "old", "value", "new", "default"),
    [
        ("vault_server", "vault_server_afresh", True, "vault_server_allow_empty_disk", False),
        ("endpoint_failover", "endpoint_failover_lasts", "2h", "endpoint_failover_duration", ""),
    ],
)
def test_an_old_variable_is_the_default_of_the_new_one(role, old, value, new, default):
    def rendered(**variables):
        return Inventory("lab", **variables).templar("vault-infn", role).evaluate_expression(trust_as_template(new))

    assert (rendered(**{old: value}), rendered()) == (value, default)


def test_the_old_metrics_path_becomes_a_symlink_to_the_new_one():
    def links(**variables):
        templar = Inventory("lab", **variables).templar("vault-infn", "endpoint_failover")
        templar.available_variables["__endpoint_failover_settings"] = {"textfile": "/new.prom"}
        return templar.evaluate_expression(trust_as_template("__endpoint_failover_old_metrics_link"))

    assert links(endpoint_failover_textfile="/old.prom") == [{"path": "/old.prom", "state": "link", "target": "/new.prom"}]
    assert links(endpoint_failover_textfile="/new.prom") == links(endpoint_failover_textfile="") == links() == []


def test_the_status_reports_the_newest_tested_snapshot(tmp_path):
    def snapshot(directory):
        return json.loads(run("status", vault_cluster_snapshot_dir=str(directory))["json"])["snapshot"]

    for name, age in {"old.snap": 900, "new.snap": 600, ".untested.snap": 0, "other.txt": 0}.items():
        (tmp_path / name).touch()
        os.utime(tmp_path / name, (time.time() - age,) * 2)

    assert snapshot(tmp_path) == ["new.snap", pytest.approx(600, abs=60)]
    assert snapshot(tmp_path / "missing") is None


def test_the_upgrade_guide_lists_each_old_name():
    page = (ROOT / "docs/upgrading.md").read_text()
    names = [*old_names.VARIABLES, *(file.stem for file in ROOT.glob("meta/short_names/action/*") if file.is_symlink())]
    names += [file.stem for file in ROOT.glob("roles/*/tasks/*.yml") if file.read_text().startswith("# Old name")]

    assert [name for name in names if f"`{name}`" not in page] == []


def test_the_probe_has_the_version_of_the_collection():
    """Users copy this one file, so it cannot read galaxy.yml."""
    version = DataLoader().load_from_file(str(ROOT / "galaxy.yml"))["version"]

    assert f'\nVERSION = "{version}"' in (ROOT / "files/probes/check_secrets").read_text()
