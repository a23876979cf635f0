"""The job secrets-users-path, which checks that users can log in and reach their secrets.

The server has the lab's configuration.
"""

import json
import os
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from io import BytesIO
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import shapes
from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.common.own_server import SOURCE
from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.node_api import cluster
from ansible_collections.egi.secrets.plugins.module_utils.node_api.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path import logins, main, provider
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path.records import EXPECTED, RESULT, Expected
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import succession
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import postponed
from testkit.authority import Authority
from testkit.local.monitoring import mtail_counters
from testkit.local.personas import CALLBACK
from testkit.local.users_path import started
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.tls_services import context_of
from testkit.waiting import wait_for

pytestmark = pytest.mark.long

DISCOVERY, SECRET = "/.well-known/openid-configuration", "secrets/users/ada@egi.eu/db"
SAMPLE = ROOT / "tests/samples/74e14aeb/users-path"
as_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can close the connection of another process")


@pytest.fixture(scope="module")
def shared_node(tmp_path_factory):
    with started(tmp_path_factory.mktemp("path")) as node:
        yield node


@pytest.fixture
def node(shared_node):
    shared_node.root.delete(RESULT)
    yield shared_node
    shared_node.service.checkin.refusals.clear()
    shared_node.service.checkin.unregistered.clear()


def test_a_new_installation_is_healthy_and_the_check_can_read_no_secret(node):
    node.root.write(SECRET, {"password": "1"})
    found = node.check()

    assert (found["lost_mounts"], found["missing_policies"]) == ({}, [])
    assert (found["logins"]["failures"], found["logins"]["not_checked"]) == ([], [])
    for forbidden in (lambda api: api.read(SECRET), lambda api: api.store(EXPECTED, {})):
        with pytest.raises(BackupError, match="403"):
            forbidden(Api(node.known))


def test_report_and_result_of_an_earlier_version_are_readable(node, monkeypatch):
    node.file.write_text((SAMPLE / "report.json").read_text())
    assert node.critical() == ["LoginMethodFails"]

    node.file.unlink()
    node.root.write(RESULT, {"data": json.loads((SAMPLE / "operations.json").read_text())[RESULT]})
    monkeypatch.setattr(Api, "active_since", lambda _: None)
    node.check()
    assert node.critical() == ["LoginMethodFails"]


def test_check_resumes_from_records_of_an_earlier_version(node, request):
    own, records = node.root.read(EXPECTED)["data"], json.loads((SAMPLE / "operations.json").read_text())
    request.addfinalizer(lambda: node.root.write(EXPECTED, {"data": own}))
    expected, here = json.loads(records[EXPECTED]["record"]), json.loads(own["record"])["logins"]
    # The stored sample refers to servers that no longer exist, so point its logins at this test's servers.
    for login, current in zip(expected["logins"], here, strict=True):
        login.update({key: current[key] for key in ("issuer", "ca", "redirect_uri")})
    for path, data in (records | {EXPECTED: {"record": json.dumps(expected)}}).items():
        node.root.write(path, {"data": data})

    found = node.check()

    assert (found["missing_policies"], found["logins"]["failures"], found["logins"]["not_checked"]) == ([], [], [])
    assert (list(found["lost_mounts"]), found["intact"]) == (["secrets"], 1798748668.1845536), "this mount is another one"


def test_oidc_registration_state_of_an_earlier_version_is_readable(node):
    sample = ROOT / "tests/samples/031ad4f7/users-path"
    records = json.loads((sample / "operations.json").read_text())
    node.file.write_text((sample / "report.json").read_text())
    assert [finding.check.name for finding in node.status().todo] == ["LoginMethodFails", "RedirectUriNotRegistered"]
    assert CALLBACK in shapes.parse(Expected, json.loads(records[EXPECTED]["record"]))["logins"][1]["web_uris"]

    node.root.write(RESULT, {"data": records[RESULT]})
    node.service.checkin.refusals["/device"] = {"error": "invalid_grant"}
    assert node.causes() == {"device_grant": ["vo"]}, "the sample records that device logins have worked"


