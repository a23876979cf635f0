"""Nodes share what is deployed on them through a real server, with the AppRole of the backups."""

from dataclasses import replace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health import local
from ansible_collections.egi.secrets.plugins.module_utils.node import deployed
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path import main, revisions
from testkit.local.users_path import started
from testkit.unit.deployments import BOTH, deploy, outdated, use_directory
from testkit.unit.simulated_nodes import FIRST, LAST, facts

pytestmark = pytest.mark.long


def test_a_node_that_was_down_raises_the_alarm_until_it_is_updated(tmp_path, monkeypatch):
    def run_job(name):
        settings = replace(node.known, members=(replace(node.known.members[0], name=name),))
        monkeypatch.setattr(main.settings, "load", lambda: settings)
        assert main.main() == 0

    def alarms():
        return [finding.check.name for finding in local.findings(facts(LAST, deployed=deployed.read()))]

    with started(tmp_path) as node:
        monkeypatch.setattr(main, "REPORT", node.file)
        monkeypatch.setattr("sys.argv", ["secrets-users-path"])
        for name, install in ((FIRST, deploy), (LAST, outdated)):
            use_directory(tmp_path / name, monkeypatch)
            install()
            run_job(name)
        assert alarms() == BOTH

        run_job(LAST)
        assert node.root.read(revisions.RECORD)["metadata"]["version"] == 2, "an unchanged entry is not written again"

        deploy(0)
        assert alarms() == []
