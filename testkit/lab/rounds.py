"""Cause faults in a working lab, and measure their effects on DNS and users."""

import json
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path

import dns.message
import dns.query

from testkit.lab.checkin import Checkin
from testkit.lab.faults import SITES, Faults
from testkit.lab.hosts import Lab
from testkit.lab.observers import AS_THE_CHECKER, Checkers, DnsWatch, Experience, Update, UserClient, moves, updates
from testkit.waiting import wait_for

DNS_SERVERS = ("ns-iisas", "ns-ifca")
PERSON, ROLE = "ada", "personal"
# seconds; longer than the TTL, for which the user's resolver can keep the old address.
CLIENT_PATIENCE = 90.0
ACTIVE = 200


@dataclass(frozen=True)
class Name:
    """A generic name of the lab.

    Args:
        name: fully qualified.
        port: TCP port.
        candidates: sites.
    """

    name: str
    port: int
    candidates: tuple[str, ...]


# For this many seconds after a step-down, a node cannot become active, even if Raft elects it. Faults are injected only
# after this period, because it would prolong the outage.
STEPPED_DOWN = 10.5

NAMES = (
    Name("vault.services.lab.test", 8200, ("infn", "ifca")),
    Name("secrets.egi.lab.test", 443, ("ifca", "infn")),
)


@dataclass(frozen=True)
class Round:
    """Effects of a fault.

    Args:
        kind: the name of the fault.
        site: where the fault was.
        led: whether its node was the active node.
        needed: names that were at that site and had to move.
        dns_after: seconds from the fault until all DNS servers that respond had a serving site for each of them.
        changes: name → how often its address changed (the maximum over all DNS servers).
        updates: number of updates that the DynDNS server received.
        user: results of the test client, which uses the first generic name, until the end of the round.
        ttl_left: seconds for which the VM's resolver still had the old address at the fault. None: it had no address.
        waited: whether the round lasted until the user was served again.
    """

    kind: str
    site: str
    led: bool
    needed: tuple[str, ...]
    dns_after: float
    changes: dict[str, int]
    updates: int
    user: Experience
    ttl_left: int | None = None
    waited: bool = False


