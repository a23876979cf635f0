"""Reads and changes all secrets below a path. An import, a folder copy, a deletion and their undo are all lists of steps."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from http import HTTPStatus
from typing import Literal, NamedTuple

from ..base.messages import ProblemError, inform, redacted
from ..base.paths import SecretPath, joined
from ..base.service import TOO_LARGE_MESSAGE, UnreachableError
from ..base.values import Values
from .changes import ChangedError, Writer
from .folder import DeniedError, Folder
from .limits import MAX_STORED_SIZE, check_strings, stored_size
from .undo_copies import NoCopyError, SavedCopy, UndoCopies, may_have_succeeded

REPEAT = "To do the rest, repeat the command"

Outcome = Literal["new", "replaced", "deleted", "unchanged", "kept", "lost"]


class Step(NamedTuple):
    """What a command does to one secret. None means that the secret does not exist.

    Attributes:
        why_kept: why the secret stays as it is, although the command should change it. Usually empty.
    """

    path: SecretPath
    before: Values | None
    after: Values | None
    why_kept: str = ""

    @property
    def is_due(self) -> bool:
        """Whether the step changes the secret."""
        return not self.why_kept and self.before != self.after

    @property
    def outcome(self) -> Outcome:
        """The effect on the secret."""
        if self.why_kept:  # only an undo without a copy has a step with no values at all
            return "lost" if self.before is None and self.after is None else "kept"
        if not self.is_due:
            return "unchanged"
        return "new" if self.before is None else "deleted" if self.after is None else "replaced"


def counted(number: int) -> str:
    """Return a text such as "1 secret" or "2 secrets"."""
    return f"{number} secret{'s' * (number != 1)}"


def read_tree(folder: Folder, top: SecretPath) -> dict[str, Values]:
    """Return the secrets below `top`, by their paths relative to it. `folder.left_out` explains what is missing."""
    prefix = f"{joined(top)}/"
    paths = folder.walk(top, "Listing")
    found = {path.removeprefix(prefix): secret for path, secret in folder.find_all(paths, "Reading").items()}
    if older := folder.older_paths(top):
        folder.left_out.append(
            f"The folder of older clients has {counted(len(older))}, which `list --recursive` shows. Its path is "
            + redacted(joined(folder.older, top))
        )
    if not found and folder.is_listed_as(top, "secret"):
        raise ProblemError(f"{redacted(top)} is a secret, not a folder. Omit --recursive")
    return {name: secret for name, secret in found.items() if secret is not None}  # None: it has just been deleted


def plan_writes(folder: Folder, top: SecretPath, secrets: Mapping[str, Values]) -> list[Step]:
    """Check that the service can store these secrets below `top`, and compare each with the secret that is there."""
    wanted = {joined(top, name): secret for name, secret in secrets.items()}
    for path, secret in wanted.items():
        if stored_size(folder.full_path(path), secret) > MAX_STORED_SIZE:
            raise ProblemError(f"{redacted(path)!r}: {TOO_LARGE_MESSAGE}. Nothing was written")
    check_strings(folder.login, wanted)
    return [Step(path, stored, wanted[path]) for path, stored in folder.find_all([*wanted], "Checking").items()]


def apply_step(folder: Folder, copies: UndoCopies, step: Step, saved: SavedCopy) -> Step:
    """Change one secret, and return what has happened. `saved` is its undo copy."""
    try:
        seconds = Writer(folder, step.path, copies, saved).exchange(step.before, step.after)
    except ChangedError:
        return step._replace(why_kept="somebody has just changed it")
    return step._replace(before=step.after) if seconds is None else step


def apply_steps(
    folder: Folder,
    copies: UndoCopies,
    steps: Sequence[Step],
    saved: Mapping[str, SavedCopy],
    on_result: Callable[[Step], None] = lambda _: None,
) -> list[Step]:
    """Carry out the steps that are due, and return the result of every step.

    `saved` has the undo copies by path. `on_result` gets each result as soon as it is known, in any thread.
    """
    results, due = [step for step in steps if not step.is_due], [step for step in steps if step.is_due]
    for step in results:
        on_result(step)
    has_changed: dict[str, bool | None] = {}  # for each step that has begun. None: the result is not known

    def apply(step: Step) -> Step:
        has_changed[step.path] = None
        try:
            result = apply_step(folder, copies, step, saved[step.path])
        except ProblemError as error:
            has_changed[step.path] = None if may_have_succeeded(error) else False
            raise _StepError(step.path, error) from None
        has_changed[step.path] = result.is_due
        on_result(result)
        return result

    try:
        for step in due:  # the first write is sent alone, so that a missing permission causes only one refusal
            results.append(apply(step))
            if has_changed[step.path]:
                break
        done = len(has_changed)
        return results + folder.for_each(apply, due[done:], "Writing", done)
    except KeyboardInterrupt:
        inform(f"{_progress([*has_changed.values()], len(due))}. {REPEAT}")
        raise
    except _StepError as error:
        raise ProblemError(f"{error}. {_progress([*has_changed.values()], len(due))}. {error.advice}") from None


def _progress(has_changed: Sequence[bool | None], total: int) -> str:
    unknown = has_changed.count(None)
    text = f"Stopped after changing {has_changed.count(True)} of {counted(total)}"
    return f"{text}, and possibly {unknown} more" if unknown else text


class _StepError(Exception):
    """The change of one secret has failed. `advice` says what the user must do to finish the command."""

    def __init__(self, path: str, error: ProblemError) -> None:
        name, status = repr(redacted(path)), getattr(error, "status", 0)
        if isinstance(error, NoCopyError):
            super().__init__(f"{name} was not changed, because {error.reason}")
        else:
            super().__init__(str(error) if isinstance(error, DeniedError) else f"{name}: {error}")  # it names the path
        may_pass = may_have_succeeded(error) or isinstance(error, UnreachableError) or status == HTTPStatus.TOO_MANY_REQUESTS
        self.advice = REPEAT if may_pass else "Solve this problem before you repeat the command"
