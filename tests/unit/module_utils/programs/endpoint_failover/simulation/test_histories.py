"""The invariants hold in random simulations, and each invariant detects a deliberate bug.

About fifty histories here; FAILOVER_HISTORIES=1000 plays that many (.ci/long-simulation).
"""

import random
from collections.abc import Callable

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import (
    SITES,
    WHAT,
    Fault,
    default_settings,
    random_history,
)
from testkit.unit.failover import invariants
from testkit.unit.failover.histories import CHUNKS, HISTORIES
from testkit.unit.failover.invariants import InvariantError, Invariants, play
from tests.unit.module_utils.programs.endpoint_failover.simulation import directed, mutants

# Number of seeds that are tried for each mutant.
TRIES = 200
DURATION = 120.0


def play_seed(seed: int, only: str = "") -> Invariants:
    """Simulate the random history of a seed, in some cases with lost requests and responses."""
    rng = random.Random(seed)  # noqa: S311  # a simulation, not a secret
    history = random_history(rng, DURATION)
    service = {
        "loss": rng.choice((0.0, 0.0, 0.02)),
        "answer_loss": rng.choice((0.0, 0.0, 0.05)),
        "lag": rng.choice((0.05, 0.05, 5.0)),  # BIND notifies its secondary after 5 s by default
    }
    return play(history, default_settings(rng.choice((1, 2))), seed, only=only, **service)


def play_directed(kind: Callable[[random.Random], directed.Directed], seed: int, only: str = "") -> Invariants:
    """Simulate a directed history."""
    rng = random.Random(seed + 1_000_000)  # noqa: S311  # a simulation, not a secret
    found = kind(rng)
    return play(found.history, default_settings(1), seed, most=found.most, only=only, **found.service)


