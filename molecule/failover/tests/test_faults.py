"""After each fault, the names move to a site that serves: once, with one update each, and without an operator.

The effects of each fault are printed as a table at the end: the time until both DNS servers had a serving site, and the time
until the user on the VM was served again, whose resolver keeps addresses for their TTL. Only some tests wait for the user.
No test asserts these times: bench/failover.py measures them on an idle machine.
LONG=1 adds tests that take minutes.
"""

import time
from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack

import pytest

from testkit.lab.faults import SITES, Faults
from testkit.lab.load import timed_out
from testkit.lab.observers import await_quiet
from testkit.lab.rounds import Round, Stage
from testkit.waiting import wait_for

Fault = Callable[[Faults], Callable[[str], AbstractContextManager[float]]]
PRIMARY, SECONDARY = "ns-iisas", "ns-ifca"


def assert_moved_once(result: Round) -> None:
    """Assert that each affected generic name moved exactly once, with one update, and that no other name moved."""
    assert {name: count for name, count in result.changes.items() if count} == dict.fromkeys(result.needed, 1)
    assert result.updates == len(result.needed)


def assert_untouched(result: Round) -> None:
    """Assert that no generic name moved, and that no DynDNS update was sent."""
    assert not any(result.changes.values())
    assert result.updates == 0


# --- faults of the site with the name ---------------------------------------------------------------------------------

SITE_FAULTS: dict[str, Fault] = {
    "server killed, stays down": lambda f: f.killed,
    "server crashed, comes back sealed": lambda f: f.crashed,
    "server sealed": lambda f: f.sealed,
    "server hangs": lambda f: f.hung,
    "host stopped": lambda f: f.host_stopped,
    "host cut from the other sites": lambda f: f.cut_from_sites,
    "host cut from everyone": lambda f: f.cut_from_everyone,
    "one-way cut: nothing gets in": lambda f: lambda node: f.cut_from_everyone(node, "in"),
    "one-way cut: nothing gets out": lambda f: lambda node: f.cut_from_everyone(node, "out"),
    "certificate expired": lambda f: f.expired,
}
# After these faults, the test also waits until the user is served. The resolver can cache the old address for 60 s.
WAIT_FOR_USER = {"server hangs", "server killed, stays down"}
# These faults hit the active node, so there is also an election.
AT_ACTIVE_NODE = {"server killed, stays down", "host cut from the other sites"}


# Similar to other faults in the list, so only with LONG=1.
SIMILAR = {
    "server hangs",
    "server crashed, comes back sealed",
    "server sealed",
    "host stopped",
    "one-way cut: nothing gets in",
    "host cut from everyone",
    "one-way cut: nothing gets out",
    "certificate expired",
}


@pytest.mark.parametrize(
    "kind", [pytest.param(kind, marks=[pytest.mark.long] if kind in SIMILAR else []) for kind in SITE_FAULTS]
)
def test_a_generic_name_moves_once_when_its_site_fails(stage: Stage, kind: str) -> None:
    if kind in AT_ACTIVE_NODE:
        stage.make_site_of_the_name_active()
    result = stage.strike(kind, SITE_FAULTS[kind](stage.faults), wait_for_user=kind in WAIT_FOR_USER)
    assert_moved_once(result)


def test_an_active_node_with_a_full_disk_is_fenced_and_dns_fails_over(stage: Stage) -> None:
    """Both audit devices are blocked. Without fencing, the whole cluster would stall."""
    stage.make_site_of_the_name_active()
    result = stage.strike("disk full on the leader", stage.faults.disk_full, within=60)
    assert result.led
    assert_moved_once(result)


@pytest.mark.long
def test_a_full_disk_is_no_failure_while_the_journal_accepts_audit_records(stage: Stage) -> None:
    stage.make_site_of_the_name_active()
    site = stage.site_of(stage.names[0])
    with stage.faults.disk_full(f"vault-{site}", journal=False) as struck:
        await_quiet(lambda: stage.faults.serves(f"vault-{site}"), 6, 10, "the leader to serve with one audit device")
        ended = time.monotonic()
    result = stage.account("disk of the audit file full, alone", site, struck, ended, led=True)
    assert_untouched(result)
    assert result.user.served_by
    assert [error for error in result.user.errors if not timed_out(error)] == []


# --- the network between sites ----------------------------------------------------------------------------------------


@pytest.mark.parametrize("direction", ["both", "in"])
@pytest.mark.long
def test_a_partition_between_candidate_sites_causes_at_most_one_failover(stage: Stage, direction: str) -> None:
    """INFN and IFCA cannot reach each other, but both can reach IISAS."""
    stage.begin()
    before = {name.name: stage.site_of(name) for name in stage.names}
    with stage.faults.link_cut("infn", "ifca", direction) as struck:  # type: ignore[arg-type]
        wait_for(lambda: any(stage.faults.serves(f"vault-{site}") for site in SITES), 20, "a site to serve")

        def at_rest() -> bool:
            return stage.at_candidates() and all(stage.faults.serves(f"vault-{stage.site_of(name)}") for name in stage.names)

        await_quiet(at_rest, 10, 60, "each name to be at a site that serves")
        ended = time.monotonic()
        needed = [name for name in stage.names if stage.site_of(name) != before[name.name]]
    result = stage.account(f"link INFN to IFCA cut, {direction}", "-", struck, ended, needed=needed)
    assert max(result.changes.values()) <= 1
    assert result.updates == len(needed)


