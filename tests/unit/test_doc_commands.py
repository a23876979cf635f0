"""The commands of Ansible in all pages work as printed, as far as that can be checked without hosts."""

import itertools
import re
import shlex
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible.cli.adhoc import AdHocCLI
from ansible.cli.playbook import PlaybookCLI

from testkit.manual import ansible_commands_in
from testkit.paths import ROOT

PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("example/**/*.md")])
# Playbooks that read TLS keys or other values that are encrypted in the production inventory.
ENCRYPTED = re.compile(
    r"site|deploy/(?!client).*|operate/(upgrade_cluster|update_hosts|replace_site|rotate_tls|recover_quorum|restore_cluster)"
    r"|migrate/(prepare|rehearse|move|roll_back)"
)
VARIABLES = "\n".join(file.read_text() for file in ROOT.glob("roles/*/meta/argument_specs.yml"))
DEFAULTS = "\n".join(file.read_text() for file in ROOT.glob("roles/*/defaults/main.yml"))


def commands() -> Iterator[object]:
    for page in PAGES:
        for command in ansible_commands_in(page.read_text()):
            yield pytest.param(command, id=f"{page.name}: {command[-60:]}")


def file_of(playbook: str) -> Path:
    if playbook.startswith("egi.secrets."):
        assert "-" not in playbook, "Ansible finds no playbook by a name with a hyphen"
        return ROOT / "playbooks" / f"{playbook.removeprefix('egi.secrets.').replace('.', '/')}.yml"
    return (ROOT / playbook).resolve()


def text_of(file: Path) -> str:
    """Return a playbook with those that it imports."""
    text = file.read_text()
    imported = re.findall(r"import_playbook: (\S+)", text)
    return text + "".join(text_of(file.parent / each if each.endswith(".yml") else file_of(each)) for each in imported)


@pytest.mark.parametrize("command", list(commands()))
def test_a_command_works_as_printed(command: str) -> None:
    line = shlex.split(re.sub(r"<\w[^<>]*>", "VALUE", command), comments=True)
    arguments = list(itertools.takewhile(lambda word: word not in (">", "|", "&&"), line))
    program = (PlaybookCLI if arguments[0] == "ansible-playbook" else AdHocCLI)(arguments)
    program.init_parser()
    assert program.parser
    parsed = program.parser.parse_args(arguments[1:])
    in_production = any("lab" not in inventory for inventory in parsed.inventory or [])

    if arguments[0] == "ansible":
        assert parsed.become_ask_pass or not (parsed.become and in_production), "sudo needs --ask-become-pass"
        return
    files = [file_of(playbook) for playbook in parsed.args]
    text = "".join(map(text_of, files))
    for option in re.findall(r"(?:^| )(\w+)=", " ".join(parsed.extra_vars)):
        documented = re.search(rf"^ +{option}:", VARIABLES, re.MULTILINE) or f"{{{{ {option} |" in DEFAULTS
        assert documented or re.search(rf"-e {option}=|\b{option}( \||:| is defined)|['\"]{option}['\"]", text), option
    if in_production:
        names = [str(file.relative_to(ROOT / "playbooks").with_suffix("")) for file in files]
        assert parsed.become_ask_pass or "become: true" not in text, "sudo needs --ask-become-pass"
        assert parsed.ask_vault_pass or parsed.vault_password_files or not any(map(ENCRYPTED.fullmatch, names)), (
            "encrypted values need --ask-vault-pass"
        )


def test_commands_are_extracted_from_the_docs() -> None:
    assert len(list(commands())) > 40
