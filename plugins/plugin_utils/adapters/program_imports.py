"""Finds the files of module_utils that a program needs on a host."""

import re
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import is_dir, is_file

MODULE_UTILS = Path(__file__).resolve().parents[2] / "module_utils"
# A regex is ten times faster than the module `ast`, and this runs in each task for each host.
_RELATIVE_IMPORT_RE = re.compile(r"^ *from (\.+)([\w.]*) import (\([^)]*\)|.*)", re.MULTILINE)


def files_of(program: str) -> list[Path]:
    """Return a program's `main.py` and all files that it imports transitively. Paths are relative to module_utils."""
    found: set[Path] = set()
    pending = [MODULE_UTILS / "programs" / program / "main.py"]
    while pending:
        if (file := pending.pop()) not in found:
            found.add(file)
            pending += [imported for imported in _imported_by(file) if imported not in found and is_file(imported)]
    return sorted(file.relative_to(MODULE_UTILS) for file in found)


def _imported_by(file: Path) -> Iterator[Path]:
    """Yield the files that a file may import. An imported name can be a module, or something in a module."""
    yield from (MODULE_UTILS / folder / "__init__.py" for folder in file.relative_to(MODULE_UTILS).parents)
    if file == MODULE_UTILS / "health/catalogue.py":  # it imports all modules in health/checks/ dynamically
        yield from file.with_name("checks").glob("*.py")
    code = re.sub(r"#.*", "", file.read_text(encoding="utf-8"))
    for dots, module, names in _RELATIVE_IMPORT_RE.findall(code):
        source = file.parents[len(dots) - 1].joinpath(*module.split("."))
        if is_dir(source):
            yield from (source / f"{name}.py" for name in re.findall(r"\w+", names))
        else:
            yield source.with_suffix(".py")
