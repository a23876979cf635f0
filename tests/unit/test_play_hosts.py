"""What a run says about hosts that are down, have failed or are excluded, and when it refuses to start."""

from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.version import VERSION
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.play_hosts import PlayHosts, recorded_problems
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation import hosts
from testkit.messages import Mentions

UP = {"reachability_contact": {"rc": 0}}
DOWN = {"reachability_contact": {"unreachable": True}, "left": True}
LOST = UP | {"left": True}


def play(**hostvars):
    """Return the variables of a task. The members are a, b and c, and ns is a DNS server."""
    return {
        "hostvars": hostvars,
        "groups": {"vault": ["a", "b", "c"], "dns": ["ns"]},
        "ansible_play_hosts_all": list(hostvars),
        "ansible_play_hosts": [name for name, host in hostvars.items() if not host.get("left")],
    }


def problems(check, variables):
    return list(check(SimpleNamespace(variables=variables)).problems)


def platform(**result):
    return UP | {"__reachability_platform": result}


def test_the_report_names_each_host_that_has_missed_the_run():
    full = {"reachability_contact": {"unreachable": True, "broken": "a: The disk is full."}}
    found = PlayHosts.read(play(a=full, b=UP, ns=LOST) | {"ansible_limit": "!c"})

    assert found.report("Try later.", check_mode=False) == [
        "a: The disk is full.",
        "NOT REACHED: a. Try later. See docs/runbooks/site-down.md.",
        Mentions("EXCLUDED by --limit: c."),
        Mentions("NOT FINISHED: ns."),
    ]


@pytest.mark.parametrize(
    ("variables", "check_mode"),
    [
        (play(a=UP, b=LOST), True),
        (play(ns=UP) | {"ansible_limit": "ns"}, False),
        (play(a={}) | {"ansible_limit": "a"}, False),
    ],
    ids=["a new host in check mode", "no node in the play", "no SSH to the nodes"],
)
def test_nothing_is_reported_that_has_no_consequence(variables, check_mode):
    assert PlayHosts.read(variables).report("", check_mode=check_mode) == []


def test_problems_of_all_hosts_are_collected_once():
    first = {"__later_a": ["one", "both"], "__later_b": "text", "other": ["no problem"]}

    assert recorded_problems([first, {"__later_a": ["both", "two"], "__later_b": None}]) == ["one", "both", "text", "two"]


@pytest.mark.parametrize(
    ("other", "expected"),
    [
        (UP, []),
        (DOWN, [Mentions("Nothing was changed, because SSH cannot reach b.", "site-down.md#if-a-playbook-refuses")]),
        (LOST, [Mentions("Nothing was changed, because b failed.")]),
    ],
)
def test_a_run_that_needs_all_hosts_is_refused_without_one(other, expected):
    assert problems(hosts.check_reachable, play(a=UP, b=other)) == expected


def test_a_host_that_cannot_run_commands_is_refused():
    no_shell = {"reachability_contact": {"failed": True}, "left": True}

    assert problems(hosts.check_commands, play(a=DOWN, b=no_shell, c=LOST)) == [Mentions("No command can be run on b.")]


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        (play(a=platform(has_bundle=False), ns=DOWN), []),
        (play(a=DOWN, b=platform(has_bundle=True), c=platform(msg="No sudo.")), []),
        (play(a=DOWN, b=platform(has_bundle=False)), [Mentions("cannot reach a.", "first installation needs every member")]),
        (play(a=DOWN, b=DOWN, ns=platform(has_bundle=True)), [Mentions("cannot reach a, b.", "first installation")]),
        (play(a=DOWN, b=platform(msg="No sudo.")), [Mentions("Cannot tell whether b belongs to a cluster. No sudo.")]),
    ],
    ids=["no member is down", "a cluster exists", "no cluster", "no node is up", "sudo fails"],
)
def test_a_first_installation_needs_every_member(variables, expected):
    assert problems(hosts.check_first_installation, variables) == expected


@pytest.mark.parametrize(
    ("versions", "expected"),
    [
        ({"a": "", "b": "1.7.0", "c": "1.10.0"}, []),
        ({"a": "1.6.0", "ns": VERSION}, []),
        ({"a": "1.0.0", "b": "1.7.0", "ns": "1.6.9"}, [Mentions("deployed a with 1.0.0, ns with 1.6.9.", "e3b25105")]),
    ],
)
def test_an_upgrade_from_a_release_before_1_7_0_is_refused(versions, expected):
    variables = play(**{name: platform(installed_by=version) for name, version in versions.items()})

    assert problems(hosts.check_upgrade, variables) == expected
