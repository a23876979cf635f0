"""`patch`, `copy`, the prompts, and the checks that keep a slip from destroying a secret."""

from __future__ import annotations

import json
import os
import select
import subprocess
import sys

import pytest
from egi_secrets_client.store.folder import Folder

from tests.integration.fedcloud_client.user import COMMAND
from tests.integration.test_access import MEMBER, VO

DB = {"user": "ada", "password": "old"}


@pytest.fixture
def user(quick_user):
    quick_user.store("db", DB)
    return quick_user


def test_patch_changes_adds_and_removes_keys_and_keeps_the_digits_of_others(user):
    user.runs("put", "x", "-", stdin=b'{"a": "1", "b": "2", "version": 1.10}')
    user.runs("patch", "x", "a=new", "c=-", "--remove", "b", stdin=b"3")
    assert (user.stored("x"), user.runs("get", "x", "version")) == ({"a": "new", "c": "3", "version": 1.1}, "1.10")


def test_patch_of_an_encrypted_secret_needs_its_passphrase_except_to_remove(user):
    user.runs("put", "x", "a=1", "b=2", "c=3", "-e", "phrase")
    before = user.stored("x")
    for wrong in (["a=new"], ["a=new", "-e", "other"], ["a=new", "-e", ""], ["--remove", "fedcloud_salt"]):
        assert (user.tries("patch", "x", *wrong).code, user.stored("x")) == (1, before)

    user.runs("patch", "x", "a=new", "-e", "phrase")
    user.runs("patch", "x", "--remove", "b")

    assert json.loads(user.runs("get", "x", "-f", "json", "-d", "phrase")) == {"a": "new", "c": "3"}


@pytest.mark.parametrize(
    ("words", "code", "advice"),
    [
        ("patch db", 1, "No values"),
        ("patch none k=horse", 1, "Create it with `put`"),
        ("patch password=horse k=v", 2, "path is missing"),
        ("patch db k=v -e horse", 1, "not encrypted"),
        ("patch db --remove user --remove password", 1, "use `delete`"),
        ("patch db user=horse --remove user", 2, "both"),
        ("patch db --remove password=horse", 0, "has no key password=…"),
        ("put db --ask password=horse", 2, "only a key"),
        ("copy none db --force", 1, "no such secret"),
        ("copy db folder/", 2, "whole path"),
        ("horse", 2, "Write one of"),
        ("locker horse", 2, "check, create, revoke"),
        ("delete db horse", 2, "Too many"),
        ("get db -f horse", 2, "one of text"),
        ("put db k=v --horse", 2, "No such option"),
        ("put db k=v --force=horse", 2, "does not take a value"),
        ("locker create --num-uses horse", 2, "integer"),
    ],
)
def test_a_mistake_changes_nothing_and_is_not_repeated(user, words, code, advice):
    done = user.tries(*words.split())
    assert (done.code, advice in done.said, "horse" in done.said, user.stored("db")) == (code, True, False, DB), done.said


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


def test_patch_fails_if_its_change_does_not_stay(user, monkeypatch):
    monkeypatch.setattr(Folder, "store", lambda *_: user.store("db", DB))
    monkeypatch.setattr("egi_secrets_client.store.changes.ATTEMPTS", 2)
    done = user.tries("patch", "db", "ours=1")
    assert (done.code, "your change is not in it" in done.said) == (1, True)


def test_copy_overwrites_only_with_force(user):
    user.runs("put", "sealed", "k=v", "-e", "phrase")
    user.runs("copy", "db", "new/db")
    assert (user.tries("copy", "sealed", "new/db").code, user.stored("new/db")) == (1, DB)
    user.runs("copy", "sealed", "new/db", "--force")
    assert user.runs("get", "new/db", "k", "-d", "phrase") == "v"


def test_copy_to_a_vo_and_back(user):
    user.caches_login(VO, [MEMBER])
    user.runs("copy", "db", user.subject, "--to-vo", VO)
    user.runs("copy", user.subject, "back", "--from-vo", VO)
    assert (user.service.server.client().read(f"secrets/vos/{VO}/{user.subject}"), user.stored("back")) == (DB, DB)


@pytest.mark.parametrize(
    ("words", "variables"),
    [
        *((words, {"FEDCLOUD_LOCKER_TOKEN": ""}) for words in ("put db k=v", "put /db/ k=v", "patch db k=v", "delete db")),
        *((words, {}) for words in ("put db password=-", "put db password=- -b -e phrase", "patch db password=-")),
    ],
)
def test_after_a_failed_command_a_secret_changes_only_with_force(user, words, variables):
    done = user.tries(*words.split(), **variables)
    assert (done.code, "--force" in done.said, user.stored("db")) == (1, True, DB), done.said
    user.runs(*words.split(), "--force", **variables)
    assert user.stored("db") != DB


