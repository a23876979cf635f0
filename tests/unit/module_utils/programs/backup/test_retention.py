"""Which backups a host keeps: with enough disk space, with too little, and with a wrong clock."""

from dataclasses import replace
from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.clocks import DAY, HOUR, Elapsed
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import history, storage
from testkit.paths import ROOT
from testkit.unit.backup_receiver import GB, MB, YEAR, Host


@pytest.fixture
def host():
    """A host with 40 days of small backups."""
    host = Host()
    host.live(40 * 24, MB)
    return host


def test_with_enough_disk_space_nothing_is_pruned_early(host):
    ages = [(host.time - backup.received) / HOUR for backup in host.of("b")]
    assert len([age for age in ages if age < 48]) == 16
    assert len({backup.received // DAY for backup in host.of("b")}) >= 30
    assert (host.thinned, host.alerts()) == ([], set())


def test_all_backups_of_the_last_24_hours_are_kept(host):
    for _ in range(2):
        host.time += 60
        host.receive("b", MB)
    first = host.backups[-2]
    host.live(23, MB)
    assert first in host.backups
    host.live(3, MB)
    assert first not in host.backups


def test_a_sender_cannot_displace_the_backups_of_another(host):
    before = host.of("c")
    for _ in range(30):
        host.time += 1
        host.receive("b", GB)
    assert host.of("c") == before


@pytest.mark.parametrize("size", [200 * MB, 500 * MB, 1500 * MB])
def test_backups_continue_after_sudden_data_growth_and_a_warning_precedes_pruning(host, size):
    oldest = host.of("b")[0]
    host.live(3, size)
    assert (host.thinned, host.alerts()) == ([], {"SecretsBackupRoomLow"})
    assert host.live(60 * 24, size) == []
    assert host.thinned
    assert oldest not in [each for _, each in host.thinned]


def test_backups_continue_when_the_disk_is_smaller_than_their_limits():
    host = Host(disk=6 * GB)
    assert host.live(60 * 24, 200 * MB) == []
    assert host.spare > 0
    assert host.alerts() == {"SecretsBackupRoomLow"}


def test_a_host_that_an_earlier_release_has_filled_accepts_backups_again():
    host = Host()
    host.settings = replace(host.settings, limit=100 * GB)
    host.live(60, 500 * MB)
    host.settings, host.time = replace(host.settings, limit=10 * GB), host.time + 90 * DAY
    host.backups = host.of("b")[:20]
    host.history = history.History.begin({backup.name: backup.received for backup in host.backups}, host.clock, 0, 0)
    host.booted = host.time
    host.run()
    assert host.receive("b", 500 * MB) == ""


def test_a_flood_removes_older_backups_slowly():
    """A flood of backups never displaces the oldest backup, or the last one before a restore."""
    host = Host()
    host.live(20 * 24, 100 * MB)
    host.restored, protected = host.clock + 1, [host.of("b")[0], host.of("b")[-1]]
    host.live(5 * 24, 100 * MB)
    older, began = [backup for backup in host.of("b") if backup.received < host.time - DAY], host.time
    for _ in range(5 * 24 * 4):
        host.time += HOUR // 4
        host.receive("b", 4400 * MB)
    lost = [when - began for when, each in host.thinned if each in older]
    assert lost[0] >= DAY
    assert 4 < len(lost) <= 4 * 4 + 1
    for _ in range(20 * 24):
        host.time += HOUR
        host.receive("b", 4400 * MB)
    assert [each for _, each in host.thinned if each in protected] == []
    assert protected[1] in host.backups


def test_nothing_is_pruned_if_the_next_backup_cannot_fit_anyway(host):
    assert host.live(5 * 24, 6 * GB)
    assert (host.thinned, "SecretsBackupNotStored" in host.alerts()) == ([], True)


def test_a_sender_cannot_use_the_disk_quota_of_another():
    host = Host(disk=10 * GB)
    assert "their share of 5000000000 bytes" in host.receive("b", 6 * GB)
    assert [host.receive(sender, 5 * GB) for sender in "bc"] == ["", ""]


def test_a_stalled_transfer_does_not_shrink_the_quotas_of_senders(tmp_path):
    (tmp_path / ".stalled.partial").write_bytes(bytes(700))
    with mock.patch("os.statvfs", return_value=mock.Mock(f_bavail=300, f_blocks=1000, f_frsize=1)):
        assert storage.spare(tmp_path) == 900


def test_backups_continue_after_the_quotas_of_senders_have_shrunk():
    host = Host(disk=6 * GB)
    host.live(20 * 24, 200 * MB)
    host.disk = 3 * GB
    host.live(2 * 24, 200 * MB)
    assert host.live(24, 200 * MB) == []


def test_a_backup_that_does_not_fit_is_refused_and_removes_nothing(host):
    before = host.of("b")
    assert "raise backup_limit" in host.receive("b", 10 * GB)
    assert host.of("b") == before


def test_a_backup_that_fails_removes_nothing_and_blocks_no_later_one(host):
    before = host.of("b")
    assert host.receive("b", 9900 * MB, verified=False) == ""
    assert (host.of("b")[:-1], "SecretsBackupNotStored" in host.alerts()) == (before, True)
    assert host.live(3, 500 * MB) == []


def test_nothing_is_pruned_while_no_backup_arrives(host):
    host.disk = 0
    assert host.live(10 * 24, MB)
    assert (host.thinned, host.alerts()) == ([], {"SecretsBackupNotStored", "SecretsBackupRoomLow"})


@pytest.mark.parametrize("ahead", [YEAR, -YEAR])
def test_a_wrong_clock_does_not_affect_retention(host, ahead):
    right = Host()
    right.live(40 * 24, MB)
    for host.ahead in (ahead, 0):
        host.live(72, MB)
        right.live(72, MB)
        assert [backup.taken for backup in host.backups] == [backup.taken for backup in right.backups]


def test_elapsed_time_continues_across_a_reboot_and_ignores_an_uptime_jump():
    count = Elapsed(1000, 500)
    assert [count.advanced(uptime).seconds for uptime in (800, 40, YEAR)] == [1300, 1040, 1000 + HOUR]


def test_a_stored_history_is_read():
    found = history.read(ROOT / "tests/samples/0b120e1a")
    assert (len(found.arrived), len(found.before_restore), list(history.senders_low_on_space(found, "b"))) == (4, 2, ["b"])


def test_the_history_round_trips_and_an_invalid_file_is_ignored(host, tmp_path):
    history.write(tmp_path, host.history)
    assert history.read(tmp_path) == host.history
    for text in ('{"format": 2}', '{"format": 1}', "[", ""):
        (tmp_path / history.FILE).write_text(text)
        assert history.read(tmp_path) is None
