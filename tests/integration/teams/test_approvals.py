"""Secrets that need a second member's approval, attempts to bypass the approval, and members who leave."""

import json
import re
import time

import pytest
from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.policies import fill_in
from testkit.authority import Authority
from testkit.local.audit_logs import search_output
from testkit.local.configured import OPERATOR, Configured
from testkit.local.monitoring import mtail_counters
from testkit.local.personas import play
from testkit.local.plugins import run_plugin
from testkit.local.servers import Cluster, server_binary
from testkit.local.teams import INFRA, INFRA2, JOB, MASTER, TEAMS, VALUE, Watch, accessors, members
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.server_versions import REUSABLE_APPROVALS, version_of
from testkit.system_programs import need

pytestmark = pytest.mark.long

PERMISSIONS_ALERT = "SecretsTeamRightsChanged"


@pytest.fixture(autouse=True)
def master(teams):
    teams.member("ada").write(MASTER, {"data": {"password": VALUE}})


def ask(client, path=MASTER):
    response = client.request("GET", path)
    assert VALUE not in json.dumps(response)
    return response["wrap_info"]


def approve(client, request):
    return client.write("sys/control-group/authorize", {"accessor": request["accessor"]})["data"]["approved"]


def released(teams, request):
    try:
        return teams.service.server.client(request["token"]).write("sys/wrapping/unwrap", {})["data"]["data"]
    except RefusedError:
        return None


def test_the_bao_cli_is_enough_to_request_and_approve(teams):
    request = json.loads(teams.ok(teams.token("ada"), "bao kv get -format=json teams/infra/master/cloud"))["wrap_info"]
    teams.ok(teams.token("cleo"), f"bao write sys/control-group/authorize accessor={request['accessor']}")
    assert VALUE in teams.ok(request["token"], "bao unwrap")


@pytest.mark.parametrize("name", ["ada", "ben"], ids=["who also writes", "who only reads"])
def test_nothing_can_be_read_without_an_approval(teams, name):
    request = ask(teams.member(name))
    holder = teams.service.server.client(request["token"])
    assert released(teams, request) is None
    with pytest.raises(RefusedError):
        holder.write("sys/wrapping/rewrap", {"token": request["token"]})
    assert VALUE not in teams.run(request["token"], "bao read cubbyhole/response").stdout


@pytest.mark.parametrize("options", ["-version=1", "-wrap-ttl=24h"])
def test_versioned_and_wrapped_reads_also_need_approval(teams, options):
    output = teams.ok(teams.token("ben"), f"bao kv get -format=json {options} teams/infra/master/cloud")
    request = json.loads(output)["wrap_info"]
    assert (VALUE in output, request["ttl"], released(teams, request)) == (False, 900, None)


def test_nobody_approves_their_own_request_by_any_login(teams):
    request, service = ask(teams.member("ben")), teams.service
    own = teams.run(teams.token("ben"), f"echo yes | team-secrets approve {request['accessor']}")
    assert (own.returncode, "This is your own request" in own.stderr) == (1, True), own.stderr
    assert "type yes" not in own.stderr
    direct = teams.run(teams.token("ben"), f"bao write sys/control-group/authorize accessor={request['accessor']}")
    assert "owner cannot be approver" in direct.stderr
    for token in (*map(service.persona, ("ben", "ben-reader", "ben-device")), service.web("ben")):
        with pytest.raises(RefusedError, match="403"):
            approve(service.server.client(token), request)
        with pytest.raises(RefusedError, match="403"):
            service.server.client(token).read(MASTER)
    assert released(teams, request) is None


def test_only_the_declared_approvers_count(teams):
    request = ask(teams.member("ben"))
    with pytest.raises(RefusedError, match="403"):
        approve(teams.member("ada"), request)
    other_team = teams.run(teams.token("dan"), f"echo yes | team-secrets approve {request['accessor']}")
    assert ("You are not an approver" in other_team.stderr, released(teams, request)) == (True, None)


def test_an_approval_is_for_one_request_and_a_short_time(teams):
    dan, path = teams.member("dan"), "teams/data/infra2/master/cloud"
    dan.write(path, {"data": {"password": VALUE}})
    eve, request, other = teams.member("eve"), ask(dan, path), ask(dan, path)
    assert approve(eve, request)
    assert (released(teams, request), released(teams, other)) == ({"password": VALUE}, None)
    time.sleep(request["ttl"] + 1)
    assert released(teams, request) is None
    assert "has expired" in teams.run(teams.token("eve"), f"team-secrets approve {request['accessor']}").stderr


