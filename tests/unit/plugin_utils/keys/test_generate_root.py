"""Generating a root token from shares: submitting them, recording progress on the nodes, and revoking leftover tokens."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError, NodeError, RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.keys import root_token_findings
from ansible_collections.egi.secrets.plugins.module_utils.node import root_record
from ansible_collections.egi.secrets.plugins.module_utils.node.root_attempt import (
    Attempt,
    AttemptRequest,
    Share,
    SocketApi,
    restart_reason,
    shares_to_submit,
    submit_shares,
)
from ansible_collections.egi.secrets.plugins.module_utils.node.root_record import Record
from ansible_collections.egi.secrets.plugins.module_utils.products import AUDIT_LOG
from ansible_collections.egi.secrets.plugins.plugin_utils.api import nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_grant, root_shares
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.root_grant import (
    TokenResult,
    _revoke_leftovers,
    discard,
    grant,
    is_leftover,
    remaining_record,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.root_shares import next_record

OURS, THEIRS = "A" * 40, "B" * 40
RECORD = Record("alice", OURS, "b" * 64, since=100.0, written=100.0)
ALICE, BOB, CAROL = Share(1, True, "share-1"), Share(2, False, "share-2"), Share(3, False, "share-3")
REQUEST = AttemptRequest("alice", OURS, "key")


@dataclass
class Server(SocketApi):
    """A model of the server's attempts. `others`: what somebody else does just before each of our requests."""

    threshold: int = 2
    nonce: str = ""
    fingerprint: str = ""
    has: list[str] = field(default_factory=list)
    count: int = 0
    others: list[str] = field(default_factory=list)
    requests: list[str] = field(default_factory=list)

    def _answer(self, message: str = "") -> Attempt:
        return Attempt(bool(self.nonce), self.nonce, self.fingerprint, len(self.has), self.threshold, message)

    def _before(self, request: str) -> None:
        self.requests.append(request)
        action = self.others.pop(0) if self.others else ""
        if action == "replace":
            self.begin(THEIRS)
        elif action == "share" and self.nonce:
            self.take("wrong")

    def begin(self, fingerprint: str) -> None:
        self.count += 1
        self.nonce, self.fingerprint, self.has = f"nonce-{self.count}", fingerprint, []

    def take(self, key: str) -> bool:
        self.has.append(key)
        if len(self.has) < self.threshold:
            return True
        right = all(each.startswith("share-") for each in self.has)
        self.has = [] if not right else self.has
        return right

    def status(self) -> Attempt:
        self._before("status")
        return self._answer()

    def start(self, pgp_key: str) -> Attempt:
        self._before("start")
        if self.nonce:
            raise RefusedError("", 400, ["root generation already in progress"], "")
        self.begin(OURS)
        return self._answer()

    def cancel(self) -> None:
        self._before("cancel")
        self.nonce, self.has = "", []

    def submit(self, nonce: str, key: str) -> Attempt:
        self._before(f"submit {key}")
        if nonce != self.nonce:
            raise RefusedError("", 400, ["incorrect nonce supplied"], "")
        if not self.take(key):
            raise RefusedError("", 400, ["root generation aborted: invalid key"], "")
        return self._answer("ciphertext" if len(self.has) >= self.threshold else "")


def test_operators_submit_shares_in_turn() -> None:
    server = Server()
    first = submit_shares(server, replace(REQUEST, shares=(BOB,)))
    assert (first.given, first.attempt.message) == ((2,), "")
    second = submit_shares(server, replace(REQUEST, nonce=first.attempt.nonce, given=first.given, shares=(ALICE,)))
    assert (second.given, second.attempt.message, second.messages) == ((2, 1), "ciphertext", [])


def test_an_unknown_attempt_is_cancelled_before_a_share_is_sent() -> None:
    server = Server()
    server.begin(THEIRS)
    outcome = submit_shares(server, replace(REQUEST, shares=(BOB,)))
    assert server.requests == ["status", "cancel", "start", "submit share-2"]
    assert "UNKNOWN" in outcome.messages[0]
    assert f"search for sys/generate-root/attempt in {AUDIT_LOG}" in outcome.messages[0]
    assert server.fingerprint == OURS


