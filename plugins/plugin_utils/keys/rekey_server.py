"""The server's endpoints for a rekey, on the active node.

Behaviour of the server (OpenBao 2.7.2) that this code depends on:

* An attempt exists only in the memory of the active node. Another active node does not know it. The old one keeps it, with
  all shares, and continues it when it becomes active again. So an attempt is identified by its nonce, and any other is
  cancelled.
* An attempt refuses a share that it already has. A verification counts it twice, and then refuses all its shares. If a
  complete set is wrong, the server removes all its shares.
* An error in a PGP key appears only after the last share.
* A failed or cancelled verification gets a new nonce. The nonce of the attempt stays.
* A standby lets anybody start an attempt without a login (sys/rekey). That is a separate attempt, which does not affect this
  one.

Source of the calls: https://openbao.org/api-docs/system/rotate/. HashiCorp Vault has the same below sys/rekey.
"""

import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, BinaryIO, cast

from ...module_utils.common.backup_errors import BackupError
from ...module_utils.errors import CeremonyError, RefusedError
from ...module_utils.products import Product
from ...module_utils.snapshots import snapshots
from ..api.api import Api
from ..api.server import Server
from ..api.snapshot import download_snapshot
from ..api.transport import Secret
from .shares import Holder, Numbers, RecordedAttempt
from .unseal_attempt import is_wrong_key


@dataclass(frozen=True)
class Attempt:
    """The server's current attempt.

    Attributes:
        nonce: its nonce.
        threshold: number of new shares that will unseal.
        fingerprints: the primary key's fingerprint for each new share, in upper case. Empty: the shares would be in clear
            text.
        progress: number of old shares that it has.
        required: number of old shares that it needs.
        verified: whether the new shares must be verified before they are valid.
        verifying: nonce of the verification. Empty: there are no new shares yet.
    """

    nonce: str
    threshold: int
    fingerprints: tuple[str, ...]
    progress: int
    required: int
    verified: bool
    verifying: str

    def matches(self, recorded: RecordedAttempt | None) -> bool:
        """Return whether this is the attempt that the bundle records, with the same nonce, threshold and PGP keys."""
        if recorded is None:
            return False
        fingerprints = tuple(holder.fingerprint for holder in recorded.holders)
        same = (self.nonce, self.threshold, self.fingerprints) == (recorded.nonce, recorded.threshold, fingerprints)
        return same and self.verified


@dataclass(frozen=True)
class SubmitResult:
    """The result of submitting shares.

    Attributes:
        progress: number of shares that the server has.
        messages: the new shares, each a PGP message in base64. Empty: not made yet.
        complete: whether the last share was accepted.
        wrong: whether the server refused a complete set that had only the submitted shares.
        restarted: whether the server refused a set with shares of others, and the shares were submitted again without them.
    """

    progress: int
    messages: tuple[str, ...] = ()
    complete: bool = False
    wrong: bool = False
    restarted: bool = False


