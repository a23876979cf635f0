"""The generated secrets-for-vm script matches its source modules, which ruff and mypy check."""

import ast
import runpy

from egi_secrets_client.vm.user_data import minified

from testkit.paths import ROOT

EMBED = runpy.run_path(str(ROOT / ".ci/embed.py"))
PROGRAM = runpy.run_path(str(EMBED["COMMAND"]))["PROGRAM"]


def test_the_generated_files_are_up_to_date():
    built = {EMBED["VERSION_FILE"]: EMBED["version_module"](), EMBED["COMMAND"]: EMBED["command"]()}
    assert [file.name for file, text in built.items() if file.read_text() != text] == [], "Run: python .ci/embed.py"


def test_the_program_for_the_vm_has_the_syntax_of_python_3_6():
    nodes = ast.walk(ast.parse(PROGRAM, feature_version=(3, 6)))

    assert not any(getattr(node, field, None) for node in nodes for field in ("annotation", "returns"))
    assert "__future__" not in PROGRAM


def test_minifying_removes_nothing_but_the_docstrings_from_the_syntax_tree():
    expected = ast.parse(PROGRAM)
    for node in ast.walk(expected):
        if isinstance(node, ast.Module | ast.FunctionDef) and ast.get_docstring(node):
            del node.body[0]

    assert ast.dump(ast.parse(minified(PROGRAM))) == ast.dump(expected)
