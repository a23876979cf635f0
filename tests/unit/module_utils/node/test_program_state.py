"""The state from which the roles decide that a repair is not needed. In doubt, it must show a difference."""

import compileall
import getpass
import os

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import accounts, program_state

ME = getpass.getuser()


@pytest.fixture
def library(tmp_path):
    (tmp_path / "package").mkdir()
    for name in ("a.py", "b.py"):
        (tmp_path / "package" / name).touch()
        os.utime(tmp_path / "package" / name, (1000, 1000))
    compileall.compile_dir(tmp_path, quiet=1)
    return tmp_path


def test_compiled_code_is_listed(library):
    assert program_state.compiled_files(library) == [f"{library}/package/a.py", f"{library}/package/b.py"]


@pytest.mark.parametrize("name", ["a.py", "new.py"])
def test_code_that_a_killed_run_has_written_is_not_compiled(library, name):
    (library / "package" / name).touch()

    assert program_state.compiled_files(library) == []


def test_a_missing_directory_or_user_needs_a_repair(library):
    (library / "link").symlink_to("/etc")

    assert program_state.owns_all(ME, [library])
    assert not program_state.owns_all(ME, [library, library / "missing"])
    assert not program_state.owns_all("no-such-user", [library])
    assert not program_state.owns_all("daemon", [library])


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can change owners")
def test_one_file_of_another_owner_needs_a_repair(library):
    os.chown(library / "package/b.py", 1, 1)

    assert not program_state.owns_all(ME, [library])


@pytest.fixture
def credentials(tmp_path):
    for name in ("role-id", "secret-id", "secret-id.accessor"):
        (tmp_path / name).write_text(f"text of {name}\n")
    return tmp_path


def test_only_the_accessor_is_read(credentials):
    assert program_state.accessor(credentials) == "text of secret-id.accessor"


@pytest.mark.parametrize("name", ["role-id", "secret-id", "secret-id.accessor"])
@pytest.mark.parametrize("damage", [os.unlink, lambda path: os.truncate(path, 0)], ids=["missing", "empty"])
def test_incomplete_credentials_have_no_accessor(credentials, name, damage):
    damage(credentials / name)

    assert program_state.accessor(credentials) == ""


def test_a_link_in_place_of_the_accessor_is_not_followed(credentials):
    (credentials / "secret-id.accessor").unlink()
    (credentials / "secret-id.accessor").symlink_to("secret-id")

    assert program_state.accessor(credentials) == ""


@pytest.mark.parametrize(("field", "reported"), [("!", "!"), ("!$y$hash", "!"), ("*", "*"), ("$y$hash", ""), ("", "")])
def test_the_hash_of_a_password_is_never_reported(tmp_path, monkeypatch, field, reported):
    (tmp_path / "shadow").write_text(f"rootless:*:1::::::\nroot:{field}:1::::::\n")
    monkeypatch.setattr(accounts, "SHADOW", tmp_path / "shadow")

    assert accounts.read("root")["password"] == reported


def test_a_missing_user_has_no_account():
    assert accounts.read("no-such-user") == {}
