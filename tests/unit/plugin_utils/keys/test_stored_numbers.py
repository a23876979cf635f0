"""A cluster that still stores the threshold and share count from before a rekey."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import service_status
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import SealStatus
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import NodeState
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.rekey_plan import DeclaredKeys, decide
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Pending, Previous, RecordedAttempt, Retired
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import new_keys
from testkit.unit.bundles import first_bundle
from testkit.unit.unseal_model import NEW, OLD, Keyring, Member, unsealed_by


def rekeyed(before, threshold):
    """Return a bundle with `threshold` of 3 shares, after a rekey from another threshold and share count."""
    return replace(first_bundle(), threshold=threshold, serial=1, replaces=(Retired("a" * 64, *before),))


@pytest.mark.parametrize(
    ("stored", "threshold", "needed"), [((2, 5), 2, [2]), ((3, 3), 2, [3]), ((2, 3), 3, []), ((4, 5), 2, [])]
)
def test_shares_are_usable_if_there_are_enough_for_the_stored_threshold(stored, threshold, needed):
    assert [keys.threshold for keys in rekeyed(stored, threshold).fitting("n1", stored)] == needed


def test_a_threshold_and_share_count_that_the_cluster_never_had_do_not_match():
    assert rekeyed((2, 5), 2).fitting("n1", (2, 4)) == []


def test_an_earlier_threshold_does_not_prove_that_the_last_share_arrived():
    bundle = rekeyed((3, 3), 2)
    attempt = RecordedAttempt("nonce", 3, bundle.keys.holders)
    closing = replace(bundle, pending=Pending(attempt, "today", bundle.shares, closing=True))

    assert decide(closing, DeclaredKeys(3, attempt.holders), None, (3, 3)).action == "begin proof"


def test_a_joining_node_never_gets_the_previous_shares(monkeypatch):
    node = Member("n3", NEW)
    monkeypatch.setattr(node, "is_joining", lambda: True, raising=False)

    unsealed_by(monkeypatch, [node], Keyring("alice1", "bob1", "alice2", "bob2"))

    assert node.requests == ["new FPR-alice2", "new FPR-bob2"]


@pytest.mark.parametrize(
    ("role", "threshold", "unproven", "advice"),
    [
        ("active", 2, False, "Run egi.secrets.operate.rekey"),
        ("sealed", 3, False, "unseal-bundle.retired-aaaaaaaaaaaa.json"),
        ("standby", 2, False, ""),
        ("sealed", 3, True, ""),
    ],
)
def test_the_status_suggests_a_fix_for_an_outdated_threshold_or_share_count(monkeypatch, role, threshold, unproven, advice):
    bundle = rekeyed((2, 5) if threshold == 2 else (2, 3), threshold)
    if unproven:
        bundle = replace(bundle, previous=Previous(2, OLD.shares, "today", 7, ("n1",)))
    seal = {"sealed": role == "sealed", "t": 2, "n": bundle.replaces[0].shares}
    state = {"time": 0, "server": {"seal": seal, "leader": {"is_self": role == "active"}}}
    host = {"inventory_hostname": "n1", "vault_node_id": "n1", "site_name": "one", "vault_server_state": state}
    found = []
    monkeypatch.setattr(service_status.bundles, "parse", lambda *_: bundle)
    monkeypatch.setattr(service_status, "status_of", lambda _s, _r, todo, _f: found.extend(todo) or nothing)
    nothing = SimpleNamespace(notes=[], todo=[], not_checked=[])
    monkeypatch.setattr(service_status, "dataclasses", SimpleNamespace(replace=lambda status, **_: status))

    service_status.service_status([host | {"vault_cluster_member": {"bundle": bundle.render()}}])

    assert [advice in each.what for each in found if "cluster stores" in each.what] == ([True] if advice else [])


def test_a_migrated_node_must_report_the_new_threshold_and_share_count(monkeypatch):
    states = [NodeState("n2", "standby", SealStatus(True, False, 2, 5, 0, "", "", "2.7.2"))]
    monkeypatch.setattr(new_keys, "observe_nodes", lambda _: states)

    with pytest.raises(MigrationError, match="n2 reports 2 of 5 shares"):
        new_keys.unseal_all([], rekeyed((2, 5), 2), [""], 0)
