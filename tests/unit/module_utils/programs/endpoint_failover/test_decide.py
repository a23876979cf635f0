"""The rules that decide whether a site is up, and when and where a generic name moves."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import decide
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.decide import (
    Situation,
    is_down,
    is_eligible,
    is_fresh,
    is_held,
    is_stale,
    score,
    status_of,
    watch,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    NEVER,
    NO_RECORD,
    Action,
    CompletedMove,
    Decision,
    DnsAnswer,
    Hold,
    Lease,
    NameMemory,
    Phase,
    Place,
    ProbeResult,
    ProbeStatus,
    Score,
    SiteStatus,
    UpdateReply,
    UpdateStatus,
    View,
    WatchedKey,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import (
    DnsServer,
    Dyndns,
    Name,
    Rules,
)
from testkit.messages import Mentions

NOW, EPOCH = 1000.0, 1_800_000_000.0
RULES = Rules()
SITES = ("iisas", "infn", "ifca")
NAME = Name(
    "vault.test",
    8200,
    ("infn", "ifca"),
    (DnsServer("primary", "192.0.2.53"), DnsServer("secondary", "192.0.2.54")),
    Dyndns("https://dyndns.test/nic/update", "vault.test", "/secret"),
    primary="primary",
)
OK, LOCAL, WRITE = (
    ProbeResult(ProbeStatus.OK),
    ProbeResult(ProbeStatus.SITE_FAULT, "refused"),
    ProbeResult(ProbeStatus.WRITE_FAILED, "no answer", "standby"),
)
UP = Score(oks=9, serving=True, since=500.0)
DOWN = Score(fails=3, serving=False, since=990.0, why="refused")


def at(primary: str | None, secondary: str | None = None) -> Place:
    """Return a name's location according to both DNS servers. None: no response. By default, both servers agree."""
    secondary = primary if secondary is None else secondary
    locations = {"primary": primary, "secondary": secondary}
    return Place(
        primary=primary,
        places=tuple(place for place in locations.values() if place is not None),
        silent=tuple(server for server, place in locations.items() if place is None),
    )


ONLY_SECONDARY = Place(None, ("infn",), ("primary",))
ONLY_PRIMARY = Place("infn", ("infn",), ("secondary",))
NO_ANSWERS = Place(None, (), ("primary", "secondary"))


def fresh(**standings: SiteStatus) -> WatchedKey[View]:
    return WatchedKey(View({NAME.name: standings}), 7, changed_after=NOW - 2, seen_since=NOW - 1, read_at=NOW)


def stale(**standings: SiteStatus) -> WatchedKey[View]:
    return WatchedKey(View({NAME.name: standings}), 7, changed_after=NOW - 60, seen_since=NOW - 50, read_at=NOW)


def unknown(**standings: SiteStatus) -> WatchedKey[View]:
    """Return a report that was read for the first time, so its age is unknown."""
    return WatchedKey(View({NAME.name: standings}), 7, changed_after=NEVER, seen_since=NOW, read_at=NOW)


NEVER_WROTE: WatchedKey[View] = WatchedKey(None, 0, changed_after=NEVER, seen_since=NOW, read_at=NOW)


def lease(phase: Phase = Phase.DONE, holder: str = "ifca", version: int = 4, age: float = 100.0, lock: float = 0.0) -> Any:
    value = Lease(holder, phase, "infn", "ifca", "because", lock=lock)
    return WatchedKey(value, version, changed_after=NOW - age - 1, seen_since=NOW - age, read_at=NOW)


NO_LEASE: WatchedKey[Lease] = WatchedKey(None, 0, changed_after=NEVER, seen_since=NOW, read_at=NOW)


def situation(down: Iterable[str] = (), **overrides: Any) -> Situation:
    """Return a situation of the checker at iisas: the name is at infn, and all sites are up except `down`."""
    down = set(down)
    standings = {site: SiteStatus.DOWN if site in down else SiteStatus.UP for site in SITES}
    common: dict[str, Any] = {
        "name": NAME,
        "rules": RULES,
        "observer": "iisas",
        "sites": SITES,
        "now": NOW,
        "cluster_now": EPOCH,
        "scores": {site: DOWN if site in down else UP for site in SITES},
        "outcomes": {site: LOCAL if site in down else OK for site in SITES},
        "place": at("infn"),
        "memory": NameMemory(),
        "views": {"infn": fresh(**standings), "ifca": fresh(**standings)},
        "lease": NO_LEASE,
    }
    return Situation(**{**common, **overrides})


def decided(s: Situation) -> tuple[Action, str]:
    decision = decide.decide(s)
    return decision.action, decision.target


def moving(**overrides: Any) -> NameMemory:
    """Return the memory of a checker that has the lease (version 5) to move the name to ifca."""
    common: dict[str, Any] = {
        "trouble": "down",
        "trouble_since": NOW - 5,
        "lease": 5,
        "leased_at": NOW - 1,
        "target": "ifca",
        "source": "infn",
        "why": "infn is down",
    }
    return NameMemory(**{**common, **overrides})


OURS = lease(Phase.MOVING, "iisas", version=5, age=1.0)


# --- probe history of a site


