"""The I/O requests ("effects") that one failover check yields, their order, and the events that the check reports."""

from dataclasses import dataclass, replace
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.checker import ALERT_DURATION, Checker
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.effects import (
    Effect,
    Fence,
    Notify,
    Observe,
    Pause,
    PublishView,
    ReadSharedState,
    SendUpdate,
    SharedState,
    WriteLease,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    Alarm,
    Hold,
    Lease,
    Phase,
    ProbeResult,
    ProbeStatus,
    SiteStatus,
    UpdateReply,
    UpdateStatus,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import (
    SITES,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.steps.alarms import ALARM_CHECKS
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.steps.fence import FENCE_REPEAT
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.steps.move import POLLS
from testkit.messages import Mentions
from testkit.unit.failover.effects import DEAD, EPOCH, NAME, OK, SECOND, FakeEnvironment, only, reported

FORBIDDEN = ProbeResult(ProbeStatus.FORBIDDEN, "HTTP 403")
STANDBY, ACTIVE = (
    ProbeResult(ProbeStatus.WRITE_FAILED, "no answer", "standby"),
    ProbeResult(ProbeStatus.WRITE_FAILED, "HTTP 500", "active"),
)


@pytest.fixture
def env() -> FakeEnvironment:
    return FakeEnvironment()


@pytest.fixture
def checker(env: FakeEnvironment) -> Checker:
    """A checker after 20 checks without faults."""
    checker = env.checker()
    env.pass_checks(checker, 20)
    return checker


def kill(env: FakeEnvironment, site: str = "infn") -> None:
    """Let a site fail. Another checker reports it as well."""
    env.outcomes[site] = DEAD
    env.views = {"infn" if site == "ifca" else "ifca": {site}}


# --- observing


def test_the_first_check_observes_all_sites_and_names(env: FakeEnvironment) -> None:
    env.check(env.checker())

    look = only(Observe, env.effects)[0]
    assert (look.sites, look.names) == (SITES, (NAME,))


def test_without_faults_only_the_site_with_the_name_is_probed_in_each_check(env: FakeEnvironment, checker: Checker) -> None:
    looked = [look.sites for look in only(Observe, env.pass_checks(checker, 30))]

    assert sum("infn" in sites for sites in looked) == 30
    assert sum("ifca" in sites for sites in looked) == 2  # each idle_interval


def test_a_site_that_is_down_is_probed_in_each_check(env: FakeEnvironment, checker: Checker) -> None:
    """A site that was just repaired or upgraded must soon be a candidate."""
    kill(env, "ifca")
    env.pass_checks(checker, 20)

    looked = [look.sites for look in only(Observe, env.pass_checks(checker, 8))]

    assert sum("ifca" in sites for sites in looked) == 8


def test_without_faults_the_next_check_is_due_after_the_interval(env: FakeEnvironment, checker: Checker) -> None:
    assert env.check(checker) == checker.settings.rules.interval


def test_without_faults_the_cluster_is_read_every_shared_interval(env: FakeEnvironment, checker: Checker) -> None:
    effects = env.pass_checks(checker, 30)

    assert len(only(ReadSharedState, effects)) == 2  # 60 s


def test_without_faults_a_standbys_checker_writes_in_each_third_check(env: FakeEnvironment, checker: Checker) -> None:
    effects = env.pass_checks(checker, 30)

    assert [look.sites for look in only(Observe, effects) if look.view] == [SITES, SITES]  # each idle_interval
    assert len(only(PublishView, effects)) == 8


def test_pings_do_not_delay_the_stop_of_an_active_node_that_cannot_write(env: FakeEnvironment, checker: Checker) -> None:
    env.standby = False
    env.pass_checks(checker, 1)
    env.stalled, env.outcomes = True, dict.fromkeys(SITES, STANDBY) | {"iisas": ACTIVE}

    assert only(Fence, env.pass_checks(checker, checker.settings.rules.fence_after))


def test_a_site_that_only_answers_pings_goes_down_and_stays_down(env: FakeEnvironment, checker: Checker) -> None:
    env.stalled, env.outcomes["ifca"] = True, STANDBY
    env.pass_checks(checker, 20)

    for _ in range(20):
        env.pass_checks(checker, 1)
        assert checker.view().status(NAME, "ifca") is SiteStatus.DOWN


def test_after_a_new_failure_the_other_sites_are_probed_at_once(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes["infn"] = DEAD

    env.check(checker)

    assert {site for look in only(Observe, env.effects) for site in look.sites} == set(SITES)


def test_reports_are_exchanged_in_each_check_while_a_sites_status_is_unclear(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes["infn"] = DEAD

    wait = env.check(checker)

    assert "PublishView" in env.kinds()
    assert "ReadSharedState" in env.kinds()
    assert wait == checker.settings.rules.retry


def test_the_published_report_includes_the_current_probe_results(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes["infn"] = DEAD
    env.check(checker)

    assert only(PublishView, env.effects)[0].view.status(NAME, "infn") is SiteStatus.UNCLEAR


def test_a_lasting_fault_does_not_cause_frequent_checks(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes["ifca"] = DEAD
    env.pass_checks(checker, int(ALERT_DURATION) + 10)

    assert env.check(checker) == checker.settings.rules.interval


def test_the_no_target_alarm_persists_after_checks_return_to_the_normal_interval(
    env: FakeEnvironment, checker: Checker
) -> None:
    env.holds = {"ifca": Hold()}
    kill(env)

    effects = env.pass_checks(checker, int(ALERT_DURATION) + 60)

    assert sum("target sites are down" in text for text in reported(effects, "alarm")) == 1
    assert reported(effects, "cleared") == []


def test_shared_state_is_not_accessed_while_no_site_accepts_writes(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes = dict.fromkeys(SITES, STANDBY)

    effects = env.pass_checks(checker, 20)

    assert (
        not only(PublishView, effects)
        + only(ReadSharedState, effects)
        + only(WriteLease, effects)
        + only(SendUpdate, effects)
    )


def test_a_long_gap_between_checks_resets_the_site_status_to_unclear(env: FakeEnvironment, checker: Checker) -> None:
    env.now += checker.settings.rules.view_ttl + 1

    env.check(checker)

    assert checker.view().status(NAME, "infn") is SiteStatus.UNCLEAR


def test_after_an_outage_sites_must_show_again_that_they_serve(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes = dict.fromkeys(SITES, STANDBY)
    env.pass_checks(checker, 20)
    env.outcomes = dict.fromkeys(SITES, OK)

    env.check(checker)

    assert checker.view().status(NAME, "ifca") is SiteStatus.UNCLEAR


def test_the_clusters_clock_is_read_from_its_writes(env: FakeEnvironment, checker: Checker) -> None:
    env.check(checker)

    assert checker.memory.cluster_offset == EPOCH


# --- moving


def test_a_move_performs_its_steps_in_order(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.pass_checks(checker, 2)

    env.check(checker)

    assert env.kinds() == [
        "Observe",  # the third failure
        "PublishView",
        "ReadSharedState",
        "WriteLease",
        "Observe",  # is the name still at the old site?
        "ReadSharedState",  # is the target still not held, and do the others still report the same?
        "SendUpdate",
        "Observe",  # does DNS have the update?
        "Notify",
        "WriteLease",
    ]
    assert reported(env.effects, "moved") == [Mentions(NAME, "from infn to ifca", "infn is down: refused")]


def test_the_lease_is_written_through_the_target(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)

    leases = only(WriteLease, env.pass_checks(checker, 3))

    assert [(lease.lease.phase, lease.site) for lease in leases] == [(Phase.MOVING, "ifca"), (Phase.DONE, "iisas")]


def test_a_failover_sends_exactly_one_dns_update(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)

    assert len(only(SendUpdate, env.pass_checks(checker, 60))) == 1


def test_without_the_others_agreement_nothing_is_moved(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes["infn"] = DEAD

    assert not only(WriteLease, env.pass_checks(checker, 60))


def test_without_the_lease_no_update_is_sent(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.leased = False

    effects = env.pass_checks(checker, 10)

    assert only(WriteLease, effects)
    assert not only(SendUpdate, effects)


@dataclass
class Meanwhile(FakeEnvironment):
    """An environment that simulates a concurrent event: it calls `happens` while the checker takes the lease."""

    happens: Any = None

    def answer(self, effect: Effect, settings: Settings) -> Any:
        result = super().answer(effect, settings)
        if isinstance(effect, WriteLease) and effect.lease.phase is Phase.MOVING:
            self.happens(self)
        return result


def meanwhile(happens: Any) -> list[Effect]:
    env = Meanwhile(happens=happens)
    checker = env.checker()
    env.pass_checks(checker, 20)
    kill(env)
    env.pass_checks(checker, 2)
    env.check(checker)
    return env.effects


def test_no_update_is_sent_if_the_target_is_held_during_the_move() -> None:
    effects = meanwhile(lambda env: env.holds.update(ifca=Hold()))

    assert [lease.lease.phase for lease in only(WriteLease, effects)] == [Phase.MOVING, Phase.FAILED]
    assert not only(SendUpdate, effects)


def test_no_update_is_sent_if_another_checker_moves_the_name_first() -> None:
    effects = meanwhile(lambda env: env.place.update(primary="ifca", secondary="ifca"))

    assert [lease.lease.phase for lease in only(WriteLease, effects)] == [Phase.MOVING, Phase.DONE]
    assert not only(SendUpdate, effects) + only(Notify, effects)


class Overtaken(FakeEnvironment):
    """DNS gets the update of a completed move only after this checker's first lookup."""

    def shared(self, settings: Settings, effect: ReadSharedState) -> SharedState:
        if last := self.lease[0]:
            self.place = dict.fromkeys(self.place, last.target)
        return super().shared(settings, effect)


MOVED_BY_IFCA = (Lease("ifca", Phase.DONE, "infn", "ifca", "infn is down", at=EPOCH), 2)


def test_the_record_of_a_move_keeps_the_checker_that_made_it() -> None:
    env = Overtaken()
    checker = env.checker()
    env.pass_checks(checker, 20)
    kill(env)
    env.pass_checks(checker, 2)
    env.lease = MOVED_BY_IFCA

    effects = env.pass_checks(checker, 3)

    assert env.lease == MOVED_BY_IFCA
    assert not only(SendUpdate, effects)
    assert not reported(effects, "moved")


def test_a_recorded_move_is_repeated_if_dns_does_not_have_it(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.lease = MOVED_BY_IFCA

    assert only(SendUpdate, env.pass_checks(checker, 3)) == [SendUpdate(NAME, "ifca")]


def test_no_update_is_sent_if_other_checkers_see_the_site_recover_during_the_move() -> None:
    effects = meanwhile(lambda env: env.views.clear())

    assert [lease.lease.phase for lease in only(WriteLease, effects)] == [Phase.MOVING, Phase.FAILED]
    assert not only(SendUpdate, effects)


def test_no_update_is_sent_if_the_cluster_becomes_unreadable_during_the_move() -> None:
    effects = meanwhile(lambda env: setattr(env, "readable", False))

    assert not only(SendUpdate, effects)


def test_no_update_is_sent_if_another_checker_takes_the_lease_during_the_move() -> None:
    other = Lease("ifca", Phase.MOVING, "infn", "ifca", "because")
    effects = meanwhile(lambda env: setattr(env, "lease", (other, 9)))

    assert not only(SendUpdate, effects)


@pytest.mark.parametrize("effect", [Observe, ReadSharedState, WriteLease])
def test_no_update_is_sent_after_the_process_was_suspended(effect: type, env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.pass_checks(checker, 2)
    env.takes = {effect: checker.settings.rules.view_ttl + 1}

    env.check(checker)

    assert not only(SendUpdate, env.effects)


def test_the_only_running_checker_sends_no_update_after_it_was_suspended(env: FakeEnvironment, checker: Checker) -> None:
    env.silent = {"infn", "ifca"}
    env.pass_checks(checker, 30)
    kill(env)
    env.pass_checks(checker, 2)
    env.takes = {Observe: checker.settings.rules.view_ttl + 1}

    env.check(checker)

    assert not only(SendUpdate, env.effects)


def test_an_outdated_report_is_not_published(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.takes = {Observe: checker.settings.rules.view_ttl + 1}

    env.check(checker)

    assert not only(PublishView, env.effects)


def test_the_check_polls_dns_for_an_update_and_then_ends(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.arrives = False
    env.pass_checks(checker, 2)

    env.check(checker)

    assert len(only(Pause, env.effects)) == POLLS
    assert checker.memory.last[NAME] == "DNS does not have the update to ifca yet"


def test_a_late_update_is_reported_as_a_move(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.arrives = False
    while Phase.FAILED not in [effect.lease.phase for effect in only(WriteLease, env.effects)]:
        env.pass_checks(checker, 1)
    env.place = dict.fromkeys(env.place, "ifca")

    effects = env.pass_checks(checker, 3)

    assert [effect.lease.phase for effect in only(WriteLease, effects)] == [Phase.DONE]
    assert reported(effects, "moved") == [Mentions(NAME, "from infn to ifca", "infn is down: refused")]


def test_a_lost_update_is_repeated_with_growing_pauses(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.arrives = False

    effects = env.pass_checks(checker, 300)

    assert 3 <= len(only(SendUpdate, effects)) <= 7


def test_after_a_refusal_the_update_is_not_repeated_at_once(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.reply = UpdateReply(UpdateStatus.REFUSED, "badauth")

    assert len(only(SendUpdate, env.pass_checks(checker, 60))) == 1


def seconds_until_sent(env: FakeEnvironment, checker: Checker) -> float:
    """Make checks until an update is sent, for an hour at most. Return the time in seconds."""
    began = env.now
    while env.now - began < 3600 and not only(SendUpdate, env.pass_checks(checker, 1)):
        pass
    return env.now - began


@pytest.mark.parametrize(("consequence", "least"), [(UpdateStatus.LOCKED, 120), (UpdateStatus.REFUSED, 900)])
def test_the_pause_after_an_update_depends_on_the_response(
    consequence: UpdateStatus, least: int, env: FakeEnvironment, checker: Checker
) -> None:
    kill(env)
    env.reply = UpdateReply(consequence, "refused")
    seconds_until_sent(env, checker)

    assert least <= seconds_until_sent(env, checker) < least + 30


def test_a_silent_primary_delays_an_update_by_two_minutes(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.place["primary"] = None

    assert 120 <= seconds_until_sent(env, checker) < 150


def test_a_changed_account_is_tried_at_once_after_a_refusal(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.reply = UpdateReply(UpdateStatus.REFUSED, "badauth")
    checker.accounts = {NAME: "old"}
    env.pass_checks(checker, 10)
    checker.accounts = {NAME: "new"}

    assert len(only(SendUpdate, env.pass_checks(checker, 10))) == 1


def test_a_dyndns_lock_applies_to_all_names_of_the_domain(env: FakeEnvironment) -> None:
    checker = env.checker(names=2)
    env.pass_checks(checker, 20)
    kill(env)
    env.reply = UpdateReply(UpdateStatus.LOCKED, "dnserr")

    effects = env.pass_checks(checker, 60)

    assert [send.name for send in only(SendUpdate, effects)] == [NAME]
    assert checker.memory.last[SECOND] == "dnserr"


def test_a_dyndns_lock_does_not_apply_to_names_at_another_dyndns_service(env: FakeEnvironment) -> None:
    checker = env.checker(names=2)
    first, second = checker.settings.names
    elsewhere = replace(second, dyndns=replace(second.dyndns, url="https://other.test/nic/update"))
    checker.settings = replace(checker.settings, names=(first, elsewhere))
    env.pass_checks(checker, 20)
    kill(env)
    env.reply = UpdateReply(UpdateStatus.LOCKED, "dnserr")

    effects = env.pass_checks(checker, 60)

    assert [send.name for send in only(SendUpdate, effects)] == [NAME, SECOND]


def test_each_name_is_moved_independently(env: FakeEnvironment) -> None:
    checker = env.checker(names=2)
    env.pass_checks(checker, 20)
    kill(env)
    env.arrives = False  # both names share one record here

    effects = env.pass_checks(checker, 20)

    assert {(send.name, send.site) for send in only(SendUpdate, effects)} == {(NAME, "ifca"), (SECOND, "ifca")}


def test_a_requested_move_starts_at_once(env: FakeEnvironment, checker: Checker) -> None:
    checker.requested_sites = {NAME: "ifca"}
    checker.memory.alert = True  # as loop.py does for a request

    env.check(checker)

    assert [(send.name, send.site) for send in only(SendUpdate, env.effects)] == [(NAME, "ifca")]


def test_a_name_moves_away_from_a_held_site(env: FakeEnvironment, checker: Checker) -> None:
    env.holds = {"infn": Hold(EPOCH + env.now + 3600, "alice", "new disk")}

    effects = env.pass_checks(checker, 20)

    assert reported(effects, "moved") == [Mentions(NAME, "from infn to ifca", "held by alice (new disk)")]


def test_a_hold_from_the_future_is_reported_and_does_not_count(env: FakeEnvironment, checker: Checker) -> None:
    next_year = EPOCH + 365 * 86400
    env.holds = {"infn": Hold(next_year + 3600, "alice", "new disk"), "iisas": Hold(0, "bob")}
    env.held_since = dict.fromkeys(env.holds, next_year)

    effects = env.pass_checks(checker, 20)

    assert (reported(effects, "moved"), list(checker.memory.holds)) == ([], ["iisas"])
    assert set(checker.memory.alarms) == {"misdated infn", "hold iisas"}
    assert any("The hold of infn has a date in the future" in each for each in reported(effects, "alarm"))


def test_a_dry_run_only_reports_what_it_would_do(env: FakeEnvironment, checker: Checker) -> None:
    checker.dry_run = True
    kill(env)

    effects = env.pass_checks(checker, 3)

    assert reported(effects, "would") == [Mentions(f"Would move {NAME} to ifca", "infn is down: refused")]
    assert not only(WriteLease, effects) + only(SendUpdate, effects)


# --- login


def test_a_checker_that_the_cluster_refuses_raises_an_alarm_and_moves_nothing(
    env: FakeEnvironment, checker: Checker
) -> None:
    env.outcomes = dict.fromkeys(SITES, FORBIDDEN)

    effects = env.pass_checks(checker, 20)

    assert ["refuses this checker" in text for text in reported(effects, "alarm")] == [True]
    assert not only(WriteLease, effects) + only(SendUpdate, effects)
    assert len(only(PublishView, effects)) <= 1  # the write that shows the refusal


def test_a_server_that_somebody_else_has_initialised_gets_no_name(env: FakeEnvironment) -> None:
    """It rejects the token with which the other sites commit the checker's writes."""
    env.outcomes["ifca"] = FORBIDDEN
    checker = env.checker()
    env.pass_checks(checker, 20)
    env.outcomes["infn"], env.views = DEAD, {"ifca": {"infn"}}

    effects = env.pass_checks(checker, 20)

    assert checker.view().status(NAME, "ifca") is SiteStatus.DOWN
    assert "ifca" not in [update.site for update in only(SendUpdate, effects)]


# --- fencing


def stall(env: FakeEnvironment, observer: str = "iisas") -> None:
    """Let a site's node be active and commit nothing."""
    env.outcomes = {site: ACTIVE if site == observer else STANDBY for site in SITES}


def test_an_active_node_that_cannot_write_is_stopped(env: FakeEnvironment, checker: Checker) -> None:
    stall(env)

    assert not only(Fence, env.pass_checks(checker, checker.settings.rules.fence_after - 1))
    assert only(Fence, env.pass_checks(checker, 1))


def test_fencing_is_reported(env: FakeEnvironment, checker: Checker) -> None:
    stall(env)

    texts = reported(env.pass_checks(checker, 20), "fence")

    assert len(texts) == 1
    assert "server is being stopped" in texts[0]


def test_fencing_is_not_repeated_within_ten_minutes(env: FakeEnvironment, checker: Checker) -> None:
    stall(env)

    assert len(only(Fence, env.pass_checks(checker, int(FENCE_REPEAT) - 10))) == 1


@pytest.mark.parametrize("third", [DEAD, replace(STANDBY, role="sealed"), replace(STANDBY, role="")])
def test_an_active_node_is_not_stopped_if_the_others_lack_a_quorum(
    third: ProbeResult, env: FakeEnvironment, checker: Checker
) -> None:
    stall(env)
    env.outcomes["ifca"] = third

    effects = env.pass_checks(checker, 30)

    assert not only(Fence, effects)
    assert any("the other standbys (1) do not form a quorum" in text for text in reported(effects, "alarm"))


@pytest.mark.parametrize("outcome", [STANDBY, DEAD, OK])
def test_a_checker_stops_only_the_active_node_of_its_own_site(
    outcome: ProbeResult, env: FakeEnvironment, checker: Checker
) -> None:
    stall(env, "infn")
    env.outcomes["iisas"] = outcome

    assert not only(Fence, env.pass_checks(checker, 30))


def test_no_node_is_stopped_during_an_election(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes = dict.fromkeys(SITES, STANDBY)

    assert not only(Fence, env.pass_checks(checker, 30))


def test_an_active_node_is_not_stopped_while_another_site_accepts_writes(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes["iisas"] = ACTIVE

    assert not only(Fence, env.pass_checks(checker, 30))


def test_an_active_node_that_recovers_is_not_stopped(env: FakeEnvironment, checker: Checker) -> None:
    for _ in range(4):
        stall(env)
        assert not only(Fence, env.pass_checks(checker, checker.settings.rules.fence_after - 1))
        env.outcomes = dict.fromkeys(SITES, OK)
        env.pass_checks(checker, 1)


def test_without_a_fence_file_only_an_alarm_is_raised(env: FakeEnvironment) -> None:
    checker = env.checker(fence_file="")
    stall(env)

    effects = env.pass_checks(checker, 30)

    assert not only(Fence, effects)
    assert any("is active and cannot write" in text for text in reported(effects, "alarm"))


def test_a_dry_run_stops_nothing(env: FakeEnvironment, checker: Checker) -> None:
    checker.dry_run = True
    stall(env)

    effects = env.pass_checks(checker, 30)

    assert not only(Fence, effects)
    assert len(reported(effects, "would")) == 1


# --- alarms


def test_an_alarm_is_reported_after_three_checks(env: FakeEnvironment, checker: Checker) -> None:
    env.place["secondary"] = None

    assert reported(env.pass_checks(checker, ALARM_CHECKS - 1), "alarm") == []
    assert reported(env.pass_checks(checker, 1), "alarm") == [f"DNS server secondary does not respond for {NAME}."]
    assert reported(env.pass_checks(checker, 50), "alarm") == []


def test_the_end_of_an_alarm_is_reported_after_three_checks(env: FakeEnvironment, checker: Checker) -> None:
    env.place["secondary"] = None
    env.pass_checks(checker, ALARM_CHECKS)
    env.place["secondary"] = "infn"

    assert reported(env.pass_checks(checker, ALARM_CHECKS - 1), "cleared") == []
    assert reported(env.pass_checks(checker, 1), "cleared") == [
        f"Resolved: DNS server secondary does not respond for {NAME}."
    ]
    assert reported(env.pass_checks(checker, 50), "cleared") == []


def test_short_faults_raise_no_alarm(env: FakeEnvironment, checker: Checker) -> None:
    events = []
    for turn in range(40):
        env.place["secondary"] = None if turn % 4 < 2 else "infn"
        events += only(Notify, env.pass_checks(checker, 1))

    assert events == []


def test_a_lasting_alarm_is_repeated(env: FakeEnvironment) -> None:
    checker = env.checker()
    checker.settings = replace(checker.settings, rules=replace(checker.settings.rules, alarm_repeat=60.0))
    env.pass_checks(checker, 20)
    env.place["secondary"] = None

    assert len(reported(env.pass_checks(checker, 60), "alarm")) == 2  # in 120 s


def test_a_checker_that_does_not_report_raises_an_alarm(env: FakeEnvironment, checker: Checker) -> None:
    env.silent = {"ifca"}

    assert reported(env.pass_checks(checker, 60), "alarm") == [Mentions("ifca does not report")]


def test_the_alarm_about_a_site_has_the_reason(env: FakeEnvironment, checker: Checker) -> None:
    kill(env, "ifca")

    assert reported(env.pass_checks(checker, 20), "alarm") == [f"ifca does not serve {NAME}: refused."]


def test_an_outage_of_all_sites_raises_an_alarm(env: FakeEnvironment, checker: Checker) -> None:
    env.outcomes = dict.fromkeys(SITES, STANDBY)

    assert reported(env.pass_checks(checker, 10), "alarm") == [Mentions("No site accepts a write (no answer)")]


def test_alarms_about_the_checker_itself_are_reported(env: FakeEnvironment, checker: Checker) -> None:
    checker.run_alarms = [Alarm("disk", "The disk is full.")]

    assert reported(env.pass_checks(checker, 10), "alarm") == ["The disk is full."]


def test_a_checker_continues_from_the_saved_state_of_another_run(env: FakeEnvironment, checker: Checker) -> None:
    kill(env)
    env.pass_checks(checker, 2)
    other = Checker(checker.settings, checker.memory, checker.clock)

    env.check(other)

    assert "SendUpdate" in env.kinds()
