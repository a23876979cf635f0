"""The cluster client, without a real server. See also tests/integration/programs/test_endpoint_failover.py."""

import itertools
import json
import ssl
import stat
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import cluster as subject
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.cluster import (
    LOGIN_WAIT_MAX,
    LOGIN_WAIT_MIN,
    ClusterClient,
    commit_time,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.https import Response
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    Hold,
    Lease,
    Phase,
    SiteStatus,
    View,
)
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import Authority, Behaviour, TcpServer, in_time
from testkit.unit.failover.sites import LIFE, NAME, SECOND, SITES, Sites, auth, name_of

ALL = tuple(SITES)
LEASE = Lease("iisas", Phase.MOVING, "infn", "ifca", "infn is down", 0.0, 1795457000.0)


def token_of(cluster: ClusterClient) -> str:
    return cluster.heartbeat(View()).headers["X-Vault-Token"]


# --- login


def test_the_first_login_uses_the_stored_credentials(sites: Sites) -> None:
    cluster = sites.cluster()
    # A 403 response to this invalid token proves that the request reached the active node.
    assert token_of(cluster) == subject.DUMMY_TOKEN

    cluster.log_in(ALL)

    (request,) = sites.servers["iisas"].requests
    assert (request.method, request.path) == ("PUT", "/v1/auth/approle/login")
    assert request.json == {"role_id": "role-id-of-the-test", "secret_id": "secret-id-of-the-test"}
    assert "x-vault-token" not in request.headers
    assert (token_of(cluster), cluster.login_error) == ("s.first", "")


def test_the_next_run_uses_the_stored_token_which_only_its_user_can_read(sites: Sites) -> None:
    sites.cluster().log_in(ALL)
    file = sites.settings.state_dir / "token.json"
    assert stat.S_IMODE(file.stat().st_mode) == 0o600

    again = sites.cluster()
    again.log_in(ALL)
    assert (token_of(again), len(sites.asked("login"))) == ("s.first", 1)
    assert "s.first" not in repr(again._token)


@pytest.mark.parametrize("content", ["", "[]", "{}", '{"value": "s.x"}', '{"value": "x", "renew_at": "y"}', "\0"])
def test_an_invalid_token_file_causes_a_new_login(sites: Sites, content: str) -> None:
    (sites.settings.state_dir / "token.json").write_text(content)
    cluster = sites.cluster()
    cluster.log_in(ALL)
    assert token_of(cluster) == "s.first"


def test_a_token_is_renewed_at_half_its_life_and_not_before(sites: Sites) -> None:
    cluster = sites.cluster()
    cluster.log_in(ALL)
    sites.now += LIFE / 2 - 1
    cluster.log_in(ALL)
    assert sites.asked("renew-self") == []

    sites.now += 2
    cluster.log_in(ALL)
    cluster.log_in(ALL)
    assert (sites.asked("renew-self"), sites.asked("login")) == (["iisas"], ["iisas"])


def test_a_token_at_its_maximum_lifetime_is_replaced(sites: Sites) -> None:
    cluster = sites.cluster()
    cluster.log_in(ALL)
    sites.answers["auth/token/renew-self"] = (200, auth("s.first", LIFE / 4))
    sites.answers["auth/approle/login"] = (200, auth("s.second"))
    sites.now += LIFE / 2 + 1
    cluster.log_in(ALL)
    assert token_of(cluster) == "s.second"


def test_a_refused_login_is_reported_while_the_old_token_is_still_valid(sites: Sites) -> None:
    """Operators have time to act while the old token is valid."""
    cluster = sites.cluster()
    cluster.log_in(ALL)
    ends = sites.now + LIFE
    sites.answers["auth/token/renew-self"] = (200, lambda _: auth("s.first", ends - sites.now))
    sites.answers["auth/approle/login"] = (400, {"errors": ["invalid secret id"]})
    sites.now += LIFE / 2 + 1
    for _ in range(5):
        cluster.log_in(ALL)
        sites.now += 2
        assert "HTTP 400, invalid secret id" in cluster.login_error
        assert "egi.secrets.deploy.failover" in cluster.login_error
        assert token_of(cluster) == "s.first"

    sites.answers["auth/approle/login"] = (200, auth("s.second"))
    sites.now += LIFE / 4
    cluster.log_in(ALL)
    assert (cluster.login_error, token_of(cluster)) == ("", "s.second")


