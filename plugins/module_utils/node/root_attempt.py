"""Generate a root token from key shares, on the active node. Submits shares only to an attempt that a playbook started.

Anybody who reaches a standby can start, cancel or disturb such an attempt (docs/security.md, Endpoints). So each run
compares the current attempt with the recorded one, and sends its nonce with each share. The server refuses any other nonce.

Measured with OpenBao 2.7.2: if a complete set of shares is wrong, the server removes the shares and keeps the attempt. The
attempt ends when it is complete, or when another node becomes active.

This module runs on nodes, so it imports only the standard library.
"""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from http.client import HTTPResponse
from pathlib import Path
from typing import Any, TypeVar

from ..common import http_client
from ..common.api_client import ApiClient, Json
from ..common.polling import retry
from ..errors import WRONG_BUNDLE, NodeError, RefusedError, UnreachableError
from ..products import AUDIT_LOG
from ..raft import TAKEOVER

MAX_ATTEMPTS = 5  # how often one run starts a new attempt if somebody else keeps replacing it
_NO_LEADER_STATUS = 500  # status of a standby that knows no active node
_RESUBMIT_ADVICE = "Operators who had submitted a share must run this again; their shares are still valid."

AnyShare = TypeVar("AnyShare")


@dataclass(frozen=True)
class Attempt:
    """The server's current attempt. `message` is the token, PGP ciphertext in base64, once the attempt is complete."""

    started: bool
    nonce: str
    fingerprint: str
    progress: int
    required: int
    message: str = ""

    @classmethod
    def parse(cls, response: Mapping[str, Any]) -> Attempt:
        """Return the attempt in a response from sys/generate-root."""
        return cls(
            started=bool(response.get("started")),
            nonce=str(response.get("nonce") or ""),
            fingerprint=str(response.get("pgp_fingerprint") or "").upper(),
            progress=int(response.get("progress") or 0),
            required=int(response.get("required") or 0),
            message=str(response.get("encoded_token") or "") if response.get("complete") else "",
        )


@dataclass(frozen=True)
class Share:
    """A share in clear text: its index, whether it belongs to the recipient of the token, and the key."""

    index: int
    own: bool
    key: str = field(repr=False)


@dataclass(frozen=True)
class AttemptRequest:
    """The token to generate, the recorded attempt, and the shares to submit.

    Attributes:
        operator: name of the recipient, for messages.
        fingerprint: fingerprint of their PGP key.
        pgp_key: the key, OpenPGP packets in base64.
        nonce: nonce of the recorded attempt. Empty: none.
        given: indexes of the shares that were submitted to it.
        shares: shares to submit. Without any, the attempt is only started.
        earlier: nonces of the attempts that playbooks started before the recorded one.
    """

    operator: str
    fingerprint: str
    pgp_key: str
    nonce: str = ""
    given: tuple[int, ...] = ()
    shares: tuple[Share, ...] = ()
    earlier: tuple[str, ...] = ()


@dataclass
class AttemptResult:
    """The result of `submit_shares`.

    Attributes:
        attempt: the current attempt.
        given: indexes of its shares.
        changed: whether this run changed it.
        messages: what was wrong with previous attempts.
    """

    attempt: Attempt
    given: tuple[int, ...]
    changed: bool = False
    messages: list[str] = field(default_factory=list)


def restart_reason(attempt: Attempt, request: AttemptRequest, nonce: str, given: Sequence[int]) -> str | None:
    """Return why a new attempt must be started: "" if none was started yet, or None if the recorded one can continue."""
    if not attempt.started:
        if not nonce:
            return ""
        return (
            "The attempt in progress was lost: another node became active, or somebody cancelled it. A new one was started. "
            f"{_RESUBMIT_ADVICE}"
        )
    if attempt.nonce != nonce:
        return _unexpected_attempt_message(attempt, request.earlier)
    if attempt.fingerprint != request.fingerprint.upper():
        return (
            f"The attempt in progress was for the PGP key {attempt.fingerprint or '(none)'}, not for that of "
            f"{request.operator}. It was cancelled, no share was sent to it, and a new one was started."
        )
    if attempt.progress != len(given):
        return (
            f"The attempt in progress has {attempt.progress} share{'' if attempt.progress == 1 else 's'}, but playbooks "
            f"submitted {len(given)}: somebody else sent a share, or a run was killed. It was cancelled, and a new one was "
            f"started. {_RESUBMIT_ADVICE}"
        )
    return None


