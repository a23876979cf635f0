"""Sends shares to the unseal attempt of one node. unseal.py lists the behaviour of the server.

After a rekey, a node that was down may need the old shares, and does not always show this. The next operator must know
whether an unseal attempt contains old or new shares, but sees only its nonce. So the last bit of the nonce (the "mark")
encodes the key set: an attempt is restarted until its random nonce has the right bit.
"""

from dataclasses import dataclass

from ...module_utils.errors import RefusedError
from ..api.api import Api, SealStatus
from ..api.transport import Secret

# Seconds. A joining node responds to the last share after its next retry_join, which comes every 2 s.
_SUBMIT_TIMEOUT = 15.0
# Maximum number of tries to get a nonce whose last bit identifies the key set (see `mark_of`). Half of all tries succeed.
_NONCE_ATTEMPTS = 40
# Errors that the final share causes if the node looks sealed, but is already joining with the shares of an earlier run. The
# second error means that the node has joined, but has not received the cluster's encrypted root key yet.
_JOIN_IN_PROGRESS_ERRORS = ("raft is already initialized", "invalid key size 0")


def mark_of(nonce: str) -> int:
    """Return the last bit of a nonce (the "mark"), which encodes which of two key sets the unseal attempt uses."""
    return int(nonce[-1:] or "0", 16) & 1


def submit(api: Api, shares: list[Secret], status: SealStatus, mark: int | None = None) -> SubmitResult:
    """Send shares to one node until it is unsealed or no share is left.

    If an attempt that includes shares submitted by others fails, retry once with only the given shares.

    Args:
        api: a node that is initialised and sealed.
        shares: the shares to send.
        status: current seal status of the node.
        mark: the mark that the nonce of a new attempt must have. None: any, because only one key set is possible.

    Raises:
        NodeError: the node does not respond, or refuses for a reason other than a wrong key.
    """
    others = status.progress
    try:
        return SubmitResult(_submit_shares(api, shares, status, mark))
    except RefusedError as error:
        if not is_wrong_key(error):
            raise
    fresh = api.reset_unseal()
    if not others:
        return SubmitResult(fresh, wrong=True)
    try:
        return SubmitResult(_submit_shares(api, shares, fresh, mark), restarted=True)
    except RefusedError as error:
        if not is_wrong_key(error):
            raise
    return SubmitResult(api.reset_unseal(), restarted=True, wrong=True)


@dataclass(frozen=True)
class SubmitResult:
    """The result of `submit`.

    Args:
        status: the node's last response.
        restarted: whether the attempt had a wrong share and was started again.
        wrong: whether the submitted shares, without those of others, are not the key of this node.
    """

    status: SealStatus
    restarted: bool = False
    wrong: bool = False


def _submit_shares(api: Api, shares: list[Secret], status: SealStatus, mark: int | None) -> SealStatus:
    for share in shares:
        begins, completes = status.progress == 0, status.progress + 1 >= status.threshold
        status = api.submit_share(share, _SUBMIT_TIMEOUT)
        if not status.sealed or (completes and status.progress == 0):
            break  # the node is unsealed or joining: the server resets the progress to 0 when it has enough shares
        if begins and mark is not None:
            for _ in range(_NONCE_ATTEMPTS):
                if mark_of(status.nonce) == mark:
                    break
                api.reset_unseal()
                status = api.submit_share(share, _SUBMIT_TIMEOUT)
    return status


def is_wrong_key(error: RefusedError) -> bool:
    """Return whether the server refused a complete set of shares because it is not its key.

    The server's messages: "failed to decrypt keys from storage: cipher: message authentication failed" (a member), "error
    decrypting challenge: cipher: ..." (a joining node), "failed to compute combined key: ..." (shares that do not belong
    together, for example two with one index), "invalid key: ..." (a share of the wrong length).
    """
    reasons = " ".join(error.reasons)
    return not is_join_in_progress(error) and any(
        message in reasons
        for message in ("message authentication failed", "invalid key", "failed to compute", "decrypting challenge")
    )


def is_join_in_progress(error: RefusedError) -> bool:
    """Return whether the server refused the final share because it is already joining."""
    return any(message in reason for message in _JOIN_IN_PROGRESS_ERRORS for reason in error.reasons)