def test_the_provider_is_probed_once_in_an_interval_and_only_by_the_active_node(node, monkeypatch):
    devices = node.service.checkin.devices
    devices.clear()
    node.check(300)
    node.file.unlink()  # as on another node that becomes active
    last = node.check(300)
    monkeypatch.setattr(Api, "active_since", lambda _: None)

    assert (node.check(0), len(devices)) == (last, 1)


def test_a_login_failure_is_confirmed_by_the_next_run_and_cleared_by_a_success(node):
    node.service.checkin.refusals["/certs"] = {"error": "down"}
    assert [node.check(300)["logins"]["failed"] for _ in range(3)] == [1, 2, 2]
    assert node.critical() == ["LoginMethodFails"]
    node.service.checkin.refusals.clear()
    assert node.check()["logins"]["failed"] == 0
    assert node.critical() == []


def test_a_provider_outage_is_reported_once_and_the_server_caches_no_failure(node):
    node.restart()
    with node.service.checkin.away():
        assert node.causes() == {"unreachable": ["jwt", "oidc", "vo"]}
        refusal = node.configure(jwt=node.service.server.operator_token).refused()
    assert "logins-fail.md" in refusal
    assert "Set OIDC_ACCESS_TOKEN" not in refusal
    assert node.causes() == {}


def test_a_failed_discovery_that_the_server_has_cached_is_found_and_the_runbook_clears_it(node):
    node.restart()
    with node.service.checkin.away(), pytest.raises(RefusedError):
        node.service.device("ada@egi.eu", "personal", [])
    assert node.causes() == {"cached": ["vo"]}

    before = Api(node.known).active_since()
    node.service.server.client(node.service.login("alice", "operator")).write("sys/step-down", {})
    wait_for(lambda: Api(node.known).active_since() not in (None, before), 60)
    assert node.causes() == {}


def test_an_untrusted_certificate_is_named(node, tmp_path, monkeypatch):
    other = context_of(Authority(tmp_path, "other CA"), "localhost")
    monkeypatch.setattr(node.service.checkin.tls, "sni_callback", lambda link, *_: setattr(link, "context", other))
    assert node.causes() == {"untrusted": ["jwt", "oidc", "vo"]}


def test_a_wrong_client_secret_is_named_and_not_stored(node, monkeypatch):
    monkeypatch.setattr(node.service.checkin, "client_secret", "another")
    assert node.causes() == {"secret": ["vo"]}
    assert "horse" not in node.file.read_text()


def test_missing_device_grant_is_an_alarm_only_after_device_logins_have_worked(node):
    refusals = node.service.checkin.refusals
    refusal = refusals["/device"] = {"error": "unauthorized_client", "error_description": "No Device Authorization Grant"}
    assert (node.causes(), node.status().not_checked) == ({}, ["the client secret"])
    assert any("`fedcloud secret login`) do not work" in note for note in node.status().notes)

    refusals.clear()
    node.check()
    refusals["/device"] = refusal
    assert node.causes() == node.causes() == {"device_grant": ["vo"]}
    assert node.critical() == ["LoginMethodFails"]

    node.root.delete(RESULT)  # as the runbook says, if the grant was withdrawn on purpose
    assert node.causes() == {}


@pytest.mark.parametrize(
    ("missing", "check"), [(CALLBACK, "RedirectUriNotRegistered"), ("entitlements", "LoginMethodFails")]
)
def test_unregistered_redirect_uri_or_scope_is_named(node, missing, check):
    node.service.checkin.unregistered.append(missing)
    for _ in range(2):
        node.check(300)
    (finding,) = node.status().todo
    assert (finding.check.name, missing in finding.what) == (check, True)


def test_periodic_probes_test_one_redirect_uri_each_until_one_is_refused(node):
    checkin, uris, always_due = node.service.checkin, node.check()["logins"]["accepted_uris"], 1e-9
    checkin.authorizations.clear()
    for _ in range(3):
        node.check(always_due)
    assert checkin.authorizations == uris[:3]

    checkin.unregistered += uris
    assert [failure["cause"] for failure in node.check(always_due)["logins"]["failures"]] == ["redirect"]
    checkin.unregistered.clear()
    assert node.check(always_due)["logins"]["accepted_uris"] == uris


