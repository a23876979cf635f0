"""A running server whose binary is gone. tests/integration/status/test_read_only_data.py tests data that it cannot write."""

import pytest

from testkit.messages import Mentions
from testkit.unit.node_reports import node_findings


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
    found = node_findings(versions=versions, restart_pending=["the binary was replaced"])

    assert found == [("ServerDisabled", Mentions("Do not restart", "egi.secrets.deploy.vault"))]
