"""Runs each test on every host of the inventory groups that its file lists in GROUPS."""

import json
import os
import subprocess
import tempfile
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest
import testinfra
from testinfra.host import Host

from testkit.lab.hosts import VAULT_PASSWORD, Lab
from testkit.paths import ROOT


@cache
def inventory() -> dict[str, list[str]]:
    """Return the hosts of each group in the lab's inventory."""
    environment = os.environ | {"ANSIBLE_VAULT_PASSWORD_FILE": str(VAULT_PASSWORD)}
    command = ["ansible-inventory", "--inventory=inventories/lab", "--list", "--export"]
    listed = subprocess.check_output(command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL)
    return {name: group.get("hosts", []) for name, group in json.loads(listed).items()}


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Give each test a `hostname`. An empty group is an error, because pytest would skip its tests."""
    names = []
    for group in metafunc.module.GROUPS:
        assert inventory().get(group), f"The group {group} has no hosts. Run `make lab-full`, or the scenario `site`."
        names += inventory()[group]
    metafunc.parametrize("hostname", names)


@pytest.fixture(scope="session")
def sockets() -> Iterator[str]:
    """A directory for the shared SSH connections. The paths of `tmp_path` can be too long for a socket."""
    with tempfile.TemporaryDirectory() as directory:
        yield directory
        for socket in Path(directory).iterdir():
            subprocess.run(["ssh", "-S", socket, "-O", "exit", "lab"], capture_output=True, check=False)


@pytest.fixture
def host(lab: Lab, sockets: str, hostname: str) -> Host:
    """The host under test, as root. testinfra's backend `ansible://` cannot render the SSH options of our inventory."""
    return testinfra.get_host(
        f"ssh://root@{hostname}.lab.test",
        ssh_config=str(lab.state / "ssh/config"),
        ssh_identity_file=str(lab.state / "ssh/id_ed25519"),
        controlpath=f"{sockets}/{hostname}",
        timeout=60,
    )


@pytest.fixture
def group(request: pytest.FixtureRequest, hostname: str) -> str:
    """The group in GROUPS that the host belongs to."""
    return next(name for name in request.module.GROUPS if hostname in inventory()[name])
