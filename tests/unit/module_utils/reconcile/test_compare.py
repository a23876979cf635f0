"""Comparing declared values with the values that the server returns."""

from __future__ import annotations

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.reconcile.compare import (
    differences,
    normalise_live_value,
    same,
    seconds,
)


@pytest.mark.parametrize(
    ("text", "expected"),
    [("90", 90), ("90s", 90), ("1h30m", 5400), ("2d", 172800), ("200ms", 0.2), ("1x", None), ("", None)],
)
def test_durations_are_parsed(text: str, expected: float | None) -> None:
    assert seconds(text) == expected


@pytest.mark.parametrize(
    ("declared", "live"),
    [
        ("1h", 3600),
        (3600, "1h0m0s"),
        (["a", "b"], ["b", "a"]),
        ("a,b", ["a", "b"]),
        ([], None),
        ("", None),
        (False, ""),
        (True, "true"),
        ("text\n", "text"),
        (["10.0.0.1/32"], ["10.0.0.1"]),
        (["2001:db8::1/128"], ["2001:db8::1"]),
        ({"azp": ["a"]}, {"azp": ["a"]}),
        ({"version": "1"}, {"version": "1", "empty": None}),
        (50, 50.0),
    ],
)
def test_equivalent_values_compare_equal(declared: object, live: object) -> None:
    assert same(declared, live)


@pytest.mark.parametrize(
    ("declared", "live"),
    [
        ("1h", 3601),
        (["a"], ["a", "b"]),
        ("a", "b"),
        (True, False),
        (True, None),
        (["10.0.0.0/24"], ["10.0.0.0"]),
        ({"azp": ["a"]}, {"azp": ["a"], "sub": ["b"]}),
        ({"azp": ["a"]}, {}),
        ({"azp": ["a"]}, None),
        ("1h", "soon"),
    ],
)
def test_different_values_compare_unequal(declared: object, live: object) -> None:
    assert not same(declared, live)


def test_undeclared_fields_are_reset() -> None:
    live = {"ttl": 60, "period": 100, "type": "default", "uses": 0, "claims": {"a": "b"}, "urls": ["x"], "verbose": True}
    assert differences({"ttl": "60s"}, live | {"token_type": "default", "bound_claims_type": "string"}, exact=True) == {
        "period": 0,
        "type": "",
        "claims": {},
        "urls": [],
        "verbose": False,
    }


def test_an_undeclared_false_field_is_reset_if_its_default_is_true() -> None:
    assert differences({"ttl": "60s"}, {"ttl": 60, "bind_secret_id": False}, exact=True) == {"bind_secret_id": True}
    assert differences({"ttl": "60s"}, {"ttl": 60, "bind_secret_id": True, "verbose": False}, exact=True) == {}
    assert differences({"bind_secret_id": False}, {"bind_secret_id": False}, exact=True) == {}


def test_undeclared_fields_are_ignored_in_non_exact_mode() -> None:
    assert differences({"ttl": "60s"}, {"ttl": 60, "period": 100}, exact=False) == {}


def test_normalised_values_differ_only_in_real_changes() -> None:
    declared = {"ttl": "1h", "cidrs": ["192.0.2.1/32", "192.0.2.9/32"], "new": 1, "none": ""}
    live = {"ttl": 3600, "cidrs": ["192.0.2.7", "192.0.2.1"], "old": 2}

    assert normalise_live_value(declared, live) == {
        "ttl": "1h",
        "cidrs": ["192.0.2.1/32", "192.0.2.7"],
        "old": 2,
        "none": "",
    }
