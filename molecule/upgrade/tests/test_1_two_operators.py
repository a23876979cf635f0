"""Two operators at the same time: the second run says who holds the lock, and changes nothing."""

import re
import signal
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, kill_tree

UPGRADE = "operate/upgrade_cluster.yml"
OLD = ("-e", "vault_version=2.7.1")  # test_5_upgrade.py changes to the next version
pytestmark = [pytest.mark.long, pytest.mark.usefixtures("with_checkers")]
DRAIN = ("operate/drain_site.yml", "-e", "site=iisas", "-e", "why='a test'")
LOCK = "operations/data/lock/run"


@pytest.fixture
def alice(lab: Lab) -> str:
    return Checkin(lab).token("alice")


@pytest.fixture
def bob(lab: Lab) -> str:
    return Checkin(lab).token("bob")


@pytest.fixture(autouse=True)
def free_lock(lab: Lab, alice: str) -> Iterator[None]:
    assert holder(lab, alice) == ""
    yield
    left = holder(lab, alice)
    if left:  # otherwise all later tests fail as well
        change_lock(lab, alice, lambda _: {})
    assert left == ""


def holder(lab: Lab, jwt: str) -> str:
    """Return the operator who holds the lock; empty if nobody does."""
    node = lab.active()
    login = lab.api(node, "POST", "auth/jwt/login", {"jwt": jwt, "role": "operator"}).body["auth"]
    response = lab.api(node, "GET", LOCK, token=login["client_token"])
    lab.api(node, "POST", "auth/token/revoke-self", token=login["client_token"])
    if response.status == 404:
        return ""
    assert response.status == 200, response
    return str(response.body["data"]["data"].get("run", {}).get("operator", ""))


def start_upgrade(lab: Lab, jwt: str) -> subprocess.Popen[str]:
    """Start an upgrade, and return when it takes the snapshot."""
    # Another log level, so that a restart is needed.
    level = "info" if "debug" in lab.ssh("vault-infn", "grep log_level /etc/openbao/openbao.hcl") else "debug"
    process = lab.start(UPGRADE, "-e", lab.with_keyrings(), *OLD, "-e", f"vault_server_log_level={level}", jwt=jwt)
    assert process.stdout
    for line in process.stdout:
        if line.startswith("TASK [") and "Take a snapshot and test it" in line:
            return process
    raise AssertionError(f"The upgrade ended with {process.wait()} before it took a snapshot.")


def test_a_concurrent_run_is_refused_and_takes_over_the_lock_on_request(lab: Lab, alice: str, bob: str) -> None:
    upgrade = start_upgrade(lab, alice)
    upgrade.send_signal(signal.SIGSTOP)  # so it cannot end before the others are refused
    try:
        runs = [lab.run(*each, *OLD, operator="bob", jwt=bob) for each in (DRAIN, ("deploy/config.yml",), (UPGRADE,))]
    finally:
        kill_tree(upgrade.pid)
        upgrade.communicate()
    for run in runs:
        assert run.returncode != 0, run.output[-3000:]
        assert "Another run is changing the service: alice has held the lock since" in run.text
        assert f"with egi.secrets.operate.upgrade_cluster, process {upgrade.pid} of" in run.text
        assert run.recap("changed") == 0
    assert holder(lab, alice) == "alice"

    elsewhere(lab, alice)
    refused = lab.run(*DRAIN, *OLD, operator="bob", jwt=bob)
    assert refused.returncode != 0, refused.output[-3000:]
    (label,) = set(re.findall(r"-e take_over=([0-9a-f]{8})", refused.text))

    run = lab.play(UPGRADE, "-e", lab.with_keyrings(), *OLD, "-e", f"take_over={label}", operator="bob", jwt=bob)
    assert "you requested it with -e take_over" in run.text


def elsewhere(lab: Lab, jwt: str) -> None:
    """Change the lock as if its holder ran on another controller."""

    def moved(content: dict[str, Any]) -> dict[str, Any]:
        content["run"]["process"] |= {"host": "elsewhere", "boot": "of another host"}
        return content

    change_lock(lab, jwt, moved)


def change_lock(lab: Lab, jwt: str, change: Callable[[dict[str, Any]], dict[str, Any]]) -> None:
    """Apply a function to the content of the lock."""
    node = lab.active()
    token = lab.api(node, "POST", "auth/jwt/login", {"jwt": jwt, "role": "operator"}).body["auth"]["client_token"]
    content = lab.api(node, "GET", LOCK, token=token).body["data"]["data"]
    assert lab.api(node, "POST", LOCK, {"data": change(content)}, token=token).status == 200
    lab.api(node, "POST", "auth/token/revoke-self", token=token)
