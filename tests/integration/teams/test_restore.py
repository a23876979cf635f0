"""restore_secrets for the mount of teams, from a real backup."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets
from testkit.local.backups import opened_backup, restore, sites

__all__ = ["opened_backup", "sites"]  # fixtures
pytestmark = pytest.mark.long

DATA, METADATA = "teams/data/infra/master/lost", "teams/metadata/infra/master/lost"
CUSTOM_METADATA = {"owner": "ada", "rotate_by": "2099-01-01"}


@pytest.fixture
def service(teams):
    yield teams.service.server
    teams.root.delete("auth/approle/role/copies")  # created by the fixture `sites`


@pytest.mark.parametrize(
    ("folder", "written", "kept"), [("", ["a", "deep/b"], ["newer"]), ("/a", ["a"], [])], ids=["a folder", "one secret"]
)
def test_secrets_of_a_team_are_restored_with_owner_and_date(teams, service, opened_backup, folder, written, kept):  # noqa: PLR0917 - fixtures
    ada = teams.member("ada")
    for name in ("a", "deep/b", "newer", "deleted"):
        ada.write(f"{DATA}/{name}", {"data": {"data": {"password": name}, "port": 22}})
        ada.write(f"{METADATA}/{name}", {"custom_metadata": CUSTOM_METADATA})
    ada.write(f"{DATA}-beside", {"data": {"password": "beside"}})
    ada.delete(f"{DATA}/deleted")
    ask = opened_backup(lost_secrets.folder_of(f"teams/infra/master/lost{folder}"))
    for name in ("/a", "/deep/b", "/deleted", "-beside"):
        ada.delete(METADATA + name)
    ada.write(f"{DATA}/newer", {"data": {"password": "changed since"}})

    state = restore(service, ask)

    names = [[path.removeprefix("teams/infra/master/lost/") for path in state[each]] for each in ("written", "kept")]
    assert (names, state["not_restored"]) == ([written, kept], {})
    back = teams.root.read(f"{DATA}/a")
    assert (back["data"], back["metadata"]["custom_metadata"]) == ({"data": {"password": "a"}, "port": 22}, CUSTOM_METADATA)
    assert (teams.root.read(f"{DATA}/newer")["data"], teams.root.read(f"{DATA}-beside")) == (
        {"password": "changed since"},
        None,
    )
    assert "restored      teams/infra/master/lost/a\n" in lost_secrets.outcome(state)


def test_the_login_of_a_restore_neither_reads_nor_changes_a_secret(teams):
    teams.member("ada").write(f"{DATA}/there", {"data": {"password": "a"}})
    with lost_secrets.writer(teams.root, "teams/infra") as login:
        writer = teams.service.server.client(teams.root.write("auth/approle/login", login)["auth"]["client_token"])
        for method, path, body in (
            ("GET", f"{DATA}/there", None),
            ("POST", f"{DATA}/there", {"data": {}}),
            ("POST", "teams/data/infra2/a", {"data": {}}),
        ):
            with pytest.raises(RefusedError, match="403"):
                writer.request(method, path, body)