def _unexpected_attempt_message(attempt: Attempt, earlier: Sequence[str]) -> str:
    if attempt.nonce in earlier:
        return (
            "The active node still had an earlier attempt, from the last time that it was active. It was cancelled, no "
            f"share was sent to it, and a new one was started. {_RESUBMIT_ADVICE}"
        )
    key = f"PGP key {attempt.fingerprint}" if attempt.fingerprint else "no PGP key"
    return (
        f"An UNKNOWN attempt was in progress (nonce {attempt.nonce}, for {key}). It was cancelled, no share was sent to it, "
        "and a new one was started. An interrupted run, or another operator who starts at the same time, can cause this: "
        "run one after the other. Otherwise somebody else started it, which is harmless without a threshold of shares. To "
        f"find the address, search for sys/generate-root/attempt in {AUDIT_LOG}."
    )


def shares_to_submit(missing: int, own: Sequence[AnyShare], others: Sequence[AnyShare]) -> list[AnyShare]:
    """Return the shares to submit now, in order.

    The recipient's share must be the last one, so that the token is made on the controller that can decrypt it, and is
    replaced at once by one that expires.

    Args:
        missing: number of shares that the attempt still needs.
        own: available shares of the recipient that were not submitted yet.
        others: such shares of the other operators.
    """
    first = others[: missing - 1] if missing > 0 else []
    if own and len(first) + len(own) >= missing:
        return [*first, *own[: missing - len(first)]]
    return list(first)


def submit_shares(api: SocketApi, request: AttemptRequest) -> AttemptResult:
    """Submit shares to the recorded attempt. If it is not in progress, start a new one.

    Raises:
        NodeError: somebody else replaces the attempt each time, or the shares do not belong to this cluster.
    """
    nonce, given, messages, changed = request.nonce, request.given, list[str](), False
    wrong_sets = 0
    for _ in range(MAX_ATTEMPTS):
        attempt = api.status()
        reason = restart_reason(attempt, request, nonce, given)
        if reason is not None:
            messages += [reason] if reason else []
            if attempt.started:
                api.cancel()
            try:
                attempt = api.start(request.pgp_key)
            except RefusedError:
                continue  # somebody else has just started one
            if attempt.fingerprint != request.fingerprint.upper():
                raise NodeError(
                    "",
                    f"The server reports the fingerprint {attempt.fingerprint or '(none)'} for the PGP key of "
                    f"{request.operator}, but gpg reports {request.fingerprint}. No share was sent. Compare pgp_key_file "
                    f"with the key of {request.operator}.",
                )
            nonce, given, changed = attempt.nonce, (), True
        try:
            attempt, given = _submit(api, attempt, given, request.shares)
        except RefusedError as error:
            wrong_sets += _is_wrong_key(error) and not given
            messages.append(_refusal_message(error, wrong_sets))
            given = () if _is_wrong_key(error) else given
            changed = True
            continue
        if not attempt.message and attempt.progress != len(given):
            continue  # somebody sent a wrong share between ours, and the server removed those before it
        return AttemptResult(attempt, given, changed or given != request.given, messages)
    raise NodeError(
        "",
        f"Somebody replaced or disturbed the attempt {MAX_ATTEMPTS} times in a row. No share was sent to another attempt. "
        "First ask the other operators: only one of them can run this at a time. If none does, search for "
        f"sys/generate-root/attempt in {AUDIT_LOG}, and block the address that sends it. With a threshold of keyrings on "
        "one controller, an attempt takes only milliseconds. " + " ".join(messages),
    )


