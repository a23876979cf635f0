"""Deletes folders of secrets. One secret or subfolder that the server refuses does not stop the others."""

from __future__ import annotations

from collections.abc import Iterable

from .server import Server


def erase(server: Server, folders: Iterable[str]) -> tuple[int, str]:
    """Delete all secrets in some folders of KV version 1.

    Args:
        server: the API, with the rights to list and to delete.
        folders: each with a slash at its end.

    Returns:
        The number of deleted secrets, and a message about those that are left; empty if there are none.
    """
    todo, secrets, errors = list(folders), [], []
    while todo:
        listed, unlisted = server.try_each(todo, lambda folder: [folder + name for name in server.names(folder)])
        paths = [path for each in listed for path in each]
        todo = [path for path in paths if path.endswith("/")]
        secrets += [path for path in paths if not path.endswith("/")]
        errors += list(unlisted.values())
    # A name of many kilobytes takes the server seconds, and can run into the time limit. So those come last.
    deleted, kept = server.try_each(sorted(secrets, key=len), server.delete)
    count, errors = len(deleted), [*errors, *kept.values()]
    return count, f"Deleted secrets: {count}. Entries that are left: {len(errors)}. The first: {errors[0]}" if errors else ""
