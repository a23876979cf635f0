"""A member reads a master credential with `team-secrets` after an approval. test_approvals.py tests bypass attempts."""

import json
import shlex

import pytest

from testkit.awkward_texts import AWKWARD_TEXTS, FORGED
from testkit.local.teams import MASTER, VALUE, accessors


def test_a_secret_can_be_read_after_another_member_has_reviewed_and_approved_the_request(teams):
    teams.member("ada").write(MASTER, {"data": {"password": VALUE}})
    asking = teams.start(teams.token("ada"), "team-secrets release teams/infra/master/cloud --field password")
    accessor = accessors(asking)
    declined = teams.run(teams.token("ben"), f"echo no | team-secrets approve {accessor}")
    assert "ada (ada@egi.eu) asks to read teams/infra/master/cloud" in declined.stderr
    assert (declined.returncode, asking.poll()) == (1, None)
    teams.ok(teams.token("ben"), f"echo yes | team-secrets approve {accessor}")
    assert asking.communicate(timeout=120)[0] == f"{VALUE}\n"


def test_a_parameter_cannot_forge_the_request_that_the_approver_sees(teams):
    note = shlex.quote(AWKWARD_TEXTS["line-breaks"])
    request = json.loads(teams.ok(teams.token("ada"), f"bao read -format=json {MASTER} note={note}"))["wrap_info"]
    shown = teams.run(teams.token("ben"), f"echo no | team-secrets approve {request['accessor']}").stderr
    assert FORGED not in shown
    assert shown.splitlines()[2] == "To let ada read teams/infra/master/cloud, type yes:"


@pytest.mark.long
def test_a_nested_field_is_printed_as_json_also_at_the_rate_limit(teams):
    value, quota = {"on": True, "hosts": ["a", None]}, "sys/quotas/rate-limit/team-secrets"
    teams.member("ada").write("teams/data/infra/portals/nested", {"data": {"db": value}})
    before = {name: teams.root.read(quota)[name] for name in ("path", "rate", "interval")}
    teams.root.write(quota, before | {"rate": 1, "interval": "4s"})  # the command sends two requests
    try:
        printed = teams.ok(teams.token("ada"), "team-secrets release teams/infra/portals/nested --field db")
    finally:
        teams.root.write(quota, before)
    assert json.loads(printed) == value
