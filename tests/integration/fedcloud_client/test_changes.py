"""`patch`, `copy`, and the messages for wrong commands."""

import ctypes
import json
import subprocess
from itertools import takewhile
from pathlib import Path

import pytest
from egi_secrets_client.store.folder import Folder

from testkit.local.personas import MEMBER, VO

DB = {"user": "ada", "password": "old"}


@pytest.fixture
def user(quick_user):
    quick_user.store("db", DB)
    return quick_user


def test_patch_edits_keys_and_preserves_the_number_format_of_untouched_values(user):
    user.runs("put", "x", "-", stdin=b'{"a": "1", "b": "2", "version": 1.10}')
    user.runs("patch", "x", "a=new", "c=-", "--remove", "b", stdin=b"3")
    assert (user.stored("x"), user.runs("get", "x", "version")) == ({"a": "new", "c": "3", "version": 1.1}, "1.10")


def test_patching_an_encrypted_secret_needs_the_passphrase_except_to_remove_keys(user):
    user.runs("put", "x", "a=1", "b=2", "c=3", "-e", "phrase")
    before = user.stored("x")
    for wrong in (["a=new"], ["a=new", "-e", "other"], ["a=new", "-e", ""], ["--remove", "fedcloud_salt"]):
        assert (user.tries("patch", "x", *wrong).code, user.stored("x")) == (1, before)

    user.runs("patch", "x", "a=new", "-e", "phrase")
    user.runs("patch", "x", "--remove", "b")

    assert json.loads(user.runs("get", "x", "-f", "json", "-d", "phrase")) == {"a": "new", "c": "3"}


@pytest.mark.parametrize(
    ("command_line", "code", "advice"),
    [
        ("patch db", 1, "No values"),
        ("patch none k=horse", 1, "Create it with `put`"),
        ("patch password=horse k=v", 2, "path is missing"),
        ("patch db k=v -e horse", 1, "not encrypted"),
        ("patch db --remove user --remove password", 1, "use `delete`"),
        ("patch db user=horse --remove user", 2, "both"),
        ("patch db --remove password=horse", 0, "has no key 'password=…'"),
        ("put db --ask password=horse", 2, "only a key"),
        ("copy none db --force", 1, "no such secret"),
        ("copy db folder/", 2, "outer slash"),
        ("get password=horse", 2, "path is missing"),
        ("get secrets/vos/password=horse", 2, "password=…"),
        ("list password=horse", 2, "path is missing"),
        ("delete db/password=horse", 0, "password=…"),
        ("copy password=horse new", 2, "path is missing"),
        ("run K=db:password=horse -- true", 1, "password=…"),
        ("get db --vo password=horse", 2, "name of a VO"),
        ("secrets-for-vm db -d horse", 2, "unrecognized"),
        ("secrets-for-vm db --c=horse", 2, "ambiguous"),
        ("secrets-for-vm db --tokens=horse", 2, "--tokens"),
        ("secrets-for-vm db --max-size horse", 2, "--max-size"),
        ("secrets-for-vm db --within horse", 2, "not a duration"),
        ("secrets-for-vm -d horse! db", 2, "NAME=PATH"),
        ("secrets-for-vm password=horse", 1, "password=…"),
        ("horse", 2, "Use one of"),
        ("locker horse", 2, "check, create, revoke"),
        ("delete db horse", 2, "Too many"),
        ("get db -f horse", 2, "one of text"),
        ("put db k=v --horse", 2, "No such option"),
        ("put db k=v --force=horse", 2, "does not take a value"),
        ("locker create --num-uses horse", 2, "integer"),
    ],
)
def test_a_wrong_command_changes_nothing_and_its_error_contains_no_secret(user, command_line, code, advice):
    result = user.tries(*command_line.split())
    assert (result.code, advice in result.stderr, "horse" in result.stderr, user.stored("db")) == (code, True, False, DB), (
        result.stderr
    )


@pytest.mark.parametrize("after", ["find", "store"])
def test_patch_keeps_its_own_key_and_that_of_a_simultaneous_writer(user, monkeypatch, after):
    original = getattr(Folder, after)

    def then_the_other_writer(*arguments):
        monkeypatch.setattr(Folder, after, original)
        result = original(*arguments)
        user.store("db", DB | {"theirs": "1"})
        return result

    monkeypatch.setattr(Folder, after, then_the_other_writer)
    user.runs("patch", "db", "ours=1")
    assert user.stored("db") == DB | {"theirs": "1", "ours": "1"}


def test_patch_fails_if_its_change_keeps_being_overwritten(user, monkeypatch):
    monkeypatch.setattr(Folder, "store", lambda *_: user.store("db", DB))
    monkeypatch.setattr("egi_secrets_client.store.changes.ATTEMPTS", 2)
    result = user.tries("patch", "db", "ours=1")
    assert (result.code, "overwriting your change" in result.stderr) == (1, True)