def test_shares_are_resubmitted_after_a_wrong_share_resets_the_attempt() -> None:
    server = Server(others=["", "", "", "share"])
    result = submit_shares(server, replace(REQUEST, shares=(ALICE, BOB)))
    assert (result.given, result.attempt.message) == ((2, 1), "ciphertext")
    assert "has 1 share, but playbooks submitted 2" in result.messages[0]


@given(st.lists(st.sampled_from(["", "replace", "share"]), max_size=40), st.booleans())
def test_attempts_of_others_never_receive_a_share(actions: list[str], complete: bool) -> None:
    server = Server(others=list(actions))
    shares = (ALICE, BOB) if complete else (BOB,)
    try:
        outcome = submit_shares(server, replace(REQUEST, shares=shares))
    except NodeError as error:
        assert "Somebody replaced or disturbed" in str(error) or "does not accept the shares" in str(error)
    else:
        assert outcome.attempt.fingerprint == OURS
        assert bool(outcome.attempt.message) == complete
    if server.fingerprint == THEIRS:
        assert not [key for key in server.has if key.startswith("share-")]


def test_the_number_of_new_attempts_is_limited() -> None:
    server = Server(others=["replace"] * 100)
    with pytest.raises(NodeError, match="attempt 5 times") as error:
        submit_shares(server, replace(REQUEST, shares=(ALICE, BOB)))
    assert f"search for sys/generate-root/attempt in {AUDIT_LOG}" in str(error.value)
    assert not [request for request in server.requests if request.startswith("submit")] or server.fingerprint == THEIRS


def test_the_token_recipients_share_is_submitted_last() -> None:
    assert shares_to_submit(2, [], [BOB, CAROL]) == [BOB]
    assert shares_to_submit(1, [], [BOB, CAROL]) == []
    assert shares_to_submit(2, [ALICE], []) == []
    assert shares_to_submit(1, [ALICE], []) == [ALICE]
    assert shares_to_submit(2, [ALICE], [BOB, CAROL]) == [BOB, ALICE]
    assert shares_to_submit(3, [ALICE], [BOB]) == [BOB]


@given(st.integers(1, 6), st.lists(st.booleans(), max_size=6))
def test_the_token_recipients_share_is_submitted_last_for_any_set_of_shares(left: int, own: list[bool]) -> None:
    shares = [Share(index, mine, f"share-{index}") for index, mine in enumerate(own, start=1)]
    now = shares_to_submit(left, [share for share in shares if share.own], [share for share in shares if not share.own])
    assert len(now) <= left
    assert len(set(now)) == len(now)
    if len(now) == left:
        assert now[-1].own
    else:
        assert not any(share.own for share in now)


@pytest.mark.parametrize(
    ("seen", "nonce", "given_shares", "expected"),
    [
        (Attempt(False, "", "", 0, 2), "", [], ""),
        (Attempt(True, "n", OURS, 1, 2), "n", [2], None),
        (Attempt(False, "", "", 0, 2), "n", [2], "was lost"),
        (Attempt(True, "m", OURS, 0, 2), "n", [], "UNKNOWN"),
        (Attempt(True, "m", "", 0, 2), "", [], "no PGP key"),
        (Attempt(True, "n", THEIRS, 0, 2), "n", [], "not for that of alice"),
        (Attempt(True, "n", OURS, 0, 2), "n", [2], "has 0 shares, but playbooks submitted 1"),
    ],
)
def test_restart_reason_explains_why_an_attempt_cannot_continue(
    seen: Attempt, nonce: str, given_shares: list[int], expected: str | None
) -> None:
    message = restart_reason(seen, REQUEST, nonce, given_shares)
    assert message == expected if not expected else expected in (message or "")


def test_an_earlier_attempt_by_a_playbook_is_not_reported_as_unknown() -> None:
    reason = restart_reason(Attempt(True, "m", OURS, 1, 2), replace(REQUEST, earlier=("l", "m")), "n", [2])
    assert reason is not None
    assert "still had an earlier attempt" in reason


