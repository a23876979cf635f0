"""Run upgrade_cluster.yml in the lab, and see what the nodes run."""

import hashlib
import json
import os
import re
from pathlib import Path

from testkit.lab.hosts import Lab, Run
from testkit.server_versions import LAB_VERSION

OLD, NEW = "2.7.1", LAB_VERSION
PLAYBOOK = "operate/upgrade_cluster.yml"
CHANGE_OF_CONFIGURATION = "vault_server_log_level=debug"  # needs a restart


def try_upgrade(lab: Lab, jwt: str, *arguments: str, operators: tuple[str, ...] = ("alice", "bob")) -> Run:
    """Run the playbook with the keyrings of some operators. It may fail."""
    homes = lab.with_keyrings(operators)
    return lab.run(PLAYBOOK, "-e", homes, *arguments, jwt=jwt)


def upgrade(lab: Lab, jwt: str, *arguments: str) -> Run:
    """Run the playbook, which must succeed."""
    run = try_upgrade(lab, jwt, *arguments)
    assert run.returncode == 0, run.output[-6000:]
    return run


def refusal(lab: Lab, jwt: str, *arguments: str) -> str:
    """Run the playbook, which must fail, and return its output."""
    run = try_upgrade(lab, jwt, *arguments)
    assert run.returncode != 0, run.output[-3000:]
    return run.text


def restart_order(run: Run) -> list[str]:
    """Return the nodes that were restarted, in order."""
    return re.findall(r"Restart the server, which seals it\] \*+\n(?:changed: \[([\w-]+)\])", run.output)


def versions(lab: Lab) -> list[str]:
    """Return the version that each node runs."""
    return [str(lab.api(node, "GET", "sys/seal-status").body.get("version")) for node in lab.nodes]


def assert_lab_release(lab: Lab) -> None:
    """Assert that each node runs the lab's release, and the binary in LAB_BINARY if that is set."""
    assert versions(lab) == [LAB_VERSION] * len(lab.nodes)
    if binary := os.environ.get("LAB_BINARY"):
        with Path(binary).open("rb") as file:
            expected = hashlib.file_digest(file, "sha256").hexdigest()
        assert {line.split()[0] for line in checksums(lab, "/opt/openbao/current/bao")} == {expected}


def sealed_nodes(lab: Lab) -> list[str]:
    """Return the nodes that are sealed."""
    return [node for node in lab.nodes if lab.api(node, "GET", "sys/seal-status").body.get("sealed")]


def server_pids(lab: Lab) -> dict[str, str]:
    """Return the process id of the server on each node."""
    return {node: lab.ssh(node, "systemctl show --property MainPID --value openbao").strip() for node in lab.nodes}


def checksums(lab: Lab, path: str) -> list[str]:
    """Return the sha256 of a file on each node."""
    return [lab.ssh(node, f"sha256sum {path}") for node in lab.nodes]


def held_sites(lab: Lab) -> list[str]:
    """Return the sites that are held."""
    report = json.loads(lab.ssh("vault-infn", "runuser -u endpoint-failover -- endpoint-failover status --json"))
    return [name for name, site in report["sites"].items() if site["hold"]]


def log_level(lab: Lab, node: str = "vault-infn") -> str:
    """Return the line of a node's configuration that has the log level."""
    return lab.ssh(node, "grep log_level /etc/openbao/openbao.hcl")
