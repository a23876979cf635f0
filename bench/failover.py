"""Measure how long a failover takes, and compare it with the simple design of the previous service.

Needs a running lab (`make lab-full`), and takes about an hour and a half. LAB_NAME and LAB_SUBNET select another lab.

Causes 30 failures of the site that the generic name points to. Measures the time (a) until both DNS servers point to a
working site, and (b) until a client with a caching resolver is served again. The simple design (bench/plain_failover,
started by cron each minute) gets the same kinds of failures. The times of the failures are spread evenly over the TTL, and
for the simple design also over the minute. Then measures planned moves. Prints medians, worst cases and ratios, and writes
bench/results/failover.json and docs/img/failover-*.svg.

With --clients, it also measures the clients that fall back to other nodes (bench/node_clients.py).
To measure only those, which takes about 15 minutes:

    bench/failover.py --clients --ttl 60 --rounds 10 --plain 0 --moves 0

The sites have delay and loss between them, unless --no-delay is given. The results contain the measured round trips.
"""

import argparse
import json
import os
import statistics
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import asdict, dataclass, field
from functools import partial
from pathlib import Path

from bench.node_clients import NodeClients, Served
from bench.plot import strips
from testkit.lab.faults import Faults
from testkit.lab.hosts import Lab
from testkit.lab.observers import AS_THE_CHECKER
from testkit.lab.rounds import HEADER, NAMES, Round, Stage
from testkit.waiting import wait_for

PROJECT = Path(__file__).resolve().parents[1]
CRON = 60.0
KINDS: dict[str, Callable[[Faults], Callable[[str], AbstractContextManager[float]]]] = {
    "server killed": lambda faults: faults.killed,
    "server hangs": lambda faults: faults.hung,
    "host cut from everyone": lambda faults: faults.cut_from_everyone,
    "server sealed": lambda faults: faults.sealed,
    "host stopped": lambda faults: faults.host_stopped,
}
# Measured once each, and not compared with the simple design.
OTHER_KINDS: dict[str, Callable[[Faults], Callable[[str], AbstractContextManager[float]]]] = {
    "server crashed, comes back sealed": lambda faults: faults.crashed,
    "host cut from the other sites": lambda faults: faults.cut_from_sites,
    "one-way cut: nothing gets in": lambda faults: partial(faults.cut_from_everyone, direction="in"),
    "one-way cut: nothing gets out": lambda faults: partial(faults.cut_from_everyone, direction="out"),
    "certificate expired": lambda faults: faults.expired,
}
# As in the previous service, the simple failover script runs at a site to which the generic name never points.
PLAIN_HOST = "vault-iisas"
PLAIN = "/usr/local/lib/plain_failover"
PLAIN_CRON = "/etc/cron.d/plain-failover"
PLAIN_STATE = "/var/lib/endpoint-failover/plain-last"
PLAIN_TIMEOUT = 5.0


@dataclass
class Figures:
    """All measurements, in seconds unless the name has a unit."""

    checkers: list[Round] = field(default_factory=list)
    other_kinds: list[Round] = field(default_factory=list)
    plain: list[Round] = field(default_factory=list)
    moves: list[Move] = field(default_factory=list)
    clients: list[dict[str, Served]] = field(default_factory=list)  # one entry for each round in `checkers`
    clients_idle: dict[str, Served] = field(default_factory=dict)
    load_average: list[float] = field(default_factory=list)
    ttl: int = 0
    round_trips_ms: dict[str, float] = field(default_factory=dict)


@dataclass(frozen=True)
class Move:
    """A planned move.

    Args:
        target: the site to which the name was moved.
        took: duration of the command, which waits for all DNS servers, in seconds.
        operations: number of the user's operations until the new site served them.
        failed: number of failed first attempts.
    """

    target: str
    took: float
    operations: int
    failed: int