def test_previous_attempts_are_recorded() -> None:
    response = {"nonce": "o", "given": [], "message": "", "now": 120.0}
    begun = root_shares.updated_record(RECORD, response)
    assert (begun.nonce, begun.earlier) == ("o", ())
    assert root_shares.updated_record(begun, response).earlier == ()
    assert root_shares.updated_record(begun, {**response, "nonce": "p"}).earlier == ("o",)


def test_a_record_of_an_earlier_release_is_read() -> None:
    content = json.loads(RECORD.render())
    for name in ("earlier", "digest", "unswept"):
        del content[name]
    assert root_record.parse(json.dumps(content)) == RECORD


def test_repr_never_shows_a_share() -> None:
    assert "share-1" not in repr(ALICE)
    assert "share-1" not in repr(replace(REQUEST, shares=(ALICE,)))


def test_newest_record_wins() -> None:
    record = replace(RECORD, nonce="n", given=(2, 3))
    assert root_record.parse(record.render()) == record
    later = replace(record, written=200.0, given=(2, 3, 1))
    assert root_record.newest([later.render(), record.render(), "", "{}", "no json", "[]"]) == later
    assert root_record.newest([]) is None


@pytest.mark.parametrize("field_name", ["given", "since", "operator"])
def test_a_damaged_record_is_ignored(field_name: str) -> None:
    content = json.loads(RECORD.render())
    assert root_record.parse(json.dumps({key: value for key, value in content.items() if key != field_name})) is None


def test_root_tokens_of_killed_runs_are_recognised() -> None:
    token_info = {"policies": ["root"], "path": "auth/token/root", "creation_time": 150, "meta": None}
    assert is_leftover(token_info, RECORD)
    assert not is_leftover({**token_info, "creation_time": 50}, RECORD)
    assert not is_leftover({**token_info, "path": "auth/token/create"}, RECORD)
    assert is_leftover({**token_info, "path": "auth/token/create-orphan", "meta": {"made_by": "generate-root"}}, RECORD)


NEW_FOR_ALICE = replace(RECORD, since=400.0, written=400.0)
NEW_FOR_BOB = replace(NEW_FOR_ALICE, operator="bob", fingerprint=THEIRS)


def test_only_the_same_recipient_continues_an_attempt() -> None:
    begun = replace(RECORD, nonce="n", given=(2,), earlier=("m",))
    assert next_record(begun, NEW_FOR_ALICE) == begun
    with pytest.raises(CeremonyError, match="An attempt for alice is in progress"):
        next_record(begun, NEW_FOR_BOB)
    with pytest.raises(CeremonyError, match="alice has a root token until"):
        next_record(replace(RECORD, accessor="a", expires=500.0), NEW_FOR_BOB)


def test_after_a_rekey_the_previous_attempt_is_still_recorded() -> None:
    begun = replace(RECORD, nonce="n", given=(2,), earlier=("m",))
    on = next_record(begun, replace(NEW_FOR_ALICE, bundle_id="c" * 64))
    assert (on.nonce, on.given, on.earlier, on.since) == ("", (), ("m", "n"), begun.since)


def test_an_unused_root_token_does_not_block_generating_one_for_another_operator() -> None:
    record = replace(RECORD, nonce="n", given=(2, 1), message="x")
    on = next_record(record, NEW_FOR_BOB)
    assert (on.operator, on.message, on.nonce, on.since) == ("bob", "", "", record.since)
    assert is_leftover({"path": "auth/token/root", "creation_time": record.since + 50}, on)
    assert next_record(record, NEW_FOR_ALICE) == record


def test_a_cancelled_attempt_stays_recorded_for_the_next_run() -> None:
    begun = replace(RECORD, nonce="n", given=(2,), earlier=("m",))
    left = remaining_record(begun, 300.0)
    assert left == replace(begun, nonce="", given=(), earlier=("m", "n"), written=300.0)
    assert remaining_record(left, 310.0) == left
    on = next_record(left, NEW_FOR_BOB)
    assert (on.operator, on.since, on.earlier) == ("bob", begun.since, ("m", "n"))


