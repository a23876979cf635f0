"""The schedule by which hosts take turns to send backups, and the status of the remaining hosts when one is down."""

import random
from subprocess import CompletedProcess

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.backups import GRACE, MISSED
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import send
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup.storage import Stored
from testkit.paths import ROOT
from testkit.unit.backup_receiver import settings_of

BEGIN, HOUR, TIMER = 1_800_000_000, 3600, 300


def play(members, off, seconds):
    """Simulate the backup timers for a day, with the hosts in `off` down from noon.

    Return the backups that each host received, and the maximum age that its newest verified backup reached.
    """
    rng = random.Random(1)  # noqa: S311 - not a secret
    sent, received = {host: {} for host in members}, {host: [] for host in members}
    longest = dict.fromkeys(members, 0)
    for tick in range(BEGIN, BEGIN + 24 * HOUR, TIMER):
        on = [host for host in members if host not in off or tick < BEGIN + 12 * HOUR]
        for now, host in sorted((tick + rng.randrange(20), host) for host in on):
            arrived = [each for each in received[host] if each.received <= now]
            if tick > BEGIN + 6 * HOUR:  # measure the age of the newest verified backup before this run verifies more
                longest[host] = max(longest[host], now - max(backup.received for backup in arrived if backup.verified))
            received[host][: len(arrived)] = [Stored("", backup.sender, backup.received, 1, True) for backup in arrived]
            for receiver in send.due(settings_of(host, members), sent[host], arrived, now):
                if receiver.name in on:
                    sent[host][receiver.name] = send.Sent(now + seconds)
                    received[receiver.name].append(Stored("", host, now + seconds, 1))
    return received, longest


@pytest.mark.parametrize("seconds", [2, 100, 200])
@pytest.mark.parametrize(("members", "off"), [("abc", "a"), ("abc", "b"), ("abc", "c"), ("abcde", "bc"), ("abcde", "bd")])
def test_a_host_that_is_down_causes_no_alarm_on_another(members, off, seconds):
    _, longest = play(members, off, seconds)
    assert max(wait for host, wait in longest.items() if host not in off) < MISSED * HOUR + GRACE


@pytest.mark.parametrize("seconds", [2, 200])
def test_while_all_hosts_are_up_each_sends_only_in_its_turn(seconds):
    received, _ = play("abc", "", seconds)
    assert len([each for each in received["a"] if each.received > BEGIN + 6 * HOUR]) == 12


def test_a_future_dated_backup_does_not_count_as_recent():
    future = [Stored("", "b", BEGIN + 365 * 24 * HOUR, 1, True)]
    now = BEGIN // (3 * HOUR) * 3 * HOUR + HOUR  # the turn of b
    assert [each.name for each in send.due(settings_of("a", "abc"), {}, future, now)] == ["b", "c"]


def test_a_sender_fails_only_if_it_reaches_nobody():
    failed, settings = send.Sent(problem="Connection refused"), settings_of("a", "abc")
    assert not send.all_receivers_failed(settings, {"b": send.Sent(BEGIN), "c": failed})
    assert send.all_receivers_failed(settings, {"b": failed, "c": failed})


def test_an_ssh_error_is_stored_with_and_without_the_name_of_the_receiver(monkeypatch, tmp_path):
    monkeypatch.setattr(send.cluster, "ssh_family", lambda *_: "any")
    monkeypatch.setattr(send.commands, "run", lambda *_, **__: CompletedProcess([], 255, "", "Connection refused\n"))
    settings = settings_of("a", "ab")
    send.run(settings, tmp_path, settings.receivers)
    assert send.read_sent(tmp_path) == {"b": send.Sent(problem="b: Connection refused", reason="Connection refused")}
    assert send.reach(settings, tmp_path) == {"b": "Connection refused"}


def test_a_missing_ssh_is_stored_as_the_reason(monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))
    settings, reason = settings_of("a", "ab"), "ssh cannot be started: No such file or directory"
    assert send.run(settings, tmp_path, settings.receivers) == {"b": send.Sent(problem=f"b: {reason}", reason=reason)}
    assert send.reach(settings, tmp_path) == {"b": reason}


def test_the_sample_of_a_failed_transfer_is_read():
    expected = send.Sent(problem="ifca: Connection refused", reason="Connection refused")
    assert send.read_sent(ROOT / "tests/samples/af47d25d") == {"ifca": expected}
