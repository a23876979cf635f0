"""Reads and changes all secrets below a path. An import, a folder copy, a deletion and their undo are all lists of steps."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from http import HTTPStatus
from typing import Literal, NamedTuple

from ..base.messages import ProblemError, inform, redacted
from ..base.progress import with_progress
from ..base.service import TOO_LARGE_MESSAGE, UnreachableError
from ..base.values import Values
from .changes import ChangedError, Writer
from .folder import DeniedError, Folder, tidy
from .limits import MAX_STORED_SIZE, check_strings, stored_size
from .undo_copies import NoCopyError, SavedCopy, UndoCopies, may_have_succeeded

Outcome = Literal["new", "replaced", "deleted", "unchanged", "kept"]


class Step(NamedTuple):
    """What a command does to one secret. None means that the secret does not exist.

    Attributes:
        why_kept: why the secret stays as it is, although the command should change it. Usually empty.
    """

    path: str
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
        if not self.is_due:
            return "kept" if self.why_kept else "unchanged"
        return "new" if self.before is None else "deleted" if self.after is None else "replaced"


def counted(number: int) -> str:
    """Return a text such as "1 secret" or "2 secrets"."""
    return f"{number} secret{'s' * (number != 1)}"


def read_tree(folder: Folder, top: str) -> dict[str, Values]:
    """Return the secrets below `top`, by their paths relative to it. `folder.left_out` explains what is missing."""
    prefix = f"{top.strip('/')}/".lstrip("/")
    paths = list(with_progress("Listing", folder.walk(top)))
    found = {path.removeprefix(prefix): folder.find(path) for path in with_progress("Reading", paths)}
    if older := folder.older_paths(top):
        folder.left_out.append(
            f"The folder of older clients has {counted(len(older))}, which `list --recursive` shows. Its path is "
            + redacted(posixpath.normpath(f"{folder.older}/{top}"))
        )
    if not found and folder.is_listed_as(top, "secret"):
        raise ProblemError(f"{redacted(top)} is a secret, not a folder. Omit --recursive")
    return {name: secret for name, secret in found.items() if secret is not None}  # None: it has just been deleted


def plan_writes(folder: Folder, top: str, secrets: Mapping[str, Values]) -> list[Step]:
    """Check that the service can store these secrets below `top`, and compare each with the secret that is there."""
    wanted = {tidy(f"{top}/{name}"): secret for name, secret in secrets.items()}
    for path, secret in wanted.items():
        if stored_size(folder.full_path(path), secret) > MAX_STORED_SIZE:
            raise ProblemError(f"{redacted(path)!r}: {TOO_LARGE_MESSAGE}. Nothing was written")
    check_strings(folder.login, wanted)
    return [Step(path, folder.find(path), secret) for path, secret in with_progress("Checking", wanted.items())]


def apply_step(folder: Folder, copies: UndoCopies, step: Step, saved: SavedCopy) -> Step:
    """Change one secret, and return what has happened. `saved` is its undo copy."""
    try:
        Writer(folder, step.path, copies, saved).exchange(step.before, step.after)
    except ChangedError:
        return step._replace(why_kept="somebody has just changed it")
    return step


def apply_steps(folder: Folder, copies: UndoCopies, steps: Sequence[Step], saved: Mapping[str, SavedCopy]) -> Iterator[Step]:
    """Carry out the steps that are due, and yield the result of every step. `saved` has the undo copies by path."""
    yield from (step for step in steps if not step.is_due)
    due = [step for step in steps if step.is_due]
    for done, step in enumerate(with_progress("Writing", due)):
        with _explained_stop(step.path, done, len(due)):
            result = apply_step(folder, copies, step, saved[step.path])
        yield result


@contextmanager
def _explained_stop(path: str, done: int, total: int) -> Iterator[None]:
    """If the change of `path` fails, say how far the command has come, and what the user must do to finish it."""
    progress, name = f"Stopped after changing {done} of {counted(total)}", repr(redacted(path))
    advice = "To do the rest, repeat the command"
    try:
        yield
    except KeyboardInterrupt:
        inform(f"{progress}. {advice}")
        raise
    except ProblemError as error:
        problem, status = f"{name}: {error}", getattr(error, "status", 0)
        if not (may_have_succeeded(error) or isinstance(error, UnreachableError) or status == HTTPStatus.TOO_MANY_REQUESTS):
            advice = "Solve this problem before you repeat the command"
        if isinstance(error, NoCopyError):
            problem = f"{name} was not changed, because {error.reason}"
        elif isinstance(error, DeniedError):  # it names the path
            problem = str(error)
        raise ProblemError(f"{problem}. {progress}. {advice}") from None