def test_the_token_is_renewed_after_a_reboot(sites: Sites) -> None:
    sites.cluster().log_in(ALL)
    sites.boot, sites.now = "another boot", 5.0
    cluster = sites.cluster()
    cluster.log_in(ALL)
    assert (len(sites.asked("renew-self")), len(sites.asked("login")), token_of(cluster)) == (1, 1, "s.first")


def test_an_expired_token_is_replaced(sites: Sites) -> None:
    sites.cluster().log_in(ALL)
    sites.answers["auth/token/renew-self"] = (403, {"errors": ["permission denied"]})
    sites.answers["auth/approle/login"] = (200, auth("s.second"))
    for boot, later in (("this boot", 2 * LIFE), ("another boot", 5.0)):
        sites.boot, sites.now = boot, sites.now + later
        cluster = sites.cluster()
        cluster.log_in(ALL)
        assert token_of(cluster) == "s.second"


def test_a_refused_token_is_replaced_at_once(sites: Sites) -> None:
    cluster = sites.cluster()
    cluster.log_in(ALL)
    sites.now += 60
    sites.answers["auth/approle/login"] = (200, auth("s.second"))
    cluster.log_in(ALL, refused=True)
    assert (token_of(cluster), sites.asked("renew-self")) == ("s.second", [])


@pytest.mark.parametrize("login", [(200, auth("s.other")), (400, {"errors": ["invalid role or secret ID"]}), (403, {})])
def test_repeated_logins_back_off(sites: Sites, login: tuple[int, Any]) -> None:
    """Each login creates a lease in the cluster, even if the token has no permissions."""
    sites.answers["auth/approle/login"] = login
    cluster = sites.cluster()
    tried = []
    for _ in range(3600):
        before = len(sites.asked("login"))
        cluster.log_in(ALL, refused=True)
        if len(sites.asked("login")) > before:
            tried.append(sites.now)
        sites.now += 1.0

    waits = [later - earlier for earlier, later in itertools.pairwise(tried)]
    assert len(tried) < 16
    assert waits == sorted(waits)
    assert (waits[0], waits[-1]) == (LOGIN_WAIT_MIN, LOGIN_WAIT_MAX)


def test_an_unavailable_cluster_causes_no_login_error_and_no_immediate_retry(
    sites: Sites,
) -> None:
    for status_code in (500, 503, 429):
        sites.answers["auth/approle/login"] = (status_code, {})
        cluster = sites.cluster()
        before = len(sites.asked("login"))
        for _ in range(14):
            cluster.log_in(ALL)
            sites.now += 1.0
        assert (cluster.login_error, len(sites.asked("login")) - before) == ("", len(ALL))


def test_an_unanswered_renewal_is_not_repeated_in_each_check(sites: Sites) -> None:
    """Otherwise each check would take three additional timeouts, and fencing would be late."""
    cluster = sites.cluster()
    cluster.log_in(ALL)
    sites.now += LIFE / 2 + 1
    sites.answers["auth/token/renew-self"] = (500, {})
    for _ in range(10):
        cluster.log_in(ALL)
        sites.now += 1.0
    assert (len(sites.asked("renew-self")), token_of(cluster)) == (len(ALL), "s.first")


