"""Decides which heartbeat URLs a node calls. Pure functions.

A receiver notifies only when a URL goes silent, so a problem that stops all URLs would hide the next one. The nodes share
their alarms, and each applies these rules to the same records. So one kind of problem stops one URL.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import TypedDict

from ...health.model import HOST, NODE, ROUTINE, SERVICE, WARNING, Finding

# If a node dies, its lasting alarms count for this many seconds more. Its URL may have been silent for a problem that only
# this node saw. Another URL must then take that problem over, or the death would change nothing at the receiver.
INHERITED = 3600
_NOT_SHARED = "{} does not share its results"
_UNITS = {"m": 60, "h": 3600, "d": 86400}


class Alarm(TypedDict):
    """A `Check.channel`, and the time from which the alarm counts, in seconds since the epoch."""

    channel: str
    since: float


class Record(TypedDict):
    """What a node shares: when it has checked itself, and its alarms by their reason."""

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
    """Return the record of a node. A reason has only the check and the node, because a message can name a user."""
    alarms, known = {}, before["alarms"] if before else {}
    for check in (each.check for each in findings):
        reason = f"{check.name} {'on' if check.scope == HOST else 'seen by'} {node}"
        since = now + (int(check.delay[:-1]) * _UNITS[check.delay[-1]] if check.routine else 0)
        alarms[reason] = Alarm(channel=check.channel, since=min(since, known[reason]["since"]) if reason in known else since)
    return Record(time=now, alarms=alarms)


def is_fresh(written: float, now: float, interval: float) -> bool:
    """Return whether a record is that of a node that works. All values are in seconds."""
    return abs(now - written) < 3 * interval + 60


def due(
    node: str, records: Mapping[str, Record], urls: Urls, *, held: Collection[str], away: Collection[str], interval: float
) -> dict[str, list[str]]:
    """Return each URL that a serving node is responsible for, with the reasons not to call it.

    Args:
        node: this node.
        records: its new record, and the last one of each other node.
        urls: all URLs.
        held: the nodes under maintenance. They count as healthy, so that a rolling restart moves no alarm.
        away: the other nodes that are down or under maintenance.
        interval: seconds between two runs.
    """
    now = records[node]["time"]
    alarms = {name: _counting(record, now, interval) for name, record in records.items()}

    def reasons(channel: str, nodes: Iterable[str] = alarms) -> list[str]:
        return sorted(reason for name in nodes for reason, each in alarms[name].items() if each["channel"] == channel)

    fresh = [name for name, record in records.items() if is_fresh(record["time"], now, interval)]
    unheard = [_NOT_SHARED.format(name) for name in urls.nodes if name not in (*fresh, *away)]
    shared = {SERVICE: reasons(SERVICE, fresh if urls.service else alarms), WARNING: reasons(WARNING) + unheard}

    found: dict[str, list[str]] = {urls.nodes[node]: reasons(NODE, [node])}
    found |= {url: [] for name, url in urls.nodes.items() if name in held}
    found |= {urls.service: []} if urls.service else {}
    found |= {urls.warning: reasons(ROUTINE)} if urls.warning else {}
    healthy = [url for name, url in urls.nodes.items() if name in held or (name in fresh and not reasons(NODE, [name]))]
    healthy = healthy or [urls.nodes[node]]
    for channel, url in ((SERVICE, urls.service or healthy[0]), (WARNING, urls.warning or healthy[-1])):
        if url in found:
            found[url] += shared[channel]
    return found


def due_alone(
    node: str, record: Record, urls: Urls, *, held: Collection[str], away: Collection[str]
) -> dict[str, list[str]]:
    """Return the same for a node that cannot share its record.

    That failure is a warning, which stands for the node's other warnings. Its critical problems stop its own URL.
    """
    own = sorted(reason for reason, each in record["alarms"].items() if each["channel"] in (NODE, SERVICE))
    if not urls.warning and node == [name for name in urls.nodes if name not in away][-1]:
        own.append(_NOT_SHARED.format(node))
    return {urls.nodes[node]: own} | {url: [] for name, url in urls.nodes.items() if name in held}


def _counting(record: Record, now: float, interval: float) -> dict[str, Alarm]:
    if is_fresh(record["time"], now, interval):
        latest = record["time"]
    elif abs(now - record["time"]) < INHERITED:
        latest = record["time"] - 2 * interval
    else:
        return {}
    return {reason: each for reason, each in record["alarms"].items() if each["since"] <= latest}
