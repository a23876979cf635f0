"""Measures the size of each folder, and removes a user's folder. Neither reads a secret."""

import re
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass

from ...module_utils.errors import UserError, shortened
from ...module_utils.values import size_text
from ..api.erasure import erase
from ..api.server import Server
from .tokens import folders_of

LOCKERS, REST = "lockers and wrapped answers", "the service's own data, and other mounts"
# Storage paths in a snapshot. They contain a mount's id but not its name, so folders and lockers are recognised by pattern.
_FOLDER = re.compile(r"logical/[0-9a-f-]+/((?:users|vos)/[^/]+|[^/]+@[^/]+)/")
_CUBBYHOLE_PATH_RE = re.compile(r"logical/[0-9a-f-]+/[0-9A-Za-z]{24,}/")


@dataclass(frozen=True)
class Usage:
    """The number of storage entries in a folder, and their total size in bytes."""

    folder: str
    records: int
    size: int


def usage(records: Iterable[tuple[str, int]]) -> list[Usage]:
    """Return the usage of each folder, the largest first. Pure function.

    Args:
        records: path and size of each record of a snapshot.
    """
    counts: Counter[str] = Counter()
    sizes: Counter[str] = Counter()
    for path, size in records:
        folder = found[1] if (found := _FOLDER.match(path)) else LOCKERS if _CUBBYHOLE_PATH_RE.match(path) else REST
        counts[folder] += 1
        sizes[folder] += size
    return [Usage(folder, counts[folder], size) for folder, size in sizes.most_common()]


def table(folders: list[Usage], shown: int) -> list[str]:
    """Return the total and the largest folders, as lines."""
    total = sum(each.size for each in folders)
    users, vos = (sum(each.folder.startswith(kind) for each in folders) for kind in ("users/", "vos/"))
    return [
        f"Each node stores {size_text(total)}. Folders of users: {users}, of VOs: {vos}. The largest:",
        f"{'SIZE':>9}  {'SHARE':>5}  {'RECORDS':>8}  FOLDER",
        *(
            f"{size_text(one.size):>9}  {one.size / total:>5.0%}  {one.records:>8}  {shortened(one.folder)}"
            for one in folders[:shown]
        ),
    ]


def removal_policy(subject: str) -> str:
    """Return the policy for `is_empty` and `remove`. It does not allow reading secrets."""
    return "".join(f'path "{folder}*" {{ capabilities = ["list", "delete"] }}\n' for folder in folders_of(subject))


def is_empty(server: Server, subject: str) -> bool:
    """Return whether the user has no secrets."""
    return not any(map(server.names, folders_of(subject)))


def remove(server: Server, subject: str) -> int:
    """Delete all secrets of a user, and return their number.

    Raises:
        UserError: some are left.
    """
    count, problem = erase(server, folders_of(subject))
    if problem or not is_empty(server, subject):
        raise UserError(
            f"The folder of {subject} is not empty yet. The user stays blocked. Run this again. {problem}".strip()
        )
    return count