def test_what_is_empty_on_purpose_or_destroys_nothing_works(user):
    assert user.tries("put", "db", "password=", "--locker-token", "", FEDCLOUD_LOCKER_TOKEN="").said == ""
    assert "Warning" in user.tries("put", "new", "password=-").said
    assert user.stored("db") == user.stored("new") == {"password": ""}


def test_the_checks_spend_no_use_of_a_locker(user):
    user.caches_login()
    locker = user.locker()
    codes = [user.tries(*words.split(), **locker).code for words in ("put a k=-", "patch a k=v", "copy a b", "undo a")]
    assert (codes, user.about(locker["FEDCLOUD_LOCKER_TOKEN"])["num_uses"]) == ([0, 2, 2, 1], 9)


def test_the_full_path_of_a_vo_gets_a_warning(user):
    for words in (["put", "pw=NEW"], ["get"], ["delete"]):
        done = user.tries(words[0], f"secrets/vos/{VO}/shared", *words[1:])
        assert (done.code, f"--vo {VO} shared" in done.said) == (0, True)


def test_ciphertext_gets_a_warning_and_can_be_stored_only_as_it_is(user):
    for path, value in (("enc", "a="), ("other", "b=2")):
        user.runs("put", path, value, "-e", "phrase")
    user.runs("get", "other", "-f", "json", "-o", "other.json")
    got = user.tries("get", "enc", "-f", "json")

    codes = [user.tries("put", "enc", "-", *more, stdin=got.out).code for more in ([], ["b=3"], ["a=3"], ["@other.json"])]

    assert (got.code, "ciphertext" in got.said, codes) == (0, True, [0, 1, 1, 1])
    assert (user.runs("get", "enc", "a", "-d", "phrase"), user.tries("get", "enc", "-f", "env").code) == ("", 1)


def test_a_shell_reads_the_format_env_without_running_anything(user):
    text = "a'b\"\n$(echo ran) `echo ran` \\"
    user.store("x", {"PATH": text, "a b;c": 1})
    script = user.runs("get", "x", "-f", "env") + 'printf "%s|" "$PATH" "$SECRET_PATH" "$SECRET_A_B_C"'

    assert subprocess.check_output(["/bin/sh", "-c", script], env={"PATH": "/own"}, text=True) == f"/own|{text}|1|"
    assert user.runs("get", "db", "user", "-f", "env") == "SECRET_USER='ada'\n"


def at_a_terminal(user, words, *lines):
    """Type a line at each prompt of a command. Return its exit code, and what the terminal has shown up to its last one."""
    ours, theirs = os.openpty()
    with_terminal = "import os, sys; os.login_tty(0); os.execv(sys.argv[1], sys.argv[1:])"
    command, shown = [sys.executable, "-c", with_terminal, *COMMAND, "secret", *words.split()], b""
    with subprocess.Popen(command, stdin=theirs, env=user.variables) as process, os.fdopen(ours, "r+b", 0) as terminal:
        for number, line in enumerate(lines):
            while shown.count(b": ") <= number:
                assert select.select([terminal], [], [], 60)[0], shown
                shown += terminal.read(1000)
            terminal.write(f"{line}\n".encode())
        process.wait(60)
    os.close(theirs)
    return process.returncode, shown.decode()


def test_values_and_passphrases_are_typed_unseen(user):
    code, shown = at_a_terminal(user, "put x --ask password --ask-passphrase", "@horse ", "@horse ", "staple", "staple")
    assert (code, "horse" in shown, "staple" in shown) == (0, False, False), shown
    assert at_a_terminal(user, f"get x password --ask-passphrase -o {user.home}/out", "staple")[0] == 0
    assert (user.home / "out").read_text() == "@horse "


@pytest.mark.parametrize("lines", [("horse", "hrose"), ("",), ("\x04",)])
def test_a_slip_at_the_prompt_changes_nothing(user, lines):
    assert (at_a_terminal(user, "patch db --ask password", *lines)[0], user.stored("db")) == (1, DB)


def test_a_prompt_needs_a_terminal(user):
    command = [*COMMAND, "secret", "put", "db", "--ask", "password"]
    done = subprocess.run(
        command, input=b"a\na\n", env=user.variables, capture_output=True, start_new_session=True, check=False
    )
    assert (done.returncode, b"need a terminal" in done.stderr, user.stored("db")) == (1, True, DB)