class Stage:
    """A lab with observers of DNS, a user, the updates and the checkers.

    Args:
        lab: a configured lab, as after `make lab`.
        names: generic names.
        checkers: whether to wait before each fault until the checkers report no problem.
    """

    def __init__(self, lab: Lab, names: Sequence[Name] = NAMES, *, checkers: bool = True) -> None:
        self.lab = lab
        self.names = tuple(names)
        self.checkin = Checkin(lab)
        self.faults = Faults(lab, lambda: self.login("alice", "configurator"))
        self.checkers = Checkers(lab)
        self.dns = DnsWatch(lab, [name.name for name in names], DNS_SERVERS)
        self.rounds: list[Round] = []
        self._guarded = checkers
        self._site_of = {lab.addresses[f"vault-{site}"]: site for site in SITES}
        subject = self.checkin.people[PERSON]
        first = names[0]
        token = self.login(PERSON, ROLE)
        # A login lasts for an hour, and the faults can take longer.
        renewed = lab.api(lab.active(), "POST", "auth/token/renew-self", {"increment": "24h"}, token=token)
        assert renewed.status == 200, renewed
        self.user = UserClient(lab, first.name, first.port, f"secrets/users/{subject}/name-client", token)

    @contextmanager
    def watched(self) -> Iterator[Stage]:
        """Run the observers."""
        self.clear_resolver()
        with self.dns, self.user:
            yield self

    def login(self, person: str, role: str) -> str:
        """Log a user in. Return the token."""
        node = self.lab.active()
        response = self.lab.api(node, "POST", "auth/jwt/login", {"jwt": self.checkin.token(person), "role": role})
        assert response.status == 200, f"login of {person} as {role}: {response.status} {response.body.get('errors')}"
        return str(response.body["auth"]["client_token"])

    # --- location of names

    def site_of(self, name: Name) -> str:
        """Return the site of a name according to all DNS servers that respond. Empty: they do not agree."""
        sites = {self._site_of.get(each, each) for each in self.dns.says(name.name).values() if each != "silent"}
        return sites.pop() if len(sites) == 1 else ""

    def address(self, site: str) -> str:
        """Return the address of a site's node."""
        return self.lab.addresses[f"vault-{site}"]

    @property
    def ttl(self) -> int:
        """TTL of the first name, in seconds."""
        query = dns.message.make_query(self.names[0].name, "A")
        return dns.query.udp(query, self.lab.addresses[DNS_SERVERS[0]], timeout=10).answer[0].ttl

    def ttl_left(self, name: Name) -> int | None:
        """Return the remaining TTL of a name in the VM's resolver, in seconds. None: it has no address."""
        # This query does not distort the measurement, because the test client keeps the cache filled anyway.
        output = self.lab.ssh("vm", f"dig +noall +answer +time=1 +tries=1 @127.0.0.1 {name.name} A", check=False)
        found = [int(line.split()[1]) for line in output.splitlines() if line.split()[3:4] == ["A"]]
        return found[0] if found else None

    def clear_resolver(self) -> None:
        """Clear the cache of the VM's resolver."""
        self.lab.ssh("vm", "systemctl restart unbound")

    def await_ttl(self, left: float) -> None:
        """Wait until the remaining TTL of the first name in the VM's resolver is `left` s, within 1.5 s."""
        now = self.ttl_left(self.names[0])
        if now is None or now < left or not self.user_is_at(self.site_of(self.names[0])):
            self.refresh_resolver()
        wait_for(lambda: (self.ttl_left(self.names[0]) or 99) <= left + 1, 75, f"a remaining TTL of {left:.0f} s on the VM")

    def user_is_at(self, site: str) -> bool:
        """Whether the user's last successful operation was at a site."""
        served = [each.address for each in self.user.operations[-10:] if each.ok]
        return served[-1:] == [self.address(site)]

    def ready(self, seconds: float = 120) -> None:
        """Wait until all nodes serve, the user is served, names are at candidates, and the checkers report no problem."""
        self.faults.await_all_serving(seconds)
        wait_for(
            lambda: all(self.site_of(name) in name.candidates for name in self.names),
            seconds,
            "the names to be at candidates",
        )
        if self._guarded:
            wait_for(self.checkers.calm, seconds, "the checkers to report no problem")
        self.user.await_success(time.monotonic() - 2, seconds, in_a_row=5)

    def at_candidates(self) -> bool:
        """Whether each generic name points to one of its candidate sites."""
        return all(self.site_of(name) in name.candidates for name in self.names)

    def refresh_resolver(self) -> None:
        """Clear the VM's resolver, and wait until the user has the current address."""
        self.clear_resolver()
        self.user.await_success(time.monotonic(), 10, in_a_row=2)

    def begin(self) -> tuple[str, list[Name]]:
        """Wait until the service is healthy and the user has the current address. Return the result of `first_site`."""
        self.ready()
        self.refresh_resolver()
        return self.first_site()

    def first_site(self) -> tuple[str, list[Name]]:
        """Return the site that the first generic name points to, and all names that point to that site."""
        site = self.site_of(self.names[0])
        return site, [name for name in self.names if self.site_of(name) == site]

    def await_elsewhere(self, names: Iterable[Name], site: str, seconds: float) -> float:
        """Wait until all responding DNS servers point each name to a working candidate site other than `site`.

        Args:
            names: generic names.
            site: their previous site.
            seconds: time limit.

        Returns:
            Monotonic time when the last name had moved.
        """
        settled = 0.0
        for name in names:
            others = [self.address(each) for each in name.candidates if each != site]
            settled = max(settled, self.dns.await_agreement(name.name, others, seconds))
            target = f"vault-{self.site_of(name)}"
            assert self.faults.serves(target), f"{name.name} was moved to {target}, which does not serve."
        return settled

    def await_left(self, names: Sequence[Name], site: str, server: str, seconds: float) -> float:
        """Wait until one DNS server points the names away from `site`. Return the monotonic time."""
        gone = self.address(site)
        wait_for(
            lambda: all(self.dns.says(name.name)[server] not in (gone, "silent") for name in names),
            seconds, f"{server} to have another site than {site}",
        )  # fmt: skip
        return time.monotonic()

    def move_all(self, site: str) -> None:
        """Move all names to a site."""
        self.lab.ssh(f"vault-{site}", f"{AS_THE_CHECKER} endpoint-failover move --to {site}")
        self.ready()

    def make_site_of_the_name_active(self) -> None:
        """Point all generic names to the active node. First force elections until that node is at a candidate site."""
        token = self.login("alice", "operator")
        eligible = 0.0

        def candidate_is_active() -> bool:
            nonlocal eligible
            leader = self.lab.active()
            if leader.removeprefix("vault-") in self.names[0].candidates:
                return True
            self.lab.api(leader, "PUT", "sys/step-down", {}, token=token)
            eligible = time.monotonic() + STEPPED_DOWN
            return False

        wait_for(candidate_is_active, 60, "a candidate to become the active node")
        # Sleep, because the API does not show when the node that stepped down can become active again.
        time.sleep(max(0.0, eligible - time.monotonic()))
        site = self.lab.active().removeprefix("vault-")
        if any(self.site_of(name) != site for name in self.names):
            self.move_all(site)
        self.ready()

    def dyndns_responded(self, word: str, since: float) -> bool:
        """Whether a checker has logged this response of the DynDNS server."""
        lines = [line for node in self.lab.nodes for line in self.checkers.journal(node, since)]
        return any("event=update" in line and word in line for line in lines)

    # --- a fault

    def strike(
        self,
        kind: str,
        fault: Callable[[str], AbstractContextManager[float]],
        *,
        within: float = 30,
        wait_for_user: bool = False,
        ttl: float | None = None,
        as_it_is: bool = False,
    ) -> Round:
        """Cause a fault at the site of the first name, wait until the names have moved, and repair it.

        Args:
            kind: name of the fault in the table.
            fault: causes it at a node.
            within: time limit for all DNS servers to have the new site, in seconds.
            wait_for_user: continue until the user is served again, not only until the names have moved.
            ttl: remaining TTL in the VM's resolver at the fault, in seconds. None: the full TTL.
            as_it_is: cause the fault now, without any preparation.

        Returns:
            Its effects, which are also added to `rounds`.
        """
        if ttl is not None:
            self.await_ttl(ttl)
            site, needed = self.first_site()
        else:
            site, needed = self.first_site() if as_it_is else self.begin()
        led = self.faults.health(f"vault-{site}") == ACTIVE
        ttl_left = self.ttl_left(self.names[0])
        with fault(f"vault-{site}") as struck:
            settled = self.await_elsewhere(needed, site, within) - struck
            if wait_for_user:
                self.user.await_success(struck + settled, CLIENT_PATIENCE, in_a_row=5)
            ended = time.monotonic()
        return self.account(kind, site, struck, ended, needed=needed, led=led, dns_after=settled, ttl_left=ttl_left,
                            waited=wait_for_user)  # fmt: skip

    def account(
        self,
        kind: str,
        site: str,
        struck: float,
        ended: float,
        *,
        needed: Sequence[Name] = (),
        led: bool = False,
        dns_after: float = 0.0,
        ttl_left: int | None = None,
        waited: bool = False,
    ) -> Round:
        """Wait until everything works again, and add the effects of a fault to `rounds`.

        Args:
            kind: name of the fault in the table.
            site: where it was.
            struck: monotonic time when it began.
            ended: monotonic time of the repair. Later operations of the user do not count.
            needed: names that had to move.
            led: see Round.
            dns_after: see Round.
            ttl_left: see Round.
            waited: see Round.
        """
        self.ready()
        # By this deadline, every operation that started before the repair has finished its retry.
        deadline = ended + 2 * self.user.timeout + 1.2
        wait_for(lambda: time.monotonic() > deadline, 30, "the user's last operations to end")
        result = Round(
            kind=kind,
            site=site,
            led=led,
            needed=tuple(name.name for name in needed),
            dns_after=round(dns_after, 2),
            changes=self.changes(struck),
            updates=len(self.updates(struck)),
            user=self.user.experience(struck, ended),
            ttl_left=ttl_left,
            waited=waited,
        )
        self.rounds.append(result)
        print(row(result), flush=True)
        return result

    def changes(self, since: float) -> dict[str, int]:
        """Return how often each name's address has changed since the given time (the maximum over all DNS servers)."""
        found = {}
        for name in self.names:
            whole = self.dns.changes_of(name.name)
            earlier = [each for each in whole if each.at < since and each.addresses != "silent"]
            before = [max((each for each in earlier if each.server == server),
                          key=lambda each: each.at, default=None) for server in DNS_SERVERS]  # fmt: skip
            seen = [each for each in before if each] + [each for each in whole if each.at >= since]
            found[name.name] = max(moves(seen, DNS_SERVERS).values())
        return found

    def updates(self, since: float) -> list[Update]:
        """Return the updates that the DynDNS server received."""
        return updates(self.lab, since)


HEADER = (
    f"{'FAULT':36} {'SITE':5} {'LED':3} {'DNS AFTER':>9} {'USER BACK AFTER':>15} {'FAILED':>9} {'AND RETRIED':>11} "
    f"{'CHANGES':>7} {'UPDATES':>7} {'NEEDED':>6}"
)


def row(result: Round) -> str:
    """Return a round as a line of the table."""
    user = result.user
    # If the round ended when the names had moved, the user may still have had the old address.
    back = f"{user.settled_after:.1f} s" if result.waited and user.settled_after is not None else "-"
    return (
        f"{result.kind:36} {result.site:5} {'yes' if result.led else 'no':3} {result.dns_after:7.1f} s {back:>15} "
        f"{user.failed:4}/{user.operations:<4} {user.failed_with_retry:11} {sum(result.changes.values()):7} "
        f"{result.updates:7} {len(result.needed):6}"
    )


def keep(rounds: Sequence[Round], path: Path) -> None:
    """Write rounds as JSON."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps([asdict(each) for each in rounds], indent=1) + "\n")
