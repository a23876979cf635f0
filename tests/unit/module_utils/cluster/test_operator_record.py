"""What the service remembers of removed operators and keys."""

import json
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.cluster.operator_record import Declared, Record, returning, updated
from ansible_collections.egi.secrets.plugins.module_utils.common import shapes
from tests.messages import Mentions

SAMPLE = Path(__file__).resolve().parents[3] / "samples/operators/1.json"
NODES = ["vault-iisas", "vault-infn", "vault-ifca"]
ALICE, BOB, CAROL = (digit * 40 for digit in "ABC")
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

    assert returning(record, declared, SUBJECTS, []) == Mentions("caro, whom alice removed", CAROL, "operator=caro,c.")
    assert returning(record, declared, SUBJECTS, ["caro", "c"]) == ""


def test_a_key_that_has_expired_or_cannot_be_read_is_not_removed(record):
    assert apply(record, KEYS, usable={ALICE: "alice"}) == record
    assert apply(record, {ALICE: "alice"}, unreadable=["bob"]) == record
    assert apply(record, {}) == record


def test_a_replaced_key_is_removed_and_every_node_must_drop_it(record):
    after = apply(record, {ALICE: "alice", "D" * 40: "bob"})

    assert (set(after["removed_keys"]), after["outdated_hosts"]) == ({BOB, CAROL}, NODES)


def test_a_key_that_was_admitted_again_is_forgotten(record):
    after = apply(record, KEYS | {CAROL: "carol"})

    assert (after["removed_keys"], after["outdated_hosts"]) == ({}, [])