def scores_after(*checks: Mapping[str, ProbeResult], rules: Rules = RULES) -> dict[str, Score]:
    found: dict[str, Score] = {}
    for number, outcomes in enumerate(checks):
        found = score(found, outcomes, rules, NOW + number)
    return found


def all_of(outcome: ProbeResult, **others: ProbeResult) -> dict[str, ProbeResult]:
    return {**dict.fromkeys(SITES, outcome), **others}


def test_a_site_is_up_after_enough_consecutive_successes() -> None:
    assert status_of(scores_after(*[all_of(OK)] * 2)["infn"], RULES) is SiteStatus.UNCLEAR
    assert status_of(scores_after(*[all_of(OK)] * 3)["infn"], RULES) is SiteStatus.UP


@pytest.mark.parametrize("outcome", [LOCAL, WRITE])
def test_a_site_is_down_after_enough_consecutive_failures_while_another_serves(outcome: ProbeResult) -> None:
    failing = all_of(OK, infn=outcome)

    assert status_of(scores_after(*[all_of(OK)] * 3, *[failing] * 2)["infn"], RULES) is SiteStatus.UNCLEAR
    assert status_of(scores_after(*[all_of(OK)] * 3, *[failing] * 3)["infn"], RULES) is SiteStatus.DOWN


def test_a_success_resets_the_count_of_failures() -> None:
    failing = all_of(OK, infn=LOCAL)

    found = scores_after(*[all_of(OK)] * 3, failing, failing, all_of(OK), failing, failing)["infn"]

    assert (found.fails, status_of(found, RULES)) == (2, SiteStatus.UNCLEAR)


def test_a_site_that_was_down_is_up_only_after_enough_consecutive_successes() -> None:
    back = [all_of(OK)] * 2
    found = scores_after(*[all_of(OK, infn=LOCAL)] * 3, *back)

    assert status_of(found["infn"], RULES) is SiteStatus.UNCLEAR
    assert status_of(score(found, all_of(OK), RULES, NOW)["infn"], RULES) is SiteStatus.UP


def test_http_403_counts_as_a_successful_probe() -> None:
    found = scores_after(*[all_of(ProbeResult(ProbeStatus.FORBIDDEN, "HTTP 403"))] * 3)

    assert {status_of(each, RULES) for each in found.values()} == {SiteStatus.UP}


def test_failed_writes_at_all_sites_are_not_counted() -> None:
    found = scores_after(*[all_of(OK)] * 3, *[all_of(WRITE)] * 50)

    assert [each.fails for each in found.values()] == [0, 0, 0]


def test_failures_of_all_sites_are_not_counted() -> None:
    found = scores_after(*[all_of(OK)] * 3, *[all_of(LOCAL)] * 50)

    assert [each.fails for each in found.values()] == [0, 0, 0]


def test_a_sites_failure_count_is_capped_during_an_election() -> None:
    election = all_of(WRITE, infn=LOCAL)
    found = scores_after(*[all_of(OK)] * 3, *[election] * 50)

    assert (found["infn"].fails, found["ifca"].fails) == (RULES.fall - 2, 0)


def test_two_more_failures_after_an_election_mark_a_site_as_down() -> None:
    after = all_of(OK, infn=LOCAL)

    assert status_of(scores_after(*[all_of(OK)] * 3, all_of(WRITE, infn=LOCAL), after)["infn"], RULES) is SiteStatus.UNCLEAR
    assert (
        status_of(scores_after(*[all_of(OK)] * 3, all_of(WRITE, infn=LOCAL), after, after)["infn"], RULES) is SiteStatus.DOWN
    )


def test_a_site_stays_down_during_an_outage_of_all_sites() -> None:
    found = scores_after(*[all_of(OK, infn=LOCAL)] * 3, all_of(WRITE), all_of(LOCAL))

    assert status_of(found["infn"], RULES) is SiteStatus.DOWN


def test_a_site_that_was_not_probed_keeps_its_history() -> None:
    assert score({"ifca": UP}, {"infn": OK}, RULES, NOW)["ifca"] == UP


def test_the_score_records_when_and_why_a_site_went_down() -> None:
    found = scores_after(*[all_of(OK)] * 3, *[all_of(OK, infn=LOCAL)] * 5)["infn"]

    assert (found.since, found.why) == (NOW + 5, "refused")


def test_after_an_outage_the_status_of_sites_that_were_up_is_unknown() -> None:
    found = decide.reset_after_outage({"infn": UP, "ifca": DOWN})

    assert (status_of(found["infn"], RULES), status_of(found["ifca"], RULES)) == (SiteStatus.UNCLEAR, SiteStatus.DOWN)


@given(st.lists(st.fixed_dictionaries({site: st.sampled_from((OK, LOCAL, WRITE)) for site in SITES}), max_size=30))
def test_a_site_is_down_only_if_it_failed_twice_while_another_served(checks: list[dict[str, ProbeResult]]) -> None:
    for site, found in scores_after(*checks).items():
        if status_of(found, RULES) is SiteStatus.DOWN:
            since = max((n for n, each in enumerate(checks) if each[site].serves), default=-1)
            proofs = [each for each in checks[since + 1 :] if any(outcome.serves for outcome in each.values())]
            assert len(proofs) >= 2


