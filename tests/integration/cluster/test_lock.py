"""Tests the playbook lock on a real server: concurrent runs, a killed run, an expired lock, and a missing login."""

import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.action import clocks, host_report
from ansible_collections.egi.secrets.plugins.module_utils.errors import LockedError
from ansible_collections.egi.secrets.plugins.module_utils.node.version import VERSION
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.checkout_check import CheckoutCheck
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import lock as locks
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.lock_owner import Process
from testkit.authority import Authority
from testkit.local.configured import OPERATOR, Configured
from testkit.local.plugins import Result, run_plugin, start_python
from testkit.local.servers import Cluster
from testkit.paths import ROOT
from testkit.waiting import wait_for

POLICIES = ROOT / "files/policies"
# This process takes the place of another ansible-playbook, which forks a worker for each task.
OTHER = """
import json, os, sys
from testkit.local.plugins import run_plugin
for line in sys.stdin:
    if not os.fork():
        print(json.dumps(run_plugin("run_lock", **json.loads(line)).values), flush=True)
        os._exit(0)
    os.wait()
"""


class Run:
    """Another run on this controller."""

    def __init__(self) -> None:
        self.process = start_python(OTHER)

    def lock(self, arguments: dict[str, Any]) -> dict[str, Any]:
        assert self.process.stdin is not None
        assert self.process.stdout is not None
        self.process.stdin.write(json.dumps(arguments) + "\n")
        self.process.stdin.flush()
        return json.loads(self.process.stdout.readline())  # type: ignore[no-any-return]

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Configured]:
    """A server that is configured as declared."""
    directory = tmp_path_factory.mktemp("service")
    cluster = Cluster(directory, ["one"], Authority(directory))
    with Configured.running(cluster, Path(shutil.copytree(POLICIES, directory / "policies"))) as service:
        service.run().succeeded()
        yield service


@pytest.fixture
def other(service: Configured) -> Iterator[Run]:
    run = Run()
    yield run
    run.kill()
    lock(service).succeeded()
    lock(service, state="released").succeeded()


def lock_options(service: Configured, **arguments: Any) -> dict[str, Any]:
    return {
        "nodes": service.cluster.arguments,
        "ca_file": str(service.cluster.ca_file),
        "jwt": service.operator_token,
        "people": {OPERATOR: "alice"},
        **arguments,
    }


def lock(service: Configured, *, check_mode: bool = False, **arguments: Any) -> Result:
    return run_plugin("run_lock", check_mode=check_mode, **lock_options(service, **arguments))


def test_a_second_run_is_refused_and_the_first_continues(service: Configured, other: Run) -> None:
    assert other.lock(lock_options(service))["held"]

    message = lock(service).refused()
    assert "alice has held the lock since" in message
    assert f"process {other.process.pid} " in message
    assert "Nothing was changed" in message
    assert "alice has held" in lock(service, required=False).refused()
    assert "alice has held" in lock(service, check_mode=True).refused()
    assert not lock(service, state="released").succeeded()["changed"]

    again = other.lock(lock_options(service))
    assert (again["held"], again["messages"]) == (True, [])
    assert not other.lock(lock_options(service, state="released"))["held"]
    assert lock(service).succeeded()["messages"] == []


