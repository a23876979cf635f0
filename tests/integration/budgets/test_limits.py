"""Storage quotas and the size limit of the audit log, on a server with the lab's configuration."""

import itertools
import json
import secrets
import time
from dataclasses import dataclass, replace

import pytest
import requests

from ansible_collections.egi.secrets.plugins.module_utils.budgets import audit_log, budgets, settings, tally
from ansible_collections.egi.secrets.plugins.module_utils.budgets.api import QuotaApi
from ansible_collections.egi.secrets.plugins.module_utils.budgets.settings import MB, Limits
from ansible_collections.egi.secrets.plugins.module_utils.budgets.stops import Stops
from ansible_collections.egi.secrets.plugins.module_utils.common import audit_files
from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Member, Settings
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.budgets import POLICIES
from testkit.local.configured import OPERATOR
from testkit.local.personas import LOCKER, MEMBER, VO, PersonaService, running
from testkit.stand_ins.checkin import WITH_ENTITLEMENTS
from testkit.unit.node_reports import limit_findings

pytestmark = pytest.mark.long

LARGE, SMALL = {"value": "x" * 600_000}, {"value": "x"}
OLD, DAY = "users/old@egi.eu", 86400
NAMES = (f"user{number}@egi.eu" for number in itertools.count())


class Clock:
    """Replaces the module `time`. Only the monotonic clock can be advanced, so the date still matches the server's."""

    ahead, time = 0, staticmethod(time.time)

    def monotonic(self):
        return time.monotonic() + self.ahead


@dataclass
class Node:
    service: PersonaService
    known: Settings
    limits: Limits
    clock: Clock

    def check(self, **changes):
        """Run the job, and return the reason for each blocked folder."""
        assert budgets.run(self.known, replace(self.limits, **changes)) == 0, self.report("budgets")
        return {stop["folder"]: stop["reason"] for stop in self.report("budgets")["stops"]}

    def report(self, job):
        return json.loads(self.limits.report_file(job).read_text())

    def todo(self):
        report = {"now": time.time(), "limits": {job: self.report(job) for job in ("budgets", "audit-limit")}}
        return list(limit_findings({"one": report}, has_leader=True))

    def later(self, seconds):
        """Let time pass for the job, after it has read the audit log."""
        self.check()
        self.clock.ahead += seconds

    def become_active(self):
        """Delete the job's local state, as if this node had just become active."""
        self.check()
        self.limits.report_file("budgets").unlink()
        self.check()

    def person(self, subject="", vo=""):
        """Return the folder and a token of a new user, who may be logged in as a member of `VO`."""
        subject, claims = subject or next(NAMES), {"azp": WITH_ENTITLEMENTS, "entitlements": [MEMBER]} if vo else {}
        return f"users/{subject}", self.service.login_with(self.service.checkin.token(subject, **claims), vo)

    def client(self, token=""):
        return self.service.server.client(token)

    def send(self, token, method, path, body=None, wrap=""):
        server, headers = self.service.server.cluster.servers[0], {"X-Vault-Token": token, "X-Vault-Wrap-TTL": wrap}
        address = f"https://localhost:{server.port}/v1/{path}"
        return requests.request(method, address, json=body, headers=headers, verify=server.ca_file, timeout=60)

    def writes(self, token, path, body=SMALL):
        try:
            self.client(token).write(path, body)
        except RefusedError as error:
            assert error.status == 403, error
            return False
        return True


@pytest.fixture(scope="module", params=["openbao", "vault"])
def node(request, tmp_path_factory):
    """A node with quotas of 1 MB. The folder OLD exceeds its quota before the job first runs."""
    home = tmp_path_factory.mktemp("limits")
    with running(home, request.param, vault_config_older_folders=True) as service, pytest.MonkeyPatch.context() as patch:
        patch.setattr(budgets, "_RECOUNT_PAUSE_FACTOR", 0)
        clock = Clock()
        for module in (budgets, tally):
            patch.setattr(module, "time", clock)
        patch.setattr(audit_log, "_COMPRESS_DELAY", 0)
        patch.setattr(audit_log, "_REOPEN_TIMEOUT", 0.5)
        server, root, role = service.server.cluster.servers[0], service.server.client(), "auth/approle/role/backup"
        for name in ("approle", "budgets", "audit-limit"):
            (home / name).mkdir()
        (home / "approle/role-id").write_text(root.read(f"{role}/role-id")["role_id"])
        (home / "approle/secret-id").write_text(root.write(f"{role}/secret-id", {})["data"]["secret_id"])
        (home / "ca.crt").write_text(server.ca_file.read_text())
        members = tuple(Member(name, server.url, "127.0.0.1") for name in ("one", "two", "three"))
        settings = Settings("one", home, home, home, 1, 1, 1, 1, 1, members, directory=home)
        sizes = {"person": MB, "vo": MB, "hourly": 20 * MB, "reserve": 1, "largest": 2**20, "audit": 1000 * MB}
        places = {"audit_file": home / "logs/audit.log", "data_dir": home, "state": home, "metrics": home}
        limits = Limits("one", 15, exceptions={}, audit_days=60, socket=server.socket, **sizes, **places)
        node = Node(service, settings, limits, clock)
        for number in range(4):
            root.write(f"secrets/{OLD}/{number}", LARGE)
        assert node.check() == {}
        audit_log.AuditLog(node.limits).run()
        yield node