def test_a_failed_search_for_tokens_stays_recorded_for_the_next_run() -> None:
    granted = replace(RECORD, accessor="a", expires=300.0, digest="d", unswept=True)
    on = next_record(granted, NEW_FOR_BOB)
    assert (on.since, on.unswept) == (RECORD.since, True)
    left = remaining_record(granted, 350.0)
    assert left == replace(RECORD, unswept=True, written=350.0)
    assert remaining_record(left, 360.0) == left
    assert next_record(left, NEW_FOR_BOB).since == RECORD.since


def test_after_a_complete_search_the_next_run_starts_with_a_new_record() -> None:
    assert next_record(replace(RECORD, accessor="a", expires=300.0), NEW_FOR_ALICE).since == 400.0


def test_a_discarded_token_stays_recorded_after_a_failed_search() -> None:
    assert remaining_record(replace(RECORD, nonce="n", given=(2, 1), message="x", unswept=True), 300.0) == replace(
        RECORD, earlier=("n",), unswept=True, written=300.0
    )


def test_nothing_stays_recorded_after_everything_was_revoked() -> None:
    assert remaining_record(None, 300.0) is None
    assert remaining_record(replace(RECORD, nonce="n", message="x"), 300.0) is None
    assert remaining_record(replace(RECORD, earlier=("m",), accessor="a", expires=500.0), 300.0) is None


class Member:
    """A model of a cluster with one member and one token. It is active from the n-th request for its health."""

    def __init__(self, active_from: int = 1) -> None:
        self.node = SimpleNamespace(name="n1")
        self.ca_file, self.timeout = "", 0.0
        self.policies: list[str] | None = ["root"]
        self.asked = 0
        self._active_from = active_from

    def health(self) -> Any:
        self.asked += 1
        return SimpleNamespace(role="active" if self.asked >= self._active_from else "standby", second=400)

    def token_policies(self, _: Secret) -> list[str] | None:
        return self.policies

    def revoke_token(self, _: Secret) -> None:
        self.policies = None


