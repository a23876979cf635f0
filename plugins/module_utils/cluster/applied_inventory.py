"""The record of the inventory that was applied last, which keeps an old checkout from undoing another operator's change.

A run writes the record before its first change, because a run that fails or waits for the next operator has applied a part
of its inventory. docs/runbooks/checkouts.md explains the rule.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from typing import Any

from ..client.server import Server
from ..node.root_record import format_time
from .checkout import Checkout

PATH = "operations/data/lock/inventory"
FORMAT = 1
VARIABLE = "egi_secrets_require_current_inventory"
SKIPPED = "The check whether your checkout of the inventory is up to date was skipped."
_RUNBOOK = "docs/runbooks/checkouts.md"
_COMMIT_RE = re.compile("[0-9a-f]{40}|[0-9a-f]{64}")  # SHA-1 or SHA-256
_MAX_TIME = 2**33


@dataclass(frozen=True)
class Record:
    """The inventory that was applied last. The field names are the keys in its JSON.

    Attributes:
        commit: HEAD of the checkout.
        uncommitted: whether tracked files had uncommitted changes.
        operator: name of the operator.
        at: seconds since the epoch, by the cluster's clock.
    """

    commit: str
    uncommitted: bool
    operator: str
    at: int

    @classmethod
    def parse(cls, content: Mapping[str, Any]) -> Record | None:
        """Parse the content of the KV entry. Return None if it is not a record of this format."""
        match content:
            case {"commit": str(commit), "uncommitted": bool(uncommitted), "operator": str(operator), "at": int(at)}:
                valid = _COMMIT_RE.fullmatch(commit) and operator.isprintable() and 0 <= at < _MAX_TIME
                if valid and content.get("format") == FORMAT:
                    return cls(commit, uncommitted, operator, at)
        return None

    def __str__(self) -> str:
        changes = " with uncommitted changes" if self.uncommitted else ""
        return f"{self.operator} applied commit {self.commit[:12]}{changes} at {format_time(self.at)}"


@dataclass(frozen=True)
class Decision:
    """What a run does about the record.

    Attributes:
        message: the warning or error; empty if there is none.
        outdated: whether the checkout lacks, or may lack, changes that the record describes.
        stop: whether a run that applies the inventory must stop.
        replace: whether such a run replaces the record.
    """

    message: str = ""
    outdated: bool = False
    stop: bool = False
    replace: bool = False


def decide(content: Mapping[str, Any], checkout: Checkout, operator: str, *, required: bool | None) -> Decision:
    """Compare a checkout with the record.

    Args:
        content: the stored record; empty if there is none.
        checkout: the checkout of this run.
        operator: the operator of this run.
        required: the value of `VARIABLE`; None if it is not set.

    Raises:
        GitError: the history cannot be read.
    """
    if not content:
        return Decision(replace=True)
    record, forced = Record.parse(content), required is False
    if record is None:
        why = f"This release cannot read {PATH}. To replace that record, apply your inventory with -e {VARIABLE}=false."
        return Decision(f"{SKIPPED} {why}", replace=forced)
    contained = checkout.contains(record.commit)
    if contained is None:
        why = f"{record}, and your shallow clone does not show whether it contains that commit. Run `git pull --unshallow`."
        return Decision(f"{SKIPPED} {why}", replace=forced)
    if not contained:
        return Decision(_behind_message(record, forced=forced), outdated=True, stop=bool(required), replace=forced)
    if record.uncommitted and record.commit == checkout.commit and record.operator != operator:
        message = (
            f"Your checkout of the inventory may lack changes: {record}. Applying your checkout can undo them. Ask "
            f"{record.operator} to commit and push them, and then run `git pull`. See {_RUNBOOK}."
        )
        return Decision(message, outdated=True, replace=True)
    return Decision(replace=True)


def _behind_message(record: Record, *, forced: bool) -> str:
    override = (
        f"{VARIABLE} is false, so a run that applies your checkout records it in place of that commit."
        if forced
        else f"For a rollback, or after a squashed merge, apply your checkout with -e {VARIABLE}=false."
    )
    return (
        f"Your checkout of the inventory is behind: {record}, and your HEAD does not contain that commit. Applying your "
        f"checkout can undo that change. Run `git pull`. If the commit is still missing, ask {record.operator} to push it. "
        f"{override} See {_RUNBOOK}."
    )


def describe(content: Mapping[str, Any]) -> str:
    """Return a sentence about the stored record, for the status."""
    if not content:
        return "no run has recorded a git commit yet."
    return f"{Record.parse(content) or 'this release cannot read the record of the last applied commit'}."


def read(server: Server) -> Mapping[str, Any]:
    """Return the content of the record; empty if there is none."""
    return (server.read(PATH) or {}).get("data") or {}


def write(server: Server, record: Record) -> None:
    """Replace the record. The caller must hold the lock, and must have called `decide` under it."""
    server.write(PATH, {"data": {"format": FORMAT, **asdict(record)}})
