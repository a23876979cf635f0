"""Decides which heartbeat URLs a node calls. Pure functions.

A monitoring service notifies only when the heartbeats to a URL stop. If one problem stopped them for all URLs, a second
problem would go unnoticed. So the nodes share their alarms and all apply the same rules, under which each kind of problem
stops the heartbeats to only one URL.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import NotRequired, TypedDict

from ...health.checks import backups_stopped, pki, users_path
from ...health.model import HOST, NODE, ROUTINE, SERVICE, WARNING, Finding
from ...health.mutes import Mute

# How long a dead node's alarms stay active. Its heartbeat may already have been withheld for a problem that only it saw, so
# its death would cause no new notification. Keeping the alarm stops the heartbeat to another URL, which does notify.
DEAD_NODE_ALARM_SECONDS = 3600
# A newer check result can clear a dead node's alarm early. But if that alarm had stopped the node's own heartbeat, keep it
# for at least this long, so that the URL that inherits it is silent for longer than the recommended grace time.
ALARM_HANDOVER_SECONDS = 1500
# How long a further warning must last before it renews the alarm of a silent URL. It is longer than the recommended grace
# time, so that the earlier alarm has been raised, and warnings that come and go cannot keep the URL alive.
FURTHER_WARNING_SECONDS = 3600
_FIRST_NOTIFICATION_SECONDS = 600  # a warning that begins this early in a silence is in the notification of that silence
_SHARED_CHECKS = (*users_path.SHARED_CHECKS, pki.EXPIRES)  # derived from the result of secrets-users-path
_NOT_SHARED_REASON = "{} does not share its results"
_UNITS = {"m": 60, "h": 3600, "d": 86400}


class Alarm(TypedDict):
    """A failed health check. `channel` selects the heartbeat to withhold, starting at `since` (epoch seconds)."""

    channel: str
    since: float
    check: NotRequired[str]  # the name of its health check


class Record(TypedDict):
    """The health record that a node shares with the others: the time of its last check, and its alarms keyed by reason."""

    time: float
    alarms: dict[str, Alarm]


@dataclass(frozen=True)
class Urls:
    """The heartbeat URLs.

    Attributes:
        nodes: node → its URL, in the order of the inventory.
        service: for critical problems of the service; may be empty.
        warning: for warnings; may be empty.
    """

    nodes: Mapping[str, str]
    service: str = ""
    warning: str = ""


def record_of(node: str, findings: Iterable[Finding], before: Record | None, now: float) -> Record:
    """Build a node's health record. Alarms give only the check and node names, because full messages can identify users."""
    alarms, previous = {}, before["alarms"] if before else {}
    for check in (finding.check for finding in findings):
        reason = f"{check.name} {'on' if check.scope == HOST else 'seen by'} {node}"
        since = now + (int(check.delay[:-1]) * _UNITS[check.delay[-1]] if check.routine else 0)
        if reason in previous:
            since = min(since, previous[reason]["since"])
        alarms[reason] = Alarm(channel=check.channel, since=since, check=check.name)
    return Record(time=now, alarms=alarms)


def checks_by_reason(*records: Record) -> dict[str, str]:
    """Map each alarm reason in these health records to the name of the health check that raised it."""
    return {
        reason: alarm.get("check") or reason.partition(" ")[0]  # a record from an old backup has no `check`
        for record in records
        for reason, alarm in record["alarms"].items()
    }


def warnings_by_reason(*records: Record) -> dict[str, str]:
    """Like `checks_by_reason`, but only for alarms that are not critical."""
    channels = {reason: alarm["channel"] for record in records for reason, alarm in record["alarms"].items()}
    return {reason: check for reason, check in checks_by_reason(*records).items() if channels[reason] in (WARNING, ROUTINE)}


def has_further_warning(reasons: Sequence[str], began: Mapping[str, float], silent_since: float, now: float) -> bool:
    """Return whether a silent URL needs one heartbeat, so that the receiver raises a new alarm for a further warning.

    Args:
        reasons: why its heartbeat is withheld. If one of them is not a warning, the URL stays silent.
        began: the reason of each warning → when its health check began to stop a heartbeat.
        silent_since: when this node began to withhold the heartbeat.
        now: seconds since the epoch, like the other times.
    """
    return all(reason in began for reason in reasons) and any(
        silent_since + _FIRST_NOTIFICATION_SECONDS < began[reason] <= now - FURTHER_WARNING_SECONDS for reason in reasons
    )


def without_muted(records: Mapping[str, Record], mutes: Sequence[Mute]) -> dict[str, Record]:
    """Remove muted warnings from health records. Nodes still share these warnings, so they apply as soon as a mute ends."""
    return {
        node: _without(record, {mute.check for mute in mutes if mute.covers(mute.check, node)})
        for node, record in records.items()
    }