@pytest.mark.parametrize(
    ("spoil", "expected"),
    [
        (lambda file: file.unlink(), "cannot be read"),
        (lambda file: file.chmod(0o640), "mode 0640"),
        (lambda file: file.chmod(0o604), "mode 0604"),
        (lambda file: file.write_text(""), "empty"),
        (lambda file: file.write_bytes(b"\xff\xfe"), "cannot be read"),
    ],
)
@pytest.mark.parametrize("file", ["role-id", "secret-id"])
def test_without_valid_credential_files_no_login_is_sent(
    sites: Sites, tmp_path: Path, file: str, spoil: Callable[[Path], None], expected: str
) -> None:
    spoil(tmp_path / file)
    cluster = sites.cluster()
    cluster.log_in(ALL)

    assert expected in cluster.login_error and str(tmp_path / file) in cluster.login_error
    assert "of-the-test" not in cluster.login_error
    assert sites.asked("login") == []


def test_with_a_full_disk_the_token_is_used_and_not_stored(sites: Sites) -> None:
    cluster = sites.cluster()
    with failover_servers.full_disk():
        cluster.log_in(ALL)
    assert token_of(cluster) == "s.first"
    assert list(sites.settings.state_dir.iterdir()) == []


# --- choice of the site


def test_the_next_site_is_used_if_one_fails(sites: Sites, certified: ssl.SSLContext) -> None:
    broken = failover_servers.responding(certified, lambda _: failover_servers.http(500, {"errors": ["no leader"]}))
    for behave in (broken, failover_servers.resetting):
        sites.servers["iisas"].behave = behave
        cluster = sites.cluster()
        cluster.log_in(ALL)
        assert token_of(cluster) == "s.first"
        (sites.settings.state_dir / "token.json").unlink()
    assert set(sites.asked("login")) >= {"infn"}
    assert "ifca" not in sites.asked("login")


def test_a_hanging_site_is_tried_only_once_for_all_names(sites: Sites, tmp_path: Path, authority: Authority) -> None:
    names = tuple(name_of(tmp_path, name, port=sites.settings.names[0].port) for name in (NAME, SECOND))
    sites.settings = replace(sites.settings, names=names)
    sites.servers["iisas"].behave = failover_servers.silent
    with in_time():
        sites.cluster().log_in(ALL)
    assert sites.asked("login") == ["infn"]
    assert sites.servers["iisas"].accepted == 1


def test_the_client_connects_with_a_name_that_has_a_valid_certificate(
    sites: Sites, tmp_path: Path, authority: Authority
) -> None:
    other = name_of(tmp_path, "other.test", port=sites.settings.names[0].port)
    sites.settings = replace(sites.settings, names=(other, *sites.settings.names))
    cluster = sites.cluster()
    cluster.log_in(ALL)
    assert (token_of(cluster), sites.asked("login")) == ("s.first", ["iisas"])


def test_a_lease_is_written_only_through_the_given_site(sites: Sites) -> None:
    path = f"operations/data/failover/lease/{NAME}"
    sites.answers[path] = (500, {})
    assert sites.cluster().write_lease(NAME, LEASE, 4, "ifca") == 0
    assert sites.asked(path) == ["ifca"]

    sites.answers[path] = (200, {"data": {"version": 5}})
    assert sites.cluster().write_lease(NAME, LEASE, 4, "ifca") == 5
    sent = sites.servers["ifca"].requests[-1].json
    assert sent["options"] == {"cas": 4}
    assert (sent["data"]["holder"], sent["data"]["phase"], sent["data"]["target"]) == ("iisas", "moving", "ifca")


@pytest.mark.parametrize(
    "response", [(400, {"errors": ["check-and-set"]}), (403, {}), (200, {}), (200, "no JSON"), (404, {})]
)
def test_a_lease_without_a_confirmed_write_is_not_taken(sites: Sites, response: tuple[int, Any]) -> None:
    sites.answers[f"operations/data/failover/lease/{NAME}"] = response
    assert sites.cluster().write_lease(NAME, LEASE, 4, "ifca") == 0


