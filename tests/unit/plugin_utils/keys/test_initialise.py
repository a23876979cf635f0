import signal
import threading

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import BundleError, CeremonyError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import NodeState
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle, RootToken
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.initialise import (
    Plan,
    compare_with_inventory,
    decide,
    holders,
    make_bundle,
    signals_blocked,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.pgp import PublicKey
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Share
from testkit.messages import Mentions
from testkit.unit.bundles import PLAN, node_in_role

KEYS = {name: PublicKey(name.upper(), name, b"\x99", None) for name in ("alice", "bob")}
MADE = make_bundle(["gQ==", "gg==", "gw=="], "hA==", PLAN, KEYS, "2026-11-22T23:00:00Z")
OTHER = make_bundle(["hQ==", "hg==", "hw=="], "iA==", PLAN, KEYS, "2026-11-21T23:00:00Z")


NEW = [node_in_role("n1", "uninitialised"), node_in_role("n2", "uninitialised")]
OLD = [node_in_role("n1", "sealed"), node_in_role("n2", "uninitialised")]


def test_shares_are_in_the_order_of_the_operators() -> None:
    assert holders(PLAN.operators) == ["alice", "alice", "bob"]
    assert MADE.shares == (
        Share(1, "alice", "ALICE", "gQ=="),
        Share(2, "alice", "ALICE", "gg=="),
        Share(3, "bob", "BOB", "gw=="),
    )
    assert MADE.root_token == RootToken("bob", "BOB", "hA==", None)


def test_new_nodes_without_a_bundle_are_initialised() -> None:
    assert decide(NEW, {}, "/b") is None


def test_an_initialised_cluster_keeps_its_bundle() -> None:
    assert decide(OLD, {"n1": MADE, "the controller": MADE}, "/b") == MADE


@pytest.mark.parametrize(
    ("states", "copies", "expected"),
    [
        (NEW, {"n2": MADE}, "No node is initialised, but there is an unseal bundle on n2"),
        (OLD, {}, "n1 is initialised, but neither the controller"),
        ([*OLD, node_in_role("n3", "unreachable")], {}, "n3 could not be read and may have it"),
        ([*NEW, node_in_role("n3", "unreachable")], {}, "Every member must be up"),
        ([node_in_role("n1", "sealed", threshold=2, shares=5)], {"n1": MADE}, "n1 is unsealed by 2 of 5 shares"),
    ],
)
def test_an_initialisation_that_would_lose_or_mix_up_keys_is_refused(
    states: list[NodeState], copies: dict[str, Bundle], expected: str
) -> None:
    with pytest.raises(CeremonyError, match=expected):
        decide(states, copies, "/b")


def test_initialisation_is_refused_while_an_unreadable_host_may_have_a_bundle() -> None:
    with pytest.raises(CeremonyError, match="n2 could not be read and may have an unseal bundle"):
        decide(NEW, {}, "/b", ["n2"])


def test_differing_copies_are_refused() -> None:
    with pytest.raises(BundleError, match=r"n1: test of 2026-11-22.*n2: test of 2026-11-21"):
        decide(OLD, {"n1": MADE, "n2": OTHER}, "/b")


def test_a_changed_inventory_needs_a_rekey() -> None:
    assert compare_with_inventory(MADE, PLAN) == []
    moved = Plan("test", [Operator("alice", "a", 1), Operator("carol", "c", 1)], 2, "alice")
    (warning,) = compare_with_inventory(MADE, moved)
    assert warning == Mentions("declares 2 of 2 shares (alice 1, carol 1)", "3 of 3 shares (alice 2, bob 1)")


def test_signals_are_delivered_after_the_bundle_is_written() -> None:
    happened: list[str] = []
    previous = signal.signal(signal.SIGTERM, lambda *_: happened.append("signal"))
    try:
        with signals_blocked():
            signal.pthread_kill(threading.get_ident(), signal.SIGTERM)  # the test runner has other threads
            happened.append("written")
    finally:
        signal.signal(signal.SIGTERM, previous)
    assert happened == ["written", "signal"]
