"""Rekeying against a mock server, with operators taking turns and runs interrupted at any point.

No sequence of events may lose the valid keys, and a later run must always finish the rekey.
"""

import base64
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError, RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.products import AUDIT_LOG, OPENBAO
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import SealStatus
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node, Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import (
    initialise,
    operator_shares,
    rekey,
    rekey_progress,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.pgp import PublicKey
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.rekey_plan import (
    DeclaredKeys,
    decide,
    unknown_attempt_message,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.rekey_server import Attempt, RekeyServer
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import (
    Holder,
    KeySet,
    Pending,
    Previous,
    RecordedAttempt,
    Share,
)
from testkit.unit.bundles import PEOPLE, first_bundle, share_message

NODES = ("n1", "n2", "n3")
STEPS: tuple[rekey.Step, ...] = ("begin", "give", "verify", "close")


class KilledError(Exception):
    """The controller was killed."""


@dataclass
class Rotation:
    """A rekey attempt in the memory of a node."""

    nonce: str
    threshold: int
    fingerprints: list[str]
    given: set[str] = field(default_factory=set)
    verifying: str = ""
    new_key: str = ""
    verified: list[str] = field(default_factory=list)

    def answer(self, required: int) -> dict[str, Any]:
        return {
            "started": True,
            "nonce": self.nonce,
            "t": self.threshold,
            "n": len(self.fingerprints),
            "pgp_fingerprints": [fingerprint.lower() for fingerprint in self.fingerprints],
            "progress": len(self.given),
            "required": required,
            "verification_required": True,
            "verification_nonce": self.verifying,
        }


@dataclass
class Model:
    """Three nodes, the valid keys, and controllers that can be killed.

    A node that steps down keeps its attempt, and continues it when it becomes active again, as OpenBao 2.7.2 does.
    """

    controllers: dict[str, Path]
    copies: dict[str, str] = field(default_factory=dict)
    retired: dict[str, dict[str, str]] = field(default_factory=lambda: {node: {} for node in NODES})
    leader: str = "n1"
    truth: str = "k0"
    numbers: tuple[int, int] = (2, 3)
    made: int = 0
    fuse: int = -1
    attempts: dict[str, Rotation] = field(default_factory=dict)

    def request(self, method: str, path: str, body: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Respond as the active node. The controller may be killed before a request, or before its response arrives."""
        if self.fuse == 0:
            raise KilledError
        response = self._answer(method, path.rpartition("/")[2], body or {})
        self.fuse -= 1
        if self.fuse == 0:
            raise KilledError
        return {"data": response}

    def _answer(self, method: str, what: str, body: Mapping[str, Any]) -> dict[str, Any]:
        rotation = self.attempts.get(self.leader)
        if what == "init" and method == "POST":
            assert rotation is None, "rotation already in progress"
            keys = [base64.b64decode(key).decode() for key in body["pgp_keys"]]
            rotation = self.attempts[self.leader] = Rotation(self.name("a"), body["secret_threshold"], keys)
            return rotation.answer(self.numbers[0])
        if what == "init" and method == "DELETE":
            # HashiCorp Vault needs the nonce from 1.20 on. OpenBao ignores it.
            assert rotation is None or body.get("nonce") == rotation.nonce, "invalid nonce"
            self.attempts.pop(self.leader, None)
            return {}
        if what == "init":
            return rotation.answer(self.numbers[0]) if rotation else {"started": False}
        assert rotation is not None
        if method == "DELETE":
            rotation.verified, rotation.verifying = [], self.name("v")
        if method in ("GET", "DELETE"):
            return {"progress": len(rotation.verified), "nonce": rotation.verifying}
        return self._update(rotation, body) if what == "update" else self._verify(rotation, body)

    def _update(self, rotation: Rotation, body: Mapping[str, Any]) -> dict[str, Any]:
        assert (body["nonce"], rotation.verifying) == (rotation.nonce, "")
        refuse_twice(body["key"], rotation.given)
        rotation.given.add(body["key"])
        if len(rotation.given) < self.numbers[0]:
            return rotation.answer(self.numbers[0])
        submitted, rotation.given = rotation.given, set()
        if {each.partition(":")[0] for each in submitted} != {self.truth}:
            raise RefusedError("n", 400, ["cipher: message authentication failed"], "no")
        rotation.new_key, rotation.verifying = self.name("k"), self.name("v")
        messages = [share_message(rotation.new_key, index) for index, _ in enumerate(rotation.fingerprints, start=1)]
        return {"complete": True, "keys_base64": messages}

    def _verify(self, rotation: Rotation, body: Mapping[str, Any]) -> dict[str, Any]:
        assert body["nonce"] == rotation.verifying
        rotation.verified.append(body["key"])  # a duplicate share counts too
        if len(rotation.verified) < rotation.threshold:
            return {"progress": len(rotation.verified), "nonce": rotation.verifying}
        submitted, rotation.verified = rotation.verified, []
        if {each.partition(":")[0] for each in submitted} != {rotation.new_key} or len(set(submitted)) < len(submitted):
            rotation.verifying = self.name("v")
            raise RefusedError("n", 400, ["rotation verification failed; incorrect key shares supplied"], "no")
        self.truth, self.numbers = rotation.new_key, (rotation.threshold, len(rotation.fingerprints))
        del self.attempts[self.leader]
        return {"complete": True}

    def name(self, kind: str) -> str:
        self.made += 1
        return f"{kind}{self.made}"

    def newest(self) -> Bundle:
        return bundles.reconcile({node: bundles.parse(text, node) for node, text in self.copies.items()})

    def run(
        self,
        controller: str,
        people: tuple[str, ...],
        threshold: int,
        *,
        fuse: int = -1,
        reached: int = -1,
        anew: bool = False,
        steps: tuple[rekey.Step, ...] = STEPS,
    ) -> list[str]:
        """Run the playbook, and return its messages.

        Args:
            controller: name of the controller.
            people: operators whose keyrings are available.
            threshold: threshold in the inventory.
            fuse: number of requests after which the controller is killed. Negative: it is not.
            reached: number of files on nodes that a step changes before the controller is killed. Negative: all.
            anew: whether new shares are made even if the present ones match the inventory.
            steps: the steps that are run.
        """
        path = self.controllers[controller]
        own = bundles.read(path)
        found = {node: bundles.parse(text, node) for node, text in self.copies.items()}
        newest = bundles.reconcile(found | ({"own": own.bundle} if own else {}), NODES)
        bundle, _, _ = rekey_progress.check(newest, self.apis())
        bundles.write(path, bundle.render())
        self.keep("", bundle.render(), -1)
        operators = [Operator(name, "", 1) for name in PEOPLE]
        request = rekey.Request(operators, threshold, 90, str(path), list(people), anew, safe_nodes=NODES)
        messages = []
        self.fuse = fuse
        for step in steps:
            with using(self):
                outcome = rekey.run(Login(), OPENBAO, self.apis(), request, step, check_mode=False)
            messages += outcome.messages
            self.keep(outcome.retired.render() if outcome.retired else "", path.read_text(), reached)
        return messages

    def keep(self, retired: str, text: str, reached: int) -> None:
        """Write files as rekey-step.yml does: the replaced keys on every node, then the bundle."""
        stale = [self.retired[node] for node in NODES if retired and self.retired[node].get(key_id(retired)) != retired]
        for place in stale[: reached if reached >= 0 else None]:
            place[key_id(retired)] = retired
        left = reached - len(stale) if reached >= 0 else len(NODES)
        behind = [node for node in NODES if self.copies[node] != text]
        self.copies |= dict.fromkeys(behind[: max(left, 0)], text)
        if left < len(behind):
            raise KilledError

    def apis(self) -> list[Any]:
        return [Api(self, Node(name, f"https://{name}:8200")) for name in NODES]


@dataclass
class Api:
    """An unsealed node that has caught up."""

    model: Model
    node: Node

    def seal_status(self) -> SealStatus:
        return SealStatus(True, False, *self.model.numbers, 0, "", "", "2.7.2")

    def raft_index(self) -> int:
        return self.model.made


class MockKeyrings:
    """Keyrings of some operators."""

    def __init__(self, people: list[str]) -> None:
        self.homes = {name.upper(): name for name in people}

    @classmethod
    def open(cls, homes: list[str]) -> MockKeyrings:
        return cls(homes)

    def decrypt(self, ciphertext: bytes, fingerprint: str, _what: str) -> Secret:
        assert fingerprint in self.homes
        return Secret(ciphertext[1:].decode())


def refuse_twice(share: str, given: set[str]) -> None:
    if share in given:
        raise RefusedError("n", 400, ["given key has already been provided during this rotation"], "twice")


@contextmanager
def using(model: Model) -> Iterator[None]:
    """Connect the project's code to the model."""

    @contextmanager
    def as_operator(_login: Login, api: Api) -> Iterator[Any]:
        class Server:
            def __init__(self) -> None:
                self.node = api.node

            def request(self, method: str, path: str, body: Mapping[str, Any] | None = None) -> dict[str, Any]:
                return model.request(method, path, body)

        yield Server()

    keys = {name: PublicKey(name.upper(), name, name.upper().encode(), None) for name in PEOPLE}
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(rekey, "active_node", lambda apis: (apis[NODES.index(model.leader)], None))
        patch.setattr(RekeyServer, "stored_numbers", lambda _: model.numbers)
        patch.setattr(session, "as_operator", as_operator)
        patch.setattr(initialise, "load_keys", lambda *_: keys)
        patch.setattr(rekey, "check_keys", lambda *_: (keys, [], []))
        patch.setattr(operator_shares, "Keyrings", MockKeyrings)
        yield


def key_id(text: str) -> str:
    return bundles.parse(text, "here").bundle_id


def key_of(keys: KeySet) -> str:
    return base64.b64decode(keys.shares[0].message)[1:].decode().partition(":")[0]


events = st.fixed_dictionaries(
    {
        "controller": st.sampled_from(["a", "b"]),
        "people": st.lists(st.sampled_from(PEOPLE), min_size=1, unique=True).map(tuple),
        "threshold": st.sampled_from([2, 3, 3, 3]),
        "fuse": st.one_of(st.just(-1), st.integers(1, 14)),  # a whole run makes a dozen requests
        "reached": st.sampled_from([-1, -1, -1, -1, 0, 1, 2, 3, 4, 5]),
        "then": st.sampled_from(["", "", "another node is active", "somebody else starts one", "the controller is lost"]),
    }
)


def model_in(place: Path) -> Model:
    controllers = {name: place / name / "unseal-bundle.json" for name in ("a", "b", "c")}
    return Model(controllers, dict.fromkeys(NODES, first_bundle().render()))


def assert_safe(model: Model) -> None:
    """Assert that the copies on the nodes are enough to unseal a node, even if every controller is lost."""
    assert model.truth in {key_of(keys) for keys in model.newest().candidates("n1")}


def assert_converges(model: Model, threshold: int = 3, *, in_turn: bool = False) -> None:
    """Assert that operators on another controller can finish the rekey, together or in turn."""
    messages: list[str] = []
    for people in [(person,) for person in PEOPLE] * 6 if in_turn else [PEOPLE] * 6:
        messages = model.run("c", people, threshold)
        if any("The keys match the inventory" in message for message in messages):
            break
    else:
        raise AssertionError(messages)
    final = model.newest()
    assert (key_of(final.keys), final.threshold, model.numbers) == (model.truth, threshold, (threshold, 3))
    assert (final.pending, final.previous) == (None, None)
    assert model.leader not in model.attempts
    assert set(model.copies.values()) == {final.render()}


@pytest.mark.parametrize(("threshold", "moves"), [(2, False), (3, True)])
def test_another_controller_continues_after_an_interruption_at_any_request(
    tmp_path: Path, threshold: int, moves: bool
) -> None:
    """The controller is killed before a response arrives. The threshold may be the same before and after."""
    cut = 0
    for fuse in range(1, 20):
        model = model_in(tmp_path / str(fuse))
        try:
            model.run("a", PEOPLE, threshold, fuse=fuse, anew=True)
        except KilledError:
            cut += 1
        model.fuse = -1
        assert_safe(model)
        if moves:
            model.leader = "n2"
        assert_converges(model, threshold)
    assert cut > 10


@pytest.mark.parametrize("then", ["the same controller", "another one", "another one, by the same numbers"])
@pytest.mark.parametrize("reached", range(6))
def test_retired_keys_reach_every_node_after_any_interruption(tmp_path: Path, reached: int, then: str) -> None:
    """The controller is killed when the new shares are valid, while the old and new bundles are written to the nodes."""
    model = model_in(tmp_path)
    old, threshold = first_bundle(), 2 if "numbers" in then else 3
    model.run("a", PEOPLE, threshold, anew=True, steps=STEPS[:3])
    with pytest.raises(KilledError):
        model.run("a", PEOPLE, threshold, reached=reached)
    for text, retired in zip(model.copies.values(), model.retired.values(), strict=True):
        assert old.bundle_id in retired or key_id(text) == old.bundle_id
    controller = "a" if then == "the same controller" else "b"
    model.run(controller, PEOPLE, threshold)
    assert [set(retired) for retired in model.retired.values()] == [{old.bundle_id}] * 3
    kept = [dict(retired) for retired in model.retired.values()]
    model.run(controller, ("alice",), threshold)
    assert [dict(retired) for retired in model.retired.values()] == kept


def test_retired_keys_missing_on_nodes_are_restored_from_a_controller(tmp_path: Path) -> None:
    model = model_in(tmp_path)
    model.run("a", PEOPLE, 3)
    kept = dict(model.retired["n1"])
    revoked = bundles.mark_revoked(model.newest(), "2026-11-24T00:00:00Z")
    model.copies, model.retired = dict.fromkeys(NODES, revoked.render()), {node: {} for node in NODES}
    model.run("b", ("alice",), 3)
    assert model.retired["n1"] == {}
    model.run("a", ("alice",), 3)
    assert list(model.retired["n1"]) == list(kept)
    assert '"revoked_at": "2026-11-24' in model.retired["n1"][OLD.bundle_id]

    (place,) = model.controllers["a"].parent.glob("*.retired-*")
    place.write_text("{")
    model.retired = {node: {} for node in NODES}
    messages = model.run("a", ("alice",), 3)
    assert any(f"{place} contains the shares for older snapshots" in message for message in messages)
    previous = Previous(2, OLD.shares, "2026-11-23T00:00:00Z", 10**6, ("n3",))
    model.copies = dict.fromkeys(NODES, replace(revoked, serial=revoked.serial + 1, previous=previous).render())
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(rekey_progress, "TIMEOUT", 0.0)
        model.run("a", ("alice",), 3)
    assert list(model.retired["n3"]) == [OLD.bundle_id]


@given(history=st.lists(events, max_size=8), in_turn=st.booleans())
def test_no_sequence_of_events_loses_the_keys_or_blocks_the_rekey(history: list[dict[str, Any]], in_turn: bool) -> None:
    with tempfile.TemporaryDirectory(dir="/dev/shm") as place:
        model = model_in(Path(place))
        for event in history:
            then = event["then"]
            with suppress(KilledError):
                model.run(
                    event["controller"], event["people"], event["threshold"], fuse=event["fuse"], reached=event["reached"]
                )
            model.fuse = -1
            assert_safe(model)
            if then == "another node is active":
                model.leader = NODES[(NODES.index(model.leader) + 1) % 3]
            elif then == "somebody else starts one" and model.leader not in model.attempts:
                model.attempts[model.leader] = Rotation(model.name("a"), 1, [])
            elif then == "the controller is lost":
                model.controllers[event["controller"]].unlink(missing_ok=True)
        assert_converges(model, in_turn=in_turn)


def model_in_doubt(place: Path, threshold: int, *, arrived: bool) -> Model:
    """Return a model in which it is unknown whether the last new share arrived, and another node has become active."""
    model = model_in(place)
    if threshold == 3:
        model.run("a", PEOPLE, 3)
    model.run("a", PEOPLE, threshold, anew=True, steps=STEPS[:3])
    pending = model.newest().pending
    assert pending
    assert pending.closing
    if arrived:
        (rotation,) = model.attempts.values()
        model.truth = rotation.new_key
    model.leader = "n2"
    return model


@pytest.mark.parametrize("wrong_share_after", [None, 0, 2])
@pytest.mark.parametrize("arrived", [False, True])
@pytest.mark.parametrize("threshold", [2, 3])
def test_operators_taking_turns_determine_whether_old_or_new_shares_are_valid(
    tmp_path: Path, threshold: int, arrived: bool, wrong_share_after: int | None
) -> None:
    """A wrong share causes at most one extra attempt with the old shares and one with the new shares."""
    model = model_in_doubt(tmp_path, threshold, arrived=arrived)
    old, messages, runs = model.newest().bundle_id, list[str](), 0
    model.run("a", (), threshold)
    while (pending := model.newest().pending) and pending.closing:
        assert runs < (2 if wrong_share_after is None else 4) * threshold, messages
        if runs == wrong_share_after and pending.proof:
            with suppress(RefusedError):
                model.request("POST", "sys/rotate/root/update", {"key": "wrong:1", "nonce": pending.proof.nonce})
        messages += model.run("abc"[runs % 3], (PEOPLE[runs % 3],), threshold)
        runs += 1
        assert_safe(model)
    assert (model.newest().bundle_id != old) == arrived
    assert not any("must run it again" in message for message in messages)
    assert any("refused the new shares" in message for message in messages) == (
        not arrived or wrong_share_after in range(threshold - 1)
    )
    assert_converges(model, threshold)


@pytest.mark.parametrize("arrived", [False, True])
def test_enough_shares_on_one_controller_identify_the_valid_keys_despite_a_wrong_share(
    tmp_path: Path, arrived: bool
) -> None:
    model = model_in_doubt(tmp_path, 2, arrived=arrived)
    model.run("a", (), 2)
    pending = model.newest().pending
    assert pending
    assert pending.proof
    model.request("POST", "sys/rotate/root/update", {"key": "wrong:1", "nonce": pending.proof.nonce})
    messages = model.run("b", ("alice", "bob"), 2)
    assert ("The new shares are not valid. This run now tries the old ones." in messages) != arrived
    assert any("contained a share that does not belong to this cluster" in message for message in messages) == arrived
    assert_converges(model, 2)


def test_the_rekey_fails_if_the_server_accepts_neither_old_nor_new_shares(tmp_path: Path) -> None:
    model = model_in_doubt(tmp_path, 2, arrived=False)
    model.truth = "k9"
    for person in (*PEOPLE, *PEOPLE):
        model.run("a", (person,), 2)
    before = model.newest()
    with pytest.raises(CeremonyError, match="accepts neither the old nor the new"):
        model.run("a", PEOPLE, 2)
    assert model.newest().keys == before.keys
    assert model.newest().pending


def closing_on_two_controllers(place: Path) -> Model:
    """A run on controller b has no last share, and is killed. A run on a submits it, and loses the response."""
    model = model_in(place)
    model.run("a", PEOPLE, 2, anew=True, steps=STEPS[:3])
    pending = model.newest().pending
    assert pending
    verified = PEOPLE[pending.verified[0] - 1]
    with suppress(KilledError):
        model.run("b", (verified,), 2, reached=0)
    for fuse in range(1, 12):
        if model.truth == "k0":
            with suppress(KilledError):
                model.run("a", PEOPLE, 2, fuse=fuse)
            model.fuse = -1
    assert model.truth != "k0"
    return model


def test_another_controller_may_have_submitted_the_last_share(tmp_path: Path) -> None:
    model = closing_on_two_controllers(tmp_path)
    assert_safe(model)
    with suppress(KilledError):
        model.run("b", ("alice",), 2)
    assert_safe(model)
    assert_converges(model, 2)


@pytest.mark.parametrize("arrived", [False, True])
@pytest.mark.parametrize("in_turn", [False, True])
def test_the_old_threshold_does_not_show_which_shares_are_valid(tmp_path: Path, arrived: bool, in_turn: bool) -> None:
    """The server updates its threshold last, and may be killed before. So only shares show which keys are valid."""
    model = model_in(tmp_path)
    model.run("a", PEOPLE, 3, steps=STEPS[:3])
    if arrived:
        (rotation,) = model.attempts.values()
        model.truth = rotation.new_key
    model.leader = "n2"
    for people in [(person,) for person in PEOPLE] * 3 if in_turn else [PEOPLE] * 2:
        with suppress(CeremonyError):
            model.run("b", people, 3)
        assert_safe(model)
    if not arrived:
        assert_converges(model)


def test_cancelling_a_rekey_with_an_unknown_outcome_keeps_the_valid_keys(tmp_path: Path) -> None:
    model = model_in(tmp_path)
    model.run("a", PEOPLE, 3, steps=STEPS[:3])
    abandoned = model.newest().pending
    model.leader = "n2"
    messages = model.run("b", PEOPLE, 2)
    assert "The old shares are valid. The keys match the inventory." in " ".join(messages)
    assert "-e vault_cluster_rekey_anew=true" in " ".join(messages)
    final = model.newest()
    assert (final.bundle_id, final.pending) == (OLD.bundle_id, None)
    assert not model.attempts.get("n2")
    assert abandoned
    (kept,) = model.controllers["b"].parent.glob("*.abandoned-*")
    assert bundles.parse(kept.read_text(), "here").keys == abandoned.keys
    model.run("a", ("alice",), 2)
    bundles.archive_abandoned(model.controllers["a"], replace(OLD, pending=abandoned), final)
    assert len(list(model.controllers["a"].parent.glob("*.abandoned-*"))) == 1


def test_keys_that_became_valid_are_not_stored_as_abandoned(tmp_path: Path) -> None:
    model = model_in(tmp_path)
    model.run("a", PEOPLE, 3)
    assert not list(tmp_path.rglob("*.abandoned-*"))


# --- single decisions ---------------------------------------------------------------------------------------------------

OLD = first_bundle()
HOLDERS = OLD.keys.holders
RECORDED = RecordedAttempt("a1", 2, HOLDERS)
ATTEMPT = Attempt("a1", 2, ("ALICE", "BOB", "CAROL"), 0, 2, True, "")
NEW_SHARES = tuple(Share(i, name, name.upper(), share_message("k1", i)) for i, name in enumerate(PEOPLE, start=1))
UNCHANGED = DeclaredKeys(2, HOLDERS)


def begun(**changes: Any) -> Bundle:
    return replace(OLD, serial=1, pending=replace(Pending(RECORDED, "2026-11-23T00:00:00Z"), **changes))


@pytest.mark.parametrize(
    ("bundle", "declared", "attempt", "action", "cancel"),
    [
        (OLD, UNCHANGED, None, "nothing", False),
        (OLD, UNCHANGED, ATTEMPT, "nothing", True),
        (OLD, replace(UNCHANGED, anew=True), None, "begin", False),
        (OLD, DeclaredKeys(3, HOLDERS), None, "begin", False),
        (OLD, DeclaredKeys(2, HOLDERS[:2]), None, "begin", False),
        (OLD, DeclaredKeys(2, (*HOLDERS[:2], Holder("carol", "NEW KEY"))), None, "begin", False),
        # Continuing a rekey that another operator started with `anew`.
        (begun(), UNCHANGED, ATTEMPT, "give", False),
        (begun(), UNCHANGED, None, "begin", False),
        (begun(), UNCHANGED, replace(ATTEMPT, nonce="a2"), "begin", True),
        (begun(), UNCHANGED, replace(ATTEMPT, fingerprints=("EVE", "BOB", "CAROL")), "begin", True),
        (begun(), UNCHANGED, replace(ATTEMPT, verified=False), "begin", True),
        (begun(), UNCHANGED, replace(ATTEMPT, verifying="v1"), "begin", True),
        (begun(), DeclaredKeys(3, HOLDERS), ATTEMPT, "begin", True),
        (begun(shares=NEW_SHARES), UNCHANGED, replace(ATTEMPT, verifying="v1"), "verify", False),
        (begun(shares=NEW_SHARES), UNCHANGED, None, "begin", False),
        (begun(shares=NEW_SHARES, closing=True), UNCHANGED, replace(ATTEMPT, verifying="v1"), "verify", False),
        (begun(shares=NEW_SHARES, closing=True), UNCHANGED, None, "begin proof", False),
        (begun(shares=NEW_SHARES, closing=True, proof=RecordedAttempt("a9", 2, HOLDERS), proving="new"), UNCHANGED,
         replace(ATTEMPT, nonce="a9"), "prove", False),
    ],
)  # fmt: skip
def test_the_next_rekey_step_depends_on_bundle_attempt_and_inventory(
    bundle: Bundle, declared: DeclaredKeys, attempt: Attempt | None, action: str, cancel: bool
) -> None:
    decision = decide(bundle, declared, attempt, (2, 3))
    assert (decision.action, decision.cancel) == (action, cancel)


def test_the_message_about_an_unknown_attempt_refers_to_the_audit_log() -> None:
    assert f"find out in {AUDIT_LOG} who started it" in unknown_attempt_message(ATTEMPT)


def test_only_a_new_threshold_shows_which_keys_are_valid() -> None:
    closing = replace(
        OLD, serial=3, pending=Pending(RecordedAttempt("a1", 3, HOLDERS), "2026-11-23T00:00:00Z", NEW_SHARES, closing=True)
    )
    assert decide(closing, DeclaredKeys(3, HOLDERS), None, (3, 3)).action == "switch"
    assert decide(closing, DeclaredKeys(3, HOLDERS), None, (2, 3)).action == "begin proof"


def test_the_bundle_records_every_stage_of_a_rekey() -> None:
    proof = RecordedAttempt("a9", 2, HOLDERS)
    previous = Previous(2, OLD.shares, "2026-11-23T00:00:00Z", 40, ("n3",))
    for bundle in (
        begun(),
        begun(shares=NEW_SHARES),
        begun(shares=NEW_SHARES, closing=True),
        begun(shares=NEW_SHARES, closing=True, proof=proof, proving="old"),
        replace(OLD, serial=4, previous=previous),
    ):
        assert bundles.parse(bundle.render(), "here") == bundle
        assert "messages" not in bundle.summary()


@pytest.mark.parametrize(("applied", "left"), [({}, ("n2", "n3")), ({"n2": 39}, ("n2", "n3")), ({"n2": 40}, ("n3",))])
def test_old_keys_are_kept_until_a_node_has_applied_the_change(applied: dict[str, int], left: tuple[str, ...]) -> None:
    bundle = replace(OLD, serial=4, previous=Previous(2, NEW_SHARES, "2026-11-23T00:00:00Z", 40, ("n2", "n3")))
    seen = rekey_progress.without_updated(bundle, applied, ["n1", "n2", "n3"])
    assert seen.previous is not None
    assert seen.previous.unproven == left
    assert seen.candidates("n3") == [KeySet(2, NEW_SHARES), OLD.keys]
    assert seen.candidates("n1") == [OLD.keys]
    assert rekey_progress.without_updated(bundle, {"n2": 41}, ["n1", "n2"]).previous is None


@dataclass
class Follower:
    """A mock node that reports these Raft indexes in order, and then repeats the last. SEALED stands for a sealed node."""

    node: Node
    indexes: list[int]

    def seal_status(self) -> SealStatus:
        return SealStatus(True, self.indexes[0] == rekey_progress.SEALED, 2, 3, 0, "", "", "2.7.2")

    def raft_index(self) -> int:
        return self.indexes.pop(0) if len(self.indexes) > 1 else self.indexes[0]


@pytest.mark.parametrize(
    ("indexes", "settled", "waited"),
    [
        ([39, 39, 40], True, 0.4),
        ([40], True, 0.0),
        ([39], False, rekey_progress.TIMEOUT),
        ([rekey_progress.SEALED], False, 0.0),
    ],
)
def test_the_progress_check_waits_for_an_unsealed_node_to_catch_up(indexes: list[int], settled: bool, waited: float) -> None:
    bundle = replace(OLD, serial=4, previous=Previous(2, NEW_SHARES, "2026-11-23T00:00:00Z", 40, ("n2", "n3")))
    apis: Any = [
        Follower(Node("n3", "https://n3:8200"), indexes),
        Follower(Node("n2", "https://n2:8200"), [rekey_progress.SEALED]),
    ]
    slept: list[float] = []
    now, _, _ = rekey_progress.check(bundle, apis, clock=lambda: sum(slept), sleep=slept.append)
    assert now.previous
    assert now.previous.unproven == (("n2",) if settled else ("n2", "n3"))
    assert sum(slept) == pytest.approx(waited, abs=0.3)


def test_a_rekey_is_refused_while_a_node_may_need_older_keys() -> None:
    bundle = replace(OLD, serial=4, previous=Previous(2, NEW_SHARES, "2026-11-23T00:00:00Z", 40, ("n3",)))
    request = rekey.Request([], 3, 90, "", [], anew=False)
    with pytest.MonkeyPatch.context() as patch, pytest.raises(CeremonyError, match="n3 may still need"):
        patch.setattr(rekey, "check_keys", lambda *_: ({}, [], []))
        rekey._check_start(request, bundle)
