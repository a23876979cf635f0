"""The roles accept an inventory that does not enable our inventory plugin. No DNS lookups are made."""

import functools
from pathlib import Path

import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from testkit.inventories import Inventory
from testkit.paths import ROOT

FILE = Path(__file__).with_name("inventory-without-plugin.yml")
ROLES = "vault_server vault_cluster vault_config endpoint_failover backup monitoring rolling_restart membership tls_rotation"


@functools.cache
def options(role):
    specs = yaml.safe_load((ROOT / "roles" / role / "meta/argument_specs.yml").read_text())
    return specs["argument_specs"]["main"]["options"]


def test_each_role_gets_valid_values_for_all_its_variables(tmp_path):
    inventory = Inventory(FILE, vault_node_ipv4=["192.0.2.1"], role_path=str(tmp_path))
    assert len(inventory.hosts("vault")) == 3

    problems = {}
    for role in ROLES.split():
        templar, spec = inventory.templar("vault-infn", role), options(role)
        variables = templar.available_variables
        values = templar.template({name: variables[name] for name in spec if name in variables})
        problems[role] = ArgumentSpecValidator(spec).validate(values).error_messages

    assert {role: found for role, found in problems.items() if found} == {}