def test_a_user_over_quota_is_blocked_for_each_auth_method_until_they_delete_data(node):
    service, folder = node.service, "users/ada@egi.eu"
    ada, ben = service.login("ada"), service.login("ben")
    locker = service.locker(ada)
    assert all(node.writes(ada, f"secrets/{each}/large", LARGE) for each in (folder, "ada@egi.eu"))
    logins = [ada, service.web("ada"), *([] if "vault_product" in service.variables else [service.persona("ada-device")])]
    writes = [(token, f"secrets/{each}/more", SMALL) for token in logins for each in (folder, "ada@egi.eu")]

    assert node.check()[folder] == "stored"
    assert not any(node.writes(*write) for write in writes)
    assert (node.client(ada).read(f"secrets/{folder}/large"), node.client(ada).names(f"secrets/{folder}/")) == (
        LARGE,
        ["large"],
    )
    assert node.writes(ben, "secrets/users/ben@egi.eu/a") and node.writes(logins[1], f"secrets/vos/{VO}/a")
    assert node.writes(locker, "cubbyhole/a") and node.writes(ada, "auth/token/create", LOCKER)
    with pytest.raises(RefusedError, match="403"):
        node.client(locker).read(f"secrets/{folder}/large")
    assert [finding.alert for finding in node.todo() if folder in finding.what] == ["SecretsOverBudget"]
    assert f'folder="{folder}",reason="stored"' in (node.limits.metrics / "budgets/metrics.prom").read_text()

    node.client(ada).delete(f"secrets/{folder}/large")
    assert folder not in node.check()
    assert all(node.writes(*write) for write in writes)


def test_a_blocked_vo_does_not_block_the_folders_of_its_members(node):
    ada, ben, folder = node.service.login("ada", VO), node.service.web("ben"), f"vos/{VO}"
    assert all(node.writes(ada, f"secrets/{folder}/{name}", LARGE) for name in "ab")

    assert node.check()[folder] == "stored"
    assert [node.writes(each, f"secrets/{folder}/c") for each in (ada, ben)] == [False, False]
    assert node.client(ben).read(f"secrets/{folder}/a") == LARGE
    assert node.writes(ben, "secrets/users/ben@egi.eu/a")

    node.client(ben).delete(f"secrets/{folder}/a")
    assert (folder in node.check(), node.writes(ada, f"secrets/{folder}/c")) == (False, True)


def test_a_write_loop_in_a_vo_blocks_only_that_user_in_that_vo(node):
    """The secret itself stays within the quota, but the Raft log stores every version."""
    (folder, looper), (_, other), place = node.person(vo=VO), node.person(vo=VO), f"secrets/vos/{VO}/loop"
    assert all(node.writes(looper, place, LARGE) for _ in range(3))
    node.client(looper).delete(place)

    assert node.check(hourly=3 * MB)[folder] == "written"
    assert not node.writes(looper, place)
    assert node.writes(other, place) and node.writes(looper, f"secrets/{folder}/a")
    assert any(f"Writes of {folder} to vos/{VO} are refused" in finding.what for finding in node.todo())
    node.clock.ahead += 3600
    assert (folder in node.check(hourly=3 * MB), node.writes(looper, place)) == (False, True)


