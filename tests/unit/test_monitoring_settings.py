"""The preflight of the role monitoring refuses clients for which no firewall rule can be written."""

import pytest

from testkit.inventories import Inventory


def problems(clients):
    return Inventory("lab", monitoring_clients=clients).preflight_problems("vault-infn", "monitoring")


@pytest.mark.parametrize(
    "clients", [[], ["192.0.2.1", "2001:db8::1"], ["192.0.2.7/24", "2001:db8::/32"], ["192.000.002.001"]]
)
def test_addresses_and_networks_are_accepted(clients):
    assert problems(clients) == []


@pytest.mark.parametrize(
    "client",
    ["999.1.1.1", "192.0.2.0/33", "192.0.2.1:9090", "2001:db8:1", "192.0.2.010", "fe80::1%eth0", "a.example.org", 1],
)
def test_other_clients_are_refused(client):
    (problem,) = problems(["192.0.2.1", client])
    assert "must be a list of IP addresses or networks" in problem