def _without(record: Record, checks: Collection[str]) -> Record:
    alarms = {reason: record["alarms"][reason] for reason, check in checks_by_reason(record).items() if check not in checks}
    return Record(time=record["time"], alarms=alarms)


def is_fresh(written: float, now: float, interval: float) -> bool:
    """Return whether a health record is recent enough to show that its node is running. All values are in seconds."""
    return abs(now - written) < 3 * interval + 60


def due(
    node: str,
    records: Mapping[str, Record],
    urls: Urls,
    *,
    held: Collection[str],
    away: Collection[str],
    interval: float,
    path_checked: float,
) -> dict[str, list[str]]:
    """Map each heartbeat URL that this serving node handles to the reasons for withholding it. No reasons means: send it.

    Args:
        node: this node.
        records: its new record, and the last one of each other node.
        urls: all URLs.
        held: the nodes under maintenance. They count as healthy, so that a rolling restart shifts no alarm to another URL.
        away: the other nodes that are down or under maintenance.
        interval: seconds between two runs.
        path_checked: time of the newest result of secrets-users-path; 0 without one.
    """
    now = records[node]["time"]
    fresh = [name for name, record in records.items() if is_fresh(record["time"], now, interval)]
    working = [name for name in fresh if all(alarm["channel"] != NODE for alarm in records[name]["alarms"].values())]
    healthy = [name for name in urls.nodes if name in (*held, *working)] or [node]
    alarms = {}
    for name, record in records.items():
        resolved = _checks_without_consensus(records[other] for other in fresh)
        if name not in fresh and record["time"] < path_checked:
            previous_urls = _shared_urls(urls, [*healthy, name]) if now - record["time"] < ALARM_HANDOVER_SECONDS else {}
            resolved += [check.name for check in _SHARED_CHECKS if previous_urls.get(check.channel) != urls.nodes[name]]
        alarms[name] = _active_alarms(_without(record, resolved), now, interval)

    def reasons(channel: str, nodes: Iterable[str] = alarms) -> list[str]:
        return sorted(reason for name in nodes for reason, alarm in alarms[name].items() if alarm["channel"] == channel)

    not_sharing = [_NOT_SHARED_REASON.format(name) for name in urls.nodes if name not in (*fresh, *away)]
    shared = {SERVICE: reasons(SERVICE, fresh if urls.service else alarms), WARNING: reasons(WARNING) + not_sharing}

    by_url: dict[str, list[str]] = {urls.nodes[node]: reasons(NODE, [node])}
    by_url |= {url: [] for name, url in urls.nodes.items() if name in held}
    by_url |= {urls.service: []} if urls.service else {}
    by_url |= {urls.warning: reasons(ROUTINE)} if urls.warning else {}
    for channel, url in _shared_urls(urls, healthy).items():
        if url in by_url:
            by_url[url] += shared[channel]
    return by_url


def _shared_urls(urls: Urls, healthy: Collection[str]) -> dict[str, str]:
    """Return the heartbeat URLs that signal service-wide problems and warnings. Each defaults to a healthy node's URL."""
    of_nodes = [url for name, url in urls.nodes.items() if name in healthy]
    return {SERVICE: urls.service or of_nodes[0], WARNING: urls.warning or of_nodes[-1]}


def _checks_without_consensus(records: Iterable[Record]) -> list[str]:
    """Return the health checks to ignore: those that count only if all nodes report them, and that some node does not."""
    check = backups_stopped.STOPPED.name
    return [] if all(check in checks_by_reason(record).values() for record in records) else [check]


def due_without_sharing(
    node: str, record: Record, urls: Urls, *, held: Collection[str], away: Collection[str], active: bool
) -> dict[str, list[str]]:
    """Like `due`, but for a node that cannot exchange health records with the other nodes.

    The failed exchange counts as a warning, and replaces the node's other warnings. Critical problems stop the node's own
    heartbeat. It sends none to the service and warning URLs, because that would hide other nodes' problems. If no node can
    exchange records, those two heartbeats stop, so the `active` node sends them the reason.
    """
    own = sorted(reason for reason, alarm in record["alarms"].items() if alarm["channel"] in (NODE, SERVICE))
    if not urls.warning and node == [name for name in urls.nodes if name not in away][-1]:
        own.append(_NOT_SHARED_REASON.format(node))
    shared = {url: [_NOT_SHARED_REASON.format(node)] for url in (urls.service, urls.warning) if url and active}
    return {urls.nodes[node]: own} | shared | {url: [] for name, url in urls.nodes.items() if name in held}


def _active_alarms(record: Record, now: float, interval: float) -> dict[str, Alarm]:
    if is_fresh(record["time"], now, interval):
        latest = record["time"]
    elif abs(now - record["time"]) < DEAD_NODE_ALARM_SECONDS:
        latest = record["time"] - 2 * interval
    else:
        return {}
    return {reason: alarm for reason, alarm in record["alarms"].items() if alarm["since"] <= latest}
