"""What the role host_program stops and deletes on a host, decided from the paths that it has found there."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import PurePosixPath
from typing import Any, TypedDict


class Removal(TypedDict):
    """The steps that remove a program from one host."""

    installed: bool  # the host has the program, or the rest of an interrupted removal
    units: list[str]  # to stop, in this order
    paths: list[str]  # to delete, in this order


def removal_plan(search: Mapping[str, Any], *, marker: str, unit_files: Sequence[str], paths: Sequence[str]) -> Removal:
    """Decide which units to stop, and which paths to delete.

    Args:
        search: the result of the task that lists which of these paths exist. Nothing is removed from a host that is down.
        marker: without this path, we have not installed the program. Its packages and paths then belong to the site.
        unit_files: files of the program's units, and of the packages' units that it uses.
        paths: all that belongs to the program, in the order of deletion.
    """
    found = search.get("stdout_lines", [])
    if marker not in found:
        return {"installed": False, "units": [], "paths": []}
    return {
        "installed": True,
        "units": [PurePosixPath(file).name for file in unit_files if file in found],
        "paths": [path for path in paths if path in found],
    }
