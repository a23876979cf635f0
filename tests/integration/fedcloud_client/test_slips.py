"""Small mistakes on the command line."""

from __future__ import annotations

import shlex

import pytest


@pytest.fixture
def user(quick_user):
    quick_user.store("db", {"k": "v"})
    return quick_user


@pytest.mark.parametrize(
    ("line", "code", "out", "expected"),
    [
        ("copy db ./db", 1, b"", "same secret. To copy to a VO, use --to-vo"),
        ("copy db db --force", 1, b"", "same secret. To copy to a VO, use --to-vo"),
        ("get db '' -f yaml", 2, b"", "KEY is empty"),
        ("get", 2, b"", "Missing argument 'PATH'. Run: fedcloud secret get --help"),
        ("secrets-for-vm db -o data --cloud-config /dev/null", 2, b"", "/dev/null is empty"),
        ("secrets-for-vm db -o ''", 2, b"", "needs the name of a file"),
    ],
)
def test_message(user, line, code, out, expected):
    result = user.tries(*shlex.split(line))
    assert (result.code, result.out, expected in result.stderr) == (code, out, True), result.stderr


def test_tilde_is_the_home_unless_a_directory_has_that_name(user):
    user.runs("get", "db", "k", "--output-file=~/file")
    user.runs("put", "x", "home=@~/file")
    (user.home / "~").mkdir()
    (user.home / "~/file").write_text("literal")
    user.runs("patch", "x", "other=@~/file")
    assert user.stored("x") == {"home": "v", "other": "literal"}


def test_user_data_is_written_to_a_private_file_in_utf_8(user):
    user.runs("secrets-for-vm", "db", "-o", "data")
    assert user.tries("secrets-for-vm", "missing", "-o", "data").code == 1
    file = user.home / "data"
    assert (file.stat().st_mode & 0o777, file.read_bytes()[:14]) == (0o600, b"#cloud-config\n")


def test_no_token_is_created_for_a_file_that_cannot_be_written(user):
    with user.audited() as requests:
        assert "cannot be written" in user.tries("secrets-for-vm", "db", "-o", "missing/data").stderr
    assert requests == []
