"""Both inventories are sound: they parse, and the roles would accept what they set. No name is looked up."""

from __future__ import annotations

import functools
import re
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.parsing.dataloader import DataLoader

from tests.inventories import Inventory

ROOT = Path(__file__).resolve().parents[2]
INVENTORIES = ("lab", "production")
ROLES = sorted(path.parents[1].name for path in (ROOT / "roles").glob("*/meta/argument_specs.yml"))
# Whom a role is for, where that is not the members. A role without hosts is one that other roles include.
GROUPS = {
    "user_dns": "user_dns",
    "connection_limit": "none",
    "dns_server": "dns",
    "dyndns_server": "dyndns",
    "python_environment": "none",
}


@functools.cache
def inventory(name: str) -> Inventory:
    """Return an inventory, with an address that production takes from DNS (RFC 5737)."""
    return Inventory(name, vault_node_ipv4=["192.0.2.1"])


def written(name: str) -> set[str]:
    """Return the variables that an inventory sets for the members."""
    directory = ROOT / "inventories" / name
    files = [
        *directory.glob("group_vars/all/*"),
        *directory.glob("group_vars/vault/*"),
        *directory.glob("host_vars/vault-*"),
    ]
    return {variable for file in files for variable in DataLoader().load_from_file(str(file))}


@pytest.mark.parametrize("name", INVENTORIES)
def test_the_three_sites_are_the_members(name: str) -> None:
    assert set(inventory(name).hosts("vault")) == {"vault-iisas", "vault-infn", "vault-ifca"}


def test_the_docs_list_what_only_the_lab_sets() -> None:
    """Each of these variables hides a path that production takes."""
    section = (ROOT / "docs/lab.md").read_text().partition("## What the lab sets differently from production")[2]
    listed = {name for row in re.findall(r"(?m)^\| (.+?) \|", section) for name in re.findall(r"`(\w+)`", row)}

    assert {name for name in written("lab") - written("production") if not name.startswith("lab_")} == listed


@pytest.mark.parametrize("role", ROLES)
@pytest.mark.parametrize("name", INVENTORIES)
def test_the_role_accepts_the_inventory(name: str, role: str) -> None:
    specs = yaml.safe_load((ROOT / "roles" / role / "meta/argument_specs.yml").read_text())["argument_specs"]
    spec = (specs.get("main") or specs["preflight"])["options"]
    hosts = inventory(name).hosts(GROUPS.get(role, "vault"))
    for host in hosts:
        variables = inventory(name).variables(host)
        given = inventory(name).templar(host).template({key: variables[key] for key in spec.keys() & variables.keys()})
        assert ArgumentSpecValidator(spec).validate(given).error_messages == []
    assert hosts or role in GROUPS


def test_no_private_key_is_in_git_in_clear() -> None:
    tracked = subprocess.run(
        ["git", "ls-files", "inventories", "example"], cwd=ROOT, capture_output=True, text=True, check=True
    ).stdout.splitlines()
    texts = {name: (ROOT / name).read_text(errors="replace") for name in tracked if (ROOT / name).is_file()}

    assert [name for name, text in texts.items() if "PRIVATE KEY" in text and text.startswith("-----BEGIN")] == []
