"""A running server whose binary is gone. tests/integration/status/test_read_only_data.py tests data that it cannot write."""

import pytest

from tests.messages import Mentions
from tests.node_reports import evaluated, state


def findings(**changes):
    return [(finding.check.name, finding.what) for finding in evaluated("node", {"one": state() | changes}).findings]


@pytest.mark.parametrize(
    "versions",
    [
        {"installed": [], "current": "2.7.2", "running": "2.7.2"},
        {"installed": [], "current": "2.7.2", "running": "/root/bao"},
        {"installed": ["2.7.2"], "current": None, "running": "2.7.2"},
    ],
    ids=["deleted", "moved", "no link"],
)
def test_a_missing_binary_needs_a_deployment_and_no_restart(versions):
    found = findings(versions=versions, restart_pending=["the binary was replaced"])

    assert found == [("ServerDisabled", Mentions("Do not restart", "egi.secrets.deploy.vault"))]
