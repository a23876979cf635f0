"""Generate the reference of the playbooks from their headers, and that of the commands from their --help."""

import argparse
import os
import re
import subprocess
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PLAYBOOKS = ROOT / "playbooks"
PLAYBOOKS_PAGE = """\
# Reference of the playbooks

<!-- `make docs` writes this page from the comment at the top of each playbook. -->

[Run a playbook](playbooks.md) shows how to call them, and the options that all of them accept.
"""
COMMANDS_PAGE = """\
# Reference of the commands

<!-- `make docs` writes this page from the output of --help. -->

This page shows the `--help` of the commands for users, and of the programs on the hosts.
"""
_PROGRAMS = "ansible_collections.egi.secrets.plugins.module_utils.programs"
# Command → its script, or the function that it calls.
COMMANDS = {
    "fedcloud secret": "egi_secrets_client.fedcloud:cli",
    "secrets-for-vm": "files/delivery/secrets-for-vm",
    "run-with-secrets": "files/delivery/run-with-secrets",
    "team-secrets": "files/teams/team-secrets",
    "check_secrets": "files/probes/check_secrets",
    "endpoint-failover": f"{_PROGRAMS}.endpoint_failover.main:main",
    "secrets-backup": f"{_PROGRAMS}.backup.main:main",
    "secrets-users-path": f"{_PROGRAMS}.users_path.main:main",
    "secrets-certificate": f"{_PROGRAMS}.renewal.main:main",
    "auto-unseal": f"{_PROGRAMS}.auto_unseal.main:main",
    "team-host": f"{_PROGRAMS}.teams.main:main",
    "secrets-migration": f"{_PROGRAMS}.migration.main:main",
}
_LABEL_WIDTH = 16  # in a header, the text of a field begins in this column
# The subcommands as click and argparse list them. Those "for systemd:" and the like are not for people.
_SUBCOMMANDS = re.compile(r"(?m)^(?:Commands:|  COMMAND|  \{\S+\})\n((?: {2,}.*\n?)+)")
_SUBCOMMAND = re.compile(r"(?m)^ {2,4}([a-z][a-z-]*) {2,}(?!for \w+:)\S")


def inline(text: str) -> str:
    """Return a sentence of a header as Markdown, with its options as code and its pages as links."""

    def convert(found: re.Match[str]) -> str:
        if found["page"]:
            return f"[{found['page']}]({found['page'].removeprefix('docs/')})"
        return f"`{found['code']}`" if found["code"] else found[0]

    option = r"""-e (?:'[^']*'|\w+=(?:'[^']*'|<[^>]*>|\S)*(?<![.,:;)]))"""
    name = r"--[a-z-]+|\S*<[^>]*>[^\s.,;:)]*|egi\.secrets[\w.*]*[\w*]|\w+_[\w*]+"
    return re.sub(rf"`[^`]*`|(?P<page>docs/[\w/-]+\.md(?:#[\w-]+)?)|(?P<code>(?<![\w-])(?:{option}|{name}))", convert, text)


def header_of(playbook: Path) -> Iterator[str]:
    """Yield the Markdown blocks for the comment at the top of a playbook."""
    blocks: list[str] = []
    for line in playbook.read_text().partition("\n---\n")[0].splitlines():
        text = line[2:]
        label, rest = text[:_LABEL_WIDTH], text[_LABEL_WIDTH:]
        if re.fullmatch(r"[A-Z][\w ]+?  +", label):
            blocks.append(f"**{label.strip()}:**{'\n\n-' if rest.startswith('-') else ''} {rest}")
        elif label.isspace() and rest.startswith("-") and "\n- " in blocks[-1] and blocks[-1].endswith("."):
            blocks[-1] += f"\n- {rest}"
        elif not blocks or not text or text.startswith(("Runbook: ", "Guide: ")):
            blocks.append(text)
        else:
            blocks[-1] = f"{blocks[-1]} {text.strip()}".strip()
    yield from map(inline, filter(None, blocks))


def takes_lock(playbook: Path) -> bool:
    """Return whether a playbook, or one that it imports, takes the lock."""
    text = playbook.read_text()
    imported = re.findall(r"import_playbook: (\S+)", text)
    return "tasks_from: lock" in text or any(takes_lock(playbook.parent / name) for name in imported)


def playbooks_page() -> str:
    """Return the page of all playbooks that operators run."""
    files = [PLAYBOOKS / "site.yml"]
    files += [file for folder in ("deploy", "operate", "migrate") for file in sorted((PLAYBOOKS / folder).glob("*.yml"))]
    blocks = []
    for file in files:
        blocks += [f"## {'.'.join(file.relative_to(PLAYBOOKS).with_suffix('').parts)}", *header_of(file)]
        blocks += ["**Lock:** It takes [the lock](playbooks.md#two-operators-at-once)."] if takes_lock(file) else []
    return "\n".join([PLAYBOOKS_PAGE, *(f"{block}\n" for block in blocks)])


def help_of(source: str, words: Sequence[str]) -> str:
    """Return the output of --help for a command, with its subcommands in `words`."""
    module, _, function = source.partition(":")
    program = ["-c", f"from {module} import {function}; {function}()"] if function else [source]
    environment = {"PATH": os.environ["PATH"], "PYTHONPATH": "collections:client", "COLUMNS": "120", "NO_COLOR": "1"}
    command = [sys.executable, *program, *words[1:], "--help"]
    return subprocess.run(command, cwd=ROOT, env=environment, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout


def command_sections(source: str, words: Sequence[str], level: str) -> Iterator[str]:
    """Yield the section of a command, and those of its subcommands that have arguments or options."""
    text = help_of(source, words)
    if not text.partition("\n")[0].endswith(f"{words[-1]} [-h]"):
        yield f"{level} {' '.join(words)}\n\n```text\n{text.strip()}\n```\n"
    for listed in _SUBCOMMANDS.findall(text):
        for name in _SUBCOMMAND.findall(listed):
            yield from command_sections(source, [*words, name], "###")


def commands_page() -> str:
    """Return the page of all commands."""
    sections = (text for name, source in COMMANDS.items() for text in command_sections(source, name.split(), "##"))
    return "\n".join([COMMANDS_PAGE, *sections])


def main() -> int:
    """Write both pages, or return 1 if --check finds a difference."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing")
    check = parser.parse_args().check
    for name, text in {"docs/playbook-reference.md": playbooks_page(), "docs/commands.md": commands_page()}.items():
        if not check:
            (ROOT / name).write_text(text, encoding="utf-8")
        elif (ROOT / name).read_text(encoding="utf-8") != text:
            print(f"{name} is outdated: run `make docs`.", file=sys.stderr)
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
