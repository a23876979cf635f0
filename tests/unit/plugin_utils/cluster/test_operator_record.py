"""What the service remembers of removed operators and keys."""

import json
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import shapes
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.operator_record import (
    Declared,
    Record,
    refusal,
    returning,
    updated,
)
from testkit.messages import Mentions

SAMPLE = Path(__file__).resolve().parents[3] / "samples/operators/1.json"
NODES = ["vault-iisas", "vault-infn", "vault-ifca"]
ALICE, BOB, CAROL, NEW = (digit * 40 for digit in "ABCD")
SUBJECTS = {"alice@egi.eu": "alice", "bob@egi.eu": "bob"}
KEYS = {ALICE: "alice", BOB: "bob"}


@pytest.fixture
def record():
    """Alice has removed Carol, while vault-ifca was down."""
    return shapes.parse(Record, json.loads(SAMPLE.read_text()))


def apply(record, keys, usable=None, unreadable=()):
    return updated(
        record, Declared(SUBJECTS, keys, keys if usable is None else usable, unreadable), SUBJECTS, NODES, by="bob", now=0
    )


def test_the_same_inventory_leaves_the_sample_unchanged(record):
    assert apply(record, KEYS) == record


def test_a_removed_subject_or_key_is_refused_under_any_name(record):
    declared = Declared({"carol@egi.eu": "caro"}, {CAROL: "c"}, {CAROL: "c"}, [])

    found = returning(record, declared, SUBJECTS)

    assert refusal(found, []) == Mentions("caro, whom alice removed", CAROL, "operator=caro,c.")
    assert refusal(found, ["caro", "c"]) == ""


def test_the_refusal_of_a_returning_operator_names_each_of_their_removed_keys(record):
    record["removed_keys"][NEW] = "bob removed at 2026-03-01 09:00:00 UTC"
    keys = {CAROL: "carol", NEW: "carol"}

    message = refusal(returning(record, Declared({"carol@egi.eu": "carol"}, keys, keys, []), SUBJECTS), [])

    assert message == Mentions(f"{CAROL} of carol, which alice removed at 2027-01-05", f"{NEW} of carol, which bob removed")


def test_a_renamed_operator_without_a_file_keeps_their_key_but_a_replaced_key_is_removed(record):
    subjects, keys = {"alice@egi.eu": "alice", "bob@egi.eu": "robert"}, {NEW: "alice"}

    after = updated(record, Declared(subjects, keys, keys, ["robert"]), SUBJECTS, NODES, by="bob", now=0)

    assert (after["keys"], set(after["removed_keys"])) == ({BOB: "bob", NEW: "alice"}, {ALICE, CAROL})


def test_the_missing_file_of_a_successor_does_not_hold_back_a_removal(record):
    subjects, keys = {"alice@egi.eu": "alice", "dan@egi.eu": "dan"}, {ALICE: "alice"}

    after = updated(record, Declared(subjects, keys, keys, ["dan"]), SUBJECTS, NODES, by="alice", now=0)

    assert BOB in after["removed_keys"]


def test_an_export_without_the_latest_subkey_removes_nothing(record):
    current = apply(record, KEYS | {NEW: "bob"})
    assert apply(current, KEYS) == current

    replaced = apply(record, {ALICE: "alice", NEW: "bob"})
    assert NEW not in apply(replaced, KEYS, usable={ALICE: "alice"})["removed_keys"]


def test_a_revoked_subkey_is_removed(record):
    current = apply(record, KEYS | {NEW: "bob"})

    after = updated(current, Declared(SUBJECTS, KEYS, KEYS, [], {NEW}), SUBJECTS, NODES, by="bob", now=0)

    assert NEW in after["removed_keys"]


def test_a_key_is_removed_if_another_operators_key_takes_its_place(record):
    assert BOB in apply(record, {NEW: "alice", ALICE: "bob"})["removed_keys"]


def test_a_key_that_has_expired_or_cannot_be_read_is_not_removed(record):
    assert apply(record, KEYS, usable={ALICE: "alice"}) == record
    assert apply(record, {ALICE: "alice"}, unreadable=["bob"]) == record
    assert apply(record, {}) == record


def test_a_replaced_key_is_removed_and_every_node_must_drop_it(record):
    after = apply(record, {ALICE: "alice", NEW: "bob"})

    assert (set(after["removed_keys"]), after["outdated_hosts"]) == ({BOB, CAROL}, NODES)


def test_a_key_that_was_admitted_again_is_forgotten(record):
    after = apply(record, KEYS | {CAROL: "carol"})

    assert (after["removed_keys"], after["outdated_hosts"]) == ({}, [])
