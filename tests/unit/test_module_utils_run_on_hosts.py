"""Code that only the controller uses belongs into plugin_utils. The map of the code names the exceptions."""

import ast
import re
from importlib.util import resolve_name

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.program_imports import files_of
from testkit.paths import ROOT

PLUGINS = ROOT / "plugins"
PACKAGE = "ansible_collections.egi.secrets.plugins"


def imported_by(file):
    """Yield the files of plugins/ that a file imports. An imported name can be a module, or something in a module."""
    package = ".".join((PACKAGE, *file.parent.relative_to(PLUGINS).parts))
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.ImportFrom):
            source = resolve_name("." * node.level + (node.module or ""), package)
            for name in (source, *(f"{source}.{alias.name}" for alias in node.names)):
                path = PLUGINS.joinpath(*name.removeprefix(f"{PACKAGE}.").split(".")).with_suffix(".py")
                if path.exists():
                    yield path


def test_each_file_of_module_utils_is_used_by_a_module_or_a_program():
    folder = PLUGINS / "module_utils"
    used = {folder / file for main in folder.glob("programs/*/main.py") for file in files_of(main.parent.name)}
    pending = list(PLUGINS.glob("modules/*.py"))
    while pending:
        found = set(imported_by(pending.pop())) - used
        used |= found
        pending += found
    unused = {str(file.relative_to(folder)) for file in folder.rglob("*.py") if file not in used and file.stem != "__init__"}

    sentence = re.search(r"Only the controller uses (.*?)\. ", (ROOT / "docs/design.md").read_text(), re.DOTALL)[1]
    assert unused == set(re.findall(r"`(.*?)`", sentence))
