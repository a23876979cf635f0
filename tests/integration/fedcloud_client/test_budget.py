"""The client's messages about quotas. tests/integration/budgets/test_limits.py tests when a quota is enforced."""

import re
import subprocess
import sys
from contextlib import contextmanager

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.budgets import stops
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import snapshots
from testkit.local.personas import MEMBER, READER, VO
from testkit.paths import ROOT
from testkit.stand_ins.checkin import WITH_ENTITLEMENTS

pytestmark = pytest.mark.long

PUT, PUT_IN_VO = ("put", "a", "k=v"), ("put", "a", "k=v", "--vo", VO)


def member(user, role=VO):
    """Return the environment variable with the token of a VO member."""
    token = user.service.checkin.token(user.subject, azp=WITH_ENTITLEMENTS, entitlements=[MEMBER, READER])
    return {"FEDCLOUD_VAULT_TOKEN": user.service.login_with(token, role)}


@contextmanager
def in_group(user, name):
    root, group = user.service.server.client(), f"identity/group/name/{name}"
    entity = user.look_up(member(user)["FEDCLOUD_VAULT_TOKEN"])["entity_id"]
    root.write(group, {"member_entity_ids": [entity], "metadata": {"0": VO}})
    yield
    root.write(group, {"member_entity_ids": [], "metadata": {}})


@pytest.mark.parametrize(
    ("group", "command", "expected"),
    [
        (stops.STOPPED, PUT, "Your folder exceeds its storage quota. Run `fedcloud secret usage`"),
        (stops.PAUSED, PUT, "quota for writes to your folder"),
        (stops.STOPPED_VOS, PUT_IN_VO, f"{VO} exceeds its storage quota. Run `fedcloud secret usage --vo {VO}`"),
        (stops.PAUSED_VOS, PUT_IN_VO, "quota for writes to VOs"),
        (stops.PAUSED_LOCKERS, ("locker", "create"), "quota for lockers"),
        (stops.SUSPENDED, ("get", "a"), "quota for wrapped responses"),
        (stops.SUSPENDED, PUT_IN_VO, "quota for wrapped responses"),
    ],
)
def test_quota_error_names_the_exceeded_quota(user, group, command, expected):
    with in_group(user, group):
        results = [user.tries(*command, **login) for login in (member(user), *([] if "--vo" in command else [{}]))]
    assert [(each.code, expected in each.stderr) for each in results] == [(1, True)] * len(results), results


def test_unrelated_errors_mention_no_quota(user):
    reader = member(user, "vo.reading.egi.eu")
    with in_group(user, stops.STOPPED_VOS):
        stderr = user.tries("put", "a", "k=v", "--vo", "vo.reading.egi.eu", **reader).stderr
    user.service.server.client(reader["FEDCLOUD_VAULT_TOKEN"]).write("auth/token/revoke-self", {})
    stderr += user.tries("get", "a", **reader).stderr
    assert ("only be allowed to read" in stderr, "has expired" in stderr, "quota" in stderr) == (True, True, False)


def test_full_disks_are_not_reported_as_an_exceeded_quota(user):
    root, login = user.service.server.client(), member(user)
    default, *deny_rules = (root.read(f"sys/policies/acl/{name}")["policy"] for name in ("default", *stops.DENY_POLICIES))
    root.write("sys/policies/acl/default", {"policy": stops.joined(default, *deny_rules)})
    with in_group(user, stops.STOPPED_VOS):
        messages = [user.tries(*command, **login).stderr for command in (PUT, PUT_IN_VO)]
    root.write("sys/policies/acl/default", {"policy": default})
    assert ["disks of the service are nearly full" in message and "delete" not in message for message in messages] == [
        True,
        True,
    ]


def test_diagnosing_a_quota_error_consumes_no_extra_locker_use(user):
    locker = user.locker()
    with in_group(user, stops.PAUSED_LOCKERS):
        stderr = user.tries(*PUT, **locker).stderr
    assert ("quota for lockers" in stderr, user.look_up(locker["FEDCLOUD_LOCKER_TOKEN"])["num_uses"]) == (True, 9)
    assert (user.tries("usage", **locker).code, user.look_up(locker["FEDCLOUD_LOCKER_TOKEN"])["num_uses"]) == (2, 9)


def test_a_refused_read_of_a_locker_names_the_quota_and_takes_one_use(user):
    locker = user.locker()
    user.runs(*PUT, **locker)
    command = [sys.executable, ROOT / "files/delivery/secrets-for-vm", "a"]
    with in_group(user, stops.SUSPENDED_LOCKERS):
        got = user.tries("get", "a", **locker)
        wrapped = subprocess.run(command, env=user.variables | locker, capture_output=True, text=True, check=False)
    assert (got.code, "quota for lockers" in got.stderr) == (1, True), got.stderr
    assert (wrapped.returncode, "quota for lockers" in wrapped.stderr) == (1, True), wrapped.stderr
    assert user.look_up(locker["FEDCLOUD_LOCKER_TOKEN"])["num_uses"] == 7


def test_secrets_for_vm_names_the_quota(user):
    user.runs(*PUT)
    command = [sys.executable, ROOT / "files/delivery/secrets-for-vm", "a"]
    with in_group(user, stops.SUSPENDED):
        result = subprocess.run(command, env=user.variables, capture_output=True, text=True, check=False)
    assert (result.returncode, "quota for wrapped responses" in result.stderr) == (1, True), result.stderr


def test_usage_of_current_and_legacy_folder_matches_the_size_in_a_snapshot(user, tmp_path):
    root, own = user.service.server.client(), f"secrets/users/{user.subject}"
    assert user.runs("usage") == "Your folder stores about 0.0 kB in 0 secrets.\n"
    root.write(f"secrets/{user.subject}/deep/old", {"k": "x" * 300_000})
    root.write(f"{own}/page", {"k": "<é>" * 10_000})
    for number in range(10):
        root.write(f"{own}/small/{number}", {"k": "hidden", "n": 1})
    root.write("secrets/users/another@egi.eu/a", {"k": "x" * 500_000})

    with in_group(user, stops.STOPPED):
        total, older, _, *largest = (output := user.runs("usage")).splitlines()

    with (tmp_path / "snapshot").open("wb") as file:
        root.download("sys/storage/raft/snapshot", file)
    counted = sum(size for path, size in snapshots.sizes(tmp_path / "snapshot") if f"/{user.subject}/" in path)
    assert float(re.fullmatch(r"Your folder stores about (.*) kB in 12 secrets.", total)[1]) * 1000 == pytest.approx(
        counted, 0.01
    )
    assert (older, len(largest), "hidden" in output) == ("Of that, 300.2 kB are in your older folder.", 10, False)
    assert [line.split()[-1] for line in largest[:2]] == [f"../../{user.subject}/deep/old", "page"]


def test_usage_shows_a_vo_only_to_its_members(user):
    user.runs(*PUT_IN_VO, **member(user))
    assert user.runs("usage", "--vo", VO, **member(user)).startswith(f"The folder of {VO} stores")
    outsider = user.tries("usage", "--vo", VO, **member(user, ""))
    assert (outsider.code, outsider.out) == (1, b"")