def test_copy_overwrites_only_with_force(user):
    user.runs("put", "sealed", "k=v", "-e", "phrase")
    for _ in range(2):
        user.runs("copy", "db", "new/db")
    assert (user.tries("copy", "sealed", "new/db").code, user.stored("new/db")) == (1, DB)
    user.runs("copy", "sealed", "new/db", "--force")
    assert user.runs("get", "new/db", "k", "-d", "phrase") == "v"


def test_a_secret_can_be_copied_to_a_vo_and_back(user):
    user.caches_login(VO, [MEMBER])
    user.runs("copy", "db", user.subject, "--to-vo", VO)
    user.runs("copy", user.subject, "back", "--from-vo", VO)
    assert (user.service.server.client().read(f"secrets/vos/{VO}/{user.subject}"), user.stored("back")) == (DB, DB)


def test_overwrite_checks_consume_no_locker_use(user):
    user.caches_login()
    locker = user.locker()
    codes = [
        user.tries(*command_line.split(), **locker).code
        for command_line in ("put a k=v", "patch a k=v", "copy a b", "undo a")
    ]
    assert (codes, user.look_up(locker["FEDCLOUD_LOCKER_TOKEN"])["num_uses"]) == ([0, 2, 2, 1], 9)


def test_get_warns_about_ciphertext_and_put_accepts_it_only_unmodified(user):
    for path, value in (("enc", "a="), ("other", "b=2")):
        user.runs("put", path, value, "-e", "phrase", "--force")
    user.runs("get", "other", "-f", "json", "-o", "other.json")
    got = user.tries("get", "enc", "-f", "json")

    codes = [user.tries("put", "enc", "-", *more, stdin=got.out).code for more in ([], ["b=3"], ["a=3"], ["@other.json"])]

    assert (got.code, "ciphertext" in got.stderr, codes) == (0, True, [0, 1, 1, 1])
    assert (user.runs("get", "enc", "a", "-d", "phrase"), user.tries("get", "enc", "-f", "env").code) == ("", 1)


def test_env_output_can_be_sourced_by_a_shell_without_command_injection(user):
    text = "a'b\"\n$(echo ran) `echo ran` \\"
    user.store("x", {"PATH": text, "a b;c": 1})
    script = user.runs("get", "x", "-f", "env") + 'printf "%s|" "$PATH" "$SECRET_PATH" "$SECRET_A_B_C"'

    assert subprocess.check_output(["/bin/sh", "-c", script], env={"PATH": "/own"}, text=True) == f"/own|{text}|1|"
    assert user.runs("get", "db", "user", "-f", "env") == "SECRET_USER='ada'\n"


def test_systemd_can_parse_env_output(user):
    libraries = sorted(Path("/usr/lib").glob("*/systemd/libsystemd-shared-*.so"))
    if not libraries:
        pytest.skip("needs systemd's library")
    texts = ["it's", "'", "''a' '", "\\'\"$x`y`\n#'", "a\\"]
    user.store("x", {str(number): text for number, text in enumerate(texts)})
    user.runs("get", "x", "-f", "env", "-o", "x.env")

    found = ctypes.POINTER(ctypes.c_char_p)()  # load_env_file is the parser of EnvironmentFile
    assert ctypes.CDLL(libraries[0]).load_env_file(None, bytes(user.home / "x.env"), ctypes.byref(found)) >= 0
    assert list(takewhile(bool, found)) == [f"SECRET_{number}={text}".encode() for number, text in enumerate(texts)]


@pytest.mark.parametrize("command", ["copy app new", "copy app db --force", "get app", "patch app k=v"])
def test_a_folder_is_not_reported_as_a_missing_secret(user, command):
    user.store("app/db", DB)
    result = user.tries(*command.split())
    assert (result.code, "is a folder" in result.stderr) == (1, True), result.stderr


def test_a_path_that_cannot_be_stored_is_not_sent(user):
    with user.audited() as requests:
        result = user.tries("put", "é" * 16_500, "k=v")
    assert (result.code, "too long" in result.stderr, [path for _, path in requests if "é" in path]) == (1, True, [])


@pytest.mark.parametrize("path", ["x/.../y", "...", pytest.param("a/" * 1100 + "z", marks=pytest.mark.long, id="deep")])
def test_the_recursive_list_shows_unusual_paths(user, path):
    result = user.tries("put", path, "k=v")
    if "parent references" in result.stderr:
        pytest.skip("This server stores no path with two dots.")
    assert user.runs("list", "-r").split() == sorted(["db", path]), result.stderr