@pytest.mark.usefixtures("other")  # releases the lock
def test_the_lock_is_returned_after_any_error_in_the_check_of_the_checkout(
    service: Configured, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(CheckoutCheck, "run", lambda *_: 1 / 0)

    result = lock(service, checkout="recorded")

    assert ("ZeroDivisionError" in result.refused(), result.values["held"]) == (True, True)


def test_a_killed_runs_lock_is_taken_over_at_once_on_its_controller(service: Configured, other: Run) -> None:
    other.lock(lock_options(service))
    other.kill()

    (message,) = lock(service).succeeded()["messages"]
    assert f"process {other.process.pid} on this controller has ended" in message


def test_an_expired_lock_is_taken_over_and_its_run_stops(service: Configured, other: Run) -> None:
    kept = other.lock(lock_options(service, lease=1))["version"]
    time.sleep(2.1)

    (message,) = lock(service).succeeded()["messages"]
    assert "because it expired" in message
    lost = other.lock(lock_options(service, kept=kept))
    assert lost["failed"]
    assert "did not renew it in time" in lost["msg"]


def test_a_lock_that_cannot_be_renewed_is_released(service: Configured, other: Run) -> None:
    kept = other.lock(lock_options(service))["version"]
    failed = other.lock(lock_options(service, kept=kept, jwt=service.provider.token("other@egi.eu")))
    assert "cannot be renewed, so this run stops before its next change" in failed["msg"]
    assert (failed["held"], failed["version"]) == (True, kept)
    other.lock(lock_options(service, state="released"))
    assert lock(service).succeeded()["messages"] == []


def long_operation(service: Configured, taken: Result, until: Callable[[], bool], **arguments: Any) -> Result:
    """Run an operation that lasts until a condition holds, in a run that has taken the lock."""

    def operate(*_: object) -> dict[str, Any]:
        wait_for(until, 60)
        return {}

    options = {"ca_file": str(service.cluster.ca_file), "jwt": service.operator_token, **arguments}
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(clocks.ActionModule, "operate", operate)
        return run_plugin("clocks", task_vars={"vault_cluster_lock": taken.values}, **options).succeeded()


def has_printed(text: str, times: int = 1) -> bool:
    """Return whether the operation that is running has printed a text. `run_plugin` redirects the output."""
    return bool(sys.stdout.getvalue().count(text) >= times)  # type: ignore[union-attr]


@pytest.mark.usefixtures("other")
def test_a_long_operation_renews_the_lock(service: Configured) -> None:
    server, taken = service.client(), lock(service, lease=2).succeeded()
    first = locks.read(server).lease
    assert first

    def outlasts_the_first_lease() -> bool:
        lease = locks.read(server).lease
        assert lease
        assert (lease.run, lease.label) == (first.run, first.label)
        return lease.until > first.until + 2

    long_operation(service, taken, outlasts_the_first_lease)

    assert lock(service, kept=taken["version"]).succeeded()["messages"] == []


@pytest.mark.parametrize("released", [False, True])
def test_a_long_operation_does_not_take_back_a_lock_that_it_has_lost(
    service: Configured, other: Run, released: bool
) -> None:
    taken = lock(service, lease=2).succeeded()
    lease = locks.read(service.client()).lease
    assert lease
    assert other.lock(lock_options(service, take_over=lease.label))["held"]
    if released:
        other.lock(lock_options(service, state="released"))
    before = locks.read(service.client())

    long_operation(service, taken, lambda: has_printed("Another run has taken this run's lock"))

    assert locks.read(service.client()) == before
    assert "This run lost the lock" in lock(service, kept=taken["version"]).refused()


@pytest.mark.usefixtures("other")
def test_a_failed_renewal_is_repeated_and_does_not_stop_the_operation(service: Configured) -> None:
    taken, refused = lock(service, lease=2).succeeded(), service.provider.token("other@egi.eu")

    result = long_operation(service, taken, lambda: has_printed("could not be renewed", times=2), jwt=refused)

    assert refused not in result.output


@pytest.mark.long
def test_an_operation_in_a_playbook_renews_the_lock_that_the_role_has_taken(service: Configured, tmp_path: Path) -> None:
    node = service.cluster.servers[0].node
    host = {"vault_node_id": node.name, "vault_api_address": node.url, "vault_connect_address": node.connect_address}
    host |= {"vault_cluster_ca_file": str(service.cluster.ca_file), "vault_product": "openbao"}
    role = {"name": "egi.secrets.vault_cluster", "rolespec_validate": False}
    tasks = [
        {"include_role": role | {"tasks_from": "lock"}, "vars": {"vault_cluster_lock_lease": 2}},
        {"egi.secrets.wait_until_healthy": {"voter_timeout": 8}, "failed_when": False},  # one node is never enough
        {"include_role": role | {"tasks_from": "unlock"}},
    ]
    (tmp_path / "hosts.yml").write_text(json.dumps({"vault": {"hosts": {"one": host}}}))
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": tasks}]))
    environment = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "VAULT_TOKEN": ""}
    before = locks.read(service.client()).version

    subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts.yml", "play.yml"],
        env=os.environ | environment | {"OIDC_ACCESS_TOKEN": service.operator_token},
        cwd=tmp_path, stdin=subprocess.DEVNULL, check=True,
    )  # fmt: skip

    after = locks.read(service.client())
    assert after.lease is None
    assert after.version > before + 2, "the lock was only taken and released"


