"""Whether a site can be drained, no longer has a generic name, or can be released."""

from collections.abc import Collection
from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.takeover import Standby
from ansible_collections.egi.secrets.plugins.module_utils.raft import Peer
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.health import AutopilotState
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import drain
from testkit.messages import Mentions

SITES = ("iisas", "infn", "ifca")
PEERS = {site: Peer(site, index=100_000) for site in SITES}
HEALTHY = drain.Service(
    sites={site: drain.Site(site, "standby", held=False, report={"a": dict.fromkeys(SITES, "up")}) for site in SITES},
    names={"a": drain.Name(("infn", "ifca"), {"ns0": ["infn"]}, ttl=60, last_move={})},
    raft=AutopilotState(1, PEERS),
    now=1000.0,
)


def with_sites(*sites: str, **changes: Any) -> drain.Service:
    return replace(HEALTHY, sites={**HEALTHY.sites, **{site: replace(HEALTHY.sites[site], **changes) for site in sites}})


def with_peer(site: str, **changes: Any) -> drain.Service:
    return replace(HEALTHY, raft=AutopilotState(0, {**HEALTHY.raft.peers, site: replace(PEERS[site], **changes)}))


def with_name(**changes: Any) -> drain.Service:
    return replace(HEALTHY, names={"a": replace(HEALTHY.names["a"], **changes)})


@pytest.mark.parametrize(
    "service",
    [
        HEALTHY,
        with_peer("infn", healthy=False),
        with_sites("iisas", "infn", report=None),
        with_sites("infn", report={"a": {"ifca": "down"}}),
        with_name(answers={"ns0": None, "ns1": ["infn"]}),
        replace(with_sites(*SITES, report=None), names={}),
    ],
)
def test_a_site_can_be_drained(service: drain.Service) -> None:
    assert drain.drain_problems(service, "infn") == []


@pytest.mark.parametrize(
    ("service", "reason"),
    [
        (with_sites("iisas", role="sealed"), "only 1 of 3 members would be left, and 2 are needed. Repair iisas first"),
        (with_peer("iisas", healthy=False), "only 1 of 3 members would be left"),
        (with_peer("iisas", voter=False), "cannot lose a member"),
        (with_sites("ifca", held=True), "No other site could take a (ifca: held)"),
        (with_sites("iisas", "infn", report={"a": {"ifca": "down"}}), "(ifca: it fails the checkers' tests)"),
        (with_name(answers={"ns0": ["CNAME to b"]}), "a is a CNAME to b in DNS"),
        (
            replace(
                with_sites(*SITES, report={"a": dict.fromkeys(SITES, "up"), "b": {"infn": "up"}}),
                names=with_name(aliases=["b"]).names,
            ),
            "(ifca: it does not serve the alias b)",
        ),
        (with_name(candidates=["infn"]), "there is no other candidate"),
        (with_name(answers={"ns0": None}), "No DNS server responds for a"),
        (with_sites(*SITES, report=None), "No checker reports"),
    ],
)
def test_a_drain_is_refused_if_the_service_depends_on_the_site(service: drain.Service, reason: str) -> None:
    (problem,) = drain.drain_problems(service, "infn")
    assert reason in problem


@pytest.mark.parametrize(
    ("first", "second", "problems", "silent"),
    [
        (["ifca"], ["ifca"], [], 0),
        (["ifca"], ["ifca", "infn"], ["a still points to infn"], 0),
        (None, ["ifca"], [], 1),
        (None, None, ["No DNS server responds for a"], 2),
    ],
)
def test_a_name_has_left_a_site_once_no_dns_server_points_to_it(
    first: Collection[str] | None, second: Collection[str] | None, problems: list[str], silent: int
) -> None:
    service = with_name(answers={"ns0": first, "ns1": second})
    assert [problem.partition(".")[0] for problem in drain.leaving_problems(service, "infn")] == problems
    assert len(drain.silent_dns_servers(service, "infn")) == silent
    assert drain.leaving_problems(service, "iisas") + drain.silent_dns_servers(service, "iisas") == [], "it is no candidate"


@pytest.mark.parametrize(
    ("phase", "at", "left"), [("done", 990, 51), ("done", 930, 0), ("moving", 900, 61), ("failed", 900, 61)]
)
def test_the_ttl_starts_when_the_name_leaves_the_site(phase: str, at: float, left: int) -> None:
    service = with_name(last_move={"source": "ifca", "phase": phase, "at": at})
    assert [drain.ttl_left(service, site) for site in ("ifca", "iisas")] == [left, 0]


@pytest.mark.parametrize(
    ("service", "reason"),
    [
        (with_sites("infn", role="sealed"), "infn is not available (sealed)"),
        (with_peer("infn", index=10), "infn has applied Raft entry 10 of 100000"),
        (with_sites("iisas", "ifca", report={"a": {"infn": "doubt"}}), "No other site reports that infn serves a"),
        (with_sites(*SITES, report=None), "No other site reports"),
    ],
)
def test_a_site_is_only_released_if_it_serves_and_has_caught_up(service: drain.Service, reason: str) -> None:
    (problem,) = drain.release_problems(service, "infn")
    assert reason in problem


def test_one_checker_that_disagrees_does_not_prevent_the_release() -> None:
    service = with_sites("ifca", report={"a": {"infn": "down"}})
    assert drain.release_problems(service, "infn") == []
    assert drain.checker_warnings(service, "infn") == [Mentions("infn fails", "checker at ifca.")]


def test_a_name_that_points_to_an_unknown_address_does_not_count_as_moved() -> None:
    assert drain.leaving_problems(with_name(answers={"ns0": ["192.0.2.1"]}), "infn") == ["a still points to 192.0.2.1."]


def test_standby_that_cannot_take_over_blocks_only_the_drain_of_the_active_node() -> None:
    service = replace(with_sites("iisas", role="active"), standbys=[Standby("infn"), Standby("ifca", missed_rotation=True)])

    (problem,) = drain.drain_problems(service, "iisas")

    assert problem.startswith("ifca cannot become active")
    assert (drain.drain_problems(service, "infn"), drain.takeover_warnings(service, "infn")) == ([], [problem])
    assert (drain.drain_problems(service, "ifca"), drain.takeover_warnings(service, "ifca")) == ([], [])
    assert drain.release_problems(service, "ifca") == []


def test_two_standbys_without_the_key_do_not_block_each_other() -> None:
    lacking = ("iisas", "infn")
    raft = AutopilotState(0, {site: replace(peer, healthy=site not in lacking) for site, peer in PEERS.items()})
    service = replace(HEALTHY, raft=raft, standbys=[Standby(site, missing_key=2) for site in lacking])

    assert drain.drain_problems(service, "infn") == []
