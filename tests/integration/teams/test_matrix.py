"""The access matrix of teams. Team logins must not change the access matrix of the service."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.access_matrix import read_matrix
from testkit.local.configured import OPERATOR
from testkit.local.personas import CAPABILITY_LETTERS, PEOPLE, SUBJECTS
from testkit.local.personas import MATRIX as CORE
from testkit.local.teams import INFRA, INFRA2, TEAMS
from testkit.paths import ROOT

pytestmark = pytest.mark.long

MATRIX = read_matrix(ROOT / "files/teams/access-matrix.yml")


def token_of(teams, persona):
    if persona.endswith("-team"):
        return teams.token(persona.removesuffix("-team"))
    return teams.service.persona("team-host.web1" if persona == "host" else persona)


def differences(teams, token, rows, persona):
    rows = [row for row in rows if not row.refused_body]
    places = [place for row in rows for place in (row.place(SUBJECTS), row.list_place(SUBJECTS))]
    capabilities = teams.root.write("sys/capabilities", {"token": token, "paths": places})["data"]
    wrong = []
    for row in rows:
        here, listed = capabilities[row.place(SUBJECTS)], capabilities[row.list_place(SUBJECTS)]
        has = {CAPABILITY_LETTERS[one] for one in here if one in CAPABILITY_LETTERS and one != "list"} | (
            {"l"} if "list" in listed else set()
        )
        if has & set(row.tries) != set(row.reported(persona)):
            wrong.append(f"{row.what} ({row.path}): {row.may(persona) or 'nothing'}, and the server says {here} {listed}")
    return wrong


@pytest.mark.parametrize("persona", MATRIX.personas)
def test_team_permissions_match_the_access_matrix(teams, persona):
    token = token_of(teams, persona)
    assert differences(teams, token, MATRIX.rows, persona) == []
    has_default = persona.endswith("-team") or persona == "job"
    assert differences(teams, token, CORE.rows, "locker" if has_default else "anonymous") == []


@pytest.mark.parametrize("persona", [name for name in CORE.personas if name != "anonymous"])
def test_non_team_tokens_have_no_team_permissions_even_for_team_members(teams, persona):
    for member in PEOPLE:  # now their entities are in the groups
        teams.token(member)
    token = teams.service.persona(persona)
    assert differences(teams, token, MATRIX.rows, persona) == []
    assert differences(teams, token, CORE.rows, persona) == []


def test_a_team_token_cannot_create_a_locker(teams):
    with pytest.raises(RefusedError, match="403"):
        teams.service.locker(teams.token("ada"))


@pytest.mark.parametrize(
    ("name", "role"), [("mallory", "ada"), ("ben", "ada"), ("mallory", "personal"), ("operator", "operator")]
)
def test_team_login_is_refused_for_any_role_but_the_members_own(teams, name, role):
    with pytest.raises(RefusedError, match="HTTP 400"):
        teams.token(name, role)


def test_an_access_token_for_another_client_is_refused(teams):
    login = {"jwt": teams.service.checkin.token("ada@egi.eu", azp="other-service"), "role": "ada"}
    with pytest.raises(RefusedError, match="azp"):
        teams.service.server.client("none").write("auth/team/login", login)


def test_a_host_logs_in_only_from_its_addresses(teams):
    with pytest.raises(RefusedError, match="CIDR"):
        teams.service.service("team-host.elsewhere")


@pytest.mark.parametrize(
    "body", [{"type": "ed25519", "exportable": True}, {"type": "ed25519", "allow_plaintext_backup": True}]
)
def test_no_key_is_created_that_can_be_exported(teams, body):
    with pytest.raises(RefusedError, match="403"):
        teams.service.server.client(teams.service.service("team-keys")).write("team_keys/keys/infra.new", body)


def test_key_generation_may_exceed_the_normal_request_timeout(teams):
    slow = INFRA2 | {"backup_keys": [{"name": f"slow{number}"} for number in range(4)]}
    assert len(teams.upkeep([INFRA, slow], login_role="configurator", timeout=1).succeeded()["messages"]) == 4


def test_a_writer_cannot_lower_max_versions(teams):
    with pytest.raises(RefusedError, match="403"):
        teams.member("ada").write("teams/metadata/infra/portals/any", {"max_versions": 1})


def test_a_second_run_changes_nothing(teams):
    operator = {"jwt": teams.service.checkin.token(OPERATOR), "login_role": "operator"}
    shown = teams.service.server.drift(teams.declared(TEAMS), **operator).succeeded()
    assert (shown["plan"], shown["foreign"], shown["grants"]) == ([], [], [])
    assert (teams.apply()["changed"], teams.upkeep(check_mode=True)["bypasses"]) == (False, [])


def test_an_operator_logs_in_to_a_team_only_through_the_operators_clients(teams):
    def logs_in(name, subject, client):
        login = {"jwt": teams.service.checkin.token(subject, azp=client), "role": name}
        try:
            return bool(teams.service.server.client("none").write("auth/team/login", login))
        except RefusedError:
            return False

    try:
        teams.apply([INFRA | {"members": [*INFRA["members"], {"name": "alice", "subject": OPERATOR}]}, INFRA2])
        assert [logs_in("alice", OPERATOR, client) for client in ("fedcloud-cli", "mytoken")] == [True, False]
        assert logs_in("ada", "ada@egi.eu", "mytoken")
    finally:
        teams.apply()