@pytest.mark.parametrize(("path", "subject"), [("/auth", "the web logins"), ("/device", "the device logins")])
def test_unrecognised_provider_response_is_reported_as_not_checked(node, path, subject):
    node.service.checkin.refusals[path] = {"error": "Robots are not allowed", "link": "/auth?redirect_uri=x"}
    assert (node.causes(), node.status().todo) == ({}, [])
    assert subject in node.status().not_checked


def test_reset_login_request_does_not_disconnect_the_server_from_the_provider(node, monkeypatch):
    closed, send = [], cluster.http_client.request

    def reset_logins(connection, method, target, *arguments, **options):
        if target.endswith("jwt/login"):
            raise ConnectionResetError
        return send(connection, method, target, *arguments, **options)

    monkeypatch.setattr(provider, "disconnect", closed.append)
    monkeypatch.setattr(cluster.http_client, "request", reset_logins)
    assert (node.causes(), closed) == ({"dropped": ["jwt"]}, [])


def test_slow_provider_is_no_failure_and_keeps_its_connections(node, monkeypatch):
    closed, respond = [], node.service.checkin.answer

    def slowly(path, *arguments):
        time.sleep(12 if path == "/certs" else 0)  # both the node and the server request it
        return respond(path, *arguments)

    monkeypatch.setattr(provider, "disconnect", closed.append)
    monkeypatch.setattr(node.service.checkin, "answer", slowly)
    assert (node.causes(), closed) == ({}, [])


def test_probe_starts_no_request_that_could_outlast_the_job(node, monkeypatch):
    monkeypatch.setattr(logins, "_START_SECONDS", 0)
    node.service.checkin.devices.clear()
    assert (node.causes(), node.service.checkin.devices) == ({}, {})
    assert "the device logins" in node.status().not_checked


@pytest.mark.parametrize(
    ("product", "variables", "not_checked"),
    [("openbao", {"vault_config_web_client_id": ""}, []), ("vault", {}, ["client secret"])],
)
def test_disabled_or_unsupported_login_method_is_not_reported_as_failing(tmp_path, product, variables, not_checked):
    with started(tmp_path, product, **variables) as other:
        found = other.check()
    assert (found["logins"]["failures"], found["logins"]["not_checked"], found["missing_policies"]) == ([], not_checked, [])


def test_deleted_roles_and_policies_are_found_and_a_run_repairs_them(node):
    for path in ("auth/jwt/role/personal", "auth/oidc/role/personal", "sys/policies/acl/personal"):
        node.root.delete(path)
    assert (node.causes(), node.check()["missing_policies"]) == ({"refused": ["jwt", "oidc"]}, ["personal"])
    node.configure().succeeded()
    assert (node.causes(), node.check()["missing_policies"]) == ({}, [])


@as_root
@pytest.mark.parametrize("path", [DISCOVERY, "/certs"])
@pytest.mark.parametrize("by", ["probe", "runbook"])
def test_hanging_logins_are_detected_and_fixed_by_closing_provider_connections(node, path, by, monkeypatch):
    monkeypatch.setattr(logins, "HANG_SECONDS", 3)
    if by == "runbook":
        monkeypatch.setattr(provider, "disconnect", lambda _: None)
    node.restart()
    with node.service.checkin.unanswered(path):
        assert "logins-fail.md" in node.configure(jwt=node.service.server.operator_token, timeout=2).refused()
        assert node.causes() == {"hangs": ["jwt"]}
        if by == "runbook":
            page = Page("docs/runbooks/logins-fail.md").block("ss --kill").splitlines()
            *command, _ = next(line for line in page if "ss --kill" in line).split()[1:]
            subprocess.run([*command, node.service.checkin.issuer.removeprefix("https://")], check=True)
        wait_for(lambda: node.causes() == {}, 60)
        assert node.service.login("ada")


@as_root
@pytest.mark.parametrize("path", [DISCOVERY, "/certs", "/device"])
def test_a_probe_that_hangs_does_not_block_a_step_down_and_is_no_failure(node, path, monkeypatch):
    monkeypatch.setattr(logins, "HANG_SECONDS", 600)  # so that only the step-down can end the probe
    monkeypatch.setattr(cluster, "_TIMEOUT", 600)
    node.root.write(SECRET, {"password": "1"})
    node.restart()
    with ThreadPoolExecutor() as pool, node.service.checkin.unanswered(path) as hangs:
        probe = pool.submit(main.check, Api(node.known), 0)
        assert hangs.wait(60)

        node.root.write("sys/step-down", {})

        assert "no longer active" in str(probe.exception(60))
        node.wait_until_active()
        assert node.root.read(SECRET) == {"password": "1"}
        assert node.causes() == {}


