"""Recognises the secrets of KV version 1 that a server lists, but cannot reach.

An older server stores `a//b` under that name, and lists the subfolder `/` in `a/`. From 2.7.4 on, OpenBao removes the extra
slash from each request. It then answers for `a//` with the list of `a/`, so a search of all subfolders would never end.
"""

from __future__ import annotations

from collections.abc import Callable, Collection

SUBFOLDER = "/"
REASON = "its secrets have an extra slash in their paths, which this release of the server cannot reach"


def hides_secrets(folder: str, names: Collection[str], list_folder: Callable[[str], Collection[str]]) -> bool:
    """Return whether a folder has the entry `SUBFOLDER`, and the server cannot reach it.

    Args:
        folder: the API path, with a slash at its end.
        names: the folder's entries.
        list_folder: returns the entries of such a path. It is called with an extra slash after the mount, where users
            cannot store anything.
    """
    mount, _, rest = folder.partition("/")
    return SUBFOLDER in names and bool(rest) and bool(list_folder(f"{mount}//{rest}"))
