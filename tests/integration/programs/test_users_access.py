"""The nodes notice a users' policy or a rate limit that differs from what was last applied."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.node_api.api import Api, packed
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path.access import RATE_LIMITS
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path.records import EXPECTED, RESULT
from testkit.local.users_path import started
from testkit.paths import ROOT

pytestmark = pytest.mark.long

POLICY, LIMIT, MANUAL = "sys/policies/acl/personal", f"{RATE_LIMITS}/requests-secrets", f"{RATE_LIMITS}/manual"
SLOW = {"path": "secrets/users/*", "rate": 0.01}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with started(tmp_path_factory.mktemp("access")) as node:
        yield node


def changes(node):
    """Run the job. Return the id of each changed object → whether it blocks users."""
    found = node.check(3600)["access"]
    assert not found["error"]
    return {ident: change["blocks"] for ident, change in found["changes"].items()}


def remove_applied(node):
    """Reduce the stored record of the expected configuration to the fields that release 1.3.0 writes."""
    stored = Api(node.known).record(EXPECTED)
    node.root.write(EXPECTED, packed({key: stored[key] for key in ("mounts", "policies", "logins")}))


@pytest.mark.parametrize(
    ("path", "content", "ident", "blocks"),
    [
        (POLICY, {"policy": '# path "secrets/*" {}\n/* later */'}, "policy:personal", True),
        (POLICY, {"policy": 'path "secrets/*" { capabilities = ["read"] }'}, "policy:personal", False),
        (LIMIT, {"path": "secrets/", "rate": 0.01}, "quota:requests-secrets", True),
        (LIMIT, {"path": "secrets/", "rate": 100, "interval": "1h"}, "quota:requests-secrets", True),
        (LIMIT, {"path": "secrets/", "rate": 1}, "quota:requests-secrets", False),
        (LIMIT, None, "quota:requests-secrets", False),
    ],
)
def test_a_manual_change_is_found_and_a_run_repairs_it(node, path, content, ident, blocks):
    node.root.write(path, content) if content else node.root.delete(path)
    first = node.check(3600)["time"]
    node.configure(check_mode=True).succeeded()

    assert node.check(3600)["access"]["changes"] == {ident: {"since": first, "blocks": blocks}}
    assert node.critical() == ["UsersAccessBlocked"] * blocks
    node.configure().succeeded()
    assert changes(node) == {}
    assert node.root.read(LIMIT)["interval"] == 1


@pytest.mark.parametrize(("rate", "after_run"), [(0.01, {"quota:manual": True}), (50, {})])
def test_a_run_accepts_an_undeclared_limit_unless_it_blocks_users(node, rate, after_run):
    node.root.write(MANUAL, SLOW | {"rate": rate})
    assert list(changes(node)) == ["quota:manual"]
    node.configure().succeeded()
    assert changes(node) == after_run
    node.root.delete(MANUAL)
    assert changes(node) == {}


def test_a_declared_low_rate_is_no_problem(node):
    declared, quota = node.service.declared, {"name": "slow", "settings": SLOW | {"rate": 300, "interval": "1m"}}
    node.service.server.run(declared | {"quotas": [*declared["quotas"], quota]}).succeeded()
    assert changes(node) == {}
    node.configure().succeeded()
    assert changes(node) == {}


def test_an_older_controller_and_the_limits_of_a_migrated_service_raise_no_alarm(node):
    remove_applied(node)
    node.root.write(POLICY, {"policy": "# as that controller declares it"})
    node.root.write(MANUAL, SLOW)
    assert node.check(3600)["access"]["changes"] == {}
    for _ in range(2):
        node.configure().succeeded()
        assert changes(node) == {}
    node.root.delete(MANUAL)
    assert changes(node) == {}


def test_stored_records_with_an_unexpected_schema_are_replaced(node):
    for path in (EXPECTED, RESULT):
        node.root.write(path, packed({"logins": {"other": "fields"}}))
    node.configure().succeeded()
    assert changes(node) == {}


def test_the_job_cannot_change_a_rate_limit(node):
    with pytest.raises(BackupError, match="403"):
        Api(node.known).store(LIMIT, {})


def test_drift_check_resumes_from_records_of_an_earlier_version(node, request):
    sample, own = ROOT / "tests/samples/3bcad51f/users-path", Api(node.known).record(EXPECTED)
    request.addfinalizer(node.configure)
    node.file.write_text((sample / "report.json").read_text())
    assert node.critical() == ["UsersAccessBlocked"]
    records = {
        path: json.loads(data["record"]) for path, data in json.loads((sample / "operations.json").read_text()).items()
    }
    # The stored sample refers to servers that no longer exist, so use this server's logins and mounts.
    node.root.write(EXPECTED, packed(records[EXPECTED] | {"logins": own["logins"], "mounts": own["mounts"]}))
    node.root.write(RESULT, packed(records[RESULT]))
    node.root.write(POLICY, {"policy": "# empty"})

    found = node.check()

    since = min(records[RESULT]["time"], found["time"])
    assert found["access"]["changes"]["policy:personal"] == {"since": since, "blocks": True}
