"""The roles accept inventories of earlier releases, which do not enable our inventory plugin. No DNS lookups are made."""

from __future__ import annotations

import functools
from pathlib import Path

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.loader import filter_loader

from tests.inventories import ROOT, Inventory

FILES = sorted((Path(__file__).parent / "inventories").glob("*.yml"))
ROLES = {
    "vault": "vault_server vault_cluster vault_config endpoint_failover backup monitoring rolling_restart membership "
    "tls_rotation",
    "dns": "dns_server",
    "dyndns": "dyndns_server",
    "clients": "fedcloud_client",
}


@functools.cache
def options(role):
    specs = yaml.safe_load((ROOT / "roles" / role / "meta/argument_specs.yml").read_text())
    return specs["argument_specs"]["main"]["options"]


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_each_role_gets_valid_values_for_all_its_variables(file, tmp_path):
    filter_loader.add_directory(str(ROOT / "meta/short_names/filter"))  # as ansible.cfg does
    inventory = Inventory(file, vault_node_ipv4=["192.0.2.1"], lab_state_dir=str(tmp_path), role_path=str(tmp_path))
    assert len(inventory.hosts("vault")) == 3

    problems = {}
    for group, roles in ROLES.items():
        for host in inventory.hosts(group)[:1]:
            for role in roles.split():
                templar, spec = inventory.templar(host, role), options(role)
                variables = templar.available_variables
                values = templar.template({name: variables[name] for name in spec if name in variables})
                problems[role] = ArgumentSpecValidator(spec).validate(values).error_messages

    assert {role: found for role, found in problems.items() if found} == {}