def test_whether_an_approval_can_be_used_again_depends_on_the_release(teams):
    request = ask(teams.member("ada"))
    assert approve(teams.member("ben"), request) and released(teams, request)
    assert bool(released(teams, request)) == REUSABLE_APPROVALS.affects(version_of(server_binary()))


@pytest.mark.parametrize("written", ["read", "write", "read-write"])
def test_a_run_that_is_killed_while_it_changes_an_approval_locks_no_member_out(teams, written):
    path, other = f"sys/policies/acl/team.infra.master.{written}", "teams/data/infra/portals/other"
    before = teams.root.read(path)["policy"]
    changed = re.sub(r'ttl = ".*"', 'ttl = "7m"', before)
    assert changed != before
    teams.root.write(path, {"policy": changed})
    try:
        teams.member("ada").write(other, {"data": {"a": "b"}})
        for member in map(teams.member, ("ada", "ben")):
            assert (member.read(other)["data"], released(teams, ask(member))) == ({"a": "b"}, None)
    finally:
        teams.root.write(path, {"policy": before})


def test_an_approved_read_causes_no_alert(teams, tmp_path):
    watch, start = Watch(teams, tmp_path / "watch"), teams.audit_file.stat().st_size
    asking = teams.start(teams.token("ada"), "team-secrets release teams/infra/master/cloud")
    assert approve(teams.member("ben"), {"accessor": accessors(asking)})
    assert VALUE in asking.communicate(timeout=120)[0]
    teams.apply()
    (tmp_path / "audit.log").write_bytes(teams.audit_file.read_bytes()[start:])
    assert [name for name, _, value in mtail_counters(tmp_path / "audit.log") if value] == []
    assert "Nothing was found" in search_output(tmp_path, tokens=True, since="2020-01-01", before="2100-01-01")[0]
    assert watch.problems(PERMISSIONS_ALERT) == []


def test_the_drift_check_lists_the_entities_only_once(teams):
    teams.token("ada")
    logged = teams.audit_file.stat().st_size

    drift = play(teams.service, "egi.secrets.operate.show_drift")

    entries = map(json.loads, teams.audit_file.read_bytes()[logged:].splitlines())
    paths = [entry["request"]["path"] for entry in entries if entry["type"] == "request"]
    assert paths.count("identity/entity/id/") == 1, drift.stdout + drift.stderr


def test_a_policy_that_bypasses_an_approval_is_found_and_its_use_reported(teams, tmp_path):
    watch, configurator = Watch(teams, tmp_path), teams.service.server.client(teams.service.persona("configurator"))
    personal = configurator.read("sys/policies/acl/personal")["policy"]
    configurator.write(
        "sys/policies/acl/personal", {"policy": personal + 'path "teams/+/infra/*" { capabilities = ["read"] }'}
    )
    try:
        assert teams.service.server.client(teams.service.persona("ada")).read(MASTER)["data"] == {"password": VALUE}
        found = teams.upkeep(check_mode=True).refused()
        drift = play(teams.service, "egi.secrets.operate.show_drift")
    finally:
        teams.apply()
    assert "The policy personal can bypass an approval" in found
    assert (drift.returncode, "can bypass an approval" in drift.stdout) == (2, True), drift.stdout + drift.stderr
    (alert,) = watch.problems(PERMISSIONS_ALERT)
    assert alert == Mentions("jwt-ada@egi.eu", "protected secret", "policy personal")


@pytest.mark.parametrize("name", ["team.infra.master.read", "TEAM.infra.master.read"])
def test_a_policy_change_is_reported_even_if_made_under_the_lock_and_reverted(teams, tmp_path, name):
    watch, configurator = Watch(teams, tmp_path), teams.service.server.client(teams.service.persona("configurator"))
    configurator.write("operations/data/lock/run", {"data": {"run": {"operator": "alice"}}})
    before = configurator.read(f"sys/policies/acl/{name}")["policy"]
    configurator.write(f"sys/policies/acl/{name}", {"policy": f'path "{MASTER}" {{ capabilities = ["read"] }}'})
    assert teams.member("ben").read(MASTER)["data"] == {"password": VALUE}
    configurator.write(f"sys/policies/acl/{name}", {"policy": before})
    teams.root.delete("operations/metadata/lock/run")
    (alert,) = watch.problems(PERMISSIONS_ALERT)
    assert (f"jwt-{OPERATOR} changed the policies" in alert, f"sys/policies/acl/{name.lower()}" in alert.lower()) == (
        True,
        True,
    )
    assert f'secrets_team_problem{{alert="{PERMISSIONS_ALERT}",what="{alert}"}} 1\n' in (tmp_path / "teams.prom").read_text()


