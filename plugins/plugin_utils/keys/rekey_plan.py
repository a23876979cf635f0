"""Decides the next step of a rekey from the unseal bundle, the server's attempt and the inventory."""

from dataclasses import dataclass, replace
from typing import Literal

from ...module_utils.products import AUDIT_LOG
from .bundle import Bundle
from .rekey_server import Attempt
from .shares import Holder, KeySet, Pending

# After an interrupted rekey, `begin proof` and `prove` test whether the old or the new shares are valid. `switch` records in
# the bundle that the new shares are valid.
Action = Literal["nothing", "begin", "give", "verify", "prove", "begin proof", "switch"]

_STILL_VALID_NOTE = "The old shares are still valid."
_OTHER_INVENTORY = (
    "The rekey in progress is cancelled, because it was started with other share-holders, PGP keys or another threshold "
    f"than your inventory has. {_STILL_VALID_NOTE} If you did not intend this, update your inventory (`git pull`), run "
    "egi.secrets.operate.rekey again, and ask the other operators to repeat their runs."
)


@dataclass(frozen=True)
class DeclaredKeys:
    """The key shares that the inventory declares.

    Attributes:
        threshold: number of shares that unseal.
        holders: the holder of each share.
        anew: make new shares even if the current ones match.
    """

    threshold: int
    holders: tuple[Holder, ...]
    anew: bool = False

    def match(self, keys: KeySet) -> bool:
        """Return whether these keys are as declared."""
        return (keys.threshold, keys.holders) == (self.threshold, self.holders)

    def match_attempt(self, pending: Pending) -> bool:
        """Return whether the rekey in progress has the threshold and the share-holders that the inventory declares."""
        return (pending.attempt.threshold, pending.attempt.holders) == (self.threshold, self.holders)


@dataclass(frozen=True)
class Decision:
    """The next step.

    Attributes:
        action: what to do.
        why: reason for the operator, if the step is unusual. Otherwise empty.
        cancel: whether the server's attempt must be cancelled first.
        abandons: whether the rekey that the bundle records is given up, because the inventory differs from it.
    """

    action: Action
    why: str = ""
    cancel: bool = False
    abandons: bool = False


def decide(bundle: Bundle, declared: DeclaredKeys, attempt: Attempt | None, numbers: tuple[int, int]) -> Decision:
    """Return the next step.

    Args:
        bundle: the newest copy of the bundle.
        declared: the keys that the inventory declares.
        attempt: the server's current attempt.
        numbers: threshold and number of shares that the active node reports.
    """
    pending = bundle.pending
    if pending is None:
        return _start(bundle, declared, attempt, "")
    recorded = attempt if attempt is not None and attempt.matches(pending.attempt) else None
    if pending.closing and not (recorded and recorded.verifying):
        return _find_valid_keys(bundle, pending, attempt, numbers)
    if not declared.match_attempt(pending):
        decision = _start(bundle, declared, None if recorded else attempt, _OTHER_INVENTORY)
        return replace(decision, cancel=attempt is not None, abandons=True)
    if recorded is None:
        why = f"The server lost the attempt, because another node became active. A new one is started. {_STILL_VALID_NOTE}"
        return _start(bundle, declared, attempt, why)
    return _decide_for_recorded_attempt(pending, recorded)


def _decide_for_recorded_attempt(pending: Pending, attempt: Attempt) -> Decision:
    """Return the next step when the server's rekey attempt is the one that the bundle records."""
    if pending.shares and attempt.verifying:
        return Decision("verify")
    if pending.shares or attempt.verifying:
        why = f"The response with the new shares was lost, so the rekey is started again. {_STILL_VALID_NOTE}"
        return Decision("begin", why, cancel=True)
    return Decision("give")


def rekey_needed(bundle: Bundle, declared: DeclaredKeys) -> bool:
    """Return whether new shares are needed. An operator who continues a rekey need not set `anew` again."""
    started = bundle.pending is not None and declared.match_attempt(bundle.pending)
    return started or declared.anew or not declared.match(bundle.keys)


def _start(bundle: Bundle, declared: DeclaredKeys, attempt: Attempt | None, why: str) -> Decision:
    """Return the next step when the server has no rekey attempt, or one that the bundle does not record."""
    action: Action = "begin" if rekey_needed(bundle, declared) else "nothing"
    if attempt is None:
        return Decision(action, why)
    return Decision(action, f"{unknown_attempt_message(attempt)} {why}".strip(), cancel=True)


def _find_valid_keys(bundle: Bundle, pending: Pending, attempt: Attempt | None, numbers: tuple[int, int]) -> Decision:
    """Return the next step when an interrupted run may have completed the rekey, so that either key set may be valid."""
    # If the server reports the new threshold and share count, the rekey has completed, unless earlier keys had the same
    # values. In that case the values may just be stale: see stored_numbers.py.
    earlier = {(each.threshold, each.shares) for each in bundle.replaces}
    if numbers == pending.keys.numbers != bundle.keys.numbers and numbers not in earlier:
        return Decision("switch", cancel=attempt is not None)
    # The server updates the threshold and share count last. So old values do not prove that the old shares are valid.
    why = (
        "A run was interrupted while it sent the last new share, and the server has no attempt any more. A threshold of "
        "shares is needed again, to find out which shares are valid."
    )
    if attempt is None:
        return Decision("begin proof", why)
    if not attempt.matches(pending.proof):
        return Decision("begin proof", f"{unknown_attempt_message(attempt)} {why}", cancel=True)
    return Decision("begin proof", why, cancel=True) if attempt.verifying else Decision("prove")


def unknown_attempt_message(attempt: Attempt) -> str:
    """Return the message about an attempt that is not recorded in the bundle."""
    number = len(attempt.fingerprints)
    shares = f"of {number} shares, for {', '.join(attempt.fingerprints)}" if number else "shares, without PGP keys"
    return (
        f"An unknown rekey was in progress ({attempt.threshold} {shares}; it had {attempt.progress} of {attempt.required} "
        "shares). It is cancelled, and no share was sent to it. An interrupted run can cause this, or the active node "
        f"still had it from the last time that it was active. Otherwise find out in {AUDIT_LOG} who started it."
    )
