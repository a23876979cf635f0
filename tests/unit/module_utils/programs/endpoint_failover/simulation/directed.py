"""Hand-written fault histories for difficult situations that random histories seldom contain."""

import random
from collections.abc import Callable
from dataclasses import dataclass, field

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import Fault

SITES = ("infn", "ifca")
ALL = ("iisas", *SITES)
# A no-op fault that keeps the simulation running until second 100.
REST = Fault(100, "clock", "iisas", "0")


@dataclass(frozen=True)
class Directed:
    """A history, and the conditions of its simulation.

    Args:
        history: faults.
        most: largest number of updates that are needed.
        service: fields of the SimulatedService.
    """

    history: list[Fault]
    most: float = float("inf")
    service: dict[str, float] = field(default_factory=dict)


def hiccup(rng: random.Random) -> Directed:
    """A site fails for less than three checks."""
    at, site = rng.uniform(10, 14), rng.choice(SITES)
    return Directed([Fault(at, "server", site, "dead"), Fault(at + 0.9, "server", site, "ok")], most=0)


def election(rng: random.Random) -> Directed:
    """No node is active for a few seconds, because all are slow."""
    at = rng.uniform(10, 14)
    end = at + rng.uniform(3, 5.5)  # after a longer time, the active node would be fenced (fence_after)
    cut = [Fault(at, "server", site, "slow") for site in ("iisas", "infn", "ifca")]
    back = [Fault(end + rng.uniform(0, 0.4), "server", site, "ok") for site in ("iisas", "infn", "ifca")]
    return Directed(sorted([*cut, *back], key=lambda fault: fault.at), most=0)


def comes_back_as_the_other_dies(rng: random.Random) -> Directed:
    """A site comes back after a long time, just before the other one dies."""
    first, second = rng.sample(SITES, 2)
    back = rng.uniform(50, 55)
    return Directed(
        [
            Fault(10, "server", first, "dead"),
            Fault(back, "server", first, "ok"),
            Fault(back - rng.uniform(4, 6), "server", second, "dead"),
        ]
    )


def both_expire(rng: random.Random) -> Directed:
    """The certificates of both candidates expire, one after the other. The cluster continues."""
    first, second = rng.sample(SITES, 2)
    at = rng.uniform(10, 14)
    schedule = at + rng.uniform(3, 9)
    return Directed([Fault(at, "certificate", first, "expired"), Fault(schedule, "certificate", second, "expired")])


def the_other_is_held(rng: random.Random) -> Directed:
    """One candidate is held when the other dies."""
    first, second = rng.sample(SITES, 2)
    return Directed([Fault(5, "hold", first, "0"), Fault(rng.uniform(10, 14), "server", second, "dead")])


def updates_are_refused(rng: random.Random) -> Directed:
    """The primary refuses the DynDNS server's key, and a candidate is held."""
    return Directed(
        [
            Fault(5, "dns", "primary", "refuses updates"),
            *(Fault(rng.uniform(10, 12), "hold", site, "0") for site in rng.sample(SITES, 1)),
            Fault(rng.uniform(60, 100), "dns", "primary", "up"),
        ]
    )


def there_and_back(rng: random.Random) -> Directed:
    """A name moves there and back while the secondary lags, so the DynDNS server responds that nothing has to change."""
    first, second = rng.sample(SITES, 2)
    at = rng.uniform(10, 12)
    return Directed(
        [
            Fault(at, "hold", first, "0"),
            Fault(at + 40, "hold", first, "released"),
            Fault(at + 40, "hold", second, "0"),
        ],
        service={"lag": 150.0},
    )


def holder_of_the_lease_dies(rng: random.Random) -> Directed:
    """A checker is killed between the lease and the update."""
    at = rng.uniform(10, 11)
    first = rng.choice(SITES)
    killed = at + rng.uniform(2.0, 4.5)
    other = rng.choice(("iisas", *SITES))
    return Directed([Fault(at, "server", first, "dead"), Fault(killed, "checker", other, "killed")])


