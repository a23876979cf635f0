"""/status: the problems of the service, for `user-dns-status`. nginx lets only the host itself ask."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor

import requests
from django.db import DatabaseError
from django.http import HttpRequest, HttpResponse, JsonResponse

from . import blocks, hosts, logins, zone
from .answers import for_programs
from .config import STATE, Zone, config
from .errors import DnsError

# File in STATE → seconds after which it is too old, and the problem then.
_JOBS = {
    "copied": (3 * 3600, "No dump was copied off the host for 3 hours. Read `journalctl -u dyndns-dump`."),
    "repaired": (3600, "The zones were not compared with the database for an hour. Run `user-dns repair`."),
}


@for_programs("GET")
def status(_: HttpRequest) -> HttpResponse:
    """Return the number of hosts, a message for each problem, and the users whom block_user has blocked here."""
    with ThreadPoolExecutor() as pool:
        checks = [pool.submit(_checkin), *(pool.submit(_servers, each) for each in config().zones.values())]
    problems = [problem for each in checks if (problem := each.result())]
    for name, (oldest, problem) in _JOBS.items():
        if not (STATE / name).exists() or abs(time.time() - (STATE / name).stat().st_mtime) > oldest:
            problems.append(problem)
    blocked = {"blocked": sorted(blocks.listed()), "blocks_copied": blocks.COPIED.exists()}
    try:
        return JsonResponse({"hosts": hosts.entries().count(), "problems": problems, **blocked})
    except DatabaseError:
        return JsonResponse({"hosts": None, "problems": ["PostgreSQL does not respond. Start it.", *problems], **blocked})


def _servers(place: Zone) -> str:
    try:
        behind = zone.behind(place)
    except DnsError as error:
        return f"{error} Users cannot change names there."
    return f"The secondary {', '.join(behind)} is down, or has an old copy of {place.name}." if behind else ""


def _checkin() -> str:
    try:
        logins.discover()
    except requests.RequestException as error:
        return f"Check-in does not respond ({type(error).__name__}). Only updates with a host's secret work."
    return ""