def test_an_undeclared_role_that_can_request_approvals_is_found_and_its_use_reported(teams, tmp_path):
    watch, configurator = Watch(teams, tmp_path), teams.service.server.client(teams.service.persona("configurator"))
    configurator.write("auth/approle/role/second", {"token_policies": ["team.infra.master.read"]})
    try:
        ask(teams.service.server.client(teams.service.service("second")))
        compared = teams.service.server.drift(teams.declared(TEAMS))
    finally:
        configurator.delete("auth/approle/role/second")
    assert "gives the policy team.infra.master.read" in compared["grants"][0]
    assert "is not logged in as a team member" in watch.problems(PERMISSIONS_ALERT)[0]


def test_a_policy_added_to_a_group_by_id_is_reported_when_it_is_used(teams, tmp_path):
    watch, configurator = Watch(teams, tmp_path), teams.service.server.client(teams.service.persona("configurator"))
    group = configurator.read("identity/group/name/team-member-dan")
    configurator.write(f"identity/group/id/{group['id']}", {"policies": [*group["policies"], "team.infra.master.read"]})
    try:
        ask(teams.member("dan"))
        (alert,) = watch.problems(PERMISSIONS_ALERT)
    finally:
        teams.apply()
    assert "team-dan@egi.eu has the policy team.infra.master.read," in alert


def test_monitoring_job_reports_permission_changes_even_if_its_approle_is_deleted(teams, tmp_path):
    watch = Watch(teams, tmp_path)
    teams.root.delete("auth/approle/role/team-watch")
    try:
        assert (watch.run().returncode, [problem["alert"] for problem in watch.report["problems"]]) == (
            1,
            [PERMISSIONS_ALERT],
        )
    finally:
        teams.apply()


def test_a_former_member_loses_all_permissions_and_tokens_and_their_secrets_are_listed(teams):
    gone = {
        "name": "gone",
        "members": members("fay", "ben"),
        "folders": [{"name": "all"}, {"name": "top", "approve": ["ben", "fay"]}],
    }
    teams.apply([*TEAMS, gone])
    try:
        ben, fay = teams.member("ben"), teams.member("fay")
        for path in ("all/read", "all/unread", "top/released"):
            ben.write(f"teams/data/gone/{path}", {"data": {"password": VALUE}})
        fay.write("teams/data/gone/all/written", {"data": {"password": VALUE}})
        assert [bool(fay.read(f"teams/data/gone/all/{name}")) for name in ("read", "read", "missing")] == [True, True, False]
        request = ask(fay, "teams/data/gone/top/released")
        assert approve(ben, request) and released(teams, request)

        result = teams.apply([*TEAMS, gone | {"members": members("ben"), "folders": [{"name": "all"}]}])

        assert "-e rotate=true -e path=teams -e person=fay@egi.eu" in result["messages"][0]
        with pytest.raises(RefusedError, match="HTTP 400"):
            teams.token("fay")
        teams.apply([*TEAMS, gone])  # her old tokens stay invalid if she returns
        teams.token("fay")
        with pytest.raises(RefusedError, match="403"):
            fay.read("teams/data/gone/all/read")
        assert (released(teams, request), bool(ben.read("teams/data/gone/all/read"))) == (None, True)
    finally:
        teams.apply()
    for path in ("teams", "teams/gone"):
        lines = search_output(teams.directory, person="fay@egi.eu", path=path, rotate=True, lines=1)
        listed = [line.split()[-1].removeprefix("teams/data/gone/") for line in lines if "teams/data/gone/" in line[-40:]]
        assert (lines[0].startswith("Found 3 "), listed) == (True, ["all/read", "all/written", "top/released"]), lines


def test_existing_tokens_lose_a_removed_permission(teams):
    ben = teams.member("ben")
    request = ask(ben)
    folders = [INFRA["folders"][0], INFRA["folders"][1] | {"read": ["ada"]}]
    teams.apply([INFRA | {"folders": folders}, INFRA2])
    try:
        assert approve(teams.member("cleo"), request)
        assert released(teams, request) is None
    finally:
        teams.apply()