@given(st.lists(st.fixed_dictionaries({site: st.sampled_from((OK, LOCAL, WRITE)) for site in SITES}), max_size=30))
def test_a_site_is_up_only_if_it_passed_the_latest_checks_in_which_any_site_served(
    checks: list[dict[str, ProbeResult]],
) -> None:
    for site, found in scores_after(*checks).items():
        if status_of(found, RULES) is SiteStatus.UP and found.oks == RULES.rise:
            proofs = [each for each in checks if any(outcome.serves for outcome in each.values())]
            assert all(each[site].serves for each in proofs[-RULES.rise :])


# --- where a name is

ADDRESSES = {"192.0.2.2": "infn", "192.0.2.3": "ifca"}


@pytest.mark.parametrize(
    ("answers", "place"),
    [
        ([("primary", ["192.0.2.2"]), ("secondary", ["192.0.2.2"])], at("infn")),
        ([("primary", ["192.0.2.3"]), ("secondary", ["192.0.2.2"])], at("ifca", "infn")),
        ([("primary", []), ("secondary", [])], at(NO_RECORD)),
        ([("primary", ["198.51.100.1"]), ("secondary", ["192.0.2.2"])], at("198.51.100.1", "infn")),
        (
            [("primary", ["192.0.2.2", "192.0.2.3"]), ("secondary", ["192.0.2.2", "192.0.2.3"])],
            at("infn, ifca"),
        ),
        ([("primary", None), ("secondary", ["192.0.2.2"])], ONLY_SECONDARY),
        ([("primary", ["192.0.2.2"]), ("secondary", None)], ONLY_PRIMARY),
        ([("primary", None), ("secondary", None)], NO_ANSWERS),
    ],
    ids=["agreed", "uneven", "no record", "foreign", "two records", "primary silent", "secondary silent", "all silent"],
)
def test_the_location_of_a_name_comes_from_the_dns_answers(
    answers: list[tuple[str, list[str] | None]], place: Place
) -> None:
    dns_answers = tuple(
        DnsAnswer(server, tuple(each or ()), "" if each is not None else "no answer") for server, each in answers
    )

    assert decide.place_of(dns_answers, ADDRESSES, "primary") == place


@pytest.mark.parametrize(
    ("place", "agreed"),
    [(at("infn"), "infn"), (at("infn", "ifca"), None), (ONLY_SECONDARY, "infn"), (NO_ANSWERS, None)],
)
def test_servers_that_do_not_answer_do_not_count_as_different(place: Place, agreed: str | None) -> None:
    assert place.agreed == agreed


def test_a_hidden_primary_reports_no_location() -> None:
    dns_answers = (DnsAnswer("secondary", ("192.0.2.2",)),)

    assert decide.place_of(dns_answers, ADDRESSES, "").primary is None


# --- age of keys in the cluster


def test_the_age_of_a_key_is_unknown_at_the_first_reading() -> None:
    found = watch(None, View(), 7, NOW)

    assert (is_fresh(found, RULES, NOW), is_stale(found, RULES, NOW)) == (False, False)


def test_a_key_that_changed_between_two_readings_is_fresh() -> None:
    found = watch(watch(None, View(), 7, NOW - 5), View(), 8, NOW)

    assert (is_fresh(found, RULES, NOW), is_stale(found, RULES, NOW)) == (True, False)


def test_the_age_of_a_key_that_changed_during_a_long_pause_is_unknown() -> None:
    found = watch(watch(None, View(), 7, NOW - 31), View(), 8, NOW)

    assert (is_fresh(found, RULES, NOW), is_stale(found, RULES, NOW)) == (False, False)


def test_a_key_that_has_not_changed_for_view_ttl_is_stale() -> None:
    found = watch(watch(None, View(), 7, NOW - RULES.view_ttl), View(), 7, NOW)

    assert (is_fresh(found, RULES, NOW), is_stale(found, RULES, NOW)) == (False, True)


def test_the_age_of_a_key_that_was_not_read_recently_is_unknown() -> None:
    found = watch(watch(None, View(), 7, NOW - 60), View(), 7, NOW - 30)

    assert is_stale(found, RULES, NOW) is False


def test_a_checker_without_a_report_is_stale() -> None:
    assert is_stale(watch(None, None, 0, NOW), RULES, NOW) is True


# --- holds


@pytest.mark.parametrize(
    ("hold", "held"),
    [(None, False), (Hold(0.0), True), (Hold(EPOCH + 1), True), (Hold(EPOCH), False), (Hold(EPOCH - 1), False)],
)
def test_a_hold_lasts_until_its_end_or_its_release(hold: Hold | None, held: bool) -> None:
    assert is_held("infn", {"infn": hold} if hold else {}, EPOCH) is held


# --- sites that a majority reports as down

D, U, B = {"infn": SiteStatus.DOWN}, {"infn": SiteStatus.UP}, {"infn": SiteStatus.UNCLEAR}


