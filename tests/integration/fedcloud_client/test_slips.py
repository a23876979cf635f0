"""Commands that may not do what the user intends say so, and keep their results and exit codes."""

from __future__ import annotations

import json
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
        ("copy db db --force", 0, b"", "same secret. To copy to a VO, use --to-vo"),
        ("get db '' -f yaml", 0, b"k: v\n", "KEY is empty"),
        ("get db k -o ''", 0, b"v", "after -o is empty"),
        ("get db k -o -", 0, b"", "with the name `-`"),
        ("get", 2, b"", "Missing argument 'PATH'. Run: fedcloud secret get --help"),
        ("secrets-for-vm db -o data --cloud-config /dev/null", 0, b"", "--cloud-config is empty"),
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


@pytest.mark.parametrize("command", ["put", "patch"])
def test_warning_names_exactly_the_keys_that_the_audit_log_shows(user, command):
    values = {"pin": 48151623, "deep": {"a": [1.5]}, "on": True, "at": "2020-01-02T03:04:05Z", "text": "42"}
    (warning,) = user.tries(command, "db", "-", stdin=json.dumps(values).encode()).stderr.splitlines()

    log = (user.service.server.cluster.directory / "logs/audit.log").read_text().splitlines()
    logged = next(json.loads(line)["request"]["data"] for line in log if user.subject in line and '"pin"' in line)
    assert {key for key in values if repr(key) in warning} == {key for key in values if logged[key] == values[key]}
    assert ("48151623" in warning, user.stored("db")["pin"]) == (False, 48151623)


def test_encrypted_number_causes_no_warning(user):
    for command in ("put", "patch"):
        assert user.tries(command, "x", "-", "-e", "phrase", stdin=b"pin: 1").stderr == ""


def test_export_without_recursive(user):
    assert "add --recursive" in user.tries("put", "x", "-", stdin=user.tries("get", "-r").out).stderr


def test_user_data_is_written_to_a_private_file_in_utf_8(user):
    user.runs("secrets-for-vm", "db", "-o", "data")
    assert user.tries("secrets-for-vm", "missing", "-o", "data").code == 1
    file = user.home / "data"
    assert (file.stat().st_mode & 0o777, file.read_bytes()[:14]) == (0o600, b"#cloud-config\n")


def test_no_token_is_created_for_a_file_that_cannot_be_written(user):
    with user.audited() as requests:
        assert "cannot be written" in user.tries("secrets-for-vm", "db", "-o", "missing/data").stderr
    assert requests == []
