"""A node stays sealed if its clock is far ahead of the other clocks."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.clock_guard import objection

NOW = 1_800_000_000


@pytest.mark.parametrize(
    ("ahead", "others", "sealed"),
    [
        (3601, [NOW, NOW], True),
        (3601, [NOW, 0], True),
        (3600, [NOW, NOW], False),
        (0, [NOW, NOW - 86400], False),
        (-86400, [NOW, NOW], False),
        (86400, [0, 0], False),
        (86400, [], False),
    ],
)
def test_a_node_stays_sealed_only_if_it_is_an_hour_ahead_of_all_known_clocks(ahead, others, sealed):
    assert bool(objection(NOW + ahead, dict(zip("bc", others, strict=False)))) == sealed