@pytest.mark.parametrize(
    ("own", "infn", "ifca", "down"),
    [
        (DOWN, fresh(**D), fresh(**D), True),
        (DOWN, fresh(**U), fresh(**D), True),
        (UP, fresh(**D), fresh(**D), True),
        (DOWN, fresh(**U), fresh(**U), False),
        (DOWN, fresh(**B), fresh(**B), False),
        (DOWN, stale(**U), fresh(**D), True),
        (DOWN, stale(**U), fresh(**U), False),
        (DOWN, stale(**U), stale(**U), True),
        (UP, stale(**D), stale(**D), False),
        (DOWN, stale(**U), unknown(**D), False),
        (DOWN, unknown(**D), unknown(**D), False),
        (UP, unknown(**D), unknown(**D), False),
        (DOWN, NEVER_WROTE, NEVER_WROTE, True),
        (DOWN, NEVER_WROTE, fresh(**U), False),
    ],
)
def test_a_site_is_down_if_a_majority_of_active_checkers_reports_it(
    own: Score, infn: WatchedKey[View], ifca: WatchedKey[View], down: bool
) -> None:
    s = situation(scores={"infn": own}, views={"infn": infn, "ifca": ifca})

    assert is_down(s, "infn") is down


def test_reports_about_another_name_do_not_count() -> None:
    other = replace(fresh(), value=View({"secrets.test": {"infn": SiteStatus.DOWN}}))
    s = situation(scores={"infn": DOWN}, views={"infn": other, "ifca": other})

    assert is_down(s, "infn") is False


# --- possible targets


@pytest.mark.parametrize(
    ("overrides", "eligible"),
    [
        ({}, True),
        ({"outcomes": {"ifca": ProbeResult(ProbeStatus.FORBIDDEN)}}, True),
        ({"outcomes": {"ifca": LOCAL}}, False),
        ({"outcomes": {"ifca": WRITE}}, False),
        ({"outcomes": {}}, False),
        ({"scores": {"ifca": replace(UP, serving=None)}}, False),
        ({"scores": {"ifca": replace(UP, serving=False)}}, False),
        ({"scores": {}}, False),
        ({"holds": {"ifca": Hold(EPOCH + 1)}}, False),
        ({"holds": {"ifca": Hold(EPOCH - 1)}}, True),
        ({"views": {"infn": fresh(ifca=SiteStatus.DOWN), "ifca": fresh(ifca=SiteStatus.DOWN)}}, False),
        ({"views": {"infn": fresh(ifca=SiteStatus.DOWN), "ifca": fresh(ifca=SiteStatus.UP)}}, True),
    ],
)
def test_a_site_is_an_eligible_target_only_if_it_serves_and_is_not_held(overrides: dict[str, Any], eligible: bool) -> None:
    assert is_eligible(situation(**overrides), "ifca") is eligible


# --- cases in which a name does not move


@pytest.mark.parametrize(
    "overrides",
    [
        {},
        {"down": ["ifca"]},
        {"down": ["iisas"]},
        {"scores": dict.fromkeys(SITES, Score()), "views": {}},
        {"place": at("ifca")},
        {"views": {"infn": stale(), "ifca": stale()}},
        {"views": {}},
        {"holds": {"ifca": Hold()}},
        {"holds": {"infn": Hold(EPOCH - 1)}},
        {"place": ONLY_PRIMARY},
        {"place": ONLY_SECONDARY},
        {"requested_site": "infn"},
        {"lease": None},
    ],
    ids=[
        "all is well",
        "another candidate is down",
        "no candidate is down",
        "nothing is known yet",
        "at the second choice",
        "dead checkers",
        "no other checkers",
        "another is held",
        "the hold has run out",
        "the secondary is silent",
        "the primary is silent",
        "requested where it is",
        "not asked",
    ],
)
def test_a_name_stays_at_a_site_without_problems(overrides: dict[str, Any]) -> None:
    assert decided(situation(**overrides)) == (Action.STAY, "")


def test_a_failure_that_only_one_checker_sees_moves_nothing() -> None:
    views = {"infn": fresh(infn=SiteStatus.UP), "ifca": fresh(infn=SiteStatus.UP)}

    assert decided(situation(["infn"], views=views)) == (Action.STAY, "")


def test_a_dns_server_that_does_not_answer_raises_an_alarm_and_does_not_stop_a_move() -> None:
    decision = decide.decide(situation(["infn"], place=ONLY_PRIMARY))

    assert (decision.action, [alarm.key for alarm in decision.alarms]) == (Action.TAKE_LEASE, ["dns vault.test secondary"])


def test_without_any_dns_answer_nothing_moves() -> None:
    decision = decide.decide(situation(["infn"], place=NO_ANSWERS))

    assert (decision.action, [alarm.key for alarm in decision.alarms]) == (Action.WAIT, ["dns vault.test"])


# --- moving


def test_a_move_first_reads_the_shared_state() -> None:
    assert decided(situation(["infn"], lease=None))[0] is Action.READ_CLUSTER


def test_a_move_takes_the_lease_after_reading_the_shared_state() -> None:
    decision = decide.decide(situation(["infn"], lease=lease(version=4)))

    assert (decision.action, decision.target, decision.cas) == (Action.TAKE_LEASE, "ifca", 4)
    assert decision.lease == Lease("iisas", Phase.MOVING, "infn", "ifca", "infn is down: refused", at=EPOCH)


