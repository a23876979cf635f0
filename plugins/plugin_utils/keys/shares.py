"""The key shares in an unseal bundle: the valid ones, the new ones of a rekey in progress, and the replaced ones.

A node reads its keys from its own disk. If it was down during a rekey, it needs the old shares at its next start, and the
new ones after it has caught up. So the old shares stay in the bundle until every member has the new keys on its disk.

The field names of the dataclasses are the names in the bundle's JSON.
"""

import base64
import binascii
import hashlib
import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

# With auto-unseal, nodes also hold shares. The `operator` field of such a share is this prefix plus the Raft node id.
NODE_PREFIX = "node:"

Numbers = tuple[int, int]  # the threshold, and the number of shares

_SHARE_FIELDS = {"index", "operator", "fingerprint", "message"}
_HOLDER_FIELDS = {"operator", "fingerprint"}
_ATTEMPT_FIELDS = {"nonce", "threshold", "holders"}
_PENDING_FIELDS = {"attempt", "started", "shares", "verifying", "verified", "closing", "proof", "proving"}
_PREVIOUS_FIELDS = {"threshold", "shares", "replaced", "index", "unproven"}
_RETIRED_FIELDS = {"bundle_id", "threshold", "shares"}


@dataclass(frozen=True)
class Share:
    """A key share: its index from 1, its operator, the fingerprint of their primary key, and the PGP message in base64."""

    index: int
    operator: str
    fingerprint: str
    message: str

    @property
    def ciphertext(self) -> bytes:
        """The binary OpenPGP message."""
        return base64.b64decode(self.message)

    @property
    def of_node(self) -> bool:
        """Whether a node holds it. A node uses its shares only to unseal itself, so no operator can ask for them."""
        return self.operator.startswith(NODE_PREFIX)


@dataclass(frozen=True)
class KeySet:
    """The key shares of one cluster, and how many of them unseal it."""

    threshold: int
    shares: tuple[Share, ...]

    @property
    def key_id(self) -> str:
        """SHA-256 of the threshold and the shares. It identifies these keys."""
        covered = json.dumps(
            {"threshold": self.threshold, "shares": [asdict(share) for share in self.shares]}, sort_keys=True
        )
        return hashlib.sha256(covered.encode()).hexdigest()

    def fits(self, stored: Numbers) -> bool:
        """Return whether these shares can unseal a server that stores a different threshold.

        The server combines exactly as many shares as its stored threshold says.
        """
        return self.threshold <= stored[0] <= len(self.shares)

    @property
    def numbers(self) -> tuple[int, int]:
        """The threshold and the number of shares, as a server reports them."""
        return self.threshold, len(self.shares)

    @property
    def operators(self) -> list[str]:
        """The operators who hold shares, in order and without duplicates."""
        return list(dict.fromkeys(share.operator for share in self.shares if not share.of_node))

    def operators_to_ask(self, declared: Collection[str]) -> list[str]:
        """Return the operators whom a message asks for a share. A removed one is named only if the others have too few.

        Args:
            declared: the operators of the inventory.
        """
        enough = sum(share.operator in declared for share in self.shares) >= self.threshold
        return [name for name in self.operators if name in declared or not enough]

    @property
    def shares_of_operators(self) -> list[int]:
        """The number of shares of each operator."""
        return [sum(share.operator == name for share in self.shares) for name in self.operators]

    @property
    def operator_keys(self) -> dict[str, str]:
        """Operator → fingerprint of the PGP key for which their shares are encrypted."""
        return {share.operator: share.fingerprint for share in self.shares if not share.of_node}

    @property
    def nodes(self) -> list[str]:
        """The Raft node ids of the nodes that hold shares, in order and without duplicates."""
        return list(dict.fromkeys(share.operator.removeprefix(NODE_PREFIX) for share in self.shares if share.of_node))

    @property
    def holders(self) -> tuple[Holder, ...]:
        """The holder of each share."""
        return tuple(Holder(share.operator, share.fingerprint) for share in self.shares)


@dataclass(frozen=True)
class Holder:
    """The operator who gets a share, and the fingerprint of the primary key that encrypts it."""

    operator: str
    fingerprint: str


@dataclass(frozen=True)
class RecordedAttempt:
    """A rekey attempt that a playbook started. Shares are submitted only to a recorded attempt.

    Attributes:
        nonce: its nonce at the server.
        threshold: number of new shares that will unseal.
        holders: the holder of each new share, in order.
    """

    nonce: str
    threshold: int
    holders: tuple[Holder, ...]


@dataclass(frozen=True)
class Pending:
    """A rekey in progress. The old shares are valid until the new ones are verified.

    Attributes:
        attempt: the attempt at the server.
        started: UTC timestamp.
        shares: the new shares. Empty until the server has made them.
        verifying: nonce of the verification that has received some of them.
        verified: indexes of the shares that it has received. The server would count a share that it gets twice, and then
            refuse all of them.
        closing: whether the last share of the verification may have been submitted, so that the new shares may be valid.
        proof: an attempt that only shows which set of shares is valid. None: not needed.
        proving: the set of shares that is submitted to it, `new` or `old`. Empty without `proof`.
    """

    attempt: RecordedAttempt
    started: str
    shares: tuple[Share, ...] = ()
    verifying: str = ""
    verified: tuple[int, ...] = ()
    closing: bool = False
    proof: RecordedAttempt | None = None
    proving: str = ""

    @property
    def keys(self) -> KeySet:
        """The new keys. Use only when `shares` is not empty."""
        return KeySet(self.attempt.threshold, self.shares)


