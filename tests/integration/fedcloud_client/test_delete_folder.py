"""`delete --recursive`."""

import pytest
from egi_secrets_client.commands import recursive
from egi_secrets_client.store import concurrency

from testkit.local.fedcloud.commands import NEW, OLD, exported
from testkit.local.fedcloud.faults import COPY, failing
from testkit.local.fedcloud.undo import pauses

__all__ = ["pauses"]  # fixture

OUTSIDE = {"app": OLD, "apple/db": OLD}
ALL = OUTSIDE | {"app/ a\\b": OLD, "app/db": OLD, "app/web/tls": NEW}


@pytest.fixture
def user(quick_user):
    for path, values in ALL.items():
        quick_user.store(path, values)
    return quick_user


@pytest.mark.parametrize("folder", ["", "/", "app/", "/app", "app//web", "app/..", "..", "./", "app/."])
def test_folder_from_an_empty_variable_is_refused_without_a_request(user, folder):
    with user.audited() as requests:
        assert user.tries("delete", "-r", folder, "--force").code == 2
    assert requests == []


def test_without_a_terminal_only_force_deletes_and_it_can_be_repeated(user):
    result = user.tries("delete", "-r", "app", stdin=b"y\n")
    assert (result.code, "add --force" in result.stderr, exported(user)) == (1, True, ALL)
    assert "cannot restore 3 secrets" in result.stderr

    assert user.tries("delete", "-r", "app", "--force").stderr.endswith("Deleted 3 secrets\n")

    assert exported(user) == OUTSIDE
    assert [user.tries("delete", "-r", folder, "--force").code for folder in ("app/web", "apple/db", ".")] == [0, 1, 0]
    assert "No secrets found" in user.tries("list").stderr


@pytest.mark.parametrize(("answer", "code", "rest"), [(b"y\n", 0, OUTSIDE), (b"\n", 1, ALL)])
def test_terminal_is_told_about_undo_and_then_asked(user, monkeypatch, answer, code, rest):
    user.caches_login()
    monkeypatch.setattr(recursive, "can_confirm", lambda: True)
    result = user.tries("delete", "-r", "app", stdin=answer)
    assert result.stderr.startswith("`undo --recursive` can revert this deletion\nDelete 3 secrets in 'app'? [y/N]")
    assert (result.code, exported(user)) == (code, rest)


def test_deletion_stops_if_the_promised_copies_cannot_be_saved(user, monkeypatch):
    user.caches_login()
    monkeypatch.setattr(recursive, "can_confirm", lambda: True)
    with failing(COPY, 503):
        assert user.tries("delete", "-r", "app", stdin=b"y\n").code == 1
    assert exported(user) == ALL


def test_secret_that_was_deleted_without_a_copy_is_called_lost(user):
    user.caches_login()
    user.store("app/web/tls", {"large": "x" * 1_048_000})
    assert "cannot restore 1 secret" in user.tries("delete", "-r", "app", "--force").stderr
    result = user.tries("undo", "-r", "app")
    assert (result.code, "'app/web/tls' is lost" in result.stderr, "from a backup" in result.stderr) == (1, True, True)


def test_dry_run_lists_the_secrets(user):
    assert user.runs("delete", "-r", "app/web", "--force", "--dry-run") == "deleted    app/web/tls\n"
    assert exported(user) == ALL


@pytest.mark.parametrize("applied", [False, True])
def test_interrupted_deletion_is_finished_and_undone_as_one(user, monkeypatch, applied):
    monkeypatch.setattr(concurrency, "AT_ONCE", 1)
    user.caches_login()
    with failing((f"DELETE secrets/users/{user.subject}/app/db",), "interrupt", applied=applied):
        assert "Stopped after changing 1 of 3" in user.tries("delete", "-r", "app", "--force").stderr
    user.runs("delete", "-r", "app", "--force")
    user.runs("undo", "-r", "app")
    assert exported(user) == ALL
