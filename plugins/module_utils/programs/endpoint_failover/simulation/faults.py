"""Defines the faults that a simulation can inject, generates random sequences of them, and provides default settings."""

from __future__ import annotations

import itertools
import math
import random
from dataclasses import dataclass
from pathlib import Path

from ..settings import ClusterLogin, DnsServer, Dyndns, Name, Rules, Settings, Site
from .service import DYNDNS, NAMESERVERS, SERVERS, SimulatedService

SITES = ("iisas", "infn", "ifca")


@dataclass(frozen=True, slots=True)
class Fault:
    """A simulated event: a component fails or recovers.

    Args:
        at: time from the start, in seconds.
        what: what changes, see `WHAT`.
        who: the site; `a-b` for the link between two sites; `primary` or `secondary` for a DNS server; empty for the DynDNS
            server, and for the logins of all checkers.
        to: its new state.

    Raises:
        ValueError: `what`, `who` or `to` is unknown, or `at` is not a time.
    """

    at: float
    what: str
    who: str
    to: str

    def __post_init__(self) -> None:
        is_amount = self.what in ("hold", "booking", "clock")
        is_valid = self.to in WHAT.get(self.what, ()) or (is_amount and math.isfinite(float(self.to)))
        if not is_valid:
            raise ValueError(f"There is no fault {self.what!r} with the state {self.to!r}. These exist: {WHAT}")
        if self.who not in WHO.get(self.what, SITES):
            raise ValueError(f"`who` of a fault {self.what!r} is {self.who!r}, not one of {WHO.get(self.what, SITES)}")
        if not 0 <= self.at < math.inf:
            raise ValueError(f"`at` of a fault is {self.at}, but must be 0 or more seconds")


# Fault kind → its possible states. For a hold, `to` is its duration in seconds (0: until it is released), or `released`.
# For a clock, it is the clock's error in seconds. For a booking, it is the seconds until the downtime, or `cancelled`.
WHAT = {
    "server": SERVERS,
    "power": ("on", "off"),
    "certificate": ("valid", "expired"),
    "link": ("up", "cut", "one-way"),
    "alone": ("no", "yes"),
    "site": ("up", "dark"),
    "checker": ("started", "killed", "frozen", "started without memory"),
    "clock": ("0",),
    "dns": NAMESERVERS,
    "dyndns": DYNDNS,
    "hold": ("0", "released"),
    "booking": ("60", "cancelled"),
    "identity": ("valid", "revoked"),
}
# Fault kind → its possible targets. Kinds that are not listed affect a site.
WHO = {
    "link": tuple(f"{one}-{other}" for one, other in itertools.permutations(SITES, 2)),
    "dns": ("primary", "secondary"),
    "dyndns": ("",),
    "identity": ("", *SITES),
}


def default_settings(names: int = 1, rules: Rules | None = None) -> dict[str, Settings]:
    """Return the settings of three checkers, with one or two generic names.

    Args:
        names: number of names. The candidates of the second are all three sites.
        rules: intervals and thresholds; None: the defaults.
    """
    sites = {site: Site(f"192.0.2.{number}") for number, site in enumerate(SITES, start=1)}
    servers = (DnsServer("primary", "192.0.2.53"), DnsServer("secondary", "192.0.2.54"))

    def name(text: str, candidates: tuple[str, ...]) -> Name:
        dyndns = Dyndns("https://dyndns.test/nic/update", text, "/nonexistent")
        return Name(text, 8200, candidates, servers, dyndns, primary="primary")

    both = (name("vault.services.test", ("infn", "ifca")), name("secrets.test", ("ifca", "iisas", "infn")))
    return {
        observer: Settings(
            observer=observer,
            sites=sites,
            names=both[:names],
            cluster=ClusterLogin("/nonexistent", "/nonexistent"),
            ca_file="/nonexistent",
            state_dir=Path("/nonexistent"),
            rules=rules or Rules(),
            fence_file="/nonexistent",
        )
        for observer in SITES
    }


