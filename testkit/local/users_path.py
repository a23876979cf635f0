"""The settings of the job secrets-users-path for a test server, and the status for its report."""

import json
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node_api.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Member, Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path import main
from testkit.local.configured import Configured
from testkit.local.personas import PersonaService, running
from testkit.unit.simulated_nodes import FIRST, NOW, status
from testkit.waiting import wait_for


def job_settings(configured: Configured, home: Path) -> Settings:
    """Write the credentials for the first server into `home`."""
    server, root, role = configured.cluster.servers[0], configured.client(), "auth/approle/role/backup"
    (home / "approle").mkdir()
    (home / "approle/role-id").write_text(root.read(f"{role}/role-id")["role_id"])
    (home / "approle/secret-id").write_text(root.write(f"{role}/secret-id", {})["data"]["secret_id"])
    (home / "ca.crt").write_text(server.ca_file.read_text())
    members = (Member("one", server.url, "127.0.0.1", host="one"),)
    return Settings("one", home, home, home, 1, 1, 1, 1, 1, members, directory=home)


def status_of(report):
    """Return the status of otherwise healthy nodes. Their clock is fixed, and their configuration is not compared."""
    found = status({FIRST: {"users_path": report | {"result": report["result"] | {"time": NOW}}}})
    found.not_checked.remove("the configuration")
    return found


@dataclass
class UsersPathNode:
    service: PersonaService
    known: Settings
    file: Path

    @property
    def root(self):
        return self.service.server.client()

    def check(self, interval=0):
        """Run the job, and return its result."""
        found = main.report(lambda: main.check(Api(self.known), interval), self.file)
        assert not found["error"]
        return found["result"]

    def status(self):
        return status_of(json.loads(self.file.read_text()))

    def critical(self):
        """Return the critical problems that the status derives from the last report."""
        return [finding.check.name for finding in self.status().todo if finding.check.severity == "critical"]

    def causes(self):
        return {failure["cause"]: failure["paths"] for failure in self.check()["logins"]["failures"]}

    def configure(self, **options):
        return self.service.server.run(self.service.declared, **options)

    def wait_until_active(self):
        wait_for(lambda: self.service.server.is_active(self.root), 60)

    def restart(self):
        """Clear the server's cache of provider data, as a change of the active node does."""
        self.service.server.cluster.servers[0].restart()
        self.root.write("sys/unseal", {"key": self.service.server.share})
        self.wait_until_active()


@contextmanager
def started(home, product="openbao", **variables):
    with running(home, product, **variables) as service, pytest.MonkeyPatch.context() as patch:
        patch.setenv("no_proxy", "*")
        yield UsersPathNode(service, job_settings(service.server, home), home / "report.json")
