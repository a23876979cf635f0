"""`secrets-backup budgets`: blocks users and VOs that exceed a limit of rules.py, and unblocks them later.

The active node decides. A standby only reports how full its disk is.
"""

from __future__ import annotations

import fcntl
import json
import sqlite3
import time
from collections import Counter
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import closing
from dataclasses import asdict, dataclass
from typing import Any

from ..common import json_files, metrics
from ..common.backup_errors import BackupError, ForbiddenError
from ..common.snapshot_download import PATIENCE, GaveWayError
from ..node_api.settings import Settings
from . import disks, rules
from .api import QuotaApi
from .rules import LIFE, Count, Sent
from .settings import MB, Limits
from .stops import VO_SLOTS, Stops
from .tally import SMALL, Tally, key, names_key

JOB = "budgets"
_RECOUNT_INTERVAL, _RECOUNT_INTERVAL_BLOCKED = 3600, 300  # seconds between routine measurements of the storage
_RECOUNT_PAUSE_FACTOR = 10  # after a measurement, wait at least this many times as long as it took
# How many usage counters for lockers and wrapped responses are saved for the next active node, largest first.
_MAX_SHARED_COUNTS = 20


def run(settings: Settings, limits: Limits) -> int:
    """Enforce the quotas once, and write the report. Return the exit status: 1 after a failure."""
    with (limits.state / JOB / "lock").open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        before: dict[str, Any] = {"checked": time.time()} | json_files.read(limits.report_file(JOB))
        report = dict(before)
        try:
            api = QuotaApi(settings, next(member for member in settings.members if member.name == limits.node))
            report = _check(api, limits, report) | {"checked": time.time()}
        except (BackupError, OSError, sqlite3.Error) as error:
            if type(error) is sqlite3.DatabaseError:  # the database is damaged
                (limits.state / JOB / "tally.db").unlink()
            report["problem"] = str(error)
            if isinstance(error, ForbiddenError):
                report["problem"] += ". Run egi.secrets.site, which gives this job its permissions"
        _publish(limits, before, report)
    return int("problem" in report)


def _check(api: QuotaApi, limits: Limits, before: dict[str, Any]) -> dict[str, Any]:
    """Enforce the quotas, or on a standby report the disk space. Return the new report.

    If all users get blocked, that is recorded in `before` immediately, so that it is reported even if a later step fails.
    """
    leader, low = api.leader(), disks.is_low(limits, was_low=bool(before.get("low")))
    if not leader.get("is_self"):
        disk_report = (
            disks.report_space(api, limits, before.get("told", {}), low=low) if leader.get("leader_address") else {}
        )
        return {"low": low, "told": disk_report}
    stay_reason = _try_step_down(api) if low else ""
    if low and not stay_reason:
        print("This node has stepped down, because its disk is nearly full")
        return {"low": low}
    file, term = limits.state / JOB / "tally.db", str(leader.get("active_time"))
    if before.get("term") != term:  # the counters are stale: another node has been active, or this host has restarted
        file.unlink(missing_ok=True)
        before["term"] = term
    if low or before.get("everybody"):  # block first, because the following steps need disk space
        before |= _update_global_block(api, limits, low=low)
    with closing(sqlite3.connect(file)) as database, database:
        stops = Stops(api)
        job = _ActiveNodeRun(api, limits, stops, Tally(database, limits.largest, stops.folder_of), low)
        return job.check(before, database) | {"term": term, "stays_active": stay_reason}


def _try_step_down(api: QuotaApi) -> str:
    """Step down, or return why that is not possible. Errors are returned too, so that the caller still blocks writes."""
    try:
        return disks.step_down(api)
    except BackupError as error:
        return str(error)


def _update_global_block(api: QuotaApi, limits: Limits, *, low: bool) -> dict[str, Any]:
    """Block or allow the writes of all users, and return that part of the report."""
    everybody = low or disks.most_are_low(api)
    Stops(api).block_all_users(stop=everybody)
    return {"low": low, "everybody": everybody}