@dataclass(frozen=True)
class Previous:
    """The replaced keys, kept until every member has the new ones on its disk.

    Attributes:
        threshold: number of shares that unseal.
        shares: all shares.
        replaced: UTC timestamp.
        index: a node that has applied this Raft index has the new keys on its disk.
        unproven: names of the nodes that may not have applied it yet.
    """

    threshold: int
    shares: tuple[Share, ...]
    replaced: str
    index: int
    unproven: tuple[str, ...]

    @property
    def keys(self) -> KeySet:
        """The replaced keys as a key set."""
        return KeySet(self.threshold, self.shares)


@dataclass(frozen=True)
class Retired:
    """Identifies a replaced key set. A bundle copy that still has these keys is outdated, not from another cluster."""

    bundle_id: str
    threshold: int
    shares: int


def require_fields(content: Mapping[str, Any], fields: set[str], what: str) -> None:
    """Check that an object has exactly these fields.

    Raises:
        ValueError: fields are missing or unknown. The message names them.
    """
    if set(content) != fields:
        wrong = sorted(set(content) ^ fields)
        raise ValueError(f"{what} has missing or unknown fields: {', '.join(wrong)}")


def typed(content: Mapping[str, Any], key: str, kind: type) -> Any:  # noqa: ANN401  # the return type is `kind`
    """Return `content[key]` after checking that its type is `kind`. A bool does not count as an int.

    Raises:
        TypeError: it has another type.
    """
    value = content[key]
    if not isinstance(value, kind) or (isinstance(value, bool) and kind is not bool):
        raise TypeError(f"{key} is not of type {kind.__name__}")
    return value


def pgp_message(content: Mapping[str, Any]) -> str:
    """Return the field `message`, a PGP message in base64.

    Raises:
        ValueError: it is not a PGP message.
    """
    message: str = typed(content, "message", str)
    try:
        decoded = base64.b64decode(message, validate=True)
    except binascii.Error:
        decoded = b""
    if not decoded or not decoded[0] & 0x80:  # RFC 4880, 4.2: bit 7 of a packet's first octet is set
        raise ValueError("a message is not an OpenPGP message in base64")
    return message


def shares_from(content: Sequence[object]) -> tuple[Share, ...]:
    """Parse shares, numbered from 1."""
    return tuple(_share(each, index) for index, each in enumerate(content, start=1))


def key_set_from(threshold: int, shares: tuple[Share, ...]) -> KeySet:
    """Return a key set.

    Raises:
        ValueError: there are fewer shares than the threshold.
    """
    if not 1 <= threshold <= len(shares):
        raise ValueError(f"its threshold is {threshold} of {len(shares)} shares")
    return KeySet(threshold, shares)


def pending_from(content: object) -> Pending | None:
    """Parse a rekey in progress. Null: there is none."""
    if content is None:
        return None
    fields = _object(content, _PENDING_FIELDS, "pending")
    proof = fields["proof"]
    pending = Pending(
        attempt=_recorded_attempt(fields["attempt"]),
        started=typed(fields, "started", str),
        shares=shares_from(typed(fields, "shares", list)),
        verifying=typed(fields, "verifying", str),
        verified=tuple(typed({"verified": each}, "verified", int) for each in typed(fields, "verified", list)),
        closing=typed(fields, "closing", bool),
        proof=None if proof is None else _recorded_attempt(proof),
        proving=typed(fields, "proving", str),
    )
    if pending.shares and (pending.keys.holders != pending.attempt.holders):
        raise ValueError("the new shares do not match the requested share-holders")
    if (pending.closing and not pending.shares) or (pending.proof and not pending.closing):
        raise ValueError("the state of its rekey is inconsistent")
    if pending.proving not in (("new", "old") if pending.proof else ("",)):
        raise ValueError(f"proving is {pending.proving!r}")
    return pending


def previous_from(content: object) -> Previous | None:
    """Parse the replaced keys. Null: there are none."""
    if content is None:
        return None
    fields = _object(content, _PREVIOUS_FIELDS, "previous")
    keys = key_set_from(typed(fields, "threshold", int), shares_from(typed(fields, "shares", list)))
    unproven = typed(fields, "unproven", list)
    if not all(isinstance(name, str) for name in unproven):
        raise TypeError("unproven is not a list of names")
    return Previous(
        keys.threshold, keys.shares, typed(fields, "replaced", str), typed(fields, "index", int), tuple(unproven)
    )


def retired_from(content: Sequence[object]) -> tuple[Retired, ...]:
    """Parse the ids of replaced keys."""
    found = [_object(each, _RETIRED_FIELDS, "replaces") for each in content]
    return tuple(
        Retired(typed(each, "bundle_id", str), typed(each, "threshold", int), typed(each, "shares", int)) for each in found
    )


def _recorded_attempt(content: object) -> RecordedAttempt:
    fields = _object(content, _ATTEMPT_FIELDS, "attempt")
    holders = [_object(each, _HOLDER_FIELDS, "a holder") for each in typed(fields, "holders", list)]
    named = tuple(Holder(typed(each, "operator", str), typed(each, "fingerprint", str)) for each in holders)
    return RecordedAttempt(typed(fields, "nonce", str), typed(fields, "threshold", int), named)


def _share(content: object, index: int) -> Share:
    fields = _object(content, _SHARE_FIELDS, f"share {index}")
    share = Share(
        index=typed(fields, "index", int),
        operator=typed(fields, "operator", str),
        fingerprint=typed(fields, "fingerprint", str),
        message=pgp_message(fields),
    )
    if share.index != index:
        raise ValueError(f"share {index} has index {share.index}")
    return share


def _object(content: object, fields: set[str], what: str) -> dict[str, Any]:
    if not isinstance(content, dict):
        raise TypeError(f"{what} is not an object")
    require_fields(content, fields, what)
    return content