def test_only_one_of_two_simultaneous_runs_gets_the_lock(service: Configured, monkeypatch: pytest.MonkeyPatch) -> None:
    """Bob takes the lock after alice has read that it is free."""
    server, read = service.client(), locks.read

    def take(operator: str) -> bool:
        run = locks.Run(operator, "site.yml", Process("desk", operator, operator, 1, 1))
        return locks.take(server, run, int(time.time()), lease=2, ended=lambda _: False).version > 0

    def read_and_wait(_: Server) -> locks.StoredLock:
        found = read(server)
        monkeypatch.setattr(locks, "read", read)
        assert take("bob")
        return found

    monkeypatch.setattr(locks, "read", read_and_wait)
    with pytest.raises(LockedError, match="bob has held the lock"):
        take("alice")
    time.sleep(2.1)  # until it expires


def test_unreadable_lock_is_reported_and_counts_as_held_even_if_locking_is_optional(service: Configured) -> None:
    version = service.client().write(locks.PATH, {"data": {"holder": "a later release"}})["data"]["version"]

    assert f"-e take_over=version-{version}" in lock(service, state="read").succeeded()["messages"][0]
    assert "counts as held" in lock(service, required=False).refused()

    assert lock(service, take_over=f"version-{version}").succeeded()["held"]
    lock(service, state="released").succeeded()
    assert lock(service, state="read").succeeded()["messages"] == [""]


def test_a_missing_or_refused_login_fails_only_if_the_lock_is_required(service: Configured) -> None:
    assert "OIDC_ACCESS_TOKEN" in lock(service, jwt="").refused()
    (message,) = lock(service, jwt="", required=False).succeeded()["messages"]
    assert "This run works without a lock" in message
    other_user = service.provider.token("other@egi.eu")
    assert "was refused" in lock(service, jwt=other_user).refused()
    assert not lock(service, jwt=other_user, required=False).succeeded()["held"]
    (message,) = lock(service, state="released", jwt="").succeeded()["messages"]
    assert "It expires after" in message


def test_the_status_reads_the_lock_and_the_release_that_has_configured_the_service(service: Configured, other: Run) -> None:
    other.lock(lock_options(service))
    node = service.cluster.servers[0].node
    login = Login(jwt=service.operator_token)

    found = host_report._query_api(login, node.name, node.url, node.connect_address, str(service.cluster.ca_file))

    assert "alice has held the lock" in found["lock"]["messages"][0]
    assert found["configured_by"] == VERSION


def test_invalid_token_gets_advice_to_unset_it(service: Configured) -> None:
    assert "unset VAULT_TOKEN" in lock(service, token="not-a-valid-token").refused()


def test_without_an_active_node_recovery_works_without_the_lock(service: Configured) -> None:
    nowhere = [{**service.cluster.arguments[0], "url": "https://one.bao.test:1"}]
    message = lock(service, nodes=nowhere).refused()
    assert "operate.unseal" in message
    assert "Check DNS" in message
    assert "VAULT_TOKEN" not in message
    assert not lock(service, nodes=nowhere, required=False).succeeded()["held"]


def test_the_lock_leaves_no_token_behind_and_check_mode_writes_nothing(service: Configured) -> None:
    before = service.client().read("operations/metadata/lock/run")
    assert not lock(service, check_mode=True).succeeded()["held"]
    assert service.client().read("operations/metadata/lock/run") == before
    lock(service).succeeded()
    lock(service, state="released").succeeded()
    tokens = service.client().names("auth/token/accessors")
    names = [
        service.client().write("auth/token/lookup-accessor", {"accessor": token})["data"]["display_name"] for token in tokens
    ]
    assert [name for name in names if name.startswith("jwt")] == []


@pytest.mark.long
def test_missing_auth_method_is_not_reported_as_a_bad_token(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, ["one"], Authority(tmp_path))
    with Configured.running(cluster, POLICIES) as new:
        assert lock(new, required=False).succeeded()["messages"] == []
        assert "auth method auth/jwt does not exist" in lock(new).refused()

        new.run().succeeded()
        new.log_in("operator")
        for entity in new.client().names("identity/entity/id"):
            new.client().write(f"identity/entity/id/{entity}", {"disabled": True})
        assert "was refused" in lock(new, required=False).succeeded()["messages"][0]
