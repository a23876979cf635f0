"""Firewall rules of network cuts, which must not block the controller."""

from typing import get_args

import pytest

from testkit.lab.faults import SITES, Direction, of_sites, ruleset

CONTROLLER = "192.0.2.1"
PEERS = ("192.0.2.11", "192.0.2.12")


@pytest.mark.parametrize("direction", get_args(Direction))
def test_a_full_network_partition_exempts_the_controller(direction: Direction) -> None:
    rules = ruleset("fault_1", direction, None, CONTROLLER)
    assert rules.count(" drop") == rules.count(f"!= {CONTROLLER} drop") == (2 if direction == "both" else 1)


def test_a_partial_network_partition_blocks_only_the_given_hosts() -> None:
    rules = ruleset("fault_1", "both", PEERS, CONTROLLER)
    assert "ip saddr { 192.0.2.11, 192.0.2.12 } drop" in rules
    assert "ip daddr { 192.0.2.11, 192.0.2.12 } drop" in rules
    assert rules.count(" drop") == 2


def test_a_one_way_partition_does_not_block_the_opposite_direction() -> None:
    assert "egress" not in ruleset("fault_1", "in", PEERS, CONTROLLER)
    assert "ingress" not in ruleset("fault_1", "out", PEERS, CONTROLLER)


def test_each_host_is_at_one_site() -> None:
    assert len(of_sites()) == sum(len(hosts) for hosts in SITES.values())
