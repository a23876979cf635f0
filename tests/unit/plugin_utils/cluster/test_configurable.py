"""When the role vault_config configures the cluster."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import configurable

UNSEALED = {"server": {"health": {"sealed": False}, "leader": {"is_self": False}}}
ACTIVE = {"server": {"health": {"sealed": False}, "leader": {"is_self": True}}}
SEALED = {"server": {"health": {"sealed": True}}}
DOWN = {"server": {"health": None, "leader": None}}


@pytest.mark.parametrize("others", [[], [{"skipped": True}], [DOWN], [SEALED]])
def test_a_node_that_is_absent_skipped_down_or_sealed_does_not_count_for_the_majority(others):
    assert configurable.serves_requests([ACTIVE, *others], 3)
    assert configurable.serves_requests([UNSEALED, UNSEALED, *others], 3)
    assert not configurable.serves_requests([UNSEALED, *others], 3)