def test_a_write_loop_in_a_personal_folder_blocks_only_that_folder(node):
    (folder, owner), (others, other) = node.person(vo=VO), node.person()
    for _ in range(3):
        assert node.writes(owner, f"secrets/{folder}/a", LARGE) and node.writes(other, f"secrets/{others}/a")
    stopped = node.check(hourly=3 * MB)
    assert (stopped[folder], others in stopped, node.writes(owner, f"secrets/{folder}/a")) == ("written", False, False)
    assert node.writes(owner, f"secrets/vos/{VO}/a") and node.writes(owner, "cubbyhole/a")


def test_locker_writes_count_towards_the_owners_quota_for_a_day(node):
    (folder, owner), (others, other) = node.person(), node.person()
    assert all(node.writes(node.service.locker(owner), "cubbyhole/job", {"value": "x" * 80_000}) for _ in range(10))
    lockers = [node.service.locker(other) for _ in range(2)]
    assert all(node.writes(locker, "cubbyhole/job", LARGE) for locker in lockers)

    assert node.check().keys() & {folder, others} == {others}
    assert not (node.writes(lockers[0], "cubbyhole/a") or node.writes(other, "auth/token/create", LOCKER))
    assert (node.client(lockers[0]).read("cubbyhole/job"), node.writes(other, f"secrets/{others}/a")) == (LARGE, True)
    node.later(DAY)
    assert (others in node.check(), node.writes(other, "auth/token/create", LOCKER)) == (False, True)


@pytest.mark.parametrize(("ttl", "stopped"), [("1h", False), ("700h", True)])
def test_long_lived_lockers_still_count_after_a_change_of_the_active_node(node, ttl, stopped):
    folder, owner = node.person()
    for _ in range(3):
        node.later(DAY)
        node.become_active()
        assert node.writes(node.service.locker(owner, ttl=ttl), "cubbyhole/a", {"value": "x" * 1_040_000})
    node.later(DAY)
    assert (folder in node.check()) == stopped
    node.later(32 * DAY)
    assert folder not in node.check()


@pytest.mark.parametrize("wrap", ["", "1h", "500ms"])
def test_locker_names_count_towards_the_quota(node, wrap, capsys):
    folder, owner = node.person()
    for _ in range(2):
        assert node.send(owner, "POST", "auth/token/create", LOCKER | {"display_name": "x" * 600_000}, wrap).ok
    assert (folder in node.check(), "not understood" in capsys.readouterr().out) == (True, False)
    assert not node.writes(owner, "auth/token/create", LOCKER)


def test_tiny_wrapped_responses_do_not_block_a_user(node):
    folder, owner = node.person()
    assert node.writes(owner, f"secrets/{folder}/a") and node.writes(owner, "cubbyhole/a")
    assert all(node.send(owner, "GET", path, wrap="1h").ok for path in (f"secrets/{folder}/a", "cubbyhole/a") * 80)
    assert folder not in node.check()


@pytest.mark.parametrize("own", [True, False])
def test_a_flood_of_wrapped_responses_blocks_reads_for_a_day(node, own):
    (folder, owner), (_, other) = node.person(vo=VO), node.person(vo=VO)
    path = f"secrets/{folder}/a" if own else f"secrets/vos/{VO}/wrapped"
    assert node.writes(owner if own else other, path, {"value": "x" * 300_000})
    node.become_active()  # discards the job's state, so it must get the secret's size from a snapshot

    def answers():
        return [node.send(owner, "GET", each, wrap="1h").status_code for each in (path, "egi-secrets-suspended")]

    wrapped = [node.send(owner, "GET", path, wrap="1h").json()["wrap_info"]["token"] for _ in range(4)]
    assert (node.check()[folder], answers()) == ("wrapped", [403, 404])
    assert node.client(wrapped[0]).write("sys/wrapping/unwrap", {})["data"]
    assert own or node.client(other).read(path)
    node.later(DAY)
    assert (folder in node.check(), answers()) == (False, [200, 403])
    node.client(owner).delete(path)


def test_wrapped_response_flood_suspends_only_lockers_if_its_size_is_an_estimate(node):
    folder, owner = node.person()
    locker, own = node.service.locker(owner), f"secrets/{folder}/a"
    assert node.writes(locker, "cubbyhole/a") and node.writes(owner, own)
    node.become_active()
    assert all(node.send(locker, "GET", "cubbyhole/a", wrap="1h").ok for _ in range(4))

    assert node.check()[folder] == "wrapped"
    assert node.send(locker, "GET", "cubbyhole/a", wrap="1h").status_code == 403
    assert not node.writes(owner, "auth/token/create", LOCKER)
    assert node.send(owner, "GET", own, wrap="1h").ok and node.writes(owner, own)
    assert "egi-secrets-paused-lockers" in node.client(owner).read("auth/token/lookup-self")["identity_policies"]
    assert any(f"The lockers of {folder} are suspended" in finding.what for finding in node.todo())
    node.later(DAY)
    assert (folder in node.check(), node.client(locker).read("cubbyhole/a")) == (False, SMALL)