def test_a_blocked_member_is_blocked_in_the_team_and_stays_so(teams):
    cluster, eve = teams.service.server.cluster, teams.member("eve")
    login = {"nodes": cluster.arguments, "ca_file": str(cluster.ca_file), "jwt": teams.service.checkin.token(OPERATOR)}
    for person in ("eve@egi.eu", "mallory@egi.eu"):
        run_plugin("person", person=person, state="blocked", **login).succeeded()
    try:
        assert teams.apply()["messages"] == []
        for client in (lambda: eve, lambda: teams.member("eve")):
            with pytest.raises(RefusedError):
                client().names("teams/metadata/infra2/")
    finally:
        for person in ("eve@egi.eu", "mallory@egi.eu"):
            run_plugin("person", person=person, state="unblocked", **login).succeeded()


@pytest.mark.parametrize(
    ("mistake", "expected"),
    [
        ({}, ""),
        ({"vault_product": "vault"}, "HashiCorp Vault ignores control groups"),
        ({"vault_version": "2.6.2"}, "need OpenBao 2.7 or later"),
        ({"team_secrets_teams": [INFRA | {"folders": [{"name": "a", "aprove": ["ben"]}]}]}, "Did you mean approve?"),
        (
            {"team_secrets_teams": [INFRA | {"hosts": [{"name": "vault-infn", "addresses": ["192.0.2.1"]}]}]},
            "open these backups",
        ),
        (
            {"vault_config_roles": [JOB | {"settings": {"token_policies": ["team.infra.master.read"]}}]},
            "approle/job has the policy team.infra.master.read",
        ),
        (
            {
                "vault_config_auth_methods": [
                    {"path": "cert", "type": "cert", "objects": {"certs/a": {"policies": "team.infra.master.read"}}}
                ]
            },
            "cert/certs/a has the policy team.infra.master.read",
        ),
        (
            {"vault_config_policies": [{"name": "own", "file": "team-read.hcl", "variables": {"folder": "infra/master/x"}}]},
            "The policy own can bypass an approval",
        ),
    ],
    ids=lambda each: each if isinstance(each, str) else "",
)
def test_mistakes_stop_a_run_before_it_begins(teams, tmp_path, mistake, expected):
    task = {"import_role": {"name": "egi.secrets.vault_config", "tasks_from": "preflight"}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [task]}]))
    result = play(teams.service, str(tmp_path / "play.yml"), "-e", json.dumps(mistake))
    assert (result.returncode, expected in " ".join(result.stdout.split())) == (2 if expected else 0, True), (
        result.stdout + result.stderr
    )


def test_hashicorp_vault_ignores_approvals_so_teams_that_need_them_are_refused(teams, tmp_path, monkeypatch):
    cluster = Cluster(tmp_path, ["one"], Authority(tmp_path))
    monkeypatch.setenv("VAULT_TEST_BINARY", str(need("vault")))
    monkeypatch.setitem(teams.service.variables, "vault_product", "vault")
    monkeypatch.setitem(teams.service.variables, "vault_server_declared_audit_devices", [])
    with pytest.raises(AnsibleError, match="ignores control groups"):
        teams.declared(TEAMS)
    with (cluster.servers[0].directory / "server.hcl").open("a") as file:
        file.write("disable_mlock = true\n")
    with Configured.running(cluster) as vault:
        vault.provider = teams.service.checkin
        monkeypatch.setattr(teams.service, "server", vault)
        plain = [INFRA | {"folders": [{"name": "master", "read": ["ada"]}], "backup_keys": []}]
        vault.run(teams.declared(plain), access_only=True).succeeded()
        assert teams.apply(plain)["messages"] == ["The key infra.releases was created."]
        teams.member("ada").write(MASTER, {"data": {"password": VALUE}})
        with pytest.raises(RefusedError, match="403"):
            teams.member("ben").read(MASTER)

        template = (ROOT / "files/policies/team-read-approved.hcl").read_text()
        text = fill_in("", template, {"folder": "infra/master", "ttl": "1m", "approvers": '["team-member-ben"]'}, {})
        teams.root.write("sys/policies/acl/team.infra.master.read", {"policy": text})
        assert teams.member("ada").read(MASTER)["data"] == {"password": VALUE}
