"""No report and no check can crash the evaluation, and what cannot be read is never reported as healthy."""

import copy
import json
from functools import reduce
from operator import getitem

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue, parsing
from ansible_collections.egi.secrets.plugins.module_utils.health.checks import audit, system
from ansible_collections.egi.secrets.plugins.module_utils.health.facts import ServiceFacts, rule
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Source
from ansible_collections.egi.secrets.plugins.module_utils.health.reports.host import System
from ansible_collections.egi.secrets.plugins.module_utils.programs.node_check.main import metrics
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import part_reports
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import status_of
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.paths import ROOT
from testkit.unit import simulated_nodes
from testkit.unit.simulated_nodes import FIRST, NODES, SECOND, url_of
from testkit.unit.status_parts import status_with
from tests.unit.module_utils.health.cases import CASES, on_node

# The health checks whose failing example changes only the JSON reports of a single node.
EXAMPLES = [
    name
    for name, case in CASES.items()
    if not catalogue.checks()[name].why_not_local and not case.keys() & {"peers", "nodes", "updates"}
]
MISSING = object()
JSON = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=3),
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(st.text(max_size=3), inner, max_size=2),
    max_leaves=3,
)


def reports_of(example):
    """Return the node of an example, and its reports as decoded JSON."""
    node, changes = on_node(example)
    parts = json.loads(json.dumps(simulated_nodes.parts(node, **changes)))
    return node, {name: json.loads(part["stdout"]) if "stdout" in part else part for name, part in parts.items()}


def paths(value, prefix=()):
    for key in value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        yield (*prefix, key)
        yield from paths(value[key], (*prefix, key))


def replaced(reports, path, value):
    result = copy.deepcopy(reports)
    parent = reduce(getitem, path[:-1], result)
    if value is MISSING:
        del parent[path[-1]]
    else:
        parent[path[-1]] = value
    return result


def evaluate(node, reports):
    """Produce the screen, the JSON and the metrics, and return the names of the checks that have a finding."""
    hosts = [{"node_id": name, "site": name[6:], "state": None, "missing": "not asked"} for name in NODES if name != node]
    hosts.append({"node_id": node, "site": node[6:], "state": reports.get("state")})
    parts = {name: {"stdout": json.dumps(part)} if name in catalogue.sources() else part for name, part in reports.items()}
    facts = ServiceFacts(
        parts={node: parts},
        checkers=[reports.get("checker")],
        backups={node: reports.get("backups")},
        names=["vault.example"],
    )
    status = status_of(hosts, None, service=facts)
    found = {finding["check"] for finding in json.loads(json.dumps(status.as_json()))["todo"]}
    text, lines = screen(status), list(metrics(parsing.parse(hosts, facts)))
    if "CheckFailed" in found:
        assert "Users are served" not in text
        assert not [line for line in lines if line.startswith("secrets_health_check") and line.endswith(" 0")]
    return found


@pytest.mark.parametrize("examples", [40, pytest.param(1000, marks=pytest.mark.long)])
def test_no_missing_or_wrong_field_crashes_the_evaluation_or_hides_another_report(examples):
    @settings(max_examples=examples, deadline=None, derandomize=True, database=None)
    @given(st.sampled_from(EXAMPLES), st.data())
    def check(example, data):
        node, reports = reports_of(example)
        for value in data.draw(st.lists(st.just(MISSING) | JSON, min_size=1, max_size=3)):
            reports = replaced(reports, data.draw(st.sampled_from(list(paths(reports)))), value)
        assert "ClockNotSynchronised" in evaluate(node, reports | {"system": {"clock_synchronised": False}})

    check()


@pytest.mark.parametrize("step", [29, pytest.param(1, marks=pytest.mark.long)])
def test_a_field_of_the_wrong_type_never_hides_a_problem(step):
    cases = []
    for example in EXAMPLES:
        node, reports = reports_of(example)
        cases += [(example, node, reports, path) for path in paths(reports) if path[0] in CASES[example]]
    for example, node, reports, path in cases[::step]:
        wrong = {"other": [[]]} if len(path) == 1 and path != ("system",) else [[]]
        assert evaluate(node, replaced(reports, path, wrong)) & {example, "CheckFailed"}, (example, path)


def test_the_stored_reports_match_their_types():
    def sample(name):
        return json.loads((ROOT / f"tests/samples/{name}/report.json").read_text())

    for release in ("cd0d1bbc", "74e14aeb"):
        limits = {job: {"checked": 0} for job in ("budgets", "audit-limit")}
        limits["budgets"] |= sample(f"{release}/budgets")
        status = simulated_nodes.status(
            {FIRST: {"backups": {"limits": limits}, "users_path": sample("74e14aeb/users-path")}}
        )
        found = {finding.check.name for finding in status.todo}
        assert found & {"OverBudget", "LoginMethodFails", "CheckFailed"} == {"OverBudget", "LoginMethodFails"}


@pytest.mark.parametrize(
    ("fault", "named"), [("record", "secrets-users-path"), ("rule", "LoginsFail"), ("source", "system.py")]
)
def test_a_crashing_check_is_reported_once_and_the_other_checks_still_run(nodes, monkeypatch, fault, named):
    if fault == "record":
        nodes.everywhere = CASES["CheckFailed"]
    elif fault == "rule":
        monkeypatch.setattr(audit, "new", rule(audit.LOGINS)(lambda _: 1 / 0), raising=False)
    else:
        monkeypatch.setattr(system, "SOURCE", Source("system", "true", System), raising=False)
    nodes.changes[SECOND] = nodes.everywhere | CASES["InodesLow"]

    other, failed = simulated_nodes.status(dict.fromkeys(NODES, nodes.everywhere) | nodes.changes).todo

    assert (other.check.name, failed.check.name, named in failed.what) == ("InodesLow", "CheckFailed", True)
    assert nodes.silent(2) == {SECOND, url_of("warning", nodes)}


def test_unexpected_fields_from_an_optional_component_do_not_crash_the_status():
    (failed,) = status_with("user_dns", "user_dns", {"names": {"other": "fields"}}).todo
    assert (failed.check.name, "user_dns" in failed.what) == ("CheckFailed", True)


def test_report_names_of_optional_components_do_not_collide_with_others():
    commands = {name for name, part in part_reports._parts().items() if hasattr(part, "command")}
    assert not commands & {*catalogue.BUILT_IN, *catalogue.sources()}


def test_each_check_that_nodes_evaluate_is_implemented_by_a_rule():
    named = {
        check for subject in catalogue.subjects().values() for found in catalogue.rules_of(subject) for check in found.checks
    }
    assert [check.name for check in catalogue.checks().values() if not check.why_not_local and check not in named] == []
