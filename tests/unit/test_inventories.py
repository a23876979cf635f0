"""The lab and production inventories parse, and the roles accept their values. No DNS lookups are made."""

import functools
import re

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.parsing.dataloader import DataLoader

from testkit.inventories import Inventory
from testkit.paths import ROOT
from testkit.project_files import project_files

INVENTORIES = ("lab", "production")
LAB_HOSTS = sorted(path.stem for path in (ROOT / "inventories/lab/host_vars").iterdir())
ROLES = sorted(
    {path.parents[1].name for path in (ROOT / "roles").glob("*/meta/argument_specs.yml")}
    - {"host_program", "reachability", "recovery"}
)
# The host group of each role that does not run on the members. A role without hosts is included by other roles.
GROUPS = {
    "user_dns": "user_dns",
    "connection_limit": "none",
    "delegation": "none",
    "dns_server": "dns",
    "dyndns_server": "dyndns",
    "python_environment": "none",
}


@functools.cache
def inventory(name: str) -> Inventory:
    """Return an inventory with a fixed node address (RFC 5737), which production would otherwise look up in DNS."""
    return Inventory(name, vault_node_ipv4=["192.0.2.1"])


def only_in_the_lab() -> set[str]:
    """Return the variables that the lab sets for a member, and that the example does not ask for."""
    lab = ROOT / "inventories/lab"
    files = [file for group in ("all", "lab", "vault") for file in lab.glob(f"group_vars/{group}/*")]
    written = {name for file in (*files, *lab.glob("host_vars/vault-*")) for name in DataLoader().load_from_file(str(file))}
    asked = re.findall(r"(?m)^(?:# )?(\w+):", (ROOT / "example/inventory/group_vars/all.yml").read_text())
    return {name for name in written - set(asked) if not name.startswith("lab_")}


@pytest.mark.parametrize("name", INVENTORIES)
def test_the_three_sites_are_the_members(name: str) -> None:
    assert set(inventory(name).hosts("vault")) == {"vault-iisas", "vault-infn", "vault-ifca"}


def test_the_docs_list_what_only_the_lab_sets() -> None:
    """Each of these variables makes the lab skip a code path that production uses."""
    section = (ROOT / "docs/lab.md").read_text().partition("## What the lab sets differently from production")[2]
    listed = {name for row in re.findall(r"(?m)^\| (.+?) \|", section) for name in re.findall(r"`(\w+)`", row)}

    assert only_in_the_lab() == listed


@pytest.mark.parametrize("host", LAB_HOSTS)
def test_the_lab_reaches_its_hosts_as_the_example_does(host: str) -> None:
    example = yaml.safe_load((ROOT / "example/inventory/group_vars/all.yml").read_text())
    variables = inventory("lab").variables(host)

    assert variables["ansible_host"] == example["ansible_host"]
    assert inventory("lab").templar(host).template(variables["ansible_host"]) == f"{host}.lab.test"


@pytest.mark.parametrize("host", LAB_HOSTS)
def test_the_lab_overrides_all_domain_names_of_the_example(host: str) -> None:
    names = ("service_zone", "endpoint_names", "vault_config_issuer")
    variables = inventory("lab").variables(host)

    assert not re.search(r"example\.org|aai\.egi\.eu", str([variables[name] for name in names]))


@pytest.mark.parametrize("role", ROLES)
@pytest.mark.parametrize("name", INVENTORIES)
def test_the_role_accepts_the_inventory(name: str, role: str) -> None:
    specs = yaml.safe_load((ROOT / "roles" / role / "meta/argument_specs.yml").read_text())["argument_specs"]
    spec = (specs.get("main") or specs["preflight"])["options"]
    hosts = inventory(name).hosts(GROUPS.get(role, "vault"))
    for host in hosts:
        variables = inventory(name).variables(host)
        values = inventory(name).templar(host).template({key: variables[key] for key in spec.keys() & variables.keys()})
        assert ArgumentSpecValidator(spec).validate(values).error_messages == []
    assert hosts or role in GROUPS


def test_no_unencrypted_private_key_is_in_git() -> None:
    texts = {file: file.read_text(errors="replace") for file in project_files("inventories", "example")}

    assert [name for name, text in texts.items() if "PRIVATE KEY" in text and text.startswith("-----BEGIN")] == []


@pytest.mark.parametrize(("chosen", "source"), [("", "pypi"), ("upstream", "upstream")])
def test_the_lab_contacts_github_only_on_request(monkeypatch: pytest.MonkeyPatch, chosen: str, source: str) -> None:
    monkeypatch.setenv("LAB_SOURCE", chosen)
    variables, render = inventory("lab").variables("vault-iisas"), inventory("lab").templar("vault-iisas").template
    assert (render(variables["vault_server_source"]), variables["vault_newest_release_url"]) == (source, "")
