"""Corrects errors of EGI's fedcloudclient for the programs that import it. `fedcloud secret` does not use it.

Python imports this file at every start (fedcloudclient_mend.pth). It only installs a hook, which loads the corrections when
a program imports fedcloudclient. `python -I -m fedcloudclient_mend` lists the errors that remain.
"""

from __future__ import annotations

import sys

TYPE_CHECKING = False  # the same as typing.TYPE_CHECKING, without the import
if TYPE_CHECKING:
    from collections.abc import Sequence
    from importlib.machinery import ModuleSpec
    from types import ModuleType


class FixingFinder:
    """Finds the modules that need a correction."""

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
