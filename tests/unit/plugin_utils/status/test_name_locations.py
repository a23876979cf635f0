"""Where the status says that a generic name is."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.unit.simulated_nodes import NODES, status
from tests.unit.module_utils.health.cases.nodes import name


@pytest.mark.parametrize(
    ("responses", "where"),
    [(("infn", ""), "infn"), (("infn", "ifca"), "different places"), (("", ""), "an unknown address")],
)
def test_a_silent_dns_server_is_not_a_location(responses, where):
    servers = {f"ns{number}": {"at": at, "error": "" if at else "timeout"} for number, at in enumerate(responses)}
    found = status({node: {"checker": name(servers=servers)} for node in NODES})
    assert f"vault.example is at {where} (" in screen(found)
