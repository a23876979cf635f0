"""Stores the progress of root token generation in a file on every node, so that another operator can continue it.

Only root can read the file. It contains no secret in clear text: the token is PGP ciphertext.
"""

from __future__ import annotations

import datetime
import json
from collections.abc import Iterable
from dataclasses import asdict, dataclass, fields

FORMAT = 1
PLAYBOOK = "egi.secrets.operate.generate_root"
DISCARD = "egi.secrets.operate.discard_root"


@dataclass(frozen=True)
class Record:
    """The state of generating a root token. The field names are the names in the file. Times are seconds since the epoch.

    Attributes:
        operator: recipient of the token.
        fingerprint: fingerprint of their primary PGP key, to which the server encrypts the token.
        bundle_id: id of the unseal bundle whose shares are used.
        since: start of the first attempt that may have made a token that was not revoked.
        written: time when this record was written.
        nonce: nonce of the attempt that a playbook started. Empty: none.
        given: indexes of the shares that were submitted to it.
        earlier: nonces of previous attempts. A node that becomes active again still has its last one.
        message: the token that the server made, PGP ciphertext in base64. Empty after it was replaced by one that expires.
        accessor: accessor of the token that expires. Empty: none.
        expires: expiry of that token.
        digest: SHA-256 of the file with that token. Empty: an earlier release wrote this record.
        unswept: whether the cleanup of root tokens left by killed runs failed, so that one may still be valid.
    """

    operator: str
    fingerprint: str
    bundle_id: str
    since: float
    written: float
    nonce: str = ""
    given: tuple[int, ...] = ()
    earlier: tuple[str, ...] = ()
    message: str = ""
    accessor: str = ""
    expires: float = 0.0
    digest: str = ""
    unswept: bool = False

    def has_valid_token(self, now: float) -> bool:
        """Return whether the operator has a token that has not expired."""
        return bool(self.accessor) and self.expires > now

    @property
    def needs_shares(self) -> bool:
        """Whether the attempt still needs shares."""
        return bool(self.nonce) and not self.message and not self.accessor

    def render(self) -> str:
        """Return the record as JSON with sorted keys, so that equal records give equal text."""
        return json.dumps({"format": FORMAT, **asdict(self)}, indent=2, sort_keys=True) + "\n"


def parse(text: str) -> Record | None:
    """Return the record in a text, or None if it is empty or damaged."""
    try:
        content = {"earlier": [], "digest": "", "unswept": False, **json.loads(text)}  # missing in earlier releases
        if content.pop("format") != FORMAT or set(content) != {item.name for item in fields(Record)}:
            return None
        content["given"] = tuple(int(index) for index in content["given"])
        content["earlier"] = tuple(str(nonce) for nonce in content["earlier"])
        for name in ("since", "written", "expires"):
            content[name] = float(content[name])
        return Record(**content)
    except (ValueError, TypeError, KeyError, AttributeError):
        return None


def newest(texts: Iterable[str]) -> Record | None:
    """Return the newest record among the nodes' copies, or None if there is none."""
    records = [record for text in texts if (record := parse(text)) is not None]
    return max(records, key=lambda record: record.written, default=None)


def format_time(seconds: float) -> str:
    """Return seconds since the epoch as UTC date and time."""
    return f"{datetime.datetime.fromtimestamp(seconds, datetime.UTC):%Y-%m-%d %H:%M:%S} UTC"