def test_a_report_is_written_through_the_first_site_that_accepts_it(sites: Sites) -> None:
    path = "operations/data/failover/views/iisas"
    view = View({NAME: {"infn": SiteStatus.UP, "ifca": SiteStatus.UNCLEAR}})
    assert sites.cluster().publish(view, ALL) is None
    assert sites.asked(path) == list(ALL)

    sites.answers[path] = (200, {"data": {"created_time": "2026-11-23T18:00:47.25Z"}})
    assert sites.cluster().publish(view, ("ifca", "infn")) == 1795456847.25
    assert json.loads(sites.servers["ifca"].requests[-1].json["data"]["names"]) == {NAME: {"infn": "up", "ifca": "doubt"}}


@pytest.mark.parametrize(
    ("created", "stamp"),
    [
        ("2026-11-23T18:00:47Z", 1795456847.0),
        ("2026-11-23T18:00:47.5Z", 1795456847.5),
        ("2026-11-23T18:00:47.123456Z", 1795456847.123456),
        ("2026-11-23T18:00:47.123456789Z", 1795456847.123456),
        ("2026-11-23T18:00:47.12345Z", 1795456847.12345),
        ("2026-11-23T19:00:47.123456789+01:00", 1795456847.123456),
        ("2026-11-23T13:00:47-05:00", 1795456847.0),
        ("", None),
        ("soon", None),
        (None, None),
        (7, None),
    ],
)
def test_commit_times_are_parsed_with_any_number_of_digits(created: Any, stamp: float | None) -> None:
    assert commit_time(Response(200, json.dumps({"data": {"created_time": created}}).encode())) == stamp


# --- content from others


def read(sites: Sites, **keys: Any) -> Any:
    """Read the shared state. `keys`: content of keys below operations/data; `holds`: the list of holds."""
    sites.answers["operations/metadata/holds"] = (200, {"data": {"keys": list(keys.pop("holds", []))}})
    for key, content in keys.items():
        path = f"operations/data/{key}"
        sites.answers[path] = content if isinstance(content, tuple) else (200, kv(content))
    return sites.cluster().read_shared([NAME], ALL)


def kv(content: Any, version: int = 3) -> dict[str, Any]:
    return {"data": {"data": content, "metadata": {"version": version, "deletion_time": ""}}}


def test_views_holds_and_leases_are_read_together(sites: Sites) -> None:
    shared = read(
        sites,
        holds=["ifca"],
        **{
            "failover/views/infn": {"names": json.dumps({NAME: {"infn": "up", "ifca": "down"}})},
            f"failover/lease/{NAME}": {**vars_of(LEASE), "phase": "moving"},
            "holds/ifca": {"until": 1795457000, "by": "alice", "why": "a new disk"},
        },
    )
    assert shared.views == {"infn": (View({NAME: {"infn": SiteStatus.UP, "ifca": SiteStatus.DOWN}}), 3), "ifca": (None, 0)}
    assert shared.holds == {"ifca": Hold(1795457000.0, "alice", "a new disk")}
    assert shared.leases == {NAME: (LEASE, 3)}


def vars_of(lease: Lease) -> dict[str, Any]:
    return {each: getattr(lease, each) for each in ("holder", "phase", "source", "target", "why", "lock", "at")}


def test_a_released_hold_is_ignored(sites: Sites) -> None:
    deleted = {"data": {"data": None, "metadata": {"version": 4, "deletion_time": "2026-11-23T18:00:47Z"}}}
    assert read(sites, holds=["ifca", "infn"], **{"holds/ifca": (404, deleted)}).holds == {}


@pytest.mark.parametrize(
    ("content", "hold"),
    [
        ({}, Hold()),
        ({"until": None, "by": None, "why": None}, Hold()),
        ({"until": "1795457000"}, Hold(1795457000.0)),  # `bao kv put` writes strings
        ({"until": "tomorrow", "by": "alice"}, Hold(0.0, "alice")),
        ({"until": {"at": 1}}, Hold()),
        ({"until": "nan"}, Hold()),
        ({"until": "inf"}, Hold()),
        ({"until": -1}, Hold()),
        ({"until": 1795457000000}, Hold()),  # milliseconds instead of seconds
        ({"until": 5, "by": "a\x1b[2J\nb", "why": ["x"]}, Hold(5.0, "a [2J b", "['x']")),
    ],
)
def test_an_incomplete_hold_lasts_until_it_is_released(sites: Sites, content: Any, hold: Hold) -> None:
    assert read(sites, holds=["ifca"], **{"holds/ifca": content}).holds == {"ifca": hold}


