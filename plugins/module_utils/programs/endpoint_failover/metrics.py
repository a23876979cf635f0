"""Writes metrics for the textfile collector of the Prometheus node exporter."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from pathlib import Path

from ...common import metrics
from . import handshakes, trials
from .downtimes import OLD_HOLD, OUTAGE
from .memory import Memory
from .model import DnsAnswer, Score
from .settings import Settings

INTERVAL = 15.0  # seconds between two writes

HELP = {
    "endpoint_failover_last_check_timestamp_seconds": "When the checker last made a check.",
    "endpoint_failover_site_serving": "Whether a site serves: 1, 0, or -1 while that is unknown.",
    "endpoint_failover_name_at": "Whether all DNS servers that answer have the name at this site.",
    "endpoint_failover_name_is_cname": "Whether a generic name is a CNAME, and therefore cannot be moved.",
    "endpoint_failover_dns_server_answers": "Whether a DNS server answers for a name.",
    "endpoint_failover_site_held": "Whether a site is held, by an operator or for a booked downtime.",
    "endpoint_failover_downtime_is_outage": "Whether the next booked downtime of a site will cause an outage.",
    "endpoint_failover_hold_too_long": "Whether a site has been held for so long that its hold was probably forgotten.",
    "endpoint_failover_dyndns_problem": "Whether a test of a name's DynDNS server has raised an alarm.",
    "endpoint_failover_dyndns_accepted_timestamp_seconds": "When the DynDNS server last accepted an update of a name.",
    "endpoint_failover_identity_valid": "Whether the cluster accepts this checker's login.",
    "endpoint_failover_alarms": "Number of alarms, without those of dyndns_problem and hold_too_long.",
}


def write(file: Path, settings: Settings, memory: Memory, answers: Mapping[str, tuple[DnsAnswer, ...]]) -> None:
    """Replace the metrics file, which is world-readable.

    Raises:
        OSError: it cannot be written.
    """
    metrics.write(file, lines(settings, memory, answers))


def lines(settings: Settings, memory: Memory, answers: Mapping[str, tuple[DnsAnswer, ...]]) -> Iterator[str]:
    """Yield the checker's metrics as lines in the Prometheus text format."""
    described: set[str] = set()
    for metric, labels, value in _metric_samples(settings, memory, answers):
        name = f"endpoint_failover_{metric}"
        if name not in described:
            described.add(name)
            yield from (f"# HELP {name} {HELP[name]}", f"# TYPE {name} gauge")
        yield metrics.line(name, value, **labels)


def _metric_samples(
    settings: Settings, memory: Memory, answers: Mapping[str, tuple[DnsAnswer, ...]]
) -> Iterator[tuple[str, dict[str, str], float]]:
    yield "last_check_timestamp_seconds", {}, round(time.time(), 3)
    for probed in settings.probed:
        scores = memory.scores.get(probed.name, {})
        for site in settings.sites:
            serving = scores.get(site, Score()).serving
            yield "site_serving", {"name": probed.name, "site": site}, -1 if serving is None else int(serving)
    for name in settings.names:
        place = memory.places.get(name.name)
        for site in settings.sites:
            yield "name_at", {"name": name.name, "site": site}, int(place is not None and place.agreed == site)
    for name in settings.names:
        place = memory.places.get(name.name)
        yield "name_is_cname", {"name": name.name}, int(bool(place and place.cname))
    for name in settings.names:
        for answer in answers.get(name.name, ()):
            yield "dns_server_answers", {"name": name.name, "server": answer.server}, int(not answer.error)
    cluster_now = time.monotonic() + (memory.cluster_offset or 0.0)
    for site in settings.sites:
        yield "site_held", {"site": site}, int(site in memory.maintenance(cluster_now))
    for site in settings.sites:
        yield "downtime_is_outage", {"site": site}, int(f"{OUTAGE} {site}" in memory.alarms)
    for site in settings.sites:
        yield "hold_too_long", {"site": site}, int(f"{OLD_HOLD} {site}" in memory.alarms)
    yield from _dyndns_samples(settings, memory)
    yield "identity_valid", {}, int(not memory.identity)
    yield "alarms", {}, sum(key.partition(" ")[0] not in (trials.ALARM, OLD_HOLD) for key in memory.alarms)


def _dyndns_samples(settings: Settings, memory: Memory) -> Iterator[tuple[str, dict[str, str], float]]:
    for name in settings.names:
        keys = {f"{trials.ALARM} update {name.name}", f"{trials.ALARM} server {handshakes.server_of(name.dyndns)}"}
        yield "dyndns_problem", {"name": name.name}, int(not keys.isdisjoint(memory.alarms))
    for name in settings.names:
        if accepted := trials.of(memory.lease(name.name)).accepted:
            yield "dyndns_accepted_timestamp_seconds", {"name": name.name}, round(accepted)