def test_a_move_sends_the_update_once_it_has_the_lease() -> None:
    assert decided(situation(["infn"], memory=moving(), lease=OURS)) == (Action.SEND_UPDATE, "ifca")


def test_the_lease_of_another_checker_is_respected() -> None:
    s = situation(["infn"], lease=lease(Phase.MOVING, "ifca", age=RULES.lease_time - 0.1))

    assert decide.decide(s).why == "the checker at ifca is moving it to ifca"


@pytest.mark.parametrize(
    "held",
    [
        lease(Phase.MOVING, "ifca", age=RULES.lease_time),
        lease(Phase.DONE, "ifca", age=0.0),
        lease(Phase.FAILED, "ifca", age=0.0),
        lease(Phase.MOVING, "iisas", age=0.0),
    ],
    ids=["run out", "done", "failed", "ours, from before a restart"],
)
def test_a_lease_that_is_free_is_taken(held: WatchedKey[Lease]) -> None:
    assert decided(situation(["infn"], lease=held)) == (Action.TAKE_LEASE, "ifca")


@pytest.mark.parametrize(("age", "action"), [(RULES.lease_time - 0.1, Action.WAIT), (RULES.lease_time, Action.TAKE_LEASE)])
def test_an_unreadable_lease_is_respected_until_it_expires(age: float, action: Action) -> None:
    assert decided(situation(["infn"], lease=replace(lease(age=age), value=None)))[0] is action


def test_a_lease_that_expires_soon_is_taken_again_before_an_update() -> None:
    in_time = RULES.lease_time - RULES.dyndns_timeout - decide.LEASE_MARGIN

    assert decided(situation(["infn"], memory=moving(leased_at=NOW - in_time + 0.1), lease=OURS))[0] is Action.SEND_UPDATE
    assert decided(situation(["infn"], memory=moving(leased_at=NOW - in_time), lease=OURS))[0] is Action.TAKE_LEASE


def test_a_new_target_needs_a_new_lease() -> None:
    assert decided(situation(["infn"], memory=moving(target="iisas"), lease=OURS)) == (Action.TAKE_LEASE, "ifca")


def test_a_lease_that_another_checker_took_is_lost() -> None:
    s = situation(["infn"], memory=moving(), lease=lease(Phase.MOVING, "ifca", version=6, age=0.0))

    decision = decide.decide(s)

    assert (decision.action, decision.memory.lease) == (Action.WAIT, 0)


def test_the_cluster_must_be_read_before_an_update() -> None:
    assert decided(situation(["infn"], memory=moving(), lease=None))[0] is Action.READ_CLUSTER


@pytest.mark.parametrize(
    ("overrides", "trouble"),
    [
        ({"down": ["infn"]}, "down"),
        ({"holds": {"infn": Hold(0, "alice", "new disk")}}, "held"),
        ({"requested_site": "ifca"}, decide.REQUESTED),
        ({"place": at("iisas")}, "no candidate"),
        ({"place": at(NO_RECORD)}, "no record"),
        ({"place": at("198.51.100.1")}, "foreign"),
        ({"place": at("infn, ifca")}, "foreign"),
        ({"down": ["infn"], "place": at("infn", "ifca")}, "uneven"),
        ({"place": at(NO_RECORD, "infn")}, "uneven"),
    ],
)
def test_each_kind_of_persistent_problem_starts_a_move(overrides: dict[str, Any], trouble: str) -> None:
    memory = NameMemory(trouble=trouble, trouble_since=NOW - RULES.settle)

    decision = decide.decide(situation(**overrides, memory=memory))

    assert (decision.memory.trouble, decision.action) == (trouble, Action.TAKE_LEASE)


@pytest.mark.parametrize(
    ("overrides", "patience"),
    [
        ({"down": ["infn"]}, 0.0),
        ({"holds": {"infn": Hold()}}, 0.0),
        ({"requested_site": "ifca"}, 0.0),
        ({"place": at("iisas")}, (RULES.fall - 1) * RULES.retry),
        ({"place": at(NO_RECORD)}, (RULES.fall - 1) * RULES.retry),
        ({"place": at("198.51.100.1")}, (RULES.fall - 1) * RULES.retry),
        ({"down": ["infn"], "place": at("infn", "ifca")}, RULES.settle),
    ],
)
def test_a_move_starts_only_after_the_grace_period_for_its_cause(overrides: dict[str, Any], patience: float) -> None:
    first = decide.decide(situation(**overrides))
    acts = [
        decide.decide(situation(**overrides, memory=replace(first.memory, trouble_since=NOW - lasted))).action
        for lasted in (max(0.0, patience - 0.1), patience)
    ]

    assert first.memory.trouble_since == NOW
    assert acts == [Action.WAIT if patience else Action.TAKE_LEASE, Action.TAKE_LEASE]


@pytest.mark.parametrize(
    "overrides",
    [{"down": ["ifca"], "place": at("infn", "ifca")}, {"place": at("infn", "ifca")}, {"place": at("ifca", NO_RECORD)}],
)
def test_no_update_is_sent_if_only_the_secondary_is_wrong(overrides: dict[str, Any]) -> None:
    assert decided(situation(**overrides)) == (Action.STAY, "")


