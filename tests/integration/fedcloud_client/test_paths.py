"""An empty variable in a path never selects another secret or folder."""

import shlex

import click
import pytest
from egi_secrets_client.commands.group import secret_group

from testkit.local.fedcloud.commands import COMMANDS_WITH_PATH


@pytest.fixture
def user(quick_user):
    for path in ("db", "app", "app/db"):
        quick_user.store(path, {"k": path})
    (quick_user.home / "export").write_text('{"format": 1, "secrets": {"db": {"k": "new"}}}')
    return quick_user


@pytest.mark.parametrize("place", COMMANDS_WITH_PATH)
def test_path_with_an_empty_variable_is_refused_before_any_request(user, monkeypatch, place):
    monkeypatch.setattr("os.execve", lambda *_: pytest.fail("The program was started"))
    paths = ["/db", "app//db", "/", "app//", "secrets/vos//db", "app/db/..", "app/./db", "app/", "./"]
    with user.audited() as requests:
        for path in paths[:-2] if place == "list {}" else paths:
            result = user.tries(*shlex.split(place.format(path)))
            assert (result.code, result.out, "Write it as app/" in result.stderr) == (2, b"", True), (path, result.stderr)
        assert user.tries(*shlex.split(place.format("''"))).code == 2
    assert requests == []


def test_only_list_takes_the_final_slash_that_it_prints(user):
    assert (user.runs("list", "./").split(), user.runs("list", "app/")) == (["app", "app/", "db"], "db\n")


def test_dot_and_leading_dots_keep_their_meaning(user):
    older = f"../../{user.subject}"
    user.runs("copy", "-r", "./app", f"{older}/app")
    assert user.runs("list", "-r", ".").split() == ["app", "app/db", "db", f"{older}/app/db"]
    assert f'"db": "secrets/users/{user.subject}/app/db"' in user.runs("secrets-for-vm", "./app/db")

    assert user.tries("delete", "-r", f"{older}/app", "--force").code == 2
    user.runs("delete", f"{older}/app/db")
    user.runs("delete", "-r", "./app", "--force")
    assert user.runs("list", "-r").split() == ["app", "db"]


def test_empty_name_for_a_vm_is_not_replaced_by_the_default(user):
    assert user.tries("secrets-for-vm", "=app/db").code == 2


def test_each_command_with_a_path_is_among_the_places():
    commands = secret_group().commands
    with_paths = {name for name in commands if any(isinstance(each, click.Argument) for each in commands[name].params)}
    assert with_paths == {place.split()[0] for place in COMMANDS_WITH_PATH} - {"secrets-for-vm"}
