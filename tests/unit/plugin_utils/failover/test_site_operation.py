"""Which generic names an action waits for."""

from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.site_operation import SiteOperation

DECLARED, GIVEN = [{"name": "declared.test"}], [{"name": "given.test"}]
INVENTORY = {"endpoint_failover_names": DECLARED, "endpoint_failover_dyndns_url": "https://dyndns.test"}


class Task(SiteOperation):
    def __init__(self, variables):
        self.variables = variables | {
            "groups": {"vault": ["a"]},
            "hostvars": {"a": {"site_name": "a", "vault_node_id": "a"}},
        }
        self._templar = SimpleNamespace(template=lambda value: value)

    def operate(self, options):
        raise NotImplementedError


@pytest.mark.parametrize(
    ("variables", "given", "expected"),
    [
        (INVENTORY, None, DECLARED),
        (INVENTORY, [], []),
        ({"endpoint_failover_names": DECLARED}, None, []),
        ({}, None, []),
        ({}, GIVEN, GIVEN),
    ],
)
def test_the_names_of_the_inventory_need_a_dyndns_service_and_those_of_a_task_do_not(variables, given, expected):
    options = SimpleNamespace(site="a", members=None, generic_names=given, dns_servers=[], checker_settings={})

    assert Task(variables).layout(options).generic_names == expected
