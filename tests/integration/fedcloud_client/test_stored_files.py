"""The client opens the cached token and the undo data in tests/samples. Only the address and the tokens are replaced."""

import json
import re
from types import SimpleNamespace

import pytest
from egi_secrets_client.base import cached_logins
from egi_secrets_client.store import undo_journal

from testkit.paths import ROOT

SAMPLES = ROOT / "tests/samples"
WRITTEN = 1_798_748_700  # shortly after the samples were written, in seconds since the epoch
TOKEN = re.compile(r"s\.\w{24}")
OLD = {"password": "old", "port": 5432}


@pytest.fixture
def user(quick_user, monkeypatch):
    quick_user.subject = "ada@egi.eu"
    for module in (cached_logins, undo_journal):
        monkeypatch.setattr(module, "time", SimpleNamespace(time=lambda: WRITTEN))
    return quick_user


def test_a_token_that_release_1_2_has_cached_is_used(user):
    user.store("sample", OLD)
    file = user.caches_login()
    sample = (SAMPLES / "cd0d1bbc/login.jsonl").read_text().replace("https://localhost:11249", user.variables["VAULT_ADDR"])
    file.write_text(TOKEN.sub(json.loads(file.read_text())["token"], sample))

    assert user.values("sample") == OLD
    assert [each.lockers for each in cached_logins.cached_logins()] == [[1798752253.6075966]]


def install_undo_sample(user, commit):
    sample, login = SAMPLES / commit / "undo", user.caches_login()
    locker = user.service.locker(json.loads(login.read_text())["token"], num_uses=0)
    for path, copy in json.loads((sample / "copies.json").read_text()).items():
        user.service.server.client(locker).write(path, copy)
    for path, values in json.loads((sample / "secrets.json").read_text()).items():
        user.store(path, values)
    journal = user.home / ".config/fedcloud/undo" / login.name
    journal.parent.mkdir(0o700)
    journal.touch(0o600)
    journal.write_text(TOKEN.sub(locker, (sample / "journal.jsonl").read_text()))


@pytest.mark.parametrize(("name", "before"), [("replaced", OLD), ("deleted", OLD), ("created", None)])
@pytest.mark.parametrize("commit", ["74e14aeb", "f4d5bfca"])
def test_undo_works_with_data_stored_by_an_earlier_version(user, commit, name, before):
    user.runs("delete", name)  # all cases use the same folder
    install_undo_sample(user, commit)

    user.runs("undo", name)

    assert user.stored(name) == before


def test_interrupted_undo_of_a_resumed_import_is_finished_from_packs_of_format_1(user):
    install_undo_sample(user, "02bf0e37")

    result = user.tries("undo", "--recursive", "app")

    assert "'app/again' is kept" in result.stderr  # it was stored again after the first undo had deleted it
    expected = {"again": {"k": "v"}, "older": {"k": "v"}, "replaced": OLD}
    assert json.loads(user.runs("get", "--recursive", "app"))["secrets"] == expected


def test_deletion_of_a_folder_before_a_failed_import_is_undone_with_force(user):
    install_undo_sample(user, "ac6204d5")
    assert "add --force" in user.tries("undo", "--recursive", "removed").stderr
    user.runs("undo", "--recursive", "removed", "--force")
    assert user.stored("removed/db") == OLD
