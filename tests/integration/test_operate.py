"""Tests routine operations on a real server: issuing AppRole credentials to hosts, holding sites, and stepping down."""

import shutil
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.errors import UnreachableError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.https import Connection, tls_context
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.probe import PING
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import holds
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets
from testkit.authority import Authority
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.configured import Configured, declared
from testkit.local.interrupt import interrupted
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import Cluster
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.waiting import wait_for

POLICIES = ROOT / "files/policies"
ROLE = "auth/approle/role/backup"
IDENTITY = "service_identity"
HOLD = "site_hold"


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Configured]:
    """A server that is configured as declared."""
    directory = tmp_path_factory.mktemp("service")
    cluster = Cluster(directory, ["one"], Authority(directory))
    with Configured.running(cluster, Path(shutil.copytree(POLICIES, directory / "policies"))) as service:
        service.run().succeeded()
        yield service


def ask(configured: Configured, module: str, *, role: str, check_mode: bool = False, **arguments: Any) -> Result:
    return run_plugin(
        module,
        check_mode=check_mode,
        nodes=configured.cluster.arguments,
        ca_file=str(configured.cluster.ca_file),
        jwt=arguments.pop("jwt", configured.operator_token),
        login_role=role,
        **arguments,
    )


def identities(service: Configured, held: dict[str, str], **arguments: Any) -> Result:
    return ask(service, IDENTITY, role="configurator", service="backup", held=held, complete=True, **arguments)


def hold(service: Configured, **arguments: Any) -> Result:
    return ask(service, HOLD, role="operator", **{"site": "ifca", "by": "alice", **arguments})


def accessors(service: Configured) -> set[str]:
    return set(service.client().names(f"{ROLE}/secret-id"))


def test_issuing_secret_ids_to_hosts_is_idempotent(service: Configured) -> None:
    predicted = identities(service, {"a": "", "b": ""}, check_mode=True).succeeded()
    assert (predicted["changed"], predicted["issued"], predicted["missing"]) == (True, {}, ["a", "b"])
    assert accessors(service) == set()

    result = identities(service, {"a": "", "b": ""}).succeeded()
    held = {host: each["accessor"] for host, each in result["issued"].items()}
    assert accessors(service) == set(held.values())
    login = {"role_id": result["role_id"], "secret_id": result["issued"]["a"]["secret_id"]}
    assert service.client().write("auth/approle/login", login)["auth"]["client_token"]

    again = identities(service, held).succeeded()
    assert (again["changed"], again["issued"], again["role_id"]) == (False, {}, result["role_id"])


def test_an_unused_secret_id_is_revoked(service: Configured) -> None:
    held = {"a": identities(service, {"a": ""}).succeeded()["issued"]["a"]["accessor"]}
    stray = service.client().write(f"{ROLE}/secret-id", {})["data"]

    # The secret ID of an unreachable host is unknown.
    some = ask(service, IDENTITY, role="configurator", service="backup", held=held, complete=False).succeeded()
    assert (some["changed"], stray["secret_id_accessor"] in accessors(service)) == (False, True)

    result = identities(service, held).succeeded()
    assert result["revoked"] == [stray["secret_id_accessor"]]
    assert accessors(service) == set(held.values())
    with pytest.raises(RefusedError):
        service.client().write("auth/approle/login", {"role_id": result["role_id"], "secret_id": stray["secret_id"]})


def test_an_identity_that_was_revoked_is_replaced(service: Configured) -> None:
    result = identities(service, {"a": "00000000-0000-0000-0000-000000000000"}).succeeded()

    assert result["missing"] == ["a"]
    assert accessors(service) == {result["issued"]["a"]["accessor"]}


@pytest.mark.parametrize("changes", [1, 2, 3])
def test_no_secret_id_of_an_interrupted_run_stays_valid(service: Configured, changes: int) -> None:
    identities(service, {"former": ""}).succeeded()
    assert interrupted(lambda: identities(service, {"a": "", "b": ""}), after=changes)

    issued = identities(service, {"a": "", "b": ""}).succeeded()["issued"]
    assert accessors(service) == {issued["a"]["accessor"], issued["b"]["accessor"]}


@pytest.mark.parametrize("changes", [1, 2, 3, 4, 5])
def test_the_next_restore_removes_the_temporary_login_of_an_interrupted_restore(service: Configured, changes: int) -> None:
    client = service.client()

    def restore() -> None:
        with lost_secrets.writer(client, "users/ada") as login:
            client.write("auth/approle/login", login)

    assert interrupted(restore, after=changes)
    restore()
    assert lost_secrets.NAME not in client.names("auth/approle/role") + client.names("sys/policies/acl")


def test_an_interrupted_hold_or_release_can_be_repeated(service: Configured) -> None:
    assert interrupted(lambda: hold(service, site="infn"), after=1)
    assert "infn" in hold(service, site="infn").succeeded()["holds"]
    assert interrupted(lambda: hold(service, site="infn", state="released"), after=1)
    assert "infn" not in hold(service, site="infn", state="released").succeeded()["holds"]


def test_an_unknown_service_and_a_login_without_permission_are_refused(service: Configured) -> None:
    unknown = ask(service, IDENTITY, role="configurator", service="nobody", held={"a": ""}).refused()
    assert "no AppRole nobody" in unknown
    assert "vault_config_services" in unknown
    assert "HTTP 403" in ask(service, IDENTITY, role="operator", service="backup", held={"a": ""}).refused()
    assert "OIDC_ACCESS_TOKEN" in ask(service, IDENTITY, role="configurator", jwt="", service="backup", held={}).refused()


