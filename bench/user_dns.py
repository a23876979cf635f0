"""Measure the Dynamic DNS for users with 10,000 hosts, and a failover of the generic names during its load.

Needs a running lab (`make lab-full`), and takes about a quarter of an hour. LAB_NAME and LAB_SUBNET select another one.
Clients send updates as fast as the service responds. Failures with and without that load alternate; each kills the active
node, which has the generic name. Removes its hosts at the end. Writes bench/results/user-dns.json.
"""

import argparse
import itertools
import json
import secrets
import statistics
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from ipaddress import IPv4Address

import dns.message
import dns.query

from testkit.lab.hosts import Lab
from testkit.lab.rounds import HEADER, Stage
from testkit.lab.user_dns import DOMAIN, HOST, URL, connect, django
from testkit.paths import ROOT

CREATE = """
from django.contrib.auth.hashers import make_password
from django.db import transaction
from user_dns.hosts import Entry, Host, User, config, locked_domain, rules
with transaction.atomic():
    domain, hashed = locked_domain(config().zones["{domain}"]), make_password("{secret}", hasher="weakargon2")
    users = User.objects.bulk_create(User(username=f"bench{{n}}") for n in range({count} // 20 + 1))
    made = (Host(name=f"bench{{n}}", domain=domain, created_by=users[n // 20], update_secret=hashed) for n in range({count}))
    hosts = Host.objects.bulk_create(made)
    Entry.objects.bulk_create(Entry(host=each, shape=rules.shape(each.name), ipv4="192.0.2.1") for each in hosts)
"""
REMOVE = "from user_dns.hosts import User; User.objects.filter(username__startswith='bench').delete()"


class Load:
    """Generates load: concurrent clients that update the address of each registered host in turn."""

    def __init__(self, lab: Lab, count: int, clients: int) -> None:
        self.lab, self.count, self.clients = lab, count, clients
        self.secret, self._numbers = secrets.token_hex(16), itertools.count()

    @contextmanager
    def running(self) -> Iterator[list[float]]:
        """Run the load. Yield a list that collects the seconds that each update takes to reach the secondary DNS server."""
        times: list[float] = []
        ended = threading.Event()
        with ThreadPoolExecutor(self.clients) as pool:
            running = [pool.submit(self._client, times, ended) for _ in range(self.clients)]
            try:
                yield times
            finally:
                ended.set()
        for each in running:
            each.result()

    def _client(self, times: list[float], ended: threading.Event) -> None:
        session = connect(self.lab)
        while not ended.is_set():
            number, began = next(self._numbers), time.monotonic()
            name, address = f"bench{number % self.count}.{DOMAIN}", str(IPv4Address("198.18.0.0") + number)
            response = session.get(f"{URL}/nic/update", params={"myip": address}, auth=(name, self.secret), timeout=30).text
            assert response == f"good {address}", response
            query = dns.message.make_query(name, "A")
            while address not in str(dns.query.udp(query, self.lab.addresses["ns-ifca"], timeout=5).answer[0][0]):
                time.sleep(0.01)
            times.append(time.monotonic() - began)


def failovers(lab: Lab, load: Load, rounds: int) -> dict[str, list[float]]:
    """Return the failover times with and without load: the seconds until both DNS servers point to another site."""
    stage, found = Stage(lab), {"idle": list[float](), "load": list[float]()}
    print(HEADER, flush=True)
    with stage.watched():
        for kind in [*found] * rounds:
            stage.ready()
            stage.make_site_of_the_name_active()
            with load.running() if kind == "load" else nullcontext():
                found[kind].append(round(stage.strike(kind, stage.faults.killed, within=120).dns_after, 2))
    return found


def main() -> None:
    """Print the figures, and write them to a file."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--hosts", type=int, default=10_000, help="default: %(default)s")
    parser.add_argument("--clients", type=int, default=8, help="default: %(default)s")
    parser.add_argument("--rounds", type=int, default=8, help="failures without and with the load (default: %(default)s)")
    options, lab = parser.parse_args(), Lab()
    load, figures = Load(lab, options.hosts, options.clients), dict[str, object]()
    lab.ssh(HOST, "systemctl stop user-dns-repair.timer")
    try:
        django(lab, CREATE.format(domain=DOMAIN, secret=load.secret, count=options.hosts))
        lab.ssh(HOST, "user-dns repair && systemctl start user-dns-repair.timer")
        with load.running() as times:
            time.sleep(60)
            figures["updates a second"] = round(len(times) / 60, 1)
        figures["until the secondary answers, s: median, 99 %, worst"] = [
            round(each, 3) for each in (statistics.median(times), statistics.quantiles(times, n=100)[98], max(times))
        ]
        print(json.dumps(figures, indent=1), flush=True)
        if options.rounds:
            found = failovers(lab, load, options.rounds)
            idle, busy = map(statistics.median, found.values())
            figures |= {"failovers, s": found, "medians, s": [idle, busy], "load / idle": round(busy / idle, 2)}
    finally:
        django(lab, REMOVE)
        lab.ssh(HOST, "user-dns repair --remove-unknown; systemctl start user-dns-repair.timer")
    print(json.dumps(figures, indent=1))
    (ROOT / "bench/results").mkdir(exist_ok=True)
    (ROOT / "bench/results/user-dns.json").write_text(json.dumps(figures, indent=1) + "\n")


if __name__ == "__main__":
    main()
