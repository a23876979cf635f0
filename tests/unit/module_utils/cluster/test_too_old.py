"""Which hosts prevent an upgrade to this release."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.cluster.oldest_upgrade import too_old
from ansible_collections.egi.secrets.plugins.module_utils.node.version import VERSION


@pytest.mark.parametrize(
    ("deployed", "expected"),
    [
        ({"one": "1.6.9", "two": "1.7.0", "three": "1.0.0"}, ["one (1.6.9)", "three (1.0.0)"]),
        ({"one": "1.7.0", "two": "1.10.0"}, []),
        ({"one": "", "two": "1.6.0"}, ["two (1.6.0)"]),
        ({"one": "1.6.0", "two": VERSION}, []),
    ],
    ids=["old", "supported", "new or unreadable host", "a host that has missed upgrades"],
)
def test_hosts_of_a_release_before_the_oldest_prevent_the_upgrade(deployed, expected):
    assert too_old(deployed) == expected