def test_quota_blocks_do_not_affect_operator_roles(node):
    service, folder, shared = node.service, f"users/{OPERATOR}", f"secrets/vos/{VO}"
    _, personal = node.person(OPERATOR, VO)
    operator, configurator = service.persona("operator"), service.persona("configurator")
    for path in (f"secrets/{folder}/", f"{shared}/", "cubbyhole/"):
        assert all(node.writes(personal, path + name, LARGE) for name in "xyz")
        assert node.send(personal, "GET", f"{path}x", wrap="1h").ok

    node.check(hourly=3 * MB)
    broken = {(each["reason"], each["place"]) for each in node.report("budgets")["stops"] if each["folder"] == folder}
    assert len(broken) == 5 and not node.writes(personal, f"secrets/{folder}/a")
    for token in (operator, configurator):
        assert node.client(token).read("auth/token/lookup-self") and node.writes(token, "cubbyhole/a")
    for name in "xyz":  # the configurator can still delete secrets, which the removal of a VO requires
        node.client(configurator).delete(f"{shared}/{name}")
        node.client(personal).delete(f"secrets/{folder}/{name}")
    node.later(DAY)
    assert all(node.writes(operator, "cubbyhole/a", LARGE) for _ in range(2))
    assert folder not in node.check()


def test_preexisting_data_raises_a_folders_quota_and_an_exception_overrides_it(node):
    _, owner = node.person("old@egi.eu")
    node.become_active()
    assert (node.writes(owner, f"secrets/{OLD}/a", LARGE), OLD in node.check()) == (True, False)
    assert (node.writes(owner, f"secrets/{OLD}/b", LARGE), OLD in node.check()) == (True, True)
    assert OLD not in node.check(exceptions={OLD: 5 * MB})
    assert node.writes(owner, f"secrets/{OLD}/b")


def test_low_disk_space_blocks_only_the_writes_of_users(node):
    service = node.service
    member, locker = service.login("ben", VO), service.locker(service.login("ben"))
    node.writes(member, "secrets/users/ben@egi.eu/a")

    node.check(reserve=10**18)
    folder, newcomer = node.person()
    writes = [(newcomer, f"secrets/{folder}/a"), (locker, "cubbyhole/a"), (member, f"secrets/vos/{VO}/c")]
    assert not any(node.writes(*write) for write in writes)
    assert node.client(member).read("secrets/users/ben@egi.eu/a") == SMALL
    assert node.writes(service.persona("operator"), "operations/data/holds/a", {"data": SMALL})
    assert node.writes(service.persona("checker"), "operations/data/failover/a", {"data": SMALL})
    assert "SecretsWritesStopped" in [finding.alert for finding in node.todo()]
    drift = service.server.drift(service.declared).succeeded()
    assert (drift["plan"], drift["grants"]) == ([], [])

    node.check()
    assert all(node.writes(*write) for write in writes)


def test_low_disk_space_on_both_standbys_blocks_users_but_on_one_does_not(node):
    (folder, owner), seen = node.person(), []
    for member, seconds in (("two", 3600), ("three", 3600), ("two", 0), ("two", 300 * DAY), ("three", 0)):
        QuotaApi(node.known, node.known.members[0]).store_entry(f"disks/{member}", {"until": time.time() + seconds})
        node.writes(owner, f"secrets/{folder}/a")
        node.check()
        seen.append(node.writes(owner, f"secrets/{folder}/a"))
    assert seen == [True, False, True, True, True]


def test_job_lifts_an_unreported_write_block_left_by_a_killed_run(node):
    (folder, owner), generous = node.person(), {"person": 100 * MB, "vo": 100 * MB}
    assert node.check(**generous) == {}
    Stops(QuotaApi(node.known, node.known.members[0])).block_all_users(stop=True)
    assert not node.writes(owner, f"secrets/{folder}/a")
    node.check(**generous)
    assert node.writes(owner, f"secrets/{folder}/a")


