"""Takes code blocks from the manual, so that tests run the commands that readers copy.

    page = Page("docs/runbooks/change-setting.md").section("Data directory")
    lab.ssh(node, "bash", stdin=page.block("systemctl stop", {"/srv/openbao": "/srv/other"}))

If a scenario reads a page, list the page in READ_BY_SCENARIOS in .ci/parts.py.
"""

import re
from collections.abc import Mapping

from markdown_it import MarkdownIt

from testkit.paths import ROOT

# Matches whole fenced blocks too, so that a comment in a block is not taken for a heading.
_BLOCK_OR_HEADING = re.compile(r"^ *```\w*\n.*?^ *```$|^(?P<level>#+) (?P<title>[^\n]+)", re.MULTILINE | re.DOTALL)
_MARKDOWN = MarkdownIt().disable("inline")


class Page:
    """A Markdown page, or a section of one. `path` is relative to the project."""

    def __init__(self, path: str, text: str | None = None) -> None:
        self.path = path
        self.text = (ROOT / path).read_text() if text is None else text

    def section(self, title: str) -> Page:
        """Return the section with this heading, including its subsections."""
        headings = [found for found in _BLOCK_OR_HEADING.finditer(self.text) if found["level"]]
        matching = [heading for heading in headings if heading["title"] == title]
        if len(matching) != 1:
            raise LookupError(f"{self.path} has {len(matching)} headings {title!r}. Exactly one must match.")
        start, level = matching[0].end(), len(matching[0]["level"])
        ends = (each.start() for each in headings if each.start() > start and len(each["level"]) <= level)
        return Page(self.path, self.text[start : next(ends, None)])

    def blocks(self, language: str | None = None) -> list[str]:
        """Return all code blocks without their indentation, or those of one language. Commands have the language ""."""
        blocks = (token for token in _MARKDOWN.parse(self.text) if token.type in ("fence", "code_block"))
        return [block.content for block in blocks if language in (None, block.info)]

    def block(self, words: str = "", values: Mapping[str, object] | None = None) -> str:
        """Return the only code block that contains `words`. See `filled_in` for `values`."""
        matching = [block for block in self.blocks() if words in block]
        if len(matching) != 1:
            raise LookupError(f"{self.path} has {len(matching)} code blocks with {words!r}. Exactly one must match.")
        return filled_in(matching[0], values or {})


def filled_in(commands: str, values: Mapping[str, object]) -> str:
    """Replace the placeholders, paths and host names of the manual with those of a test.

    Raises:
        LookupError: a key is not in `commands`. After an edit of the page, the test could otherwise use a real host or path.
    """
    if missing := [key for key in values if key not in commands]:
        raise LookupError(f"These commands do not contain {missing}:\n{commands}")
    keys = "|".join(map(re.escape, sorted(values, key=len, reverse=True)))
    return re.sub(keys, lambda found: str(values[found[0]]), commands) if values else commands


def in_turn(*steps: str) -> str:
    """Return the blocks of numbered steps as one script, for a reader who stops at the first step that fails."""
    return "".join(f"{{\n{step}}} || exit\n" for step in steps)


def typed(session: str) -> str:
    """Return the commands of a `console` block, without their prompts and their output."""
    return "".join(re.findall(r"^\$ ((?:.*\\\n)*.*\n)", session, re.MULTILINE))


def ansible_commands_in(text: str) -> list[str]:
    """Return the Ansible commands in a text: whole lines, and inline code that names an inventory or a playbook."""
    text = re.sub(r"\\\n\s*", "", text)
    rest = r"(?: -a '[^']*'|.)*"  # a module's quoted arguments can span lines
    lines = re.findall(rf"^ *(?:\w+=\S+ )*(ansible(?:-playbook)? +(?:-|egi\.|playbooks/){rest})$", text, re.MULTILINE)
    return lines + re.findall(r"`(ansible(?:-playbook)? (?:-i |egi\.)[^`]+)`", text)