@dataclass
class _ActiveNodeRun:
    """One run of the quota job on the active node. `low` is whether that node is low on disk space."""

    api: QuotaApi
    limits: Limits
    stops: Stops
    tally: Tally
    low: bool

    def check(self, before: Mapping[str, Any], database: sqlite3.Connection) -> dict[str, Any]:
        """Update the usage counters from the audit log, enforce the limits, and return the new report."""
        if not self.tally.kept("audit"):
            self.api.log_sizes()
            self._load_long_lived_counters()
        changed = self.tally.follow(self.limits.audit_file)
        if changed and self.api.log_sizes():  # a restore had disabled size logging, so discard the inflated counts
            database.rollback()
            self.tally.keep("audit", {"read": None, "offsets": {}})
            self.tally.follow(self.limits.audit_file)
        database.commit()
        if "problem" in before:  # the last run failed, and may have changed only some of the groups
            self.tally.keep("applied", {})
        count, stopping = Count(**self.tally.kept("count")), bool(before.get("stops") or before.get("everybody"))
        if self._is_measurement_due(count, stopping=stopping):
            attempt = self.tally.kept("download").get("attempt", 0)
            try:
                count = self._measure_folders(count, PATIENCE[attempt])
            except GaveWayError as error:
                print(f"{error}. The next run measures the folders")
                database.rollback()  # restores the growth estimates, so that the measurement is still due
                self.tally.keep("applied", {})  # groups may have been changed during the download
                self.tally.keep("download", {"attempt": min(attempt + 1, len(PATIENCE) - 1)})
                return dict(before)
            self.tally.keep("download", {})
        elif not (changed or stopping or "problem" in before or rules.decide(self.limits, count, [])):
            return dict(before)  # nothing to do, so avoid a login
        return self._enforce(count)

    def _is_measurement_due(self, count: Count, *, stopping: bool) -> bool:
        """Return whether to measure the folder sizes now.

        Measuring reads all data, so it is done only if a folder may have exceeded its quota, or the last result is old.
        """
        age, grown = time.monotonic() - count.ended, self.tally.uncounted()
        may_exceed = any(
            count.stored.get(folder, 0) + size > count.budget(self.limits, folder) for folder, size in grown.items()
        )
        may_exceed |= bool(self.tally.kept("unmeasured"))
        is_old = age > (_RECOUNT_INTERVAL_BLOCKED if stopping else _RECOUNT_INTERVAL)
        return not count.ended or (age >= _RECOUNT_PAUSE_FACTOR * count.took and (may_exceed or is_old))

    def _measure_folders(self, last: Count, patience: float) -> Count:
        began = time.monotonic()
        self.tally.start_count()
        with ThreadPoolExecutor(1) as pool:
            counting = pool.submit(_sum_sizes, self.api.secrets(patience))
            while wait([counting], self.limits.interval).not_done:  # this can take minutes, and users keep writing
                self.tally.follow(self.limits.audit_file)
                self.low |= disks.is_low(self.limits, was_low=False)
                if last.ended:
                    self._enforce(last)
                else:
                    _update_global_block(self.api, self.limits, low=self.low)
        stored, sizes = counting.result()
        self.tally.follow(self.limits.audit_file)
        self.tally.end_count(began, sizes)
        large = {folder: size for folder, size in stored.items() if size > self.limits.default(folder) / 2}
        count = Count(stored, self.api.first_sizes(large), time.monotonic(), time.monotonic() - began)
        self.tally.keep("count", vars(count))
        return count

    def _enforce(self, count: Count) -> dict[str, Any]:
        """Block the writes that exceed a quota, unblock the others, and return the report."""
        report, sent = _update_global_block(self.api, self.limits, low=self.low), self.tally.sent()
        exceeded = rules.decide(self.limits, count, sent)
        records = [asdict(stop) for stop in exceeded]
        # Update the groups only after a change, because each blocked user takes several API calls.
        if self.tally.kept("applied") != (applied := {"count": count.ended, "stops": records}):
            user_blocks = [stop for stop in exceeded if stop.folder.startswith("users/")]
            suspended = [stop.folder for stop in user_blocks if stop.place == rules.WRAPPED]
            self.stops.block_users(user_blocks, self.tally.wrapped_from(suspended))
            self.tally.keep("applied", applied)
        full_vos = [stop.folder.removeprefix("vos/") for stop in exceeded if stop.folder.startswith("vos/")]
        writers = [(vo, entity) for vo, entity in self.tally.writers() if report["everybody"] or vo in full_vos]
        vos = list(dict.fromkeys([*(vo for vo, _ in writers), *full_vos]))[:VO_SLOTS]
        self.stops.block_vos(vos, [entity for vo, entity in writers if vo in vos])
        self._save_long_lived_counters(sent)
        return report | {"stops": records}

    def _save_long_lived_counters(self, sent: Iterable[Sent]) -> None:
        """Save the long-lived usage counters in the cluster, so that a change of the active node does not reset them."""
        largest = sorted((count for count in sent if count.period == LIFE), key=lambda count: -count.size)[
            :_MAX_SHARED_COUNTS
        ]
        rows: dict[str, list[object]] = {"rows": [], "guesses": []}
        for count in largest:
            rows["guesses" if count.is_guess else "rows"].append([count.person, count.place, self.tally.parts(count)])
        fields, now = {name: json.dumps(values) for name, values in rows.items()}, time.monotonic()
        if self.tally.kept("lasting") != (stored := {**fields, "hour": now // 3600}):
            self.api.store_entry("lasting", {**fields, "monotonic": now, "date": time.time()})
            self.tally.keep("lasting", stored)

    def _load_long_lived_counters(self) -> None:
        """Load the usage counters that the previous active node saved.

        With a wrong clock, they can expire early, or up to an hour late.
        """
        if record := self.api.entry("lasting"):
            shift = time.monotonic() - record["monotonic"] - max(0, time.time() - record["date"])
            for user, place, parts in json.loads(record["rows"]) + json.loads(record.get("guesses", "[]")):
                for until, size in parts:
                    self.tally.add(Sent(user, place, LIFE, size), until + shift)


def _sum_sizes(secrets: Iterable[tuple[str, int]]) -> tuple[dict[str, int], dict[str, int]]:
    """Return two dicts: the total size of each folder, and the sizes needed to estimate wrapped responses.

    The second has the size of each large secret under `key`, and of each folder's listing under `names_key`.
    """
    folders, sizes = Counter[str](), Counter[str]()
    for path, size in secrets:
        folder = rules.folder_of(path)
        folders[folder] += size
        sizes[names_key(folder)] += len(path.removeprefix(f"secrets/{folder}").encode())
        if size > SMALL:
            sizes[key(path)] = size
    return folders, sizes


def _publish(limits: Limits, before: Mapping[str, Any], report: Mapping[str, Any]) -> None:
    """Log what has changed, and write the report and the metrics."""
    stops, earlier = (
        {(stop["folder"], stop["reason"], stop["place"]): stop for stop in source.get("stops", ())}
        for source in (report, before)
    )
    for folder, reason, place in stops.keys() - earlier.keys():
        used, budget = (stops[folder, reason, place][name] / MB for name in ("used", "budget"))
        print(f"Blocked {folder!a} at {place!a}: {used:.0f} MB {reason}, {budget:.0f} MB allowed")
    if "stops" in report:  # this is the active node
        for folder, reason, place in earlier.keys() - stops.keys():
            print(f"Unblocked {folder!a} at {place!a}: the {reason} data is within the limit again")
        if report["everybody"] != before.get("everybody", False):
            print(
                "Blocked the writes of all users: a disk is nearly full" if report["everybody"] else "Users can write again"
            )
    if "problem" in report:
        print(report["problem"])
    json_files.write(limits.report_file(JOB), report)
    labels = sorted({(stop["folder"], stop["reason"]) for stop in stops.values()})
    lines = [metrics.line("secrets_budget_stopped", 1, folder=folder, reason=reason) for folder, reason in labels]
    lines.append(metrics.line("secrets_budget_everybody_stopped", int(report.get("everybody", False))))
    lines.append(metrics.line("secrets_limits_checked_timestamp_seconds", round(report["checked"]), part=JOB))
    metrics.write(limits.metrics / JOB / "metrics.prom", lines)