def test_the_end_of_an_election_is_awaited(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(nodes, "_PAUSE", 0.0)
    members: Any = [Member(active_from=3)]
    assert discard(members, None, [], tmp_path / "root-token.asc") == TokenResult(None, False)


def test_the_file_of_another_token_does_not_revoke_the_valid_one(tmp_path: Path) -> None:
    file = tmp_path / "root-token.asc"
    file.write_text("an earlier token")
    record = replace(RECORD, accessor="a", expires=500.0, digest="0" * 64)
    members: Any = [Member()]
    with pytest.raises(CeremonyError, match=r"another token.*Ask alice.*or wait"):
        discard(members, record, [], file)


class Tokens:
    """A model of a server with tokens. One expires between the list of tokens and the request for its properties."""

    def __init__(self, ended: RefusedError) -> None:
        self.ended = ended
        self.revoked: list[str] = []

    def names(self, _: str) -> list[str]:
        return ["gone", "left", "users"]

    def each(self, names: list[str], call: Callable[[str], object]) -> list[object]:
        return [call(name) for name in names]

    def write(self, path: str, body: dict[str, str]) -> dict[str, object]:
        if path.endswith("revoke-accessor"):
            self.revoked.append(body["accessor"])
            return {}
        if body["accessor"] == "gone":
            raise self.ended
        policies = ["root"] if body["accessor"] == "left" else ["default"]
        return {
            "data": {"accessor": body["accessor"], "policies": policies, "path": "auth/token/root", "creation_time": 150}
        }


@pytest.mark.parametrize(("status", "reason"), [(400, "invalid accessor"), (403, "bad token"), (404, "no such token")])
def test_a_token_that_expires_during_the_search_is_skipped(status: int, reason: str) -> None:
    server = Tokens(RefusedError("n1", status, [reason], "n1 refused."))
    messages, swept = _revoke_leftovers(server, RECORD, set())  # type: ignore[arg-type]
    assert (server.revoked, swept) == (["left"], True)
    assert "that a killed run created" in messages[0] and "is revoked" in messages[0]


def test_a_failed_token_search_is_reported_without_raising() -> None:
    server = Tokens(RefusedError("n1", 500, ["storage is gone"], "n1: storage is gone."))
    messages, swept = _revoke_leftovers(server, RECORD, set())  # type: ignore[arg-type]
    assert not swept
    assert "Not all tokens could be checked (n1: storage is gone)" in messages[0]


class ServerWithoutTokenList:
    """A model of a server that cannot list its tokens."""

    def __init__(self, *_: object) -> None: ...

    def __enter__(self) -> ServerWithoutTokenList:
        return self

    def __exit__(self, *_: object) -> None: ...

    def act_with(self, _: Secret) -> None: ...

    def read(self, _: str) -> dict[str, str]:
        return {"accessor": "own"}

    def write(self, _: str, __: object) -> dict[str, dict[str, str]]:
        return {"auth": {"client_token": "s.made", "accessor": "made"}}

    def names(self, _: str) -> list[str]:
        raise RefusedError("n1", 503, ["sealed"], "n1: it is sealed.")


@pytest.fixture
def made(monkeypatch: pytest.MonkeyPatch) -> Record:
    """The record of a completed root token generation. GnuPG is mocked, and the mock server cannot list its tokens."""
    monkeypatch.setattr(root_grant, "Server", ServerWithoutTokenList)
    monkeypatch.setattr(root_grant, "_decrypt", lambda *_: Secret("s.shares"))
    monkeypatch.setattr(root_grant, "encrypt", lambda *_: "ciphertext")
    return replace(RECORD, nonce="n", given=(2, 1), message="bWVzc2FnZQ==")


def test_handover_records_a_failed_search_for_leftover_root_tokens(made: Record, tmp_path: Path) -> None:
    members: Any = [Member()]
    key: Any = None
    done = grant(members, made, key, [], path=tmp_path / "root-token.asc", ttl=600).record
    assert done is not None
    assert (done.accessor, done.since, done.unswept) == ("made", made.since, True)


@pytest.mark.parametrize("unswept", [True, False])
def test_a_failed_search_stays_recorded_if_no_token_was_handed_over(made: Record, tmp_path: Path, unswept: bool) -> None:
    members: Any = [Member()]
    members[0].policies = None  # the token of the shares was revoked
    key: Any = None
    left = grant(members, replace(made, unswept=unswept), key, [], path=tmp_path / "root-token.asc", ttl=600).record
    assert (left is not None and (left.since, left.message) == (made.since, "")) is unswept


def test_discard_records_a_failed_search_for_leftover_root_tokens(made: Record, tmp_path: Path) -> None:
    members: Any = [Member()]
    left = discard(members, made, [], tmp_path / "root-token.asc").record
    assert left is not None
    assert (left.since, left.unswept) == (made.since, True)


@pytest.mark.parametrize(
    ("record", "attempts", "expected"),
    [
        (None, [], []),
        (None, [{"started": True, "nonce": "m"}], ["An unknown attempt"]),
        (replace(RECORD, nonce="n"), [{"started": True, "nonce": "n"}], ["An attempt to make a root token for alice"]),
        (
            replace(RECORD, nonce="n"),
            [{"started": True, "nonce": "m"}],
            ["for alice is in progress", "An unknown attempt"],
        ),
        (replace(RECORD, nonce="n", earlier=("m",)), [{"started": True, "nonce": "m"}], ["for alice is in progress"]),
        (replace(RECORD, message="x"), [], ["never expires"]),
        (replace(RECORD, accessor="a", expires=500.0), [], ["alice has a root token until"]),
        (replace(RECORD, accessor="a", expires=300.0), [], []),
    ],
)
def test_show_status_reports_attempts_and_tokens(
    record: Record | None, attempts: list[dict[str, object]], expected: list[str]
) -> None:
    findings = root_token_findings([record.render()] if record else [], attempts, 400.0)
    assert len(findings) == len(expected)
    assert all(words in each.what for words, each in zip(expected, findings, strict=True))
    assert all((finding.alert == "SecretsRootTokenUsed") == ("has a root token" in finding.what) for finding in findings)
