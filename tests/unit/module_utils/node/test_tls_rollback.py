"""Interrupting the test or rollback of a new certificate never loses the certificate and key that are in use."""

import grp
import os
import pwd
from collections.abc import Sequence
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import host_files, tls_rollback
from ansible_collections.egi.secrets.plugins.module_utils.node.host_files import Entry
from ansible_collections.egi.secrets.plugins.module_utils.node.tls_rollback import NoBackupError, Pair
from testkit.authority import Authority

ME, MINE = pwd.getpwuid(os.geteuid()).pw_name, grp.getgrgid(os.getegid()).gr_name
Content = tuple[bytes, bytes]


@pytest.fixture(scope="module")
def pairs(tmp_path_factory: pytest.TempPathFactory) -> list[Content]:
    """Certificates for the same name, each with its key."""
    authority = Authority(tmp_path_factory.mktemp("ca"))
    return [(crt.read_bytes(), key.read_bytes()) for crt, key in (authority.issue("node.test") for _ in range(3))]


@pytest.fixture
def disk(tmp_path: Path) -> Pair:
    (tmp_path / "tls").mkdir()
    return tls_rollback.pair(tmp_path / "tls/server.crt")


@pytest.fixture
def backup(tmp_path: Path, disk: Pair) -> Pair:
    return tls_rollback.pair(disk.certificate, tmp_path / "backup")


def put(pair: Pair, content: Content) -> str:
    """Write a pair, and return its SHA-256."""
    pair.directory.mkdir(exist_ok=True)
    pair.certificate.write_bytes(content[0])
    pair.key.write_bytes(content[1])
    assert pair.sha256 is not None
    return pair.sha256


def read(pair: Pair) -> Content:
    return pair.certificate.read_bytes(), pair.key.read_bytes()


def write(entries: Sequence[Entry], steps: int | None = None) -> None:
    """Write the first `steps` entries, like an interrupted run. The diffs must not show a key."""
    for entry in entries[:steps]:
        changes = host_files.plan([entry])
        assert "PRIVATE KEY" not in str([change.diff for change in changes])
        host_files.apply(changes)


def save(disk: Pair, backup: Pair, served: str) -> list[Entry]:
    return tls_rollback.save(disk, backup, served, owner=ME, group=MINE)


def restore(disk: Pair, backup: Pair) -> list[Entry]:
    return tls_rollback.restore(disk, backup, owner=ME, group=MINE, key_group=MINE)


@pytest.mark.parametrize("steps", [0, 1, 2])
def test_the_next_run_completes_an_interrupted_rollback(disk: Pair, backup: Pair, pairs: list[Content], steps: int) -> None:
    old, new, _ = pairs
    served = put(disk, old)
    write(save(disk, backup, served))
    put(disk, new)
    write(restore(disk, backup), steps)

    write(save(disk, backup, served))
    put(disk, new)
    write(restore(disk, backup))
    assert read(disk) == old
    assert host_files.plan(restore(disk, backup)) == []


@pytest.mark.parametrize("steps", [0, 1, 2, 3])
def test_the_next_run_completes_an_interrupted_backup(disk: Pair, backup: Pair, pairs: list[Content], steps: int) -> None:
    old, _, older = pairs
    put(backup, older)
    served = put(disk, old)
    write(save(disk, backup, served), steps)

    write(save(disk, backup, served))
    assert read(backup) == old


def test_a_new_certificate_without_its_key_does_not_replace_the_backup(
    disk: Pair, backup: Pair, pairs: list[Content]
) -> None:
    old, new, _ = pairs
    served = put(disk, old)
    write(save(disk, backup, served))
    disk.certificate.write_bytes(new[0])
    assert save(disk, backup, served) == []
    assert read(backup) == old


def test_an_interrupted_rollback_continues_while_the_new_certificate_is_served(
    disk: Pair, backup: Pair, pairs: list[Content]
) -> None:
    old, new, _ = pairs
    put(backup, old)
    served = put(disk, new)
    write(restore(disk, backup), 1)
    assert save(disk, backup, served) == []
    write(restore(disk, backup))
    assert read(disk) == old


def test_the_backup_of_an_earlier_run_is_not_restored(disk: Pair, backup: Pair, pairs: list[Content]) -> None:
    """An earlier run was interrupted before it removed the backup."""
    older, served, new = pairs
    put(backup, older)
    write(save(disk, backup, put(disk, served)))
    assert read(backup) == served

    put(backup, older)
    sha256 = put(disk, served)
    put(disk, new)  # by hand, so there is no copy of the served pair
    write(save(disk, backup, sha256))
    with pytest.raises(NoBackupError, match="Nothing was restored"):
        restore(disk, backup)


def test_the_backup_stays_if_the_served_certificate_is_unknown(disk: Pair, backup: Pair, pairs: list[Content]) -> None:
    put(backup, pairs[0])
    put(disk, pairs[1])
    assert save(disk, backup, "") == []
    assert backup.sha256


def test_a_certificate_file_with_a_key_is_not_restored_as_world_readable(
    disk: Pair, backup: Pair, pairs: list[Content]
) -> None:
    old, new, _ = pairs
    write(save(disk, backup, put(disk, (old[0] + old[1], old[1]))))
    put(disk, new)
    write(restore(disk, backup))
    assert disk.certificate.stat().st_mode & 0o777 == 0o640