def test_dns_servers_that_differ_for_long_raise_an_alarm() -> None:
    memory = NameMemory(uneven_since=NOW - RULES.settle)
    decision = decide.decide(situation(place=at("infn", "ifca"), memory=memory))

    assert [alarm.key for alarm in decision.alarms] == ["dns vault.test differ"]


@pytest.mark.parametrize(
    ("overrides", "target"),
    [
        ({"down": ["infn"]}, "ifca"),
        ({"down": ["ifca"], "place": at("ifca")}, "infn"),
        ({"place": at("iisas"), "memory": NameMemory(trouble="no candidate")}, "infn"),
        ({"place": at("iisas", "ifca"), "memory": NameMemory(trouble="uneven")}, "ifca"),
        ({"requested_site": "ifca"}, "ifca"),
    ],
    ids=["the next in order", "back to the first", "the first in order", "where a server has it already", "as requested"],
)
def test_the_target_is_the_first_candidate_that_serves(overrides: dict[str, Any], target: str) -> None:
    assert decided(situation(**overrides)) == (Action.TAKE_LEASE, target)


@pytest.mark.parametrize(
    "overrides",
    [
        {"down": ["infn", "ifca"]},
        {"down": ["infn"], "holds": {"ifca": Hold()}},
        {"holds": {"infn": Hold(), "ifca": Hold()}},
        {"down": ["ifca"], "requested_site": "ifca"},
        {"requested_site": "iisas"},
        {"requested_site": "ifca", "holds": {"ifca": Hold()}},
    ],
)
def test_without_a_target_the_name_stays_and_an_alarm_is_raised(overrides: dict[str, Any]) -> None:
    decision = decide.decide(situation(**overrides))

    assert (decision.action, [alarm.key for alarm in decision.alarms]) == (Action.WAIT, ["nowhere vault.test"])


def test_the_lease_is_released_if_the_move_is_no_longer_needed() -> None:
    decision = decide.decide(situation(memory=moving(), lease=OURS))

    assert decision.action is Action.RELEASE_LEASE
    assert decision.lease is not None
    assert (decision.lease.phase, decision.lease.why, decision.cas) == (Phase.FAILED, "no longer needed", 5)


# --- obstacles


@pytest.mark.parametrize(
    ("overrides", "why"),
    [
        ({"memory": moving(not_before=NOW + 1, wait="dnserr")}, "dnserr"),
        (
            {"memory": moving(sends=tuple(NOW - n for n in range(10)))},
            "10 updates were tried within 10 minutes, so the next one must wait",
        ),
        (
            {"memory": moving(sends=tuple(NOW - n for n in range(10)), wait="Connection refused")},
            "Connection refused. 10 updates were tried within 10 minutes, so the next one must wait",
        ),
        (
            {"place": ONLY_SECONDARY},
            "the primary DNS server does not answer, so an update would lock the domain at the DynDNS server",
        ),
        (
            {"lease": lease(Phase.FAILED, "ifca", age=100.0, lock=125.0)},
            "the DynDNS server told the checker at ifca that the domain is locked",
        ),
    ],
)
def test_an_obstacle_delays_an_update_and_raises_an_alarm(overrides: dict[str, Any], why: str) -> None:
    memory = replace(overrides.get("memory", NameMemory()), lease=0, trouble="down", trouble_since=NOW)
    decision = decide.decide(situation(["infn"], **{**overrides, "memory": memory}))

    assert (decision.action, decision.why) == (Action.WAIT, why)
    assert [alarm.key for alarm in decision.alarms][-1] == "stuck vault.test"


@pytest.mark.parametrize(
    "overrides",
    [
        {"memory": moving(lease=0, not_before=NOW)},
        {"memory": moving(lease=0, sends=tuple(NOW - decide.RATE_WINDOW - n for n in range(10)))},
        {"memory": moving(lease=0, not_before=NOW + 900, blocked="old"), "account": "new"},
        {"place": ONLY_SECONDARY, "memory": moving(lease=0, trouble_since=NOW - decide.PRIMARY_WAIT)},
        {"lease": lease(Phase.FAILED, "ifca", age=125.0, lock=125.0)},
    ],
    ids=["waited out", "sent long ago", "another account", "the primary was waited for", "the lock is over"],
)
def test_an_obstacle_that_has_ended_delays_nothing(overrides: dict[str, Any]) -> None:
    assert decided(situation(["infn"], **overrides))[0] is Action.TAKE_LEASE


def test_a_refused_dyndns_account_stays_blocked() -> None:
    memory = moving(lease=0, not_before=NOW + 900, wait="badauth", blocked="same")

    assert decide.decide(situation(["infn"], memory=memory, account="same")).why == "badauth"


def test_a_hidden_primary_is_not_waited_for() -> None:
    s = situation(["infn"], name=replace(NAME, primary=""), place=Place(None, ("infn",), ("primary",)))

    assert decide.decide(s).action is Action.TAKE_LEASE