# --- the checkers, DNS and DynDNS ---------------------------------------------------------------------------------------


@pytest.mark.long
def test_one_checker_performs_the_failover_when_the_other_two_have_no_network(stage: Stage) -> None:
    site, needed = stage.begin()
    with stage.faults.checkers_cut("vault-infn", "vault-ifca") as cut:
        await_quiet(lambda: not any(stage.changes(cut).values()), 5, 6, "the names to stay")
        with stage.faults.killed(f"vault-{site}") as struck:
            settled = stage.await_elsewhere(needed, site, 60)
            ended = time.monotonic()
    result = stage.account(
        "server killed, both its checkers cut", site, struck, ended, needed=needed, dns_after=settled - struck
    )
    assert_moved_once(result)


MOVERS: dict[str, Callable[[Faults], AbstractContextManager[float]]] = {
    "DynDNS down": lambda f: f.dyndns_down(),
    "DynDNS hangs": lambda f: f.dyndns_hangs(),
    "primary down": lambda f: f.dns_down(PRIMARY),
}


@pytest.mark.parametrize("what", MOVERS)
@pytest.mark.long
def test_names_move_once_dns_and_dyndns_work_again(stage: Stage, what: str) -> None:
    """While DNS or DynDNS is down, names cannot move. They move when it is back."""
    site, needed = stage.begin()
    with ExitStack() as undo:
        broken = undo.enter_context(ExitStack())
        since = broken.enter_context(MOVERS[what](stage.faults))
        await_quiet(stage.faults.whole, 5, 10, "users to be served")
        struck = undo.enter_context(stage.faults.killed(f"vault-{site}"))
        await_quiet(lambda: not any(stage.changes(since).values()), 10, 11, "the names to stay")
        assert stage.updates(since) == []
        broken.close()
        back = time.monotonic()
        settled = stage.await_elsewhere(needed, site, 90)
        ended = time.monotonic()
    # Measured from the repair.
    result = stage.account(
        f"server killed while {what}", site, struck, ended, needed=needed, dns_after=max(0.0, settled - back)
    )
    assert_moved_once(result)


@pytest.mark.long
def test_failover_works_while_the_secondary_dns_server_is_down(stage: Stage) -> None:
    """The secondary must also get the new address when it is back."""
    site, needed = stage.begin()
    with ExitStack() as undo:
        broken = undo.enter_context(ExitStack())
        broken.enter_context(stage.faults.dns_down(SECONDARY))
        struck = undo.enter_context(stage.faults.killed(f"vault-{site}"))
        settled = stage.await_elsewhere(needed, site, 30)
        broken.close()
        followed = stage.await_left(needed, site, SECONDARY, 30)
        ended = time.monotonic()
    result = stage.account(
        "server killed while secondary down", site, struck, ended, needed=needed, dns_after=settled - struck
    )
    print(f"the secondary followed {followed - settled:.1f} s after the primary")
    assert_moved_once(result)


# --- behaviour of the DynDNS server -------------------------------------------------------------------------------------


@pytest.mark.long
def test_failover_succeeds_although_the_dyndns_server_returns_nochg(stage: Stage) -> None:
    """The DynDNS server compares with the secondary. If that is out of date, it returns `nochg` and changes nothing."""
    stage.checkers.forget()  # the earlier tests have used up the limit of updates in ten minutes
    stage.move_all("infn")
    with ExitStack() as undo:
        lag = undo.enter_context(ExitStack())
        since = lag.enter_context(stage.faults.cut(SECONDARY, [PRIMARY]))
        with stage.faults.killed("vault-infn"):
            stage.await_left(stage.names, "infn", PRIMARY, 30)
        assert {stage.dns.says(name.name)[SECONDARY] for name in stage.names} == {stage.address("infn")}
        wait_for(lambda: stage.checkers.report_serving("infn"), 60, "the checkers to know that INFN serves again")
        undo.enter_context(stage.faults.killed("vault-ifca"))
        wait_for(lambda: stage.dyndns_responded("nochg", since), 60, "an update that the server takes for none")
        assert {stage.dns.says(name.name)[PRIMARY] for name in stage.names} == {stage.address("ifca")}
        lag.close()
        healed = time.monotonic()
        settled = stage.await_elsewhere(stage.names, "ifca", 90)
        ended = time.monotonic()
    stage.account("nochg trap", "ifca", since, ended, needed=stage.names, dns_after=settled - healed)


# --- outage of everything ----------------------------------------------------------------------------------------------


@pytest.mark.long
def test_generic_names_recover_automatically_after_a_total_outage(stage: Stage) -> None:
    """The only manual step is to unseal the nodes."""
    stage.begin()
    with stage.faults.everything_down() as struck:
        wait_for(lambda: all(each == "silent" for name in stage.names for each in stage.dns.says(name.name).values()), 10,
                 "everything to be silent")  # fmt: skip
        ended = time.monotonic()
    result = stage.account("everything down and back", "-", struck, ended)
    assert sum(result.changes.values()) == result.updates <= len(stage.names)
