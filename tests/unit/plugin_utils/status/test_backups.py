"""Backups in the status: each cause is reported once, with its reason."""

from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.plugin_utils.status.backups import newest_backup, to_open
from testkit.messages import Mentions
from testkit.unit.node_reports import backup_findings

NOW, HOUR = 1_800_000_000.0, 3600.0  # 2027-01-15 08:00 UTC


def report(*ages: float, installed: float = 100, failed: str = "", **problems: str) -> dict[str, Any]:
    """Return the report of a host with backups of these ages in hours. `problems` maps a receiver to its transfer error."""
    backups: list[dict[str, Any]] = [
        {"name": f"{age} h", "taken": NOW - age * HOUR, "received": NOW - age * HOUR, "verified": True, "seal": "new"}
        | {"sender": "infn", "problem": ""}
        for age in ages
    ]
    if failed:
        backups.append({"name": "bad", "verified": False, "received": NOW, "sender": "infn", "problem": failed})
    sent = {host: {"time": 0.0, "problem": problem} for host, problem in problems.items()}
    return {
        "now": NOW,
        "interval": HOUR,
        "installed": NOW - installed * HOUR,
        "backups": backups,
        "sent": sent,
        "members": ["infn"],
    }


def problem_messages(*, has_leader: bool = True, **reports: dict[str, Any] | None) -> list[str]:
    return [finding.what for finding in backup_findings(reports, has_leader=has_leader)]


def test_recent_backups_are_no_problem() -> None:
    reports: dict[str, dict[str, Any] | None] = {"iisas": report(30, 1.5), "infn": report(0.5), "ifca": report(0.5)}
    assert backup_findings(reports, has_leader=True) == []
    newest = newest_backup(reports)
    assert newest is not None
    assert (newest.age, newest.hosts) == (0.5 * HOUR, ("infn", "ifca"))


def test_only_hosts_that_have_the_newest_backup_are_named() -> None:
    reports = {"iisas": report(0.11), "infn": report(0.11, 0.1), "ifca": report(0.3), "slow": report(0.1)}
    reports["slow"]["backups"][0]["received"] += 200
    newest = newest_backup(reports)
    assert newest is not None
    assert newest.hosts == ("infn", "slow")


def test_a_new_installation_has_a_grace_period_for_its_first_backup() -> None:
    assert problem_messages(infn=report(installed=1)) == []
    assert newest_backup({"infn": report()}) is None


def test_missing_backups_are_reported_with_the_reason() -> None:
    full = "ifca: The filesystem of /var/backups/secrets is full"
    assert problem_messages(iisas=report(0.5, ifca=full), infn=report(0.5, ifca=full), ifca=report(9)) == [
        Mentions("No new verified backup", "9 h at ifca: The filesystem of /var/backups/secrets")
    ]
    refused = "vault-infn has no login."
    assert problem_messages(iisas=report(ifca=refused), ifca=report(iisas=refused)) == [
        Mentions("No verified backup", "at iisas, ifca: vault-infn has no login")
    ]


def test_missing_backups_are_not_reported_without_an_active_node() -> None:
    assert problem_messages(infn=report(9), has_leader=False) == []


def test_a_backup_that_was_not_verified_does_not_count() -> None:
    waiting = report(5)
    waiting["backups"].append({"verified": None, "received": NOW, "sender": "infn", "problem": ""})
    newest = newest_backup({"ifca": waiting})
    assert newest is not None
    assert newest.age == 5 * HOUR


def test_unrestorable_backup_is_reported_immediately() -> None:
    assert problem_messages(ifca=report(0.5, failed="The snapshot is old")) == [
        Mentions("from infn at ifca", "cannot be restored", "The snapshot is old")
    ]


def test_missing_remote_copies_are_reported() -> None:
    host = report(0.5, 0.1) | {"copy_to": "s3:egi"}
    for backup, copied_to, problem in zip(host["backups"], ("s3:egi", ""), ("", "AccessDenied"), strict=True):
        backup.update(copied_to=copied_to, problem=problem)
    assert problem_messages(ifca=host) == []  # the newer backup is not yet overdue for copying
    host["backups"][0].update(copied_to="s3:old", problem="AccessDenied")
    assert problem_messages(ifca=host) == [Mentions("of ifca", "not copied to s3:egi", "AccessDenied")]