def apply(service: SimulatedService, fault: Fault) -> None:  # noqa: PLR0912  # one branch per kind of fault
    """Apply a fault now."""
    to = fault.to
    match fault.what:
        case "server":
            service.sites[fault.who].server = to
        case "power":
            service.sites[fault.who].power = to == "on"
        case "site":
            _set_site_outage(service, fault.who, to == "dark")
        case "certificate":
            service.sites[fault.who].certificate = to == "valid"
        case "link":
            one, _, other = fault.who.partition("-")
            service.cut([(one, other)], {"up": (), "one-way": (True, False), "cut": (True, True)}[to])
        case "alone":
            service.cut(
                [(fault.who, other) for other in service.sites if other != fault.who], (True, True) if to == "yes" else ()
            )
        case "checker":
            service.restart_checker(fault.who, to)
        case "clock":
            service.clock_skew[fault.who] = float(to)
        case "dns":
            (service.primary if fault.who == "primary" else service.secondary).state = to
        case "dyndns":
            service.dyndns = to
        case "hold":
            service.hold(fault.who, None if to == "released" else float(to))
        case "booking":
            service.book(fault.who, None if to == "cancelled" else float(to))
        case _:
            affected = {fault.who} if fault.who else set(service.processes)
            service.revoked = service.revoked - affected if to == "valid" else service.revoked | affected
    service.update_leader()


def _set_site_outage(service: SimulatedService, site: str, dark: bool) -> None:
    """Switch everything at a site off or on."""
    service.sites[site].power = not dark
    service.restart_checker(site, "killed" if dark else "started without memory")
    if site == service.primary_at:
        service.primary.state = service.dyndns = "down" if dark else "up"
    if site == service.secondary_at:
        service.secondary.state = "down" if dark else "up"


def random_history(rng: random.Random, duration: float, most: int = 6) -> list[Fault]:
    """Return a random sequence of faults, most of which are followed by a recovery.

    Args:
        rng: source of all random numbers.
        duration: latest time at which a fault begins or ends, in seconds.
        most: maximum number of faults.
    """
    faults: list[Fault] = []
    for _ in range(rng.randint(1, most)):
        start = rng.uniform(5, duration * 0.8)
        end = min(duration, start + rng.choice((1.0, 3.0, 8.0, 20.0, 60.0)) * rng.uniform(0.7, 1.5))
        lasting = rng.random() < 0.25  # noqa: PLR2004 - a quarter of the faults does not end
        what, who, bad, good = _random_fault(rng)
        if what == "flicker":
            faults.extend(_flapping_server_faults(rng, who, start, end))
            continue
        faults.append(Fault(start, what, who, bad))
        if not lasting:
            faults.append(Fault(end, what, who, good))
    return sorted(faults, key=lambda fault: fault.at)


def _random_fault(rng: random.Random) -> tuple[str, str, str, str]:
    """Choose a random fault. Return its kind, its target, the faulty state and the recovered state."""
    site = rng.choice(SITES)
    # Favour the link between the two candidate sites: without voting, cutting it would make the name flap between them.
    pair = "infn-ifca" if rng.random() < 0.5 else "-".join(rng.sample(SITES, 2))  # noqa: PLR2004
    bad_server = rng.choice(SERVERS[1:])
    restart = rng.choice(("started", "started without memory"))
    choices = (
        (10, ("server", site, bad_server, "ok")),
        (3, ("power", site, "off", "on")),
        (2, ("site", site, "dark", "up")),
        (2, ("certificate", site, "expired", "valid")),
        (8, ("link", pair, rng.choice(("cut", "one-way")), "up")),
        (4, ("alone", site, "yes", "no")),
        (5, ("checker", site, "killed", restart)),
        (3, ("checker", site, "frozen", "started")),
        (1, ("clock", site, rng.choice(("-3600", "-30", "30", "3600")), "0")),
        (3, ("dns", rng.choice(("primary", "secondary")), rng.choice(("down", "down", "slow")), "up")),
        (1, ("dns", rng.choice(("primary", "secondary")), "refuses updates", "up")),
        (2, ("dyndns", "", rng.choice(DYNDNS[1:]), "up")),
        (4, ("hold", site, rng.choice(("0", "10", "40")), "released")),
        (1, ("identity", rng.choice(("", site)), "revoked", "valid")),
        (3, ("flicker", site, "", "")),
    )
    return rng.choices([choice for _, choice in choices], [weight for weight, _ in choices])[0]


def _flapping_server_faults(rng: random.Random, site: str, start: float, end: float) -> list[Fault]:
    """Return the faults of a server that stops and starts repeatedly."""
    faults, at, up = [], start, True
    while at < end:
        up = not up
        faults.append(Fault(at, "server", site, "ok" if up else "dead"))
        at += rng.uniform(0.5, 5.0)
    return [*faults, Fault(at, "server", site, "ok")]
