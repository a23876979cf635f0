"""/status: the problems of the service, for `user-dns-status`. nginx allows only requests from this host."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor

import requests
from django.db import DatabaseError
from django.http import HttpRequest, HttpResponse, JsonResponse

from . import blocks, hosts, logins, zone
from .answers import api_view
from .config import STATE, Zone, config
from .errors import DnsError
from .markers import touched

# Marker file in STATE → its maximum age in seconds, and the message if it is older.
_JOB_AGE_LIMITS = {
    "copied": (3 * 3600, "No dump was copied off the host for 3 hours. Read `journalctl -u dyndns-dump`."),
    "repaired": (3600, "The zones were not compared with the database for an hour. Run `user-dns repair`."),
}


@api_view("GET")
def status(_: HttpRequest) -> HttpResponse:
    """Return the number of hosts, a message for each problem, and the users whom block_user has blocked here."""
    with ThreadPoolExecutor() as pool:
        checks = [
            pool.submit(_checkin_problem),
            *(pool.submit(_dns_problem, dns_zone) for dns_zone in config().zones.values()),
        ]
    problems = [problem for check in checks if (problem := check.result())]
    for name, (max_age, problem) in _JOB_AGE_LIMITS.items():
        if (last := touched(STATE / name)) is None or abs(time.time() - last) > max_age:
            problems.append(problem)
    blocked = {
        "blocked": sorted(blocks.for_every_spelling()),
        "blocked_exactly": sorted(blocks.by_spelling()),
        "blocks_copied": touched(blocks.COPIED) is not None,
    }
    try:
        return JsonResponse({"hosts": hosts.entries().count(), "problems": problems, **blocked})
    except DatabaseError:
        return JsonResponse({"hosts": None, "problems": ["PostgreSQL does not respond. Start it.", *problems], **blocked})


def _dns_problem(dns_zone: Zone) -> str:
    try:
        behind = zone.behind(dns_zone)
    except DnsError as error:
        return f"{error.problem} Users cannot change names there."
    return f"The secondary {', '.join(behind)} is down, or has an old copy of {dns_zone.name}." if behind else ""


def _checkin_problem() -> str:
    try:
        logins.discover()
    except requests.RequestException as error:
        return f"Check-in does not respond ({type(error).__name__}). Only updates with a host's secret work."
    return ""