def two_are_cut(rng: random.Random) -> Directed:
    """The link between the two candidates is cut, and the third checker is dead, so the checkers' votes are tied.

    If the third site's node is active, all sites serve. Otherwise the site that is cut from the active node does not, and
    the name may leave it once.
    """
    at = rng.uniform(10, 14)
    return Directed([Fault(at, "checker", "iisas", "killed"), Fault(at + 20, "link", "infn-ifca", "cut"), REST], most=1)


def update_history_is_lost(rng: random.Random) -> Directed:
    """The DynDNS server reports success for a long time, but changes nothing."""
    first = rng.choice(SITES)
    return Directed(
        [
            Fault(5, "dyndns", "", "forgets"),
            Fault(rng.uniform(10, 14), "hold", first, "0"),
            Fault(400, "dyndns", "", "up"),
        ]
    )


def leader_stalls(rng: random.Random) -> Directed:
    """The active node cannot write, and does not step down."""
    at = rng.uniform(10, 14)
    return Directed([Fault(at + 0.1 * number, "server", site, "stalled") for number, site in enumerate(ALL)])


def leader_stalls_and_another_is_off(rng: random.Random) -> Directed:
    """The active node cannot write, and a second site is off, so there is no quorum without it."""
    at, off = rng.uniform(10, 14), rng.choice(ALL)
    stalled = [Fault(at + 10, "server", site, "stalled") for site in ALL if site != off]
    return Directed([Fault(at, "power", off, "off"), *stalled])


def hold_runs_out(rng: random.Random) -> Directed:
    """A hold expires before the other candidate dies."""
    first, second = rng.sample(SITES, 2)
    return Directed([Fault(5, "hold", first, "10"), Fault(rng.uniform(30, 40), "server", second, "dead")])


def most_checkers_are_dead(rng: random.Random) -> Directed:
    """Only one checker runs when the candidates fail, one after the other."""
    (first, second), left = rng.sample(SITES, 2), rng.choice(ALL)
    at = rng.uniform(40, 50)
    return Directed(
        [
            *(Fault(5, "checker", site, "killed") for site in ALL if site != left),
            Fault(at, "certificate", first, "expired"),
            Fault(at + 40, "certificate", first, "valid"),
            Fault(at + 60, "certificate", second, "expired"),
        ]
    )


def frozen_while_it_moves(rng: random.Random) -> Directed:
    """A checker is frozen after a site has died, and continues when the site is back."""
    at, frozen = rng.uniform(10, 11), rng.choice(ALL)
    first = rng.choice(SITES)
    return Directed(
        [
            Fault(at, "server", first, rng.choice(("dead", "hung"))),
            Fault(at + rng.uniform(1, 8), "checker", frozen, "frozen"),
            Fault(at + rng.uniform(9, 15), "server", first, "ok"),
            Fault(at + rng.uniform(20, 80), "checker", frozen, "started"),
        ]
    )


def frozen_alone(rng: random.Random) -> Directed:
    """The only running checker is frozen after a site has died, and continues when the site is back."""
    directed = frozen_while_it_moves(rng)
    frozen = next(fault.who for fault in directed.history if fault.to == "frozen")
    others = [Fault(1, "checker", site, "killed") for site in ALL if site != frozen]
    return Directed([*others, *directed.history])


EVERY: tuple[Callable[[random.Random], Directed], ...] = (
    hiccup,
    election,
    comes_back_as_the_other_dies,
    both_expire,
    the_other_is_held,
    updates_are_refused,
    there_and_back,
    holder_of_the_lease_dies,
    two_are_cut,
    hold_runs_out,
    most_checkers_are_dead,
    update_history_is_lost,
    leader_stalls,
    leader_stalls_and_another_is_off,
    frozen_while_it_moves,
    frozen_alone,
)