def test_a_second_drain_sets_an_expiry_on_an_unlimited_hold(service):
    hold(service, site="infn", why="new disks").succeeded()
    result = hold(service, site="infn", duration="2h").succeeded()
    hold(service, site="infn", state="released").succeeded()

    assert (result["hold"]["until"] - result["now"], result["hold"]["why"]) == (7200, "new disks")


def test_a_hold_with_an_unreadable_end_lasts_until_it_is_released(service):
    service.client().write("operations/data/holds/ifca", {"data": {"until": "tomorrow", "by": "bob"}})

    assert hold(service, state="read").succeeded()["holds"] == {"ifca": {"until": 0, "by": "bob", "why": ""}}
    assert hold(service, state="released").succeeded()["holds"] == {}


def test_a_future_dated_hold_is_ignored_and_can_be_replaced(service):
    now = hold(service, duration="2h", by="bob").succeeded()["now"] - 365 * 86400  # the clock is corrected by a year
    new = holds.Hold(now + 60, "alice")

    assert holds.active(service.client(), now) == {}
    assert holds.place(service.client(), "ifca", new, now) == (None, new)
    hold(service, state="released").succeeded()


def test_a_hold_can_be_extended_but_not_shortened(service: Configured) -> None:
    predicted = hold(service, duration="2h", why="disks", check_mode=True).succeeded()
    assert (predicted["changed"], predicted["holds"]) == (True, {})

    held = hold(service, duration="2h", why="disks").succeeded()
    assert held["hold"] == {"until": held["hold"]["until"], "by": "alice", "why": "disks"}
    assert held["hold"]["until"] - held["now"] == 7200
    assert held["holds"] == {"ifca": held["hold"]}

    assert not hold(service, duration="1h", why="disks").succeeded()["changed"]
    longer = hold(service, duration="3h", why="disks").succeeded()
    assert longer["hold"]["until"] - longer["now"] == 10800

    refusal = hold(service, duration="1h", by="bob").refused()
    assert "already held by alice (disks)" in refusal
    assert "restore_site" in refusal
    assert hold(service, state="read").succeeded()["holds"]["ifca"] == longer["hold"]

    assert hold(service, state="released", by="bob").succeeded()["changed"]
    result = hold(service, state="released").succeeded()
    assert (result["changed"], result["hold"], result["holds"]) == (False, None, {})


def test_a_site_is_held_again_after_its_hold_was_released_or_has_expired(service: Configured) -> None:
    hold(service, duration="1s").succeeded()
    time.sleep(2.1)
    assert hold(service, state="read", site="").succeeded()["holds"] == {}
    assert hold(service, by="bob").succeeded()["hold"] == {"until": 0, "by": "bob", "why": ""}
    assert not hold(service, by="bob").succeeded()["changed"]
    hold(service, state="released").succeeded()
    assert hold(service, by="").succeeded()["hold"]["by"].startswith("jwt-")
    hold(service, state="released").succeeded()


def test_an_invalid_duration_is_refused(service: Configured) -> None:
    for text in ("2", "h", "-1h", "0s", "2 hours", "1e9h"):
        assert "is not a duration" in hold(service, duration=text).refused()


def test_a_checker_can_read_a_hold_but_not_create_one(service: Configured) -> None:
    declaration = declared(service.provider)
    declaration["policies"].append({"name": "service-checker", "file": "service-checker.hcl"})
    service.run(declaration).succeeded()
    hold(service, duration="1h").succeeded()
    token = service.client().write("auth/token/create", {"policies": ["service-checker"]})["auth"]["client_token"]
    checker = service.client(token)

    assert (checker.read("operations/data/holds/ifca") or {})["data"]["by"] == "alice"
    for method in ("POST", "DELETE"):
        with pytest.raises(RefusedError):
            checker.request(method, "operations/data/holds/ifca", {"data": {}} if method == "POST" else None)
    hold(service, state="released").succeeded()


@pytest.mark.slow
def test_leadership_is_handed_over(ceremony: Ceremony) -> None:
    ceremony.stand_up()
    options: dict[str, Any] = {
        "nodes": ceremony.cluster.arguments,
        "ca_file": str(ceremony.cluster.ca_file),
        "token": ceremony.root_token().reveal(),
    }
    before = run_plugin("step_down", node="n2", **options).succeeded()
    assert (before["changed"], before["leader"], before["attempts"]) == (False, "n1", 0)
    assert run_plugin("step_down", node="n1", check_mode=True, **options).succeeded()["leader"] == "n1"

    result = run_plugin("step_down", node="n1", **options).succeeded()
    assert result["changed"]
    assert result["leader"] in {"n2", "n3"}
    assert not run_plugin("step_down", node="n1", **options).succeeded()["changed"]


@pytest.mark.slow
def test_a_standby_cannot_answer_the_checkers_ping_by_itself(ceremony: Ceremony) -> None:
    ceremony.stand_up()
    standby = ceremony.cluster["n2"]

    def is_answered() -> bool:
        connection = Connection("127.0.0.1", standby.port, standby.fqdn, tls_context(str(standby.ca_file)), 10)
        with suppress(UnreachableError):
            return connection.request(PING.method, PING.path, PING.headers).status in (403, 404, 405)
        return False

    wait_for(is_answered, 60)
    ceremony.cluster["n3"].kill()
    ceremony.cluster["n1"].kill()
    assert not is_answered()


def test_controller_older_than_the_deployed_release_cannot_take_the_lock(service):
    root, path = service.client(), "operations/data/ledger/version"
    own = root.read(path)["data"]
    root.write(path, {"data": {"version": "99.0.0"}})
    try:
        message = ask(service, "run_lock", role="operator", required=False).refused()
    finally:
        root.write(path, {"data": own})
    assert message == Mentions("99.0.0 has deployed", f"controller has {own['version']}")