def test_the_job_cannot_grant_permissions(node):
    job, right = node.service.persona("backup"), 'path "secrets/*" { capabilities = ["read"] }'
    default = node.client().read("sys/policies/acl/default")["policy"].strip()
    vo = node.client().read(f"identity/group/name/vo-{VO}")["id"]
    attempts = [
        *(("sys/policies/acl/default", {"policy": text}) for text in (right, f"{default}\n{right}", f"{right}\n{default}")),
        ("sys/policies/acl/default", {"policy": default, "ttl": "1s"}),
        ("sys/policies/acl/egi-secrets-stopped", {"policy": right}),
        *(
            ("identity/group/name/egi-secrets-stopped", each)
            for each in ({"policies": ["operator"]}, {"id": vo}, {"name": "a"})
        ),
        *((f"identity/group/name/{name}", {"policies": ["operator"]}) for name in POLICIES),
        (f"identity/group/name/vo-{VO}", {"member_entity_ids": []}),
        ("auth/jwt/role/operator", {"token_ttl": "1s"}),
        ("operations/data/lock/run", {"data": {}}),
        ("sys/config/auditing/request-headers/x-vault-token", {"hmac": False}),
    ]
    assert [each for each in attempts if node.writes(job, *each)] == []
    assert node.writes(job, "sys/policies/acl/default", {"policy": default})


def test_a_job_without_permissions_reports_the_remedy(node, monkeypatch):
    _, token = node.person()
    node.limits.report_file("budgets").unlink(missing_ok=True)  # otherwise an idle job needs no token
    with monkeypatch.context() as patch:
        patch.setattr(QuotaApi, "_token", token)
        assert budgets.run(node.known, node.limits) == 1
    assert "Run egi.secrets.site" in node.report("budgets")["problem"]
    node.check()


def test_a_damaged_usage_database_is_reported_and_rebuilt(node):
    (node.limits.state / "budgets/tally.db").write_text("damaged" * 1000)
    assert [budgets.run(node.known, node.limits) for _ in range(2)] == [1, 0]


def flood(node, megabytes):
    """Fill the audit log with long field names, and return them.

    They are logged twice in clear text, even if the request is refused.
    """
    names, (_, token) = [secrets.token_hex(5000) for _ in range(50 * megabytes)], node.person()
    for start in range(0, len(names), 50):
        node.writes(token, "secrets/nobody", dict.fromkeys(names[start : start + 50], "x"))
    return names


def limit_audit(node, **changes):
    time.sleep(1)  # rotated files are named by the second
    audit_log.AuditLog(replace(node.limits, **changes)).run()


def test_audit_log_rotation_loses_no_entry_and_writes_still_count_towards_quotas(node):
    folder, owner = node.person()
    assert all(node.writes(node.service.locker(owner), "cubbyhole/a", LARGE) for _ in range(2))
    names = flood(node, 2)
    limit_audit(node, audit=15 * MB)
    names += flood(node, 1)

    files = audit_files.since(node.limits.audit_file, 0)
    logged = b"".join(audit_files.opened(file).read() for file in files)
    assert ([file.suffix for file in files], all(name.encode() in logged for name in names[::10])) == ([".gz", ".log"], True)
    assert folder in node.check()


def test_a_flood_is_reported_before_its_files_are_deleted_and_older_logs_are_kept(node, monkeypatch):
    logs, alerts = node.limits.audit_file.parent, []
    old = logs / "audit.log-20200101-1577836800.gz"
    old.write_bytes(bytes(20 * MB))  # written before the limit existed
    while "SecretsAuditDeleted" not in alerts:
        assert len(alerts) < 20
        flood(node, 2)
        limit_audit(node, audit=6 * MB)
        alerts += [finding.alert for finding in node.todo() if "Audit" in finding.alert] or [""]
        assert sum(path.stat().st_size for path in logs.iterdir() if path != old) <= 6 * MB
    assert (alerts.count("SecretsAuditLarge") > 1, old.exists()) == (True, True)

    monkeypatch.setattr(settings, "free", lambda _: 0)
    limit_audit(node, reserve=4 * MB)
    assert 1 <= len(list(logs.glob("*early*"))) <= 2, "only the first of each day stays"
    assert old.exists()
    names = flood(node, 2)
    limit_audit(node, reserve=30 * MB)
    assert names[0].encode() in audit_files.opened(max(logs.glob("*early*"))).read(), "new entries have some room"
