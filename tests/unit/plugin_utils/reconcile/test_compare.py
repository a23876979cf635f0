"""Comparing declared values with the values that the server returns."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.compare import (
    differences,
    in_declared_form,
    left_set,
    same,
    seconds,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.fields import APPROLE_ROLE, JWT_ROLE, OTHER_AUTH

KNOWN = {**JWT_ROLE, **APPROLE_ROLE}


@pytest.mark.parametrize(
    ("text", "expected"),
    [("90", 90), ("90s", 90), ("1h30m", 5400), ("2d", 172800), ("200ms", 0.2), ("1x", None), ("", None)],
)
def test_durations_are_parsed(text: str, expected: float | None) -> None:
    assert seconds(text) == expected


@pytest.mark.parametrize(
    ("field", "declared", "live"),
    [
        ("token_ttl", "1h", 3600),
        ("token_policies", ["a", "b"], ["b", "a"]),
        ("bound_audiences", [], None),
        ("token_bound_cidrs", ["10.0.0.1/32", "2001:db8::1/128"], ["2001:db8::1", "10.0.0.1"]),
        ("bound_claims", {"azp": ["a", "b"]}, {"azp": ["b", "a"]}),
        ("bound_claims", {}, None),
        ("callback_mode", "client", ""),
        ("unknown", "1h", 3600),
        ("unknown", 3600, "1h0m0s"),
        ("unknown", "a,b", ["b", "a"]),
        ("unknown", False, None),
        ("unknown", True, "true"),
        ("unknown", "text\n", "text"),
        ("unknown", {"version": "1"}, {"version": "1", "empty": None}),
        ("unknown", 50, 50.0),
    ],
)
def test_equivalent_values_compare_equal(field: str, declared: object, live: object) -> None:
    assert same(declared, live, KNOWN.get(field))


@pytest.mark.parametrize(
    ("field", "declared", "live"),
    [
        ("token_ttl", "1h", 3601),
        ("token_policies", ["a"], ["a", "b"]),
        ("bind_secret_id", False, None),
        ("secret_id_bound_cidrs", ["2001:db8::/128"], ["2001:db8::/32"]),
        ("token_bound_cidrs", [], ["192.0.2.0/33"]),
        ("bound_audiences", ["https://a/32"], ["https://a"]),
        ("bound_claims", {"a": "1", "fork": False}, {"a": "1"}),
        ("bound_claims", {"a": "true"}, {"a": True}),
        ("bound_claims", {"a": True}, {"a": 1}),
        ("bound_claims", {"a": "22"}, {"a": 22}),
        ("bound_claims", {"a": "1h"}, {"a": 3600}),
        ("bound_claims", {"a": ["a", "b"]}, {"a": "a,b"}),
        ("bound_claims", {"a": ["a"]}, {"a": ["a"], "b": ""}),
        ("bound_claims", {"a": ["a"]}, None),
        ("unknown", True, None),
        ("unknown", "1h", "soon"),
        ("unknown", ["a/32"], ["a"]),
    ],
)
def test_different_values_compare_unequal(field: str, declared: object, live: object) -> None:
    assert not same(declared, live, KNOWN.get(field))


def test_known_fields_are_reset_to_their_defaults_and_unknown_ones_are_named() -> None:
    live = {"token_ttl": 60, "ttl": 60, "bind_secret_id": False, "callback_mode": "device", "new": True, "unset": 0}
    declared = {"token_ttl": "60s"}
    assert differences(declared, live, KNOWN, exact=True) == {"bind_secret_id": True, "callback_mode": "client"}
    assert left_set(declared, live, KNOWN, exact=True) == ["new"]


def test_a_field_of_another_auth_type_is_reset_unless_its_older_name_is_declared() -> None:
    live = {"policies": ["a"], "token_policies": ["a"], "token_period": 100, "period": 100, "token_type": "default"}
    assert differences({"policies": ["a"]}, live, OTHER_AUTH, exact=True) == {"token_period": 0}
    assert left_set({"policies": ["a"]}, live, OTHER_AUTH, exact=True) == []


def test_an_older_name_is_named_and_not_reset_if_the_plugin_has_no_newer_one() -> None:
    assert differences({}, {"ttl": 60}, OTHER_AUTH, exact=True) == {}
    assert left_set({}, {"ttl": 60}, OTHER_AUTH, exact=True) == ["ttl"]


def test_a_diff_shows_only_real_changes() -> None:
    declared, live = ["192.0.2.1/32", "192.0.2.9/32"], ["192.0.2.7", "192.0.2.1"]
    assert in_declared_form(declared, live, KNOWN["token_bound_cidrs"]) == ["192.0.2.1/32", "192.0.2.7/32"]
