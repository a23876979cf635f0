"""The shell blocks of all pages avoid what zsh reads differently from bash when a reader pastes it.

A block without a language is a shell block. Give any other block its language, such as `yaml` or `text`.
"""

import re

import pytest

from testkit.manual import Page, typed
from testkit.paths import ROOT
from testkit.project_files import project_files

# A script that is saved as a file: a whole block, or a here-document.
SCRIPT = re.compile(r"\A#!.*|<< ?'?(\w+)'?[^\n]*\n#!.*?\n\1$", re.DOTALL | re.MULTILINE)
TRAPS = {
    "zsh reads a comment as arguments. Put its text beside the block.": re.compile(r"(?<![^\s;&|(])#"),
    "zsh has no `read -p`. Print the prompt with printf.": re.compile(r"\bread( +-\w+)* +-\w*p"),
}


def problems(page: Page) -> list[tuple[str, str]]:
    """Return each line with a trap, and the remedy."""
    blocks = [*page.blocks(""), *page.blocks("sh"), *page.blocks("bash"), *map(typed, page.blocks("console"))]
    lines = [line for block in blocks for line in SCRIPT.sub("", block).splitlines()]
    return [(line, remedy) for line in lines for remedy, trap in TRAPS.items() if trap.search(line)]


def test_no_shell_block_has_a_trap_for_zsh() -> None:
    paths = [str(file.relative_to(ROOT)) for file in project_files("*.md")]

    assert {"README.md", "docs/runbooks/show-status.md"} < set(paths)
    assert {path: found for path in paths if (found := problems(Page(path)))} == {}


@pytest.mark.parametrize(
    ("language", "code", "refused"),
    [
        ("", "rm -f status.json  # a run writes it", True),
        ("sh", "# as root\nid", True),
        ("console", "$ id  # as root\nuid=0", True),
        ("", "read -rsp 'Token: ' token", True),
        ("", "cat > hook <<'END'\n#!/bin/sh\nEND\n./hook  # once", True),
        ("", "cat > hook <<'END'\n#!/bin/sh\n# once\nEND", False),
        ("sh", "#!/bin/sh\nid  # as root", False),
        ("console", "$ head -1 user-data\n#cloud-config", False),
        ("", "echo '#!/bin/sh' role=member#aai.egi.eu $#", False),
        ("yaml", "port: 1  # the default", False),
    ],
)
def test_a_trap_is_refused_only_in_commands_that_are_pasted(language: str, code: str, *, refused: bool) -> None:
    assert bool(problems(Page("page.md", f"```{language}\n{code}\n```\n"))) == refused
