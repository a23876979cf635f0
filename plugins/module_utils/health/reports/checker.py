"""The output of `endpoint-failover status --json`. See programs/endpoint_failover/status.py."""

from __future__ import annotations

from typing import NotRequired, TypedDict


class Hold(TypedDict):
    """A maintenance hold on a site."""

    by: str
    until: float  # seconds since the epoch, or 0 for no end
    why: str


class Probe(TypedDict):
    """Whether a site serves one generic name."""

    serving: bool | None
    why: str


class Site(TypedDict):
    """A site, as the checker sees it."""

    names: dict[str, Probe]
    hold: Hold | None


class DnsResponse(TypedDict):
    """Where a name points according to one DNS server."""

    at: str
    error: str


class Move(TypedDict):
    """The last move of a generic name from one site to another."""

    at: float
    source: str
    target: str
    why: str
    phase: str


class Name(TypedDict):
    """A generic name."""

    at: str | None
    servers: dict[str, DnsResponse]
    port: NotRequired[int]
    cname: NotRequired[str]
    last_change: NotRequired[Move | None]
    last_accepted: NotRequired[float | None]


class Alarm(TypedDict):
    """A problem that the checker has found."""

    text: str
    key: str
    told: bool  # it has lasted long enough to be reported


class Observer(TypedDict):
    """The checker of another site."""

    fresh: bool | None


class Downtime(TypedDict):
    """A booked downtime."""

    site: str
    drain: float
    start: float
    end: float
    by: str
    why: str


class CheckerReport(TypedDict):
    """The report of one checker."""

    observer: str
    age: float | None
    sites: dict[str, Site]
    names: dict[str, Name]
    alarms: list[Alarm]
    identity: NotRequired[bool]
    aliases: NotRequired[dict[str, object]]
    observers: NotRequired[dict[str, Observer]]
    bookings: NotRequired[list[Downtime]]
    memory: NotRequired[str]
