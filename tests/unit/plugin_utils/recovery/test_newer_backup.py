"""A restore stops if there is, or may be, a backup that is newer than the selected one."""

import subprocess
from dataclasses import asdict

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import storage
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery.survivors import (
    check_selected_backup,
    newest_backup,
    unreadable_backups,
)

SELECTED, NOW = 1000, 2000


def report(*times, verified=True):
    return {"now": NOW, "backups": [{"name": f"{taken}.backup", "taken": taken, "verified": verified} for taken in times]}


NEWER = {"new": None, "cesnet": report(1500, 1100), "lip": report(1200)}


def test_the_refusal_names_the_newest_backup_its_host_and_the_option():
    with pytest.raises(SecretsError, match=r"^cesnet has the newer verified backup 1500.backup.* -e accept_data_loss=true"):
        check_selected_backup(SELECTED, NEWER, {}, accepted=False)


def test_an_accepted_loss_is_only_reported():
    assert "1500.backup" in check_selected_backup(SELECTED, NEWER, {}, accepted=True)


@pytest.mark.parametrize("stored", [None, report(900, SELECTED), report(1500, verified=False), report(NOW + 1)])
def test_older_unverified_and_future_backups_do_not_stop_a_restore(stored):
    assert check_selected_backup(SELECTED, {"cesnet": stored}, {}, accepted=False) == ""


def test_a_host_whose_backups_cannot_be_read_stops_a_restore_until_the_loss_is_accepted():
    unreadable = {"cesnet": "its backups cannot be listed"}
    with pytest.raises(SecretsError, match=r"^cesnet may have a newer backup: its backups .* -e accept_data_loss=true"):
        check_selected_backup(SELECTED, {"cesnet": None}, unreadable, accepted=False)
    assert "cesnet may have" in check_selected_backup(SELECTED, {"cesnet": None}, unreadable, accepted=True)


def listing(directory):
    done = subprocess.run(["env", "LC_ALL=C", "ls", "-1", f"{directory}/"], capture_output=True, text=True, check=False)
    return {"rc": done.returncode, "stdout": done.stdout, "stderr": done.stderr}


@pytest.mark.parametrize(
    ("received", "result", "program", "stops"),
    [
        (1500, '{"verified": true}', "fails", True),
        (1500, '{"verified": true}', "may not list the directory", True),
        (1500, "{damaged", "works", True),
        (900, "{damaged", "works", False),
        (900, '{"verified": true}', "fails", False),
        (1500, '{"verified": false, "problem": "It is damaged"}', "works", False),
        (1500, None, "works", False),
    ],
)
def test_only_a_later_backup_that_the_program_cannot_read_counts(tmp_path, received, result, program, stops):
    file = tmp_path / storage.name_of("n1", received)
    file.touch()
    if result:
        file.with_suffix(".json").write_text(result)
    backups = list(map(asdict, storage.stored(tmp_path))) if program == "works" else []

    why = unreadable_backups(SELECTED, None if program == "fails" else {"backups": backups}, listing(tmp_path))

    assert why == (f"`secrets-backup status` cannot read {file.name}" if stops else "")


def test_a_new_host_or_a_new_disk_has_no_backups(tmp_path):
    (tmp_path / "lost+found").mkdir()
    assert [unreadable_backups(SELECTED, None, listing(each)) for each in (tmp_path, tmp_path / "missing")] == ["", ""]
    over_ssh = {"rc": 2, "stdout": listing(tmp_path / "missing")["stderr"], "stderr": "Shared connection to n1 closed.\r\n"}
    assert unreadable_backups(SELECTED, None, over_ssh) == ""


def test_a_directory_that_cannot_be_listed_may_have_backups(tmp_path):
    (tmp_path / "loop").symlink_to("loop")
    assert "Too many levels of symbolic links" in unreadable_backups(SELECTED, None, listing(tmp_path / "loop"))
    assert "sudo fails, or it hangs" in unreadable_backups(SELECTED, None, {"skipped": True})


def stored_at(*times, **fields):
    backups = [{"name": storage.name_of("n1", taken), "taken": taken, "verified": True} | fields for taken in times]
    return {"now": NOW, "backups": backups}


def test_the_newest_backup_is_verified_and_neither_from_the_future_nor_outside_the_directory():
    reports = {"new": None, "lip": stored_at(1200), "cesnet": stored_at(1100, 1500, NOW + 1)}
    reports |= {"infn": stored_at(1600, verified=False), "ifca": stored_at(1700, name="19700101T010000Z-/../../x.backup")}

    assert newest_backup(reports, []) == ("cesnet", storage.name_of("n1", 1500))


def test_without_a_verified_backup_the_hosts_that_were_not_read_are_named():
    with pytest.raises(SecretsError, match=r"No host has listed .* on cesnet could not be read.* -e backup=<file>"):
        newest_backup({"lip": stored_at(), "cesnet": None}, ["cesnet"])
