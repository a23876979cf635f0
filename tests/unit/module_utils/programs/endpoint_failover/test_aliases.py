"""Aliases, names that are CNAMEs, and other updates that have no effect."""

import time
from dataclasses import dataclass, field, replace
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health.checks import names as status_names
from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import Report
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import metrics, status
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.checker import Checker
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.decide import MAX_FUTILE_UPDATES
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.effects import (
    Observation,
    Observe,
    ReadSharedState,
    SendUpdate,
    SharedState,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    DnsAnswer,
    Hold,
    UpdateReply,
    UpdateStatus,
    View,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import (
    Alias,
    Settings,
    problems,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import SITES
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.state import StateFile
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import moves
from testkit.unit.failover.effects import DEAD, GOOD, NAME, FakeEnvironment, only, reported

ALIAS = Alias("alias.test", 443, NAME)


@dataclass
class Environment(FakeEnvironment):
    """Adds a CNAME, and sites at which the port of the alias is closed. The other checkers agree with this one."""

    closed: set[str] = field(default_factory=set)
    cname: str = ""
    view: View = field(default_factory=View)

    def look(self, effect: Observe, settings: Settings) -> Observation:
        seen = super().look(effect, settings)
        self.view = effect.view or self.view
        if effect.sites and settings.aliases:
            alias = {site: DEAD if site in self.closed else self.outcomes[site] for site in effect.sites}
            seen = replace(seen, outcomes={**seen.outcomes, ALIAS.name: alias})
        if self.cname:
            answers = tuple(DnsAnswer(server, cname=self.cname) for server in self.place)
            seen = replace(seen, answers=dict.fromkeys(effect.names, answers))
        return seen

    def shared(self, settings: Settings, effect: ReadSharedState) -> SharedState:
        return replace(super().shared(settings, effect), views=dict.fromkeys(settings.others, (self.view, self.reads)))

    def updates(self, checker: Checker, checks: int = 40) -> list[str]:
        return [effect.site for effect in only(SendUpdate, self.pass_checks(checker, checks))]


def with_alias(env: Environment, *candidates: str) -> Checker:
    names = (replace(env.checker().settings.names[0], candidates=candidates or ("infn", "ifca", "iisas")),)
    checker = env.checker(names=1, aliases=(ALIAS,))
    checker.settings = replace(checker.settings, names=names)
    return checker


def report_of(checker: Checker, directory: Path, answers: tuple[DnsAnswer, ...] = ()) -> Report:
    StateFile(directory).save(replace(checker.memory, checked_at=time.monotonic()), {NAME: answers})
    return status.report(replace(checker.settings, state_dir=directory))


@pytest.mark.parametrize(
    ("closed", "dead", "updates"),
    [
        ([], [], []),
        (["ifca"], ["infn"], ["iisas"]),
        (["infn"], [], ["ifca"]),
        (SITES, [], []),
        (SITES, ["infn"], ["ifca"]),
    ],
)
def test_a_name_prefers_sites_that_serve_its_alias(closed: list[str], dead: list[str], updates: list[str]) -> None:
    env = Environment(closed=set(closed))
    env.outcomes |= dict.fromkeys(dead, DEAD)
    assert env.updates(with_alias(env)) == updates


def test_a_hold_does_not_move_a_name_away_from_the_only_site_that_serves_its_alias() -> None:
    env = Environment(closed={"ifca"}, holds={"infn": Hold()})
    assert env.updates(with_alias(env, "infn", "ifca")) == []


def test_reports_show_an_alias_and_refuse_to_move_it(tmp_path: Path) -> None:
    env = Environment(closed={"ifca"})
    checker = with_alias(env)
    assert reported(env.pass_checks(checker, 20), "alarm") == ["ifca does not serve alias.test: refused."]
    report = report_of(checker, tmp_path)
    assert f"alias of {NAME}" in status.table(report)
    assert f"Set -e name={NAME}" in moves.move_problems(report, "iisas", [ALIAS.name])[0]
    assert "ifca does not serve alias.test" in moves.move_problems(report, "ifca", [])[0]
    assert moves.move_problems(report, "iisas", []) == []


def test_a_cname_gets_no_update_and_is_reported_with_its_remedy(tmp_path: Path) -> None:
    env = Environment(cname="other.test")
    checker = env.checker()
    assert env.updates(checker) == []
    report = report_of(checker, tmp_path, (DnsAnswer("primary", cname="other.test"),))
    (finding,) = status_names.checker_findings([report], [NAME], ["iisas"], [], has_leader=True)
    for text in (finding.what, status.table(report), *moves.move_problems(report, "ifca", [])):
        assert f"{NAME} is a CNAME to other.test" in text
        assert "alias_of" in text
    assert f'endpoint_failover_name_is_cname{{name="{NAME}"}} 1' in metrics.lines(checker.settings, checker.memory, {})

    env.cname, env.outcomes["infn"] = "", DEAD
    assert env.updates(checker) == ["ifca"]


@pytest.mark.parametrize("reply", [UpdateReply(UpdateStatus.UNCHANGED, "nochg"), UpdateReply(UpdateStatus.REFUSED, "abuse")])
@pytest.mark.parametrize("remedy", ["account", "request"])
def test_updates_without_effect_stop_until_an_operator_acts(reply: UpdateReply, remedy: str) -> None:
    env = Environment(reply=reply)
    env.outcomes["infn"] = DEAD
    checker = env.checker()
    checker.accounts = {NAME: "first"}
    sent = []
    for _ in range(2 * MAX_FUTILE_UPDATES):
        sent += env.updates(checker, 30)
        env.now += 1000
    sent += env.updates(checker, 10)
    assert len(sent) == MAX_FUTILE_UPDATES
    assert "no more are sent" in checker.memory.alarms[f"stuck {NAME}"].text

    env.reply = GOOD
    if remedy == "account":
        checker.accounts = {NAME: "second"}
    else:
        checker.requested_sites = {NAME: "ifca"}
    assert env.updates(checker) == ["ifca"]


def test_names_that_share_a_dyndns_host_must_have_the_same_candidates() -> None:
    settings = Environment().checker().settings
    other = replace(settings.names[0], name="other.test", candidates=("iisas",))
    assert "would move it back and forth" in " ".join(problems(replace(settings, names=(settings.names[0], other))))