def test_a_deleted_mount_is_reported_until_it_is_restored(node):
    node.root.write(SECRET, {"password": "1"})
    intact, backup = node.check()["time"], BytesIO()
    node.root.download("sys/storage/raft/snapshot", backup)
    node.service.server.client(node.service.login("alice", "configurator")).delete("sys/mounts/secrets")
    assert node.check()["lost_mounts"] == {"secrets": ""}

    for check_mode in (True, False, False):
        assert "restore_cluster" in " ".join(node.configure(check_mode=check_mode).succeeded()["problems"])
    found = node.check()
    assert (list(found["lost_mounts"]), found["intact"]) == (["secrets"], intact)
    assert node.critical() == ["MountLost"]

    restore = ("POST", "sys/storage/raft/snapshot", backup.getvalue())
    cluster.MemberClient(node.known, node.known.members[0]).ask(*restore, token=node.service.server.root)
    wait_for(lambda: node.root.read(SECRET) is not None, 60)
    assert node.service.server.client(node.service.login("ada")).read(SECRET) == {"password": "1"}
    assert (node.check()["lost_mounts"], node.configure().succeeded()["problems"]) == ({}, [])
    assert node.critical() == []


@pytest.mark.parametrize("has_record", [True, False])
def test_accept_mount_accepts_one_recreated_mount_but_no_later_one(node, has_record):
    if not has_record:  # as under release 1.2.0
        node.root.delete(EXPECTED)
    accepted = ""
    for _ in range(2):
        node.root.delete("sys/mounts/secrets")
        (note,) = node.configure(accept_mount=accepted).succeeded()["problems"]
        accepted = node.check()["lost_mounts"]["secrets"]
        assert f"-e vault_config_accept_mount={accepted}" in note

        assert node.configure(accept_mount=accepted).succeeded()["changed"]
        assert node.check()["lost_mounts"] == {}


def test_an_upgrade_and_the_removal_of_a_mount_by_name_raise_no_alarm(node):
    node.root.delete(EXPECTED)
    declared = node.service.declared
    node.service.server.run(declared | {"mounts": [*declared["mounts"], {"path": "more", "type": "kv"}]}).succeeded()
    assert node.check()["lost_mounts"] == {}
    node.configure(remove=["mount:more"]).succeeded()
    assert node.check()["lost_mounts"] == {}


def test_a_run_that_cannot_check_keeps_the_last_result(node):
    last = node.check()
    node.root.delete(EXPECTED)
    found = main.report(lambda: main.check(Api(node.known), 0), node.file)
    node.configure().succeeded()
    assert (found["result"], found["errors"]) == (last, 1)


def test_the_end_of_a_migration_raises_no_alarm(node, monkeypatch):
    old = {"policy:personal", "role:vo/personal"}
    monkeypatch.setattr(postponed, "read", lambda _: postponed.Postponed(1, old))
    node.configure().succeeded()
    assert "personal.new" in Api(node.known).record(EXPECTED)["policies"]

    succession.replace_roles(node.root, old, {})
    assert node.check()["access"] == {"changes": {}, "error": ""}
    succession.replace_policies(node.root, old)

    assert node.check()["access"] == {"changes": {}, "error": ""}
    assert (node.causes(), node.check()["missing_policies"]) == ({}, [])


@pytest.mark.parametrize(
    ("method", "source", "count"), [("jwt", SOURCE, 0), ("approle", SOURCE, 1), ("jwt", "192.0.2.1", 1)]
)
def test_only_the_login_probe_is_excluded_from_failed_logins(tmp_path: Path, method: str, source: str, count: int) -> None:
    request = {"operation": "update", "path": f"auth/{method}/login", "remote_address": source}
    entry = json.dumps({"type": "response", "request": request, "error": "refused"}, separators=(",", ":"))
    (tmp_path / "audit.log").write_text(f"{entry}\n")
    assert ("secrets_logins_failed_total", "", count) in mtail_counters(tmp_path / "audit.log")
