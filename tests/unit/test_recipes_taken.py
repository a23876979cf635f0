"""Each recipe of the manual is taken by a test, or is listed in untested_recipes.yml.

A recipe is a code block whose language is not `text`. Scenarios and long tests do not run with this test, so it reads
their source. It finds `Page(...)`, `.section(...)`, `.block(...)` and `.blocks(...)` whose first argument is a literal, also
through variables and imports. To use a recipe in a helper or in `parametrize`, pass the block, not the words that select it.
"""

import ast
import functools
from pathlib import Path

import yaml

from testkit.manual import Page, ansible_commands_in
from testkit.paths import ROOT

PAGES = [ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("example/**/*.md")]
UNTESTED = yaml.safe_load(Path(__file__).with_name("untested_recipes.yml").read_text())
Recipe = tuple[str, str]  # the page and the code


@functools.cache
def nodes_of(file: Path) -> list[ast.AST]:
    return list(ast.walk(ast.parse(file.read_text())))


@functools.cache
def variable(name: str, line: float, file: Path) -> object:
    """Return the value of the last assignment or import of `name` before `line`."""
    assigned = {}
    for node in nodes_of(file):
        if isinstance(node, ast.ImportFrom) and name in (alias.name for alias in node.names):
            module = (file.parent if node.level else ROOT) / f"{node.module}".replace(".", "/")
            if module.with_suffix(".py").exists():
                return variable(name, float("inf"), module.with_suffix(".py"))
        if isinstance(node, ast.Assign) and node.lineno < line:
            for target, value in zip(
                *(getattr(side, "elts", [side]) for side in (node.targets[0], node.value)), strict=False
            ):
                if isinstance(target, ast.Name) and target.id == name:
                    assigned[node.lineno] = value
    return value_of(assigned[max(assigned)], file) if assigned else None


def value_of(node: ast.AST, file: Path) -> object:
    """Return the text or the Page that an expression stands for, or None."""
    match node:
        case ast.Constant(value):
            return value
        case ast.Name(name):
            return variable(name, node.lineno, file)
        case ast.Call(ast.Name("Page"), [ast.Constant(str(path))]) if ROOT / path in PAGES:
            return Page(path)
        case ast.Call(ast.Attribute(owner, "section"), [ast.Constant(str(title))]):
            return page.section(title) if isinstance(page := value_of(owner, file), Page) else None
    return None


def taken_by(file: Path) -> set[Recipe]:
    taken = set()
    for node in nodes_of(file):
        match node:
            case ast.Call(ast.Attribute(owner, "block" | "blocks" as method), arguments):
                page, words = value_of(owner, file), [value_of(each, file) for each in arguments[:1]]
                if isinstance(page, Page) and None not in words:
                    literal = [str(each) for each in words]
                    blocks = page.blocks(*literal) if method == "blocks" else [page.block("".join(literal))]
                    taken |= {(page.path, block) for block in blocks}
    return taken


def is_one_ansible_command(code: str) -> bool:
    """test_doc_commands.py takes each of these, and checks its playbook and options."""
    return "\n" not in code.replace("\\\n", "").strip() and len(ansible_commands_in(code)) == 1


def recipes() -> set[Recipe]:
    pages = [Page(str(path.relative_to(ROOT))) for path in PAGES]
    return {(page.path, code) for page in pages for code in set(page.blocks()) - set(page.blocks("text"))}


def not_taken() -> set[Recipe]:
    sources = [file for folder in ("testkit", "tests", "molecule") for file in (ROOT / folder).rglob("*.py")]
    taken = {recipe for file in sources if ".block" in file.read_text() for recipe in taken_by(file)}
    return {recipe for recipe in recipes() - taken if not is_one_ansible_command(recipe[1])}


def test_exactly_the_listed_recipes_have_no_test() -> None:
    listed = {
        (path, Page(path).block(words)) for pages in UNTESTED.values() for path, each in pages.items() for words in each
    }
    untested = not_taken()

    assert sorted(untested - listed) == [], "Take these recipes in a test. If a block is output, mark it as `text`."
    assert sorted(listed - untested) == [], "A test takes these recipes. Remove them from untested_recipes.yml."
