"""Maps the path of a secret to its API paths.

The paths of this program are `users/…` and `vos/…`, below the mount `secrets` (KV version 1), or `teams/…`, which begin with
their mount (KV version 2).
"""

from __future__ import annotations

_TEAMS = "teams/"


def has_versions(path: str) -> bool:
    """Return whether a path is in the mount of teams."""
    return f"{path}/".startswith(_TEAMS)


def shown(path: str) -> str:
    """Return a path as users write it, with its mount."""
    return path if has_versions(path) else f"secrets/{path}"


def data(path: str) -> str:
    """Return the API path for reading and writing a secret."""
    return path.replace(_TEAMS, f"{_TEAMS}data/", 1) if has_versions(path) else shown(path)


def metadata(path: str) -> str:
    """Return the API path for listing a folder, or for the metadata of a team's secret."""
    return path.replace(_TEAMS, f"{_TEAMS}metadata/", 1) if has_versions(path) else shown(path)
