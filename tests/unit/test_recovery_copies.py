"""The scripts with which a recovery keeps the data that it changes."""

import subprocess

import pytest

from testkit.paths import ROOT


@pytest.fixture
def keep(tmp_path):
    """Writes the database, runs a script as the role does, and returns the content of all copies."""
    (tmp_path / "data/raft").mkdir(parents=True)

    def run(script, content):
        (tmp_path / "data/vault.db").write_text(content)
        source = (ROOT / "roles/recovery/files" / script).read_bytes()
        subprocess.run(["bash", "-s", tmp_path / "data", tmp_path], input=source, check=True)
        return [file.read_text() for file in sorted(tmp_path.glob("data?*/**/vault.db"))]

    return run


def test_a_repeated_recovery_keeps_the_first_copy_and_adds_only_new_data(keep, tmp_path):
    (tmp_path / "data-before-recovery.partial").mkdir()
    (tmp_path / "data-before-recovery.partial/vault.db").write_text("interrupted")

    assert keep("copy-data", "first") == keep("copy-data", "first") == ["first"]
    assert keep("copy-data", "second") == ["first", "second"]
    (tmp_path / "data/raft/peers.json").touch()
    assert keep("copy-data", "second") == ["first", "second"]


def test_a_repeated_restore_moves_data_aside_with_its_record(keep, tmp_path):
    (tmp_path / "data/restore.json").touch()

    assert keep("move-data-aside", "never initialised") == []
    assert keep("move-data-aside", "core/keyring 1") == ["core/keyring 1"]
    assert keep("move-data-aside", "core/keyring 2") == ["core/keyring 1", "core/keyring 2"]
    assert list((tmp_path / "data").iterdir()) == []