def test_an_obstacle_releases_the_lease_and_records_the_domain_lock_in_it() -> None:
    memory = moving(not_before=NOW + 120, wait="dnserr", lock=125.0)
    decision = decide.decide(situation(["infn"], memory=memory, lease=OURS))

    assert decision.action is Action.RELEASE_LEASE
    assert decision.lease is not None
    assert (decision.lease.phase, decision.lease.lock) == (Phase.FAILED, 125.0)


# --- after an update


def test_the_checker_waits_until_dns_has_the_update() -> None:
    s = situation(["infn"], memory=moving(sent_at=NOW - RULES.verify + 0.1), lease=OURS)

    assert decide.decide(s).why == "DNS does not have the update to ifca yet"


def test_the_checker_waits_for_a_sent_update_even_if_it_is_no_longer_needed() -> None:
    assert decided(situation(memory=moving(sent_at=NOW - 1), lease=OURS))[0] is Action.WAIT


def test_a_lost_update_releases_the_lease_and_is_repeated_later() -> None:
    decision = decide.decide(situation(["infn"], memory=moving(sent_at=NOW - RULES.verify), lease=OURS))

    assert decision.action is Action.RELEASE_LEASE
    assert decision.memory.not_before == NOW + decide.LOST_WAIT_MIN
    assert decision.why == Mentions("accepted the update to ifca", "do not have it")


def test_a_lost_update_without_the_lease_is_repeated_later() -> None:
    s = situation(["infn"], memory=moving(sent_at=NOW - RULES.verify, lease=0), lease=NO_LEASE)

    assert decided(s)[0] is Action.WAIT


def test_a_completed_move_is_reported_and_the_lease_released() -> None:
    s = situation(["infn"], memory=moving(sent_at=NOW - 1, sends=(NOW - 1,)), lease=OURS, place=at("ifca"))

    decision = decide.decide(s)

    assert decision.completed == CompletedMove("infn", "ifca", "infn is down", EPOCH)
    assert (decision.action, decision.cas, decision.memory.target) == (Action.RELEASE_LEASE, 5, "")
    assert decision.lease is not None
    assert decision.lease.phase is Phase.DONE


def test_a_move_is_complete_when_all_dns_servers_that_answer_have_it() -> None:
    memory = moving(sent_at=NOW - 1, sends=(NOW - 1,))
    half = situation(["infn"], memory=memory, lease=OURS, place=at("ifca", "infn"))
    one_silent = situation(["infn"], memory=memory, lease=OURS, place=Place("ifca", ("ifca",), ("secondary",)))

    assert decide.decide(half).completed is None
    assert decide.decide(one_silent).completed is not None


def test_a_move_by_another_checker_is_not_reported() -> None:
    decision = decide.decide(situation(["infn"], memory=moving(lease=0), place=at("ifca")))

    assert (decision.completed, decision.action, decision.memory.target) == (None, Action.STAY, "")


def test_an_update_of_an_earlier_move_does_not_count_as_completing_this_move() -> None:
    decision = decide.decide(situation(["infn"], memory=moving(sends=(NOW - 300,)), lease=OURS, place=at("ifca")))

    assert (decision.completed, decision.action) == (None, Action.RELEASE_LEASE)


FAILED = lease(Phase.FAILED, "iisas", version=6)
GIVEN_UP = {"sends": (NOW - 20,), "lease": 0, "tries": 1, "not_before": NOW + 5}


def test_a_late_update_is_reported_after_the_lease_was_released() -> None:
    s = situation(["infn"], memory=moving(**GIVEN_UP), lease=FAILED, place=at("ifca"))

    decision = decide.decide(s)

    assert decision.completed == CompletedMove("infn", "ifca", "infn is down", EPOCH)
    assert (decision.action, decision.cas, decision.memory.target) == (Action.RELEASE_LEASE, 6, "")
    assert decision.lease is not None
    assert decision.lease.phase is Phase.DONE
    assert decided(replace(s, lease=None)) == (Action.READ_CLUSTER, "")


@pytest.mark.parametrize("held", [lease(Phase.DONE, "ifca"), lease(Phase.FAILED, "ifca"), NO_LEASE])
def test_a_late_update_is_not_reported_if_another_checker_had_the_lease_since(held: WatchedKey[Lease]) -> None:
    decision = decide.decide(situation(["infn"], memory=moving(**GIVEN_UP), lease=held, place=at("ifca")))

    assert (decision.completed, decision.action, decision.memory.target) == (None, Action.STAY, "")


def test_a_completed_move_resets_the_failures() -> None:
    memory = moving(sent_at=NOW - 1, sends=(NOW - 1,), tries=5, not_before=NOW + 60, wait="dnserr", lock=125.0)

    rested = decide.decide(situation(["infn"], memory=memory, lease=OURS, place=at("ifca"))).memory

    assert (rested.tries, rested.not_before, rested.wait, rested.lock, rested.sends) == (0, NEVER, "", 0.0, (NOW - 1,))