@pytest.mark.parametrize("kind", directed.EVERY, ids=lambda kind: kind.__name__)
def test_the_invariants_hold_in_scripted_fault_scenarios(kind: Callable[[random.Random], directed.Directed]) -> None:
    for seed in range(max(2, HISTORIES // 50)):
        try:
            play_directed(kind, seed)
        except InvariantError as broken:
            raise AssertionError(f"seed {seed}: {broken}") from None


@pytest.mark.parametrize("chunk", range(CHUNKS))
def test_the_invariants_hold_in_random_histories(chunk: int) -> None:
    for seed in range(chunk, HISTORIES, CHUNKS):
        try:
            play_seed(seed)
        except InvariantError as broken:
            raise AssertionError(f"seed {seed}: {broken}") from None


sites = st.sampled_from(SITES)
pairs = st.sampled_from([f"{one}-{other}" for one in SITES for other in SITES if one != other])
# Values of `who` that are not sites.
whos = {
    "link": pairs,
    "dns": st.sampled_from(("primary", "secondary")),
    "dyndns": st.just(""),
    "identity": st.one_of(st.just(""), sites),
}
amounts = {"hold": ("10", "40"), "booking": ("90",), "clock": ("-3600", "30")}
faults = st.one_of(
    [
        st.tuples(st.just(what), whos.get(what, sites), st.sampled_from((*become, *amounts.get(what, ()))))
        for what, become in WHAT.items()
    ]
)
histories = st.lists(st.tuples(st.floats(1, 80), faults), max_size=8).map(
    lambda found: sorted((Fault(round(at, 2), *fault) for at, fault in found), key=lambda fault: fault.at)
)


@settings(max_examples=max(30, HISTORIES // 10), suppress_health_check=[HealthCheck.too_slow])
@given(history=histories, seed=st.integers(0, 1000), names=st.sampled_from((1, 2)))
def test_the_invariants_hold_in_generated_histories(history: list[Fault], seed: int, names: int) -> None:
    play(history, default_settings(names), seed)


@pytest.mark.parametrize("seed", range(3))
def test_a_checker_that_restarts_before_its_first_check_runs_only_once(seed: int) -> None:
    play([Fault(1.0, "site", "iisas", "dark"), Fault(1.0, "site", "iisas", "up")], default_settings(1), seed)


@pytest.mark.long
@pytest.mark.parametrize("mutant", mutants.MUTANTS, ids=lambda mutant: mutant.name)
def test_each_mutant_breaks_its_invariant(mutant: mutants.Mutant) -> None:
    with mutant():
        for seed in range(TRIES):
            try:
                if mutant.history is None:
                    play_seed(seed, mutant.breaks)
                else:
                    play_directed(mutant.history, seed, mutant.breaks)
            except InvariantError:
                return
    pytest.fail(f"No history of {TRIES} breaks '{mutant.breaks}'.")


def test_each_invariant_has_a_mutant() -> None:
    invariant_names = {value for name, value in vars(invariants).items() if name.isupper() and isinstance(value, str)}

    assert invariant_names == {mutant.breaks for mutant in mutants.MUTANTS}


# --- faults that the simulation has found --------------------------------------------------------------------------------


def test_a_dyndns_domain_lock_applies_to_all_names_in_the_domain() -> None:
    history = [
        Fault(1.0, "checker", "ifca", "killed"),
        Fault(1.0, "dns", "primary", "refuses updates"),
        Fault(1.0, "identity", "iisas", "revoked"),
        Fault(2.0, "server", "ifca", "dead"),
    ]
    play(history, default_settings(2), 0)


def test_a_refused_update_is_retried_during_regular_checks() -> None:
    history = [
        Fault(61.6, "alone", "ifca", "yes"),
        Fault(65.2, "dyndns", "", "refuses"),
        Fault(80.0, "dyndns", "", "up"),
        Fault(111.8, "link", "iisas-ifca", "up"),
    ]
    play(history, default_settings(2), 30694)


def test_an_outage_between_two_probes_of_an_idle_site_does_not_count_as_flapping() -> None:
    play_seed(9066)


# --- typical errors of simple checkers: number of updates ----------------------------------------------------------------


def updates(*history: Fault, seed: int) -> int:
    return play(sorted(history, key=lambda fault: fault.at), default_settings(1), seed).updates


several = pytest.mark.parametrize("seed", range(max(1, HISTORIES // 1000)))


@several
@pytest.mark.parametrize("how", ["cut", "one-way"])
@pytest.mark.parametrize("pair", ["infn-ifca", "ifca-infn", "iisas-infn", "ifca-iisas"])
def test_a_partition_between_two_sites_moves_the_name_at_most_once(pair: str, how: str, seed: int) -> None:
    # If one of the two nodes is active, the other one does not serve, and the name may leave it once.
    assert updates(Fault(10, "link", pair, how), Fault(90, "link", pair, "up"), seed=seed) <= 1


@several
def test_a_leader_election_causes_no_dns_update(seed: int) -> None:
    assert updates(*(Fault(10, "server", site, "slow") for site in SITES), *ok(13), seed=seed) == 0


@several
def test_an_outage_of_all_sites_causes_no_dns_update(seed: int) -> None:
    assert updates(*(Fault(10, "server", site, "dead") for site in SITES), *ok(60), seed=seed) == 0


@several
@pytest.mark.parametrize("site", SITES)
def test_a_dead_checker_at_a_working_site_causes_no_dns_update(site: str, seed: int) -> None:
    assert updates(Fault(10, "checker", site, "killed"), Fault(60, "checker", site, "started"), seed=seed) == 0


@several
def test_without_any_checker_nothing_moves(seed: int) -> None:
    killed = [Fault(5, "checker", site, "killed") for site in SITES]
    assert updates(*killed, Fault(10, "server", "infn", "dead"), Fault(11, "server", "ifca", "dead"), seed=seed) == 0


@several
def test_after_a_short_outage_the_name_has_moved_once_at_most(seed: int) -> None:
    history = [Fault(10, "server", "infn", "dead"), Fault(60, "server", "infn", "ok")]
    assert updates(*history, seed=seed) <= 1


@several
def test_names_leave_hanging_and_powered_off_sites(seed: int) -> None:
    """Both candidates fail in turn, so the name moves once or twice."""
    history = [
        Fault(10, "server", "infn", "hung"),
        Fault(60, "server", "infn", "ok"),
        Fault(90, "site", "ifca", "dark"),
    ]
    assert updates(*history, seed=seed) in (1, 2)


def ok(at: float) -> list[Fault]:
    return [Fault(at, "server", site, "ok") for site in SITES]