def spread(number: int, count: int, whole: float) -> float:
    """Return the time offset for round `number`, out of `count` offsets that are evenly spaced over `whole` seconds.

    The offsets are permuted, so that those of consecutive rounds are far apart.
    """
    step = next(each for each in range(count * 5 // 8, 2 * count) if _coprime(each, count))
    return whole * ((number * step) % count + 0.5) / count


def _coprime(one: int, other: int) -> bool:
    while other:
        one, other = other, one % other
    return one == 1


def measure_checkers(stage: Stage, count: int, users: int, clients: NodeClients | None = None) -> list[Round]:
    """Measure failovers by the checkers. In every second round, the site that fails also hosts the active node.

    Args:
        stage: the lab.
        count: number of failures.
        users: how many of the first rounds also wait until the user is served again.
        clients: further clients to measure during the same failures.
    """
    print(f"\nthe checkers\n{HEADER}", flush=True)
    for number in range(count):
        kind = list(KINDS)[number % len(KINDS)]
        fault = KINDS[kind](stage.faults)
        if clients:
            clients.prepare()
            fault = partial(clients.during, fault)
        if number % 2:
            stage.make_site_of_the_name_active()
        ttl = spread(number, users, stage.ttl) if number < users else None
        stage.strike(kind, fault, within=120, wait_for_user=number < users, ttl=ttl)
    return list(stage.rounds)


@contextmanager
def with_ttl(lab: Lab, ttl: int | None) -> Iterator[None]:
    """Temporarily set the TTL of the generic names, in seconds. None changes nothing."""
    stage = Stage(lab)
    before = stage.ttl
    if ttl in (None, before):
        yield
        return
    try:
        lab.play("deploy/dyndns.yml", "-e", json.dumps({"dyndns_server_ttl": ttl}))
        wait_for(lambda: stage.ttl == ttl, 30, f"a TTL of {ttl} s")
        yield
    finally:
        lab.play("deploy/dyndns.yml", "-e", json.dumps({"dyndns_server_ttl": before}))


def measure_moves(stage: Stage, count: int) -> list[Move]:
    """Measure planned moves, each until the user's resolver has the new address."""
    found = []
    name = stage.names[0]
    for _ in range(count):
        target = next(site for site in name.candidates if site != stage.site_of(name))
        began = time.monotonic()
        stage.lab.ssh(f"vault-{target}", f"{AS_THE_CHECKER} endpoint-failover move --to {target} --name {name.name}")
        took = time.monotonic() - began
        wait_for(partial(stage.user_is_at, target), stage.ttl + 20, "the user's resolver to have the new address")
        stage.ready()
        user = stage.user.experience(began)
        found.append(Move(target, round(took, 2), user.operations, user.failed))
        print(f"moved to {target} in {took:.1f} s: {user.failed} of {user.operations} operations failed", flush=True)
    return found


# --- the simple design -------------------------------------------------------------------------------------------------


@contextmanager
def plain_design(lab: Lab) -> Iterator[None]:
    """Stop all checkers, and let cron run the simple design on one host."""
    checkers = Stage(lab, NAMES[:1]).checkers
    name = NAMES[0]
    settings = {
        "name": name.name,
        "port": name.port,
        "ca": "/etc/endpoint-failover/ca.crt",
        "candidates": [[site, lab.addresses[f"vault-{site}"]] for site in name.candidates],
        "timeout": PLAIN_TIMEOUT,
        "dyndns": {
            "url": "https://dyndns-iisas.lab.test/nic/update",
            "address": lab.addresses["dyndns-iisas"],
            "secret_file": f"/etc/endpoint-failover/dyndns/{name.name}",
        },
        "state": PLAIN_STATE,
    }
    for node in lab.nodes:
        checkers.halt(node)
    try:
        lab.ssh(PLAIN_HOST, f"cat > {PLAIN} && chmod 0755 {PLAIN}", stdin=(PROJECT / "bench/plain_failover").read_text())
        lab.ssh(PLAIN_HOST, f"cat > {PLAIN}.json", stdin=json.dumps(settings))
        cron = f"* * * * * endpoint-failover {PLAIN} {PLAIN}.json\n"
        lab.ssh(PLAIN_HOST, f"rm -f {PLAIN_STATE}; cat > {PLAIN_CRON}", stdin=cron)
        yield
    finally:
        lab.ssh(PLAIN_HOST, f"rm -f {PLAIN_CRON} {PLAIN} {PLAIN}.json {PLAIN_STATE}")
        for node in lab.nodes:
            checkers.resume(node)


def measure_plain(lab: Lab, count: int) -> list[Round]:
    """Measure failovers by the previous service's cron script. Each round fails the first candidate site."""
    with plain_design(lab):
        stage = Stage(lab, NAMES[:1], checkers=False)
        first = stage.names[0].candidates[0]
        print(f"\nthe simple design\n{HEADER}", flush=True)
        with stage.watched():
            for number in range(count):
                kind = list(KINDS)[number % len(KINDS)]
                wait_for(lambda: stage.site_of(stage.names[0]) == first, CRON + 30, f"the name to be at {first} again")
                stage.ready()
                await_moment(stage, spread(number, count, CRON), spread(number + count // 2, count, stage.ttl))
                stage.strike(kind, KINDS[kind](stage.faults), within=3 * CRON, wait_for_user=True, as_it_is=True)
        return stage.rounds


def await_moment(stage: Stage, second: float, ttl: float) -> None:
    """Sleep until the given second of a minute, and time the VM's DNS cache entry to expire `ttl` seconds after that."""
    ahead = stage.ttl - ttl
    time.sleep((second - ahead - time.time()) % CRON)
    stage.refresh_resolver()
    time.sleep((second - time.time()) % CRON)


# --- report ------------------------------------------------------------------------------------------------------------


def dns_times(rounds: Sequence[Round]) -> list[float]:
    """Return for each round the seconds until both DNS servers pointed to an available site."""
    return [result.dns_after for result in rounds]


def user_times(rounds: Sequence[Round]) -> list[float]:
    """Return for each round the seconds until the user's first success after the last failure."""
    return [result.user.settled_after for result in rounds if result.waited and result.user.settled_after is not None]


def report(figures: Figures) -> None:
    """Print medians, worst cases and ratios, and draw both."""
    measures: Mapping[str, Callable[[Sequence[Round]], list[float]]] = {
        "(a) both DNS servers have a serving site": dns_times,
        "(b) a user is served again": user_times,
    }
    print()
    for title, measure in measures.items():
        series = {"checkers": measure(figures.checkers), "simple design": measure(figures.plain)}
        for label, values in series.items():
            if values:
                print(
                    f"{title:42} {label:13} median {statistics.median(values):6.1f} s   worst {max(values):6.1f} s   "
                    f"({len(values)} failures)"
                )
        if all(series.values()):
            ratios = [f(series["simple design"]) / f(series["checkers"]) for f in (statistics.median, max)]
            print(f"{title:42} simple / checkers: median {ratios[0]:.1f}, worst {ratios[1]:.1f}")
    report_clients(figures)
    sent, needed = sum(result.updates for result in figures.checkers), sum(len(result.needed) for result in figures.checkers)
    print(f"updates sent / needed: {sent} / {needed}")
    if figures.moves:
        failed, all_of_them = sum(each.failed for each in figures.moves), sum(each.operations for each in figures.moves)
        print(f"{len(figures.moves)} planned moves: {failed} of {all_of_them} operations failed")
    print(f"load average at the end of each part: {', '.join(f'{load:.1f}' for load in figures.load_average)}")


def report_clients(figures: Figures) -> None:
    """Print the downtime of the clients that fall back to other nodes, for comparison with the DNS-only client (b)."""
    for client, idle in figures.clients_idle.items():
        results = [result[client] for result in figures.clients]
        if values := [result.after for result in results]:
            print(
                f"{'(c) served again, TTL ' + str(figures.ttl) + ' s':41} {client:14} "
                f"median {statistics.median(values):6.1f} s   worst {max(values):6.1f} s   ({len(values)} failures; "
                f"{sum(result.failed for result in results)} runs failed; {idle.after:.1f} s without a failure)"
            )


def draw(figures: Figures) -> None:
    """Plot the DNS failover times and the user's downtimes, and write the plots to docs/img."""
    images = PROJECT / "docs/img"
    images.mkdir(parents=True, exist_ok=True)
    titles = {
        "dns": ("From a site's failure until both DNS servers have one that serves", dns_times),
        "user": (f"From a site's failure until a user is served again (TTL {figures.ttl} s)", user_times),
    }
    for name, (title, measure) in titles.items():
        series = {"checkers": measure(figures.checkers), "simple design, cron each minute": measure(figures.plain)}
        (images / f"failover-{name}.svg").write_text(strips(title, series, "s"))


def main() -> None:
    """Measure, print, draw, and write the figures."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--rounds", type=int, default=30, help="failures with the checkers (default: %(default)s)")
    parser.add_argument(
        "--users", type=int, default=30, help="number of them that last until the user is served (default: %(default)s)"
    )
    parser.add_argument("--plain", type=int, default=12, help="failures with the simple design (default: %(default)s)")
    parser.add_argument("--moves", type=int, default=4, help="planned moves (default: %(default)s)")
    parser.add_argument("--no-delay", action="store_true", help="without delay and loss between the sites")
    parser.add_argument("--clients", action="store_true", help="also fedcloud, secrets-for-vm and the unit on the VM")
    parser.add_argument("--ttl", type=int, help="of the generic names during the run, in s (default: that of the lab)")
    options = parser.parse_args()
    lab = Lab()
    with with_ttl(lab, options.ttl), lab.delayed(not options.no_delay) as round_trips:
        print(f"round trips in ms: {round_trips}", flush=True)
        stage = Stage(lab)
        figures = Figures(ttl=stage.ttl, round_trips_ms=round_trips)
        with stage.watched():
            stage.ready()
            clients = NodeClients(lab) if options.clients else None
            with clients.installed() if clients else nullcontext():
                figures.checkers = measure_checkers(stage, options.rounds, min(options.users, options.rounds), clients)
            if clients:
                figures.clients, figures.clients_idle = clients.rounds, clients.idle
            figures.other_kinds = [stage.strike(kind, make(stage.faults), within=120) for kind, make in OTHER_KINDS.items()]
            figures.load_average.append(os.getloadavg()[0])
            figures.moves = measure_moves(stage, options.moves)
        figures.load_average.append(os.getloadavg()[0])
        if options.plain:
            figures.plain = measure_plain(lab, options.plain)
            figures.load_average.append(os.getloadavg()[0])
    report(figures)
    if options.plain and options.users:  # the pictures compare both designs
        draw(figures)
    results = PROJECT / "bench/results"
    results.mkdir(exist_ok=True)
    (results / "failover.json").write_text(json.dumps(asdict(figures), indent=1) + "\n")


if __name__ == "__main__":
    main()
