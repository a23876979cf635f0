"""Small mistakes on the command line."""

import os
import shlex
import tempfile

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
    assert (file.stat().st_mode & 0o777, file.read_bytes()[:14]) == (0o600, b"Content-Type: ")


def test_no_token_is_created_for_a_file_that_cannot_be_written(user):
    with user.audited() as requests:
        assert "cannot be written" in user.tries("secrets-for-vm", "db", "-o", "missing/data").stderr
    assert requests == []


@pytest.fixture
def no_modes(monkeypatch):
    """Imitate a file system on which every file has mode 0777, such as a Windows drive."""
    create = tempfile.mkstemp

    def create_public(**options):
        descriptor, name = create(**options)
        os.fchmod(descriptor, 0o777)
        return descriptor, name

    monkeypatch.setattr(tempfile, "mkstemp", create_public)


@pytest.mark.usefixtures("no_modes")
def test_login_stops_before_the_device_code_if_its_file_cannot_be_private(user, monkeypatch):
    monkeypatch.setattr("egi_secrets_client.commands.login.LOGINS", user.home / "logins")
    monkeypatch.setattr("egi_secrets_client.commands.login.log_in_with_code", lambda *_: pytest.fail("It asks the user"))
    result = user.tries("login")
    assert (result.code, "cannot keep a file private" in result.stderr, list(user.home.glob("logins/*"))) == (1, True, [])


@pytest.mark.usefixtures("no_modes")
@pytest.mark.parametrize("before", [[], ["old"]], ids=["new", "existing"])
def test_no_secret_is_requested_for_a_file_that_cannot_be_private(user, monkeypatch, before):
    (folder := user.home / "drive").mkdir()
    for text in before:
        (folder / "file").write_text(text)
        (folder / "file").chmod(0o777)
    monkeypatch.setattr("pathlib.Path.chmod", lambda *_: None)

    with user.audited() as requests:
        result = user.tries("get", "db", "k", "-o", "drive/file")

    assert (result.code, "cannot keep a file private" in result.stderr, requests) == (1, True, [])
    assert [file.read_text() for file in folder.iterdir()] == before


def test_changed_mode_of_a_public_file_is_reported_once(user):
    (user.home / "cert.pem").touch()
    (user.home / "cert.pem").chmod(0o644)
    first, second = (user.tries("get", "db", "k", "-o", "cert.pem").stderr for _ in range(2))
    assert ("cert.pem has changed from 0644 to 0600" in first, second) == (True, "")
