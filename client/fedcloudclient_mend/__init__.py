"""Patches bugs in EGI's fedcloudclient for programs that import it. `fedcloud secret` does not use this package.

fedcloudclient_mend.pth imports this file at every Python startup. It only installs an import hook, which applies the patches
when fedcloudclient is imported. `python -I -m fedcloudclient_mend` lists the remaining bugs.
"""

from __future__ import annotations

import sys

TYPE_CHECKING = False  # the same as typing.TYPE_CHECKING, without the import
if TYPE_CHECKING:
    from collections.abc import Sequence
    from importlib.machinery import ModuleSpec
    from types import ModuleType


class FixingFinder:
    """Import hook that intercepts the fedcloudclient modules that need patching."""

    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None = None, target: ModuleType | None = None) -> ModuleSpec | None:
        """See importlib.abc.MetaPathFinder."""
        if not name.startswith("fedcloudclient."):
            return None
        from .fixes import corrected_spec

        return corrected_spec(name, path, target)


def install() -> None:
    """Install the import hook."""
    if not any(isinstance(finder, FixingFinder) for finder in sys.meta_path):
        sys.meta_path.insert(0, FixingFinder())
