"""Simulates five unattended years, hour by hour, with the default limits and the programs' own decisions.

Hosts b and c send backups to host a, which also prunes its audit files and evaluates when holds expire. No real files or
servers are used.
"""

from itertools import pairwise
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.budgets.audit_ages import Ages
from ansible_collections.egi.secrets.plugins.module_utils.budgets.audit_log import Rotated, to_delete
from ansible_collections.egi.secrets.plugins.module_utils.common.clocks import DAY, HOUR, Elapsed
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import send
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup.history import senders_low_on_space
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup.receive import refusal
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup.storage import Stored
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import Hold
from ansible_collections.egi.secrets.plugins.plugin_utils.status.backups import to_open
from testkit.unit.backup_receiver import BEGIN, GB, MB, MEMBERS, YEAR, Host, settings_of
from testkit.unit.node_reports import limit_findings

pytestmark = pytest.mark.long

# In days.
OFF = {"a": range(500, 560), "c": range(1100, 1160)}
STANDBY = range(600, 965)  # a writes no audit log
FLOOD, AUDIT_FLOOD = (
    range(1300, 1310),
    range(1400, 1402),
)  # days on which b sends a flood of backups; days with a flood of requests
RESTORE = 800
# Hour → the clock offset of host a from that hour on.
JUMPS = {
    **{200 * 24 + 2: YEAR, 200 * 24 + 3: 0},
    **{420 * 24: -YEAR, 427 * 24: 0},
    **{700 * 24: YEAR, 703 * 24: 0},
    **{1305 * 24: 10 * YEAR, 1305 * 24 + 5: -YEAR, 1306 * 24: 0},
    **{1600 * 24: -DAY, 1601 * 24: DAY, 1602 * 24: 0},
}
AUDIT_DAYS, AUDIT_LIMIT, HOLD = 60, 10 * GB, 2 * HOUR


def size_on(day):
    """Return the size of the data. It grows slowly for a year, then a VO fills its budget within a day."""
    return min(600 * MB, 5 * MB + day * 250_000 + (day > 380) * 450 * MB)


