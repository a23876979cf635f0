"""Maps the path of a secret to its API paths.

In this program, `users/…` and `vos/…` are relative to the mount `secrets` (KV version 1). A path `teams/…` already includes
its mount (KV version 2).
"""

from __future__ import annotations

KV_SEGMENTS = ("data", "metadata", "delete", "undelete", "destroy")  # KV version 2 puts one between mount and secret
_TEAMS = "teams/"


def has_versions(path: str) -> bool:
    """Return whether a path is in the `teams` mount, which uses KV version 2."""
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