def _submit(
    api: SocketApi, attempt: Attempt, given: tuple[int, ...], shares: Sequence[Share]
) -> tuple[Attempt, tuple[int, ...]]:
    new = [share for share in shares if share.index not in given]
    own, others = [share for share in new if share.own], [share for share in new if not share.own]
    for share in shares_to_submit(attempt.required - attempt.progress, own, others):
        attempt = api.submit(attempt.nonce, share.key)
        given = (*given, share.index)
    return attempt, given


def _is_wrong_key(error: RefusedError) -> bool:
    """Return whether the server refused a complete set of shares as the wrong key. It then discards all of them."""
    reasons = " ".join(error.reasons)
    messages = ("aborted", "invalid key", "failed to compute", "message authentication failed")
    return any(message in reasons for message in messages)


def _refusal_message(error: RefusedError, wrong_sets: int) -> str:
    if not _is_wrong_key(error):
        return f"The attempt changed while shares were submitted ({'; '.join(error.reasons)}). Its status was read again."
    if wrong_sets > 1:  # tolerate one failure, which somebody else's concurrent share can cause
        raise NodeError("", f"The server does not accept the shares in the unseal bundle. No token was made. {WRONG_BUNDLE}")
    return (
        "The attempt contained a share that does not belong to this cluster (anybody can send one). The server removed all "
        "its shares. Operators who ran this before must run it again."
    )


class SocketApi(ApiClient):
    """The endpoints on the server's Unix socket.

    Args:
        path: path of the socket.
        attempt: path of the endpoint for attempts, below /v1/, from products.py.
        update: path of the endpoint for shares.
        timeout: seconds to wait for each response.
    """

    def __init__(self, path: Path, attempt: str, update: str, timeout: float) -> None:
        self._path, self._attempt, self._update, self._timeout = path, attempt, update, timeout

    def status(self) -> Attempt:
        """Return the current attempt. Waits until an elected node has taken over."""

        def has_no_leader(error: Exception) -> bool:
            return isinstance(error, RefusedError) and (error.redirected or error.status == _NO_LEADER_STATUS)

        return Attempt.parse(retry(lambda: self.ask("GET", self._attempt), has_no_leader, timeout=TAKEOVER, pause=0.5))

    def start(self, pgp_key: str) -> Attempt:
        """Start an attempt."""
        return Attempt.parse(self.ask("PUT", self._attempt, {"pgp_key": pgp_key}))

    def cancel(self) -> None:
        """Cancel the current attempt."""
        self.ask("DELETE", self._attempt)

    def submit(self, nonce: str, key: str) -> Attempt:
        """Submit a share to the attempt with this nonce."""
        return Attempt.parse(self.ask("PUT", self._update, {"nonce": nonce, "key": key}))

    def _connect(self) -> http_client.UnixConnection:
        return http_client.UnixConnection(self._path, self._timeout)

    def _content(self, response: HTTPResponse) -> Json:
        text = response.read()
        try:
            return http_client.json_object(text)
        except ValueError:  # the status still counts, such as that of a redirect
            return {}

    def _no_response(self, method: str, path: str, error: Exception) -> Exception:
        return UnreachableError(
            "",
            f"The server does not respond to {method} {path} on its Unix socket {self._path} ({type(error).__name__}). "
            "Find the cause with egi.secrets.operate.show_status, then run this again.",
        )

    def _refusal(self, method: str, path: str, status: int, content: Json) -> Exception:
        # Drop the text after the semicolon, because it contains the correct nonce.
        reasons = [str(reason).partition(";")[0] for reason in content.get("errors") or []]
        why = f"HTTP {status}, {'; '.join(reasons) or 'no reason given'}"
        return RefusedError("", status, reasons, f"The server refused {method} {path} on its Unix socket: {why}.")


def now() -> float:
    """Return this host's time in whole seconds since the epoch."""
    return float(int(time.time()))