class Years:
    """Simulates the years and records the events. All times are true times, not those of a host's clock."""

    def __init__(self):
        self.host, self.hour = Host(), 0
        self.settings = {name: settings_of(name) for name in MEMBERS}
        self.sent, self.last_sent = {name: {} for name in MEMBERS}, {}
        self.honest, self.refused, self.most_used = [], [], 0  # arrivals and refusals of legitimate backups
        self.warned, self.unannounced = None, []
        # Day → (alerts, age of the backup that a restore would use, age of the oldest backup from host b).
        self.days = {}
        self.ages, self.files, self.made = Ages(Elapsed(0, 0)), {}, {}
        self.expired, self.deleted, self.audit_warned, self.most_audit = [], [], None, 0
        # `hold` is the latest hold with its timestamps. `held` maps each hold's start hour to the hours when it applied.
        self.hold, self.held = None, {}
        for self.hour in range(5 * 365 * 24):
            self.step(self.hour // 24)

    def step(self, day):
        host = self.host
        host.time, host.ahead = BEGIN + self.hour * HOUR + 400, JUMPS.get(self.hour, host.ahead)
        on = [name for name in MEMBERS if day not in OFF.get(name, ())]
        if "a" not in on:
            host.booted = host.time
        elif self.hour == RESTORE * 24:
            host.restored, self.before_restore = host.time - 1, [host.of(name)[-1] for name in "bc"]
        thinned = len(host.thinned)
        self.send_backups(on, size_on(day))
        if "a" not in on:
            return
        for _ in range(12 * (day in FLOOD)):
            host.time += 240
            host.receive("b", 1500 * MB)
            self.most_used = max(self.most_used, sum(backup.size for backup in host.of("b")))
        if self.warned is None:
            self.unannounced += host.thinned[thinned:]
            self.warned = (
                host.time
                if senders_low_on_space(host.history, MEMBERS) and "SecretsBackupRoomLow" in host.alerts()
                else None
            )
        self.keep_audit_files(day)
        self.follow_hold()
        if self.hour % 24 == 23:
            report = host.report()
            chosen = to_open({"a": report}, "", "")["name"]
            taken = next(backup.taken for backup in host.backups if backup.name == chosen)
            self.days[day] = host.alerts(), host.time - taken, host.time - host.of("b")[0].taken

    def send_backups(self, on, size):
        host, arrived = self.host, False
        for sender in sorted(on, key=lambda name: MEMBERS.index(name) != host.time // HOUR % 3):
            received = [each for name, each in self.last_sent.items() if name != sender]
            for receiver in send.due(self.settings[sender], self.sent[sender], received, host.time):
                if receiver.name not in on:
                    continue
                if receiver.name == "a":
                    arrived, refused = True, host.receive(sender, size)
                    self.most_used = max(self.most_used, sum(backup.size for backup in host.of(sender)))
                    (self.refused if refused else self.honest).append(host.time)
                self.sent[sender][receiver.name] = send.Sent(host.time - 300)  # in the first run of the hour
                self.last_sent[sender] = Stored("", sender, host.time - 300, size)
        if "a" in on and not arrived:
            host.history.clock = host.history.clock.advanced(host.time - host.booted)

    def keep_audit_files(self, day):
        host, flood = self.host, day in AUDIT_FLOOD
        if flood or (self.hour % 24 == 0 and day not in STANDBY):
            name = f"{host.clock}-{self.hour}"
            self.files[name], self.made[name] = (host.clock, flood, 500 * MB if flood else 30 * MB), host.time
        self.ages = self.ages.advanced(self.files, host.time - host.booted)
        for name in self.ages.expired(AUDIT_DAYS):
            del self.files[name]
            self.expired.append((host.time - self.made[name], day))
        if flood or self.hour % 24 == 0:
            used = sum(size for _, _, size in self.files.values())
            rotated = [Rotated(*each, Path(name), self.ages.seen[name]) for name, each in self.files.items() if flood]
            for audit_file in to_delete(rotated, used - AUDIT_LIMIT, used - AUDIT_LIMIT):
                del self.files[audit_file.path.name]
                self.deleted.append((host.time, audit_file))
                used -= audit_file.size
            self.most_audit = max(self.most_audit, used)
            jobs = {
                "budgets": {"checked": host.clock},
                "audit-limit": {"checked": host.clock, "used": used, "room": AUDIT_LIMIT},
            }
            if self.audit_warned is None and list(
                limit_findings({"a": {"now": host.clock, "limits": jobs}}, has_leader=True)
            ):
                self.audit_warned = host.time

    def follow_hold(self):
        """Simulate a hold each month and at each clock jump. The cluster uses the clock of host a."""
        clock = self.host.clock
        if self.hour % (30 * 24) == 7 or JUMPS.get(self.hour):
            self.hold, self.held[self.hour] = (Hold(clock + HOLD), clock, self.hour), []
        if self.hold:
            hold, written, placed = self.hold
            if hold.is_active(clock) and not hold.is_misdated(written, clock):
                self.held[placed].append(self.hour)


@pytest.fixture(scope="module")
def years():
    return Years()


def test_the_backups_stay_within_their_limit(years):
    assert years.host.backups[-1].size == 600 * MB
    assert 7 * GB < years.most_used <= years.host.settings.limit


def test_legitimate_backups_never_stop(years):
    gaps = [later - earlier for earlier, later in pairwise(years.honest)]
    assert years.refused == []
    assert [gap // DAY for gap in gaps if gap > 2 * HOUR] == [len(OFF["a"])]


def test_the_warning_comes_before_any_backup_is_pruned(years):
    older = [when for when, each in years.host.thinned if when - each.taken > DAY + HOUR]
    assert years.unannounced == []
    assert older[0] - years.warned >= DAY
    assert all("SecretsBackupRoomLow" in alerts for day, (alerts, *_) in years.days.items() if day > 381)
    assert not any("SecretsBackupRoomLow" in alerts for day, (alerts, *_) in years.days.items() if day <= 380)


def test_older_backups_are_pruned_at_a_bounded_rate_even_in_a_flood(years):
    for sender in "bc":
        thinned = [(when, each) for when, each in years.host.thinned if each.sender == sender]
        # Skip day 560, when host a comes back: backups from the day before its downtime still count as recent.
        older = [when for when, each in thinned if when - each.taken > DAY + 3 * HOUR and (when - BEGIN) // DAY != 560]
        assert min(later - earlier for earlier, later in pairwise(older)) >= 6 * HOUR


def test_monthly_backups_and_the_last_backup_before_a_restore_are_kept(years):
    assert min(oldest for day, (*_, oldest) in years.days.items() if day > 365) > 90 * DAY
    assert all(backup in years.host.backups for backup in years.before_restore)
    others = [backup for backup in years.host.backups if backup not in years.before_restore]
    assert years.host.time - others[0].taken < YEAR + DAY


def test_a_restore_selects_a_recent_backup_despite_clock_jumps(years):
    late = [day for day, (_, age, _) in years.days.items() if age > 2 * HOUR]
    assert late == []


def test_a_date_in_the_future_is_reported_and_correct_clocks_cause_no_alert(years):
    assert all("SecretsBackupFromFuture" in years.days[day][0] for day in (200, 420, 703))
    stale = {day for day, (alerts, *_) in years.days.items() if "SecretsBackupNotStored" in alerts}
    assert stale <= {*range(420, 427), *range(700, 703), 1305, 1600, 1601}


def test_audit_files_are_kept_for_the_retention_period_also_on_a_standby(years):
    assert min(age for age, _ in years.expired) >= AUDIT_DAYS * DAY
    assert max(age for age, day in years.expired if not 560 <= day <= 620) <= AUDIT_DAYS * DAY + 2 * HOUR
    assert [day for _, day in years.expired if STANDBY[0] + AUDIT_DAYS < day < STANDBY[-1] + AUDIT_DAYS] == []
    assert len(years.expired) + len(years.deleted) + len(years.files) == len(years.made)


def test_audit_files_stay_within_their_limit_and_only_a_flood_is_deleted_early(years):
    assert years.most_audit <= AUDIT_LIMIT
    assert {each.early for _, each in years.deleted} == {True}
    assert BEGIN + AUDIT_FLOOD[0] * DAY <= years.audit_warned < years.deleted[0][0]


def test_no_hold_applies_for_longer_than_its_duration(years):
    """A future-dated hold applies a second time when its date comes, unless an operator has acted on the alarm."""
    assert max(len(hours) for hours in years.held.values()) <= 2 * HOLD // HOUR
    assert all(years.held[hour] == [hour, hour + 1] for hour in years.held if hour % (30 * 24) == 7 and hour < 400 * 24)
    assert years.held[200 * 24 + 2] == [200 * 24 + 2]


def test_a_sender_that_fills_the_disk_displaces_no_backup_of_another():
    """From the second year on, host b sends the largest accepted backup every hour, on ten out of every hundred days."""
    flooded = Host(disk=9 * GB)
    for hour in range(5 * 365 * 24):
        assert flooded.live(1, 20 * MB, "c") == []
        if hour > 365 * 24 and hour // 24 % 100 < 10:
            size = flooded.spare
            while size > MB and refusal(flooded.settings, flooded.backups, "b", size, flooded.spare):
                size //= 2
            flooded.receive("b", size)
        assert hour < 365 * 24 or len(flooded.of("c")) > 50
        assert flooded.spare >= 0
    assert {each.sender for _, each in flooded.thinned} == {"b"}
    assert sum(each.size for _, each in flooded.thinned) > 10 * flooded.disk, "the flood was accepted"


@pytest.mark.parametrize("size", [2900 * MB, 3400 * MB])
def test_very_large_backups_are_accepted_and_prune_no_more_than_necessary(size):
    host = Host()
    host.live(365 * 24, 20 * MB, "b")
    for _ in range(4 * 365 * 24):
        host.thinned.clear()
        assert host.live(1, size, "b") == []
        free = host.settings.limit - sum(backup.size for backup in host.backups)
        assert free >= 0
        assert all(free - each.size < 1.1 * size for _, each in host.thinned), "it would have fitted, also 10 % larger"
        assert all(each.size == size for _, each in host.thinned)