@pytest.mark.parametrize(
    ("consequence", "sent_at", "not_before", "lock", "blocked"),
    [
        (UpdateStatus.SENT, NOW, NEVER, 0.0, ""),
        (UpdateStatus.UNCHANGED, NOW, NEVER, 0.0, ""),
        (UpdateStatus.LOCKED, None, NOW + decide.LOCK_WAIT, decide.LOCK_WAIT, ""),
        (UpdateStatus.REFUSED, None, NOW + decide.REFUSED_WAIT, 0.0, "account"),
        (UpdateStatus.RETRY, None, NOW + decide.RETRY_WAIT_MIN, 0.0, ""),
    ],
)
def test_the_state_after_an_update_depends_on_the_response(
    consequence: UpdateStatus, sent_at: float | None, not_before: float, lock: float, blocked: str
) -> None:
    found = decide.after_send(moving(), UpdateReply(consequence, "text"), NOW, "account")

    assert (found.sent_at, found.not_before, found.lock, found.blocked) == (sent_at, not_before, lock, blocked)
    assert found.sends == (NOW,)


def test_the_wait_after_failures_doubles_up_to_a_bound() -> None:
    memory, waits = moving(), []
    for _ in range(8):
        memory = decide.after_send(memory, UpdateReply(UpdateStatus.RETRY, "no answer"), NOW, "")
        waits.append(memory.not_before - NOW)

    assert waits == [2, 4, 8, 16, 32, 60, 60, 60]


def test_old_updates_do_not_count_towards_the_rate_limit() -> None:
    memory = moving(sends=(NOW - decide.RATE_WINDOW, NOW - 1))

    assert decide.after_send(memory, UpdateReply(UpdateStatus.SENT, "good"), NOW, "").sends == (NOW - 1, NOW)


def test_the_lease_duration_counts_from_before_its_request_was_sent() -> None:
    wanted = Lease("iisas", Phase.MOVING, "infn", "ifca", "infn is down")

    found = decide.after_lease(NameMemory(), wanted, 9, NOW - 0.5)

    assert (found.lease, found.leased_at, found.target, found.source) == (9, NOW - 0.5, "ifca", "infn")


# --- any situation

standings = st.sampled_from(tuple(SiteStatus))
scores = st.sampled_from((UP, DOWN, Score(), Score(fails=1, serving=True), Score(oks=1, serving=False)))
places = st.sampled_from(("infn", "ifca", "iisas", NO_RECORD, "198.51.100.1"))
views = st.builds(
    lambda kind, statuses: kind(**statuses),
    st.sampled_from((fresh, stale, unknown)),
    st.fixed_dictionaries(dict.fromkeys(SITES, standings)),
)
memories = st.sampled_from(
    (
        NameMemory(),
        moving(),
        moving(lease=0),
        moving(sent_at=NOW - 1),
        moving(sent_at=NOW - 60),
        moving(not_before=NOW + 60, wait="later"),
        NameMemory(trouble="no record", trouble_since=NOW - 60),
        NameMemory(trouble="uneven", trouble_since=NOW - 60, uneven_since=NOW - 60),
    )
)
situations = st.builds(
    situation,
    scores=st.fixed_dictionaries(dict.fromkeys(SITES, scores)),
    outcomes=st.fixed_dictionaries({site: st.sampled_from((OK, LOCAL, WRITE)) for site in SITES}),
    place=st.one_of(
        places.map(at), st.builds(at, places, places), st.sampled_from((ONLY_PRIMARY, ONLY_SECONDARY, NO_ANSWERS))
    ),
    memory=memories,
    views=st.fixed_dictionaries({"infn": views, "ifca": views}),
    holds=st.dictionaries(st.sampled_from(SITES), st.sampled_from((Hold(), Hold(EPOCH - 1), Hold(EPOCH + 1)))),
    lease=st.sampled_from((None, NO_LEASE, OURS, lease(), lease(Phase.MOVING, age=1.0), lease(Phase.FAILED, lock=125.0))),
    requested_site=st.sampled_from(("", "infn", "ifca", "iisas")),
)


def acts(s: Situation) -> Decision | None:
    """Return the decision if it takes the lease or sends an update, otherwise None."""
    decision = decide.decide(s)
    return decision if decision.action in (Action.TAKE_LEASE, Action.SEND_UPDATE) else None


@given(situations)
def test_dns_names_move_only_to_healthy_candidates_that_are_not_in_maintenance(s: Situation) -> None:
    decision = acts(s)

    if decision is not None:
        assert decision.target in NAME.candidates
        assert s.outcomes[decision.target].serves
        assert not is_held(decision.target, s.holds, s.cluster_now)


@given(situations)
def test_a_name_is_never_moved_to_the_site_that_it_already_points_to(s: Situation) -> None:
    decision = acts(s)

    if decision is not None:
        assert s.place.agreed != decision.target


@given(situations)
def test_no_update_is_sent_without_a_lease_that_was_just_read(s: Situation) -> None:
    decision = decide.decide(s)

    if decision.action is Action.SEND_UPDATE:
        assert s.lease is not None
        assert s.lease.version == s.memory.lease != 0


@given(situations)
def test_a_lease_is_taken_with_check_and_set_on_the_version_that_was_read(s: Situation) -> None:
    decision = decide.decide(s)

    if decision.action is Action.TAKE_LEASE:
        assert s.lease is not None
        assert decision.cas == s.lease.version


@given(situations)
def test_a_decision_to_wait_has_a_reason(s: Situation) -> None:
    decision = decide.decide(s)

    assert decision.action is Action.STAY or decision.why