def test_hosts_without_the_program_are_named() -> None:
    assert problem_messages(infn=None, ifca=None) == [Mentions("infn, ifca cannot", "egi.secrets.deploy.backup")]


@pytest.mark.parametrize(
    ("rehearsed", "installed", "expected"),
    [
        (None, 34 * 24, ""),
        (None, 36 * 24, "No restore was rehearsed for 36 days"),
        ((20, "new"), 999 * 24, ""),
        ((40, "new"), 999 * 24, "No restore was rehearsed for 40 days"),
        ((1, "old"), 999 * 24, "The key shares were replaced since a restore was last rehearsed"),
    ],
)
def test_a_restore_rehearsal_is_due_monthly_and_after_a_rekey(
    rehearsed: tuple[float, str] | None, installed: float, expected: str
) -> None:
    infn = report(0.5, installed=installed)
    if rehearsed:
        infn["rehearsed"] = {"time": NOW - rehearsed[0] * 24 * HOUR, "seal": rehearsed[1]}
    found = problem_messages(infn=infn, ifca=report(0.5, installed=installed))
    assert [each.partition(". ")[0] for each in found] == ([expected] if expected else [])


def test_the_newest_backup_before_the_given_time_is_selected() -> None:
    reports = {"infn": report(30, 1), "ifca": report(2, 26), "iisas": None}
    assert to_open(reports, "", "") == {"host": "infn", "name": "1 h", "started": False}
    assert to_open(reports, "users/ada@egi.eu", "2027-01-14T07:00")["name"] == "26 h"
    assert to_open(reports, "users/ada@egi.eu", "2027-01-15T07:00:01")["name"] == "1 h"
    with pytest.raises(BackupError, match="from before 2026-01-01T00:00"):
        to_open(reports, "", "2026-01-01T00:00")
    with pytest.raises(BackupError, match="is not a time"):
        to_open(reports, "", "2027-01-14T07.30")
    assert to_open(reports, "", "2027-01-15T08:00:01+01:00")["name"] == "1 h"


def test_a_backup_that_another_operator_opened_is_used() -> None:
    reports = {
        "infn": report(1),
        "ifca": report(2) | {"open": {"folder": "users/ada", "backup": "2 h", "before": "2027-01-15T06:30"}},
    }
    opened = {"host": "ifca", "name": "2 h", "started": True}
    assert to_open(reports, "users/ada", "") == opened
    assert to_open(reports, "users/ada", "2027-01-15T06:30") == opened
    for folder, before in (("", ""), ("users/ada", "2027-01-15T08:00")):
        with pytest.raises(BackupError, match="the backup 2 h open on ifca, for secrets/users/ada"):
            to_open(reports, folder, before)


def test_a_date_in_the_future_is_reported_and_is_not_the_newest() -> None:
    wrong = report(9, failed="gpg failed")
    wrong["backups"].append(report(-8760)["backups"][0] | {"taken": NOW - 10 * HOUR})
    assert [finding[:44] for finding in problem_messages(ifca=wrong)] == [
        "The newest backup from infn at ifca cannot b",
        "Backups at ifca have a date in the future: 1",
    ]
    assert to_open({"ifca": wrong}, "", "")["name"] == "9 h"
    assert to_open({"ifca": wrong | {"now": NOW + 8760 * HOUR}, "infn": report(1)}, "", "")["name"] == "1 h"


def test_a_future_dated_rehearsal_is_ignored() -> None:
    infn = report(0.5, installed=36 * 24) | {"rehearsed": {"time": NOW + 8760 * HOUR, "seal": "new"}}
    assert problem_messages(infn=infn)[0].startswith("No restore was rehearsed for 36 days")


@pytest.mark.parametrize(("hours", "alerts"), [(24, []), (27, ["SecretsRaftKeyNotReplaced"])])
def test_outdated_raft_key_is_reported_once(hours: int, alerts: list[str]) -> None:
    reports = dict.fromkeys("ab", report(0.5) | {"raft_key_unchanged": hours * HOUR})
    assert [finding.alert for finding in backup_findings(reports, has_leader=True)] == alerts


def test_the_same_reason_from_an_older_and_a_current_node_is_listed_once() -> None:
    older, current = report(0.5, ifca="ifca: Disk full"), report(0.5, ifca="Any other wording")
    current["sent"]["ifca"]["reason"] = "Disk full"
    (message,) = problem_messages(iisas=older, infn=current, ifca=report(9))
    assert message.endswith(" at ifca: Disk full.")
