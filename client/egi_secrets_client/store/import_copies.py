"""Saves all undo copies of an import before its first write, in few locker entries."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ..base.messages import ProblemError
from ..base.progress import with_progress
from ..base.service import MAX_REQUEST
from ..base.values import as_compact_json
from . import undo_copies
from .folder import Folder
from .trees import Step
from .undo_copies import NoCopyError, SavedCopy, UndoCopies, fits, new_copy, new_name, reason_of, size_of
from .undo_packs import PACK_SIZE, as_item, pack


class _Entry(NamedTuple):
    """A locker entry: a pack, or one copy that is too large for a pack."""

    paths: list[str]
    body: dict[str, Any]
    is_pack: bool
    is_small: bool  # whether its copies may use the reserve


def save_copies(folder: Folder, copies: UndoCopies, steps: Iterable[Step], *, dry_run: bool = False) -> dict[str, SavedCopy]:
    """Save the copies that fit, and return the result for the path of each step that is due. The caller reports problems.

    With FEDCLOUD_UNDO=required, raise NoCopyError instead if one is missing. The sizes are added up first, so that an import
    that is too large uses no space. A dry run stops after that.
    """
    changes = {folder.full_path(step.path): step for step in steps if step.is_due}
    saved: dict[str, SavedCopy] = {step.path: SavedCopy() for step in changes.values()}

    def give_up(paths: Iterable[str], problem: str) -> None:
        if copies.is_required:
            raise NoCopyError(problem)
        copies.reported.add(problem)
        saved.update({changes[path].path: SavedCopy(problem=problem) for path in paths})

    if not changes:
        return saved
    if copies.why_off:
        give_up(changes, copies.why_off)
        return saved
    try:
        journal = copies.journal_for_new_copy()
    except (ProblemError, OSError) as error:
        give_up(changes, reason_of(error))
        return saved
    fitting = _fitting(changes, journal.size, give_up)
    for entry in () if dry_run else with_progress("Preparing undo", fitting):
        try:
            name = copies.store(journal, entry.body)
        except (ProblemError, OSError) as error:
            give_up(entry.paths, reason_of(error))
            continue
        for path in entry.paths:  # a copy in a pack has a name too, which is its ID for `undo --to`
            saved[changes[path].path] = SavedCopy(journal, new_name(), name) if entry.is_pack else SavedCopy(journal, name)
    return saved


def _fitting(changes: Mapping[str, Step], used: int, give_up: Callable[[Iterable[str], str], None]) -> list[_Entry]:
    """Return the entries that fit into a locker with `used` bytes, and call `give_up` for the other paths."""
    items: dict[str, str] = {}
    for path, step in changes.items():
        try:
            items[path] = as_item(path, new_copy(step.before, step.after))
        except RecursionError as error:
            give_up([path], reason_of(error))
    entries, fitting = list(_entries(items, changes)), []
    sizes = [size_of(entry.body) for entry in entries]
    for entry, size in zip(entries, sizes):
        if size > MAX_REQUEST:
            give_up(entry.paths, undo_copies.TOO_LARGE)
        elif fits(used, size, is_small=entry.is_small):
            fitting.append(entry)
            used += size
        else:
            give_up(entry.paths, _no_space(sum(sizes)))
    return fitting


def _entries(items: Mapping[str, str], changes: Mapping[str, Step]) -> Iterator[_Entry]:
    """Distribute the copies over locker entries. The small ones come last, because only they may use the reserve."""
    sizes = {path: len(as_compact_json(item)) for path, item in items.items()}
    for path in (path for path, size in sizes.items() if size > PACK_SIZE):
        yield _Entry([path], new_copy(changes[path].before, changes[path].after), is_pack=False, is_small=False)
    for is_small in (False, True):
        groups: list[list[str]] = []
        free = 0
        for path, size in sizes.items():
            if size <= PACK_SIZE and (size <= undo_copies.SMALL) == is_small:
                if size > free:
                    groups.append([])
                    free = PACK_SIZE
                groups[-1].append(path)
                free -= size
        for paths in groups:
            yield _Entry(paths, pack(items[path] for path in paths), is_pack=True, is_small=is_small)


def _no_space(needed: int) -> str:
    if needed <= undo_copies.LIMIT:
        return undo_copies.NO_SPACE
    return (
        f"the copies need {needed / 1e6:.1f} MB, but each login has only 10 MB for them. Handle the folder in "
        "smaller parts, and run `fedcloud secret login` before each part"
    )
