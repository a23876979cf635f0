"""The settings of the job secrets-users-path for a test server, and the status for its report."""

from pathlib import Path

from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Member, Settings
from tests.integration.configured import Configured
from tests.unit.module_utils.health.service import FIRST, NOW, status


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
