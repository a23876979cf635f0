"""Reports sites, names and alarms from the checker's state file: for operators, for scripts and for Nagios."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict
from datetime import UTC, datetime
from typing import Any

from . import handshakes, trials
from .bookings import Booking
from .decide import is_fresh, is_stale
from .https import printable
from .lock import Lock
from .memory import AlarmState, Memory
from .model import CNAME_TO, MAX_TIME, NEVER, DnsAnswer, Score
from .settings import Name, Settings
from .state import StateFile

# In seconds. cron starts the checker every minute, so an older last check means that it is not running.
MAX_AGE = 90.0
OK, WARNING, CRITICAL, UNKNOWN = range(4)


def report(settings: Settings) -> dict[str, Any]:
    """Return the state as JSON types. Ages and durations are in seconds.

    Args:
        settings: the checker's settings.
    """
    state = StateFile(settings.state_dir)
    memory, answers = state.load()
    now = time.monotonic()
    cluster_now = now + memory.cluster_offset if memory.cluster_offset is not None else time.time()
    age = None if memory.checked_at is None else round(now - memory.checked_at, 3)
    alarms = [_alarm(key, raised, now) for key, raised in memory.alarms.items()]
    if is_inactive({"age": age}):
        alarms = [_inactive_alarm(settings.observer, age)]  # the stored alarms are stale, so report only this one
    return {
        "observer": settings.observer,
        "age": age,
        "running": bool(Lock(settings.state_dir).runs()),
        "identity": not memory.identity,
        "cluster_time": round(cluster_now, 1),
        "sites": {site: _site_report(settings, memory, site, now, cluster_now) for site in settings.sites},
        "names": {name.name: _name_report(settings, memory, answers, name) for name in settings.names},
        "handshakes": {server: asdict(item) for server, item in handshakes.read(settings.state_dir).items()},
        "aliases": {alias.name: {"port": alias.port, "alias_of": alias.alias_of} for alias in settings.aliases},
        "observers": {observer: _checker_status(settings, memory, observer, now) for observer in settings.others},
        "bookings": [asdict(item) for item in memory.bookings if item.end > cluster_now],
        "alarms": alarms,
        "memory": state.read_error,
    }


def is_inactive(status: Mapping[str, Any]) -> bool:
    """Whether a status report shows that the checker has not run recently, or has never run."""
    return status["age"] is None or status["age"] > MAX_AGE


def _inactive_alarm(observer: str, age: float | None) -> dict[str, Any]:
    since = "has made no check yet" if age is None else f"has made no check for {_format_duration(age)}"
    text = (
        f"The checker at {observer} {since}, so it moves no names. `journalctl -t endpoint-failover` shows the reason. "
        "Then run egi.secrets.deploy.failover."
    )
    return {"key": "silent", "text": text, "for": None, "told": True}


def _alarm(key: str, raised: AlarmState, now: float) -> dict[str, Any]:
    """Return an alarm as JSON. `told` is true once it has persisted long enough to be reported, unlike a lost packet."""
    return {"key": key, "text": raised.text, "for": round(now - raised.since), "told": raised.told_at is not None}


def _site_report(settings: Settings, memory: Memory, site: str, now: float, cluster_now: float) -> dict[str, Any]:
    hold = memory.maintenance(cluster_now).get(site)
    by_name = {}
    for name in settings.probed:
        score = memory.scores.get(name.name, {}).get(site, Score())
        by_name[name.name] = {
            "serving": score.serving,
            "why": "" if score.serving and not score.fails else score.why,
            "for": None if score.since == NEVER else round(now - score.since),
        }
    return {"address": settings.sites[site].address, "names": by_name, "hold": asdict(hold) if hold else None}


def _name_report(
    settings: Settings, memory: Memory, answers: Mapping[str, tuple[DnsAnswer, ...]], name: Name
) -> dict[str, Any]:
    place, lease = memory.places.get(name.name), memory.lease(name.name)
    move = asdict(lease) if lease and lease.why != trials.WHY else {}
    return {
        "port": name.port,
        "candidates": list(name.candidates),
        "at": place.agreed if place else None,
        "cname": place.cname if place else "",
        "ttl": max((answer.ttl for answer in answers.get(name.name, ())), default=0),
        "servers": {
            answer.server: {
                "at": CNAME_TO + answer.cname
                if answer.cname
                else ", ".join(settings.site_of.get(address, address) for address in answer.addresses),
                "error": answer.error,
                "ttl": answer.ttl,
            }
            for answer in answers.get(name.name, ())
        },
        "why": memory.last.get(name.name, ""),
        "last_change": {key: value for key, value in move.items() if key != "trial"} or None,
        "last_accepted": trials.of(lease).accepted or None,
    }


def _checker_status(settings: Settings, memory: Memory, observer: str, now: float) -> dict[str, Any]:
    watched = memory.views.get(observer)
    fresh = None
    if watched is not None:
        fresh = True if is_fresh(watched, settings.rules, now) else False if is_stale(watched, settings.rules, now) else None
    return {"fresh": fresh, "read": None if watched is None else round(now - watched.read_at)}


# --- for operators


def table(status: Mapping[str, Any]) -> str:
    """Return a report as text."""
    lines = [
        *_format_header(status),
        "",
        *_format_sites(status),
        "",
        *_format_names(status),
        *(f"{Booking(**booking)}." for booking in status["bookings"]),
    ]
    alarms = [
        f"  {alarm['text']}" + ("" if alarm["for"] is None else f" (for {_format_duration(alarm['for'])})")
        for alarm in status["alarms"]
    ]
    lines += ["", "To do:", *alarms] if alarms else ["", "Nothing needs doing."]
    return "\n".join(lines) + "\n"


def _format_header(status: Mapping[str, Any]) -> Iterator[str]:
    age = "has made no check yet" if status["age"] is None else f"checked {status['age']:.0f} s ago"
    yield f"The checker at {status['observer']} {age}.{'' if status['running'] else ' It is not running.'}"
    if status["memory"]:
        yield status["memory"]
    if not status["identity"]:
        yield "The cluster refuses this checker (403), so it cannot move names."
    silent = [site for site, checker in status["observers"].items() if checker["fresh"] is False]
    if silent:
        yield f"Checkers that do not report: {', '.join(silent)}."


def _format_sites(status: Mapping[str, Any]) -> list[str]:
    rows = [["SITE", "NAME", "SERVES", "FOR", "HELD", "REASON"]]
    for site, details in status["sites"].items():
        for name, result in details["names"].items():
            word = {True: "yes", False: "NO", None: "unknown"}[result["serving"]]
            since = "-" if result["for"] is None else _format_duration(result["for"])
            rows.append([site, name, word, since, _format_hold(details["hold"]), result["why"] or "-"])
    return _align_columns(rows)


def _format_names(status: Mapping[str, Any]) -> list[str]:
    rows = [["NAME", "SITE IN DNS", "CANDIDATES", "LAST MOVE"]]
    for name, details in status["names"].items():
        places = "; ".join(
            f"{server}: {answer['error'] or answer['at'] or 'no record'}" for server, answer in details["servers"].items()
        )
        rows.append(
            [
                f"{name}:{details['port']}",
                places or "unknown",
                ", ".join(details["candidates"]),
                _format_move(details["last_change"]),
            ]
        )
    rows += [
        [f"{name}:{details['port']}", f"alias of {details['alias_of']}", "-", "-"]
        for name, details in status["aliases"].items()
    ]
    lines = _align_columns(rows)
    lines += [
        f"The DynDNS server last accepted an update of {name}: {_format_time(details['last_accepted'])}."
        for name, details in status["names"].items()
        if details.get("last_accepted")
    ]
    return [*lines, *(f"{name}: {details['why']}." for name, details in status["names"].items() if details["why"])]


def _format_move(lease: Mapping[str, Any] | None) -> str:
    if lease is None:
        return "-"
    word = {"done": "to", "moving": "in progress to", "failed": "failed to"}[lease["phase"]]
    return f"{_format_time(lease['at'])} {word} {lease['target']} by {lease['holder']}: {lease['why']}"


def _format_hold(hold: Mapping[str, Any] | None) -> str:
    if hold is None:
        return "-"
    until = f"until {_format_time(hold['until'])}" if hold["until"] else "until released"
    return " ".join(
        part for part in (until, f"by {hold['by']}" if hold["by"] else "", f"({hold['why']})" if hold["why"] else "") if part
    )


def _align_columns(rows: Sequence[Sequence[str]]) -> list[str]:
    widths = [max(len(row[column]) for row in rows) for column in range(len(rows[0]))]
    return ["  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip() for row in rows]


def _format_time(epoch: float) -> str:
    if not 0 <= epoch < MAX_TIME:  # an invalid time may have been written by hand, or by another release
        return "at an unknown time"
    return datetime.fromtimestamp(epoch, UTC).strftime("%Y-%m-%d %H:%M:%S UTC")


def _format_duration(seconds: float) -> str:
    for size, unit in ((86400, "d"), (3600, "h"), (60, "min")):
        if seconds >= size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"


# --- for Nagios


def nagios(status: Mapping[str, Any]) -> tuple[int, str]:
    """Return the exit status and the line of a Nagios plugin.

    Args:
        status: a report.
    """
    not_served, without_target = [], []
    booked = {booking["site"] for booking in status["bookings"] if Booking(**booking).is_active(status["cluster_time"])}
    for name, details in status["names"].items():
        at = details["at"]
        serving = [site for site in details["candidates"] if site in booked or _is_failover_target(status, name, site)]
        if at is None or at not in status["sites"] or status["sites"][at]["names"][name]["serving"] is False:
            not_served.append(f"{name} is at {at or _format_dns_targets(details)}")
        elif len(serving) < 2:  # noqa: PLR2004  # the name's current site, and one failover target
            without_target.append(f"no other site can take {name}")
    for alias, details in status["aliases"].items():
        at = status["names"][details["alias_of"]]["at"]
        if at not in status["sites"] or status["sites"][at]["names"][alias]["serving"] is False:
            not_served.append(f"the alias {alias} is not served")
    names = len(status["names"]) + len(status["aliases"])
    figures = f"names_serving={names - len(not_served)};;;0;{names} alarms={len(status['alarms'])}"
    # Replace "|", because Nagios parses everything after it as performance data.
    texts = [printable(alarm["text"]).rstrip(".").replace("|", "/") for alarm in status["alarms"]]
    if is_inactive(status):
        return UNKNOWN, f"UNKNOWN: {status['memory']}{' ' if status['memory'] else ''}{texts[0]} | {figures}"
    if not_served:
        return CRITICAL, f"CRITICAL: {'; '.join([*not_served, *texts])} | {figures}"
    if without_target or texts or not status["identity"]:
        return WARNING, f"WARNING: {'; '.join([*without_target, *texts]) or 'the cluster refuses this checker'} | {figures}"
    where = ", ".join(f"{name} at {details['at']}" for name, details in status["names"].items())
    return OK, f"OK: {where} | {figures}"


def _is_failover_target(status: Mapping[str, Any], name: str, site: str) -> bool:
    details = status["sites"].get(site)
    return bool(details) and details["names"][name]["serving"] is True and details["hold"] is None


def _format_dns_targets(details: Mapping[str, Any]) -> str:
    places = {answer["at"] or "no record" for answer in details["servers"].values() if not answer["error"]}
    return " and ".join(sorted(places)) or "an unknown address"
