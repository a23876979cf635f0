"""Submitting shares, against a model of the server's sys/unseal."""

import base64
from dataclasses import dataclass, field, replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.errors import PgpError, RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Health, SealStatus
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import NodeState
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node, Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import unseal
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle, RootToken
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.operator_shares import OperatorShares
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.pgp import Keyrings
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import KeySet, Previous, Share
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.unseal_attempt import SubmitResult, submit
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.unseal_result import NodeResult, UnsealResult
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.unseal_waits import Timeouts
from tests.messages import Mentions


@dataclass
class Server:
    """A model of sys/unseal in OpenBao 2.7.2: it ignores duplicates, and removes all shares if a complete set is wrong."""

    key: set[str]
    threshold: int
    received: list[str] = field(default_factory=list)
    sealed: bool = True
    requests: list[str] = field(default_factory=list)

    def status(self) -> SealStatus:
        return SealStatus(True, self.sealed, self.threshold, len(self.key), len(self.received), "", "", "2.7.2")

    def submit_share(self, share: Secret, timeout: float) -> SealStatus:
        assert timeout > 0
        self.requests.append(share.reveal())
        if not self.sealed:
            return self.status()
        if share.reveal() not in self.received:
            self.received.append(share.reveal())
        if len(self.received) >= self.threshold:
            complete, self.received = set(self.received), []
            if not complete <= self.key:
                reasons = ["unable to retrieve stored keys: invalid key: cipher: message authentication failed"]
                raise RefusedError("n1", 400, reasons, "n1 did not accept a share.")
            self.sealed = False
        return self.status()

    def reset_unseal(self) -> SealStatus:
        self.requests.append("reset")
        self.received = []
        return self.status()


def run(server: Server, *ours: str) -> SubmitResult:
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
    server = Server(KEY, threshold, received=there[: threshold - 1])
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
    server = Server(KEY, threshold, received=there)
    result = run(server, "p", "q", "r")
    assert result.wrong
    assert (server.sealed, server.received) == (True, [])


def test_shares_that_are_not_needed_are_not_sent() -> None:
    server = Server(KEY, 2)
    run(server, "a", "b", "c")
    assert server.requests == ["a", "b"]


def test_a_repeated_share_changes_nothing() -> None:
    server = Server(KEY, 2, received=["a"])
    before = NodeState("n1", "sealed", server.status())
    run(server, "a")
    assert not NodeResult(before, NodeState("n1", "sealed", server.status()), 2).changed


def test_a_refusal_for_another_reason_is_an_error() -> None:
    class Broken(Server):
        def submit_share(self, share: Secret, timeout: float) -> SealStatus:
            raise RefusedError("n1", 503, ["storage is gone"], "n1 did not accept a share: storage is gone.")

    with pytest.raises(RefusedError, match="storage is gone"):
        run(Broken(KEY, 2), "a")


def test_secret_is_hidden_when_printed() -> None:
    assert "hush" not in f"{Secret('hush')} {Secret('hush')!r} {[Secret('hush')]}"


class Keyring:
    """Keyrings with the keys of some operators. `without_card`: their smart cards are not inserted."""

    def __init__(self, *operators: str, without_card: tuple[str, ...] = ()) -> None:
        self.homes = {f"FPR-{name}": "" for name in operators}
        self.without_card = without_card
        self.decrypted: list[str] = []

    def decrypt(self, message: bytes, fingerprint: str, what: str) -> Secret:
        if fingerprint.removeprefix("FPR-") in self.without_card:
            raise PgpError(f"gpg could not decrypt {what}. Insert the smart card.")
        self.decrypted.append(fingerprint)
        return Secret(f"{message.decode()}{fingerprint}")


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


class Member(Server):
    """A model of a sealed member, which never becomes active."""

    def __init__(self, name: str, keys: KeySet) -> None:
        shares = {base64.b64decode(share.message).decode() + share.fingerprint for share in keys.shares}
        super().__init__(shares, keys.threshold)
        self.node = Node(name, f"https://{name}:8200")
        self.nonces = iter(range(1000))
        self.nonce = ""

    def status(self) -> SealStatus:
        return replace(super().status(), nonce=self.nonce if self.received else "")

    def submit_share(self, share: Secret, timeout: float) -> SealStatus:
        if not self.received:
            self.nonce = f"{next(self.nonces):x}"
        return super().submit_share(share, timeout)

    def is_joining(self) -> bool:
        return False

    def health(self) -> Health:
        return Health("sealed" if self.sealed else "standby", 0, "")

    def seal_status(self) -> SealStatus:
        return self.status()


def set_of(mark: str, *operators: str) -> KeySet:
    message = base64.b64encode(mark.encode()).decode()
    return KeySet(2, tuple(Share(i, name, f"FPR-{name}", message) for i, name in enumerate(operators, start=1)))


OLD, NEW = set_of("old ", "alice1", "bob1", "carol"), set_of("new ", "alice2", "bob2", "carol")


def unsealed_by(monkeypatch: pytest.MonkeyPatch, members: list[Member], keyring: Keyring) -> UnsealResult:
    """Unseal the members with a rekeyed bundle, in which node n3 is marked as possibly needing the old shares."""
    previous = Previous(OLD.threshold, OLD.shares, "2026-11-22T23:00:00Z", 7, ("n3",))
    root = RootToken("alice", "FPR-alice", "gQ==", None)
    bundle = Bundle("test", "2026-11-22T23:00:00Z", 2, NEW.shares, root, serial=1, previous=previous)
    monkeypatch.setattr(Keyrings, "open", lambda _: keyring)
    apis: list[Any] = list(members)
    return unseal.run(apis, bundle, [""], timeouts=Timeouts(0, 0, 0), check_mode=False)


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
