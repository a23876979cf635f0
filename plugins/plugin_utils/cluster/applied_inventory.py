"""The record of the inventory that was applied last, which keeps an old checkout from undoing another operator's change.

A run writes the record before its first change, because a run that fails or waits for the next operator has applied a part
of its inventory. docs/playbooks.md#checkouts explains the rule.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from ...module_utils.common import operations
from ...module_utils.node.root_record import format_time
from ..api.server import Server
from . import lock
from .checkout import Checkout

PATH = operations.INVENTORY.data()
FORMAT = 1
VARIABLE = "egi_secrets_require_current_inventory"
SKIPPED = "The check whether your checkout of the inventory is up to date was skipped."
_RUNBOOK = "docs/playbooks.md#checkouts"
_OVERRIDE = f"To apply your inventory anyway, add -e {VARIABLE}=false. See {_RUNBOOK}."
NOT_IN_GIT = (
    "The inventory is not committed to git, so nothing keeps another operator's older copy from undoing your changes. "
    "Run `git init && git add . && git commit` in its repository, and let the other operators clone it. "
    f"If you do not use git, set {VARIABLE} to false. See {_RUNBOOK}."
)
_COMMIT_RE = re.compile("[0-9a-f]{40}|[0-9a-f]{64}")  # SHA-1 or SHA-256
_MAX_TIME = 2**33


@dataclass(frozen=True)
class Record:
    """The inventory that was applied last. The field names are the keys in its JSON.

    Attributes:
        commit: HEAD of the checkout.
        uncommitted: whether the inventory differed from that commit.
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


def choose(checkouts: Sequence[Checkout], content: Mapping[str, Any]) -> Checkout | None:
    """Return the checkout to compare with the record: the first that contains its commit, or else the first.

    Raises:
        GitError: a history cannot be read.
    """
    record = Record.parse(content)
    if record and len(checkouts) > 1:
        return next((each for each in checkouts if each.contains(record.commit)), checkouts[0])
    return checkouts[0] if checkouts else None


def decide(content: Mapping[str, Any], checkout: Checkout | None, operator: str, *, required: bool) -> Decision:
    """Compare a checkout with the record.

    Args:
        content: the stored record; empty if there is none.
        checkout: the checkout of this run; None if the inventory is not in git.
        operator: the operator of this run.
        required: the value of `VARIABLE`.

    Raises:
        GitError: the history cannot be read.
    """
    if not content:
        return Decision(replace=checkout is not None)
    record = Record.parse(content)
    if checkout is None:
        why = (
            f"{record or 'Another run has recorded a commit'}, but git is not installed or finds no checkout of your "
            "inventory. Run the playbook from a clone. If you have moved the main clone of a worktree, run "
            "`git worktree repair` there."
        )
        return in_doubt(why, required=required)
    if record is None:
        why = f"This release cannot read {PATH}. Install the release of the collection that the other operators use."
        return in_doubt(why, required=required, replace=True)
    return _compare(record, checkout, operator, required=required)


def _compare(record: Record, checkout: Checkout, operator: str, *, required: bool) -> Decision:
    contained = checkout.contains(record.commit)
    if contained is None:
        why = f"{record}, and your shallow clone does not show whether it contains that commit. Run `git pull --unshallow`."
        return in_doubt(why, required=required, replace=True)
    if not contained:
        message = _behind_message(record, operator, required=required)
        return Decision(message, outdated=True, stop=required, replace=not required)
    if record.uncommitted and record.operator != operator:  # the record does not show whether a later commit has the changes
        why = f"{record}. Ask {record.operator} to commit, push and apply them, and then run `git pull`."
        return in_doubt(why, required=required, replace=True)
    return Decision(replace=True)


def in_doubt(why: str, *, required: bool, replace: bool = False) -> Decision:
    """Return the decision of a run that has logged in, but cannot show that its inventory has the changes applied last.

    Args:
        why: the reason, and its remedy.
        required: the value of `VARIABLE`.
        replace: whether the run replaces the record if `required` is false.
    """
    if not required:
        return Decision(replace=replace)
    return Decision(f"Your checkout of the inventory may lack changes: {why} {_OVERRIDE}", outdated=True, stop=True)


def skipped(why: str, *, required: bool) -> Decision:
    """Return the decision of a run without a login or an active node. It continues, because it may be the repair."""
    return Decision(f"{SKIPPED} {why}" if required else "")


def _behind_message(record: Record, operator: str, *, required: bool) -> str:
    pull = "`git pull`, or `git pull --rebase` if somebody has force-pushed the branch"
    if record.operator == operator:
        advice = f"If you applied it from another checkout, push it from there. Then run {pull}."
    else:
        advice = f"Run {pull}. If the commit is still missing, ask {record.operator} to push it."
    override = (
        f"If it was rebased, amended or squashed, or for a rollback, apply your checkout with -e {VARIABLE}=false."
        if required
        else f"{VARIABLE} is false, so a run that applies your checkout records it in place of that commit."
    )
    return (
        f"Your checkout of the inventory is behind: {record}, and your HEAD does not contain that commit. Applying your "
        f"checkout can undo that change. {advice} {override} See {_RUNBOOK}."
    )


def uncommitted_message(checkout: Checkout) -> str:
    """Return what the operator must commit before the checkout can be recorded; empty if there is nothing."""
    if not checkout.uncommitted:
        return ""
    sentences = ["Your inventory has uncommitted changes, which the next run of another operator would undo."]
    if checkout.modified:
        sentences.append(
            f"These files differ from your commit: {', '.join(checkout.modified)}. Commit and push them, or restore them."
        )
    if checkout.untracked:
        sentences.append(
            f"The run reads files that your commit lacks: {', '.join(checkout.untracked)}. "
            "Commit them, delete them, or list them in .gitignore."
        )
    if checkout.stale_submodules:
        sentences.append(
            f"Submodules of the inventory differ from your commit: {', '.join(checkout.stale_submodules)}. "
            "Run `git submodule update --init`, or commit your change of them."
        )
    return " ".join([*sentences, _OVERRIDE])


def outside_message(checkout: Checkout) -> str:
    """Return the warning about the files in use that were not compared with the commit; empty if there are none."""
    if not checkout.outside:
        return ""
    return (
        f"These files were not compared with your commit, because they are outside the repository {checkout.root}: "
        f"{', '.join(checkout.outside)}. If the other operators use them too, make sure that theirs are the same. "
        f"See {_RUNBOOK}."
    )


def describe(content: Mapping[str, Any]) -> str:
    """Return a sentence about the stored record, for the status."""
    if not content:
        return "no run has recorded a git commit yet."
    return f"{Record.parse(content) or 'this release cannot read the record of the last applied commit'}."


def read(server: Server) -> tuple[Mapping[str, Any], int]:
    """Return the content of the record, which is empty if there is none, and the version that `write` needs."""
    return lock.read_entry(server, PATH)


def write(server: Server, record: Record, replaces: int) -> bool:
    """Replace a version of the record. Return False if another run has replaced it first."""
    return bool(lock.write_entry(server, PATH, {"format": FORMAT, **asdict(record)}, replaces))
