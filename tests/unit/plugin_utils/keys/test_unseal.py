"""Submitting shares, against a model of the server's sys/unseal."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.errors import PgpError, RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import SealStatus
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import NodeState
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.operator_shares import OperatorShares
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import KeySet, Share
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.unseal_attempt import SubmitResult, submit
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.unseal_result import NodeResult
from testkit.messages import Mentions
from testkit.unit.unseal_model import NEW, OLD, Keyring, Member, UnsealModel, unsealed_by


def run(server: UnsealModel, *ours: str) -> SubmitResult:
    return submit(server, [Secret(share) for share in ours], server.status())  # type: ignore[arg-type]


KEY = {"a", "b", "c", "d"}


@given(
    threshold=st.integers(2, 4),
    ours=st.lists(st.sampled_from(sorted(KEY)), unique=True, min_size=1),
    there=st.lists(st.sampled_from([*sorted(KEY), "x", "y"]), unique=True, max_size=3),
)
def test_correct_shares_unseal_regardless_of_previously_submitted_shares(
    threshold: int, ours: list[str], there: list[str]
) -> None:
    server = UnsealModel(KEY, threshold, received=there[: threshold - 1])
    before = set(server.received)
    result = run(server, *ours)
    assert not result.wrong
    together = before | set(ours)
    if len(together) < threshold:  # below the threshold, the server cannot detect a wrong share
        assert (server.sealed, set(server.received)) == (True, together)
    elif len(ours) >= threshold or (before <= KEY):
        assert not server.sealed
    else:  # the attempt had a wrong share, and ours alone are too few
        assert result.restarted or not server.sealed
        assert not server.sealed or set(server.received) <= set(ours)
    assert len(server.requests) <= 2 * len(ours) + 2


@given(threshold=st.integers(2, 3), there=st.lists(st.sampled_from(["a", "x"]), unique=True, max_size=1))
def test_shares_of_another_cluster_are_refused_and_removed(threshold: int, there: list[str]) -> None:
    server = UnsealModel(KEY, threshold, received=there)
    result = run(server, "p", "q", "r")
    assert result.wrong
    assert (server.sealed, server.received) == (True, [])


def test_shares_that_are_not_needed_are_not_sent() -> None:
    server = UnsealModel(KEY, 2)
    run(server, "a", "b", "c")
    assert server.requests == ["a", "b"]


def test_a_repeated_share_changes_nothing() -> None:
    server = UnsealModel(KEY, 2, received=["a"])
    before = NodeState("n1", "sealed", server.status())
    run(server, "a")
    assert not NodeResult(before, NodeState("n1", "sealed", server.status()), 2).changed


def test_a_refusal_for_another_reason_is_an_error() -> None:
    class Broken(UnsealModel):
        def submit_share(self, share: Secret, timeout: float) -> SealStatus:
            raise RefusedError("n1", 503, ["storage is gone"], "n1 did not accept a share: storage is gone.")

    with pytest.raises(RefusedError, match="storage is gone"):
        run(Broken(KEY, 2), "a")


def test_secret_is_hidden_when_printed() -> None:
    assert "hush" not in f"{Secret('hush')} {Secret('hush')!r} {[Secret('hush')]}"


def shares_of(keyring: Keyring) -> OperatorShares:
    keys = KeySet(2, tuple(Share(i, name, f"FPR-{name}", "") for i, name in enumerate(("alice", "bob", "carol"), start=1)))
    return OperatorShares(keys, [""], keyring)  # type: ignore[arg-type]


def test_only_needed_shares_are_decrypted_and_each_once() -> None:
    keyring = Keyring("alice", "bob", "carol")
    shares = shares_of(keyring)
    assert (shares.count, shares.operators) == (2, ["alice", "bob", "carol"])
    shares.decrypt()
    shares.decrypt()
    assert keyring.decrypted == ["FPR-alice", "FPR-bob"]


def test_only_shares_of_available_keys_are_decrypted() -> None:
    keyring = Keyring("carol", "unknown")
    assert [share.reveal() for share in shares_of(keyring).decrypt()] == ["FPR-carol"]


def test_a_share_that_gpg_cannot_decrypt_is_reported_and_another_is_used() -> None:
    shares = shares_of(Keyring("alice", "bob", "carol", without_card=("alice",)))
    assert [share.reveal() for share in shares.decrypt_possible()] == ["FPR-bob", "FPR-carol"]
    assert shares.decrypt_possible() == shares.decrypt_possible()
    assert shares.errors == [Mentions("share 1 of alice", "Insert the smart card")]
    with pytest.raises(PgpError, match="share 1 of alice"):
        shares.decrypt()


def test_an_operator_with_a_new_card_unseals_nodes_that_need_the_new_shares(monkeypatch: pytest.MonkeyPatch) -> None:
    """The keyring still lists the key of the old card."""
    members = [Member("n1", NEW), Member("n2", NEW), Member("n3", NEW)]
    alice = unsealed_by(monkeypatch, members, Keyring("alice1", "alice2", without_card=("alice1",)))
    assert [member.received for member in members] == [["new FPR-alice2"]] * 3
    assert "share 1 of alice1" in alice.messages[0]
    unsealed_by(monkeypatch, members, Keyring("bob1", "bob2", without_card=("bob1",)))
    assert [member.sealed for member in members] == [False] * 3


def test_an_operator_without_old_shares_does_not_reset_progress_made_with_old_shares(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    members = [Member("n3", OLD)]
    unsealed_by(monkeypatch, members, Keyring("alice1"))
    assert members[0].received == ["old FPR-alice1"]
    messages = unsealed_by(monkeypatch, members, Keyring("bob2")).messages
    assert members[0].received == ["old FPR-alice1"]
    assert "bob1 or carol can supply it" in messages[-1] or "alice1 or bob1 or carol can supply it" in messages[-1]
    unsealed_by(monkeypatch, members, Keyring("carol"))
    assert not members[0].sealed


def test_enough_new_shares_unseal_a_node_that_has_received_an_old_share(monkeypatch: pytest.MonkeyPatch) -> None:
    members = [Member("n3", NEW)]
    unsealed_by(monkeypatch, members, Keyring("alice1"))
    unsealed_by(monkeypatch, members, Keyring("alice2", "bob2"))
    assert not members[0].sealed


def test_an_operator_whose_shares_cannot_be_decrypted_gets_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(PgpError, match="Insert the smart card"):
        unsealed_by(monkeypatch, [Member("n1", NEW)], Keyring("alice2", without_card=("alice2",)))
