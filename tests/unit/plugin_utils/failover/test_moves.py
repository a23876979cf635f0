"""Planned moves: whether and where names can be moved."""

from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import FRESH, freshest
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import moves

HEALTHY = {"serving": True, "why": ""}
UNHEALTHY = {"serving": False, "why": "sealed"}


def report(candidates: dict[str, list[str]], at: dict[str, str], ill: tuple[str, ...] = ()) -> dict[str, Any]:
    return {
        "sites": {
            site: {"hold": None, "names": dict.fromkeys(candidates, UNHEALTHY if site in ill else HEALTHY)}
            for site in ("iisas", "infn", "ifca")
        },
        "names": {name: {"candidates": sites, "servers": {"ns1": {"at": at[name]}}} for name, sites in candidates.items()},
    }


@pytest.mark.parametrize(
    ("candidates", "ill", "wanted"),
    [
        (["ifca", "infn", "iisas"], (), {"iisas": ["a"]}),  # ifca is preferred, but is stopped next
        (["iisas", "infn", "ifca"], (), {"iisas": ["a"]}),
        (["infn", "ifca"], (), {}),  # the only other candidate is stopped too: the checkers decide
        (["ifca", "infn", "iisas"], ("iisas",), {}),
    ],
)
def test_names_move_to_a_site_that_is_not_about_to_be_stopped(
    candidates: list[str], ill: tuple[str, ...], wanted: dict[str, list[str]]
) -> None:
    seen = report({"a": candidates, "b": candidates}, {"a": "infn", "b": "ifca"}, ill)
    assert moves.destinations(seen, "infn", ["infn", "ifca"]) == wanted


def test_names_are_grouped_by_their_new_site() -> None:
    seen = report({"a": ["infn", "iisas"], "b": ["infn", "ifca"], "c": ["infn", "iisas"]}, dict.fromkeys("abc", "infn"))
    assert moves.destinations(seen, "infn", ["infn"]) == {"iisas": ["a", "c"], "ifca": ["b"]}


def test_no_name_moves_to_a_held_site() -> None:
    seen = report({"a": ["iisas", "infn", "ifca"]}, {"a": "infn"})
    seen["sites"]["iisas"]["hold"] = {"by": "alice"}
    assert moves.destinations(seen, "infn", ["infn"]) == {"ifca": ["a"]}
    assert moves.destinations(seen, "infn", ["infn", "ifca"]) == {}


def test_without_a_report_nothing_is_moved() -> None:
    assert moves.destinations(None, "infn", ["infn"]) == {}


ELSEWHERE, HERE, SILENT = {"at": "ifca", "error": ""}, {"at": "infn", "error": ""}, {"at": "", "error": "no answer"}


def name_report(**servers: dict[str, str]) -> dict[str, Any]:
    """Return the entry for one generic name in a checker's report."""
    return {"candidates": ["infn", "ifca"], "servers": servers}


def test_a_name_without_dns_answers_may_be_at_any_candidate() -> None:
    seen = {
        "names": {
            "a": name_report(ns0=SILENT),
            "b": name_report(ns0=SILENT, ns1=ELSEWHERE),
            "c": name_report(ns0=HERE, ns1=ELSEWHERE),
        }
    }
    assert moves.at_site(seen, "infn") == ["a", "c"]
    assert moves.at_site(seen, "iisas") == []


def checker(observer: str, age: float, **given: object) -> dict[str, Any]:
    return {**report({"a": ["infn", "ifca"]}, {"a": "infn"}), "observer": observer, "age": age, "identity": True, **given}


def test_the_report_of_a_checker_that_cannot_log_in_has_the_lowest_priority() -> None:
    refused, well = checker("iisas", 1.0, identity=False), checker("ifca", 9.0)
    begun = checker("infn", 1.0, sites={"infn": {"names": {"a": {"serving": None, "why": ""}}}})
    assert freshest([refused, begun, well]) is well
    assert freshest([refused, begun]) is begun
    assert freshest([refused]) is refused


def test_old_reports_are_ignored() -> None:
    stopped = checker("ifca", FRESH + 1)
    assert freshest([stopped]) is None
    assert freshest([stopped, checker("infn", FRESH)]) is not None
    (problem,) = moves.move_problems(freshest([stopped]), "infn", [])
    assert "No checker has run a check" in problem


def test_names_are_not_moved_to_unsuitable_sites() -> None:
    seen = report({"a": ["infn", "ifca"]}, {"a": "infn"})
    assert moves.move_problems(seen, "ifca", []) == []
    (problem,) = moves.move_problems(seen, "iisas", [])
    assert "iisas is not a candidate of any name" in problem

    ill = report({"a": ["infn", "ifca"]}, {"a": "infn"}, ill=("ifca",))
    (problem,) = moves.move_problems(ill, "ifca", ["a"])
    assert "ifca does not serve a (sealed)" in problem

    seen["sites"]["ifca"]["hold"] = {"by": "alice", "why": "new disks"}
    (held,) = moves.move_problems(seen, "ifca", [])
    assert "ifca is held by alice (new disks)" in held


@pytest.mark.parametrize(
    ("site", "names", "expected"), [("mars", [], "to is 'mars'"), ("", [], "to is ''"), ("infn", ["x"], "name is 'x'")]
)
def test_an_unknown_site_or_name_is_refused(site: str, names: list[str], expected: str) -> None:
    (problem,) = moves.move_problems(report({"a": ["infn", "ifca"]}, {"a": "infn"}), site, names)
    assert expected in problem