class RekeyServer:
    """The endpoints for a rekey.

    Args:
        server: API of the active node, logged in as an operator.
        product: the server's product.
        members: APIs of all members.
    """

    def __init__(self, server: Server, product: Product, members: Sequence[Api]) -> None:
        self.server = server
        self._members = members
        self._api = product.api

    def attempt(self) -> Attempt | None:
        """Return the current attempt, or None."""
        found = self._request("GET", "rekey_init")
        return _attempt(found) if found.get("started") else None

    def stored_numbers(self) -> Numbers:
        """Return the threshold and the number of shares in Raft, which each member reads at its next start.

        Only a snapshot shows them. Running servers report what they have in memory: see stored_numbers.py.

        Raises:
            SecretsError: no snapshot could be read.
        """
        try:
            with tempfile.NamedTemporaryFile(suffix=".snap") as file:
                download_snapshot(self.server, self._members, cast("BinaryIO", file))
                file.flush()
                return snapshots.key_numbers(Path(file.name))
        except (BackupError, OSError) as error:
            raise CeremonyError(f"A snapshot of {self.server.node.name} could not be read: {error}.") from None

    def start(self, holders: tuple[Holder, ...], threshold: int, keys: Mapping[str, str]) -> Attempt:
        """Start an attempt.

        Args:
            holders: the holder of each new share.
            threshold: number of new shares that will unseal.
            keys: fingerprint → binary public key in base64.

        Raises:
            CeremonyError: the server reports other shares or keys than it received.
        """
        body = {
            "secret_shares": len(holders),
            "secret_threshold": threshold,
            "pgp_keys": [keys[holder.fingerprint] for holder in holders],
            "require_verification": True,
            "backup": False,
        }
        started = _attempt(self._request("POST", "rekey_init", body))
        if not started.matches(RecordedAttempt(started.nonce, threshold, holders)):
            self.cancel()
            raise CeremonyError(
                f"{self.server.node.name} started a rekey with shares or keys that differ from the request. The rekey was "
                "cancelled, and the old shares are still valid. Check that server: it may have been tampered with."
            )
        return started

    def cancel(self) -> None:
        """Cancel the current attempt, including its new shares.

        HashiCorp Vault needs the nonce for this from 1.20 on. Other servers ignore it.
        """
        attempt = self.attempt()
        self._request("DELETE", "rekey_init", {"nonce": attempt.nonce} if attempt else None)

    def submit(self, attempt: Attempt, shares: list[Secret]) -> SubmitResult:
        """Submit old shares until the new ones are made or no share is left.

        If the server rejects a set that includes shares submitted by others, retry with only the given shares.
        """
        try:
            return self._submit(attempt, attempt.progress, shares)
        except RefusedError as error:
            if not is_wrong_key(error):
                raise
        if not attempt.progress:
            return SubmitResult(0, wrong=True)
        try:
            return replace(self._submit(attempt, 0, shares), restarted=True)
        except RefusedError as error:
            if not is_wrong_key(error):
                raise
        return SubmitResult(0, wrong=True, restarted=True)

    def verification_progress(self, attempt: Attempt) -> int:
        """Return how many new shares have been submitted for verification."""
        return int(self._request("GET", "rekey_verify").get("progress") or 0) if attempt.verifying else 0

    def restart_verification(self) -> str:
        """Discard the shares that were submitted for verification, and return the new verification nonce."""
        return str(self._request("DELETE", "rekey_verify").get("nonce") or "")

    def verify(self, nonce: str, progress: int, shares: list[Secret]) -> SubmitResult:
        """Submit new shares for verification. None of them may have been submitted before."""
        for share in shares:
            try:
                response = self._request("POST", "rekey_verify", {"key": share.reveal(), "nonce": nonce})
            except RefusedError as error:
                if "incorrect key shares" in " ".join(error.reasons) or is_wrong_key(error):
                    return SubmitResult(0, wrong=True)
                raise
            if response.get("complete"):
                return SubmitResult(progress + 1, complete=True)
            progress = int(response.get("progress") or 0)
        return SubmitResult(progress)

    def _submit(self, attempt: Attempt, progress: int, shares: list[Secret]) -> SubmitResult:
        for share in shares:
            try:
                response = self._request("POST", "rekey_update", {"key": share.reveal(), "nonce": attempt.nonce})
            except RefusedError as error:
                if "already been provided" in " ".join(error.reasons):
                    continue
                raise
            if response.get("complete"):
                messages = tuple(str(each) for each in response.get("keys_base64") or [])
                return SubmitResult(progress + 1, messages, complete=True)
            progress = int(response.get("progress") or 0)
        return SubmitResult(progress)

    def _request(self, method: str, endpoint: str, body: Mapping[str, Any] | None = None) -> Mapping[str, Any]:
        response = self.server.request(method, self._api[endpoint], body) or {}
        data = response.get("data")  # OpenBao has the result here, HashiCorp Vault at the top level
        return data if isinstance(data, dict) else response


def _attempt(response: Mapping[str, Any]) -> Attempt:
    return Attempt(
        nonce=str(response.get("nonce") or ""),
        threshold=int(response.get("t") or 0),
        fingerprints=tuple(str(each).upper() for each in response.get("pgp_fingerprints") or []),
        progress=int(response.get("progress") or 0),
        required=int(response.get("required") or 0),
        verified=bool(response.get("verification_required")),
        verifying=str(response.get("verification_nonce") or ""),
    )