def test_other_keys_among_the_holds_are_ignored(sites: Sites) -> None:
    """Folders and keys of unknown sites are not read."""
    strange = ["folder/", "nobody", *(f"key{number}" for number in range(2000))]
    shared = read(sites, holds=[*strange, "ifca"], **{"holds/ifca": {}, "holds/folder/": (405, {})})
    assert shared is not None and shared.holds == {"ifca": Hold()}
    assert len(sites.asked("holds/")) == 1


@pytest.mark.parametrize("content", [{}, {"names": 7}, {"names": {NAME: 7}}, {"names": {NAME: {"infn": "sideways"}}}, []])
def test_an_invalid_report_is_read_as_none_but_keeps_its_version(sites: Sites, content: Any) -> None:
    shared = read(sites, **{"failover/views/infn": content})
    assert shared.views["infn"] == (None, 3)


@pytest.mark.parametrize("content", [{}, {"holder": "infn"}, {**vars_of(LEASE), "phase": "asleep"}, [], {"lock": "x"}])
def test_an_invalid_lease_is_read_as_none_but_keeps_its_version(sites: Sites, content: Any) -> None:
    assert read(sites, **{f"failover/lease/{NAME}": content}).leases[NAME] == (None, 3)


@pytest.mark.parametrize("status", [403, 429, 500, 503])
def test_shared_state_is_discarded_if_one_key_cannot_be_read(sites: Sites, status: int) -> None:
    assert read(sites, **{"failover/views/ifca": (status, {})}) is None


def test_an_unreadable_list_of_holds_is_not_treated_as_empty(sites: Sites) -> None:
    sites.answers["operations/metadata/holds"] = (403, {})
    assert sites.cluster().read_shared([NAME], ALL) is None


@pytest.mark.parametrize("content", ["no JSON", [], {"data": None}, {"data": {"keys": None}}, {"data": [1]}, {"data": "x"}])
def test_invalid_responses_do_not_end_the_run(sites: Sites, content: Any) -> None:
    sites.answers["operations/metadata/holds"] = (200, content)
    sites.answers["operations/data/failover/views/infn"] = (200, content)
    sites.answers[f"operations/data/failover/lease/{NAME}"] = (200, content)
    sites.answers["operations/data/failover/views/iisas"] = (200, content)
    sites.answers["auth/approle/login"] = (200, content)
    cluster = sites.cluster()
    cluster.log_in(ALL)
    cluster.read_shared([NAME], ALL)
    assert cluster.publish(View(), ALL) is None
    assert cluster.write_lease(NAME, LEASE, 0, "iisas") == 0
    assert token_of(cluster) == subject.DUMMY_TOKEN


def test_reading_takes_one_timeout_for_each_site_that_stops_responding(sites: Sites, certified: ssl.SSLContext) -> None:
    def behave(server: TcpServer, connection: Any) -> None:
        answering: Behaviour = failover_servers.responding(certified, sites.handle)
        (failover_servers.silent if server.requests else answering)(server, connection)

    for server in sites.servers.values():
        server.behave = behave
    with in_time():
        assert read(sites) is None
    # The list of holds, and then two reports and a lease in parallel.
    assert [each.accepted for each in sites.servers.values()] == [5, 5, 5]


@pytest.mark.parametrize(("status", "steps_down"), [(404, True), (403, True), (500, False), (503, False)])
def test_no_step_down_if_reading_the_takeover_record_fails(sites: Sites, status: int, steps_down: bool) -> None:
    sites.answers |= {"operations/data/takeover/standbys": (status, {"errors": []}), "sys/step-down": (200, {})}

    assert (sites.cluster().step_down(), bool(sites.asked("step-down"))) == (steps_down, steps_down)
