"""How team-secrets reads a `pass` password store: folders, symlinks and entry formats."""

import os
import subprocess
import sys

import pytest

from testkit.messages import Mentions
from testkit.unit.team_secrets import FILE, program


@pytest.mark.parametrize(
    ("entry", "password", "notes"),
    [
        (b"pw\r\nuser: ada\r\n", "pw", "user: ada\r\n"),
        (b"pw\r\r\n", "pw", None),
        (b"pw\ruser: ada\r", "pw", "user: ada\r"),
        (b"\xef\xbb\xbfpw\n", "pw", None),
        ("\ufeffpž\r\n".encode("utf-16-le"), "pž", None),
        ("\ufeffpw".encode("utf-16-be"), "pw", None),
        (b"GOPASS-SECRET-1.0\nUser: ada\nPassword: p:w\n\ntext", "p:w", "User: ada\n\ntext"),
        (b"\xef\xbb\xbfGOPASS-SECRET-1.0\r\npassword: two\r\n words\r\n", "two words", None),
        (b"#a:b{c d\n", "#a:b{c d", None),
    ],
)
def test_a_pass_entry_is_split_into_password_and_notes(entry, password, notes):
    fields = program.fields_of(entry)
    assert (fields["password"], fields.get("notes"), program.doubt_about(fields)) == (password, notes, "")


@pytest.mark.parametrize(
    ("entry", "expected"),
    [
        (b"\npw\n", "is empty"),
        (b"GOPASS-SECRET-1.0\nUser: ada\n\nPassword: in the text\n", "is empty"),
        (b"pw \n", "white space"),
        ("p\u200bw\n".encode(), "invisible"),
        ("pw\n".encode("utf-16-le"), "invisible"),
        ("pä\n".encode("latin-1"), "base64"),
        (b"\xff\xfe\x81\x93", "base64"),
        (b"user: ada\npw\n", "label"),
        (b"otpauth://totp/a?secret=AA\n", "label"),
        (b"-----BEGIN PRIVATE KEY-----\nAA\n", "beginning of a file"),
        (b"portal\nPassword: pw\n", "another password"),
    ],
)
def test_a_password_that_may_be_wrong_gets_a_warning(entry, expected):
    assert expected in program.doubt_about(program.fields_of(entry))


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_key_share_is_found_in_each_encoding(encoding):
    assert "line 2 has 44 characters" in program.likeness(f"mine\r\n{'A' * 44}\r\n".encode(encoding))


@pytest.fixture
def top(tmp_path):
    for name in ("a.gpg", "a/one.gpg", "b/two.gpg", "bb/three.gpg", ".gpg-id", ".git/old.gpg"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    return tmp_path


ALL = {"a", "a/one", "b/two", "bb/three"}


@pytest.mark.parametrize(
    ("names", "left_out"),
    [("b", {"b/two"}), ("b/", {"b/two"}), ("b b/two", {"b/two"}), ("a", {"a"}), ("a/", {"a/one"}), ("a/one", {"a/one"})],
)
def test_entries_and_folders_can_be_excluded(top, capsys, names, left_out):
    store = program.Store(top, names.split())
    assert (set(store.files), store.problems, capsys.readouterr().err) == (ALL - left_out, [], "")


@pytest.mark.parametrize("name", ["c", "two", "b/two/", "", "/"])
def test_an_exclusion_that_matches_nothing_is_refused(top, name):
    assert program.Store(top, [name]).problems == [Mentions(f"--leave-out {name}:", "no such entry")]


@pytest.mark.parametrize("target", ["unmounted", "shared"])
def test_a_broken_symlink_is_reported_unless_excluded(top, target):
    (top / "shared").symlink_to(target)
    assert f"shared, a link to {target}, cannot be read" in program.Store(top, []).problems[0]
    assert program.Store(top, ["shared"]).problems == []


@pytest.mark.parametrize(("mode", "named"), [(0o000, "b"), (0o400, "b/two.gpg")])
def test_a_folder_that_cannot_be_read_is_named(top, mode, named):
    (top / "b").chmod(mode)
    as_user = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if os.geteuid() == 0 else []
    code = f"import runpy, pathlib; print(*runpy.run_path('{FILE}')['Store'](pathlib.Path(), []).problems)"
    output = subprocess.check_output([*as_user, sys.executable, "-c", code], cwd=top, text=True)
    (top / "b").chmod(0o700)
    assert output == f"{named} cannot be read: Permission denied\n"


@pytest.mark.parametrize(
    ("links", "copies"),
    [
        ({"a/all": ".."}, set()),
        ({"a/here": ".", "a/outside": "../.."}, set()),
        ({"c.gpg": "a.gpg", "c": "b"}, {"c", "c/two"}),
        ({"a/b": "../b", "b/a": "../a"}, {"a/b/two", "b/a/one"}),
    ],
)
def test_symlinks_cause_a_warning_and_loops_are_not_followed(top, capsys, links, copies):
    for name, target in links.items():
        (top / name).symlink_to(target)
    store, stderr = program.Store(top, []), capsys.readouterr().err
    assert (set(store.files), store.problems) == (ALL | copies, [])
    assert all(f"Warning: {name} is a link" in stderr for name in links)


def test_a_file_that_is_not_an_entry_is_reported(top, capsys):
    (top / "b/new.age").touch()
    assert (set(program.Store(top, []).files), "b/new.age is not an entry" in capsys.readouterr().err) == (ALL, True)
