"""Operators who follow the page "Without Ansible"."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from shared.manual import Page
from tests.integration.manual.terminal import Terminal, environment, terminal
from tests.pgp_homes import PgpHome
from tests.system_programs import need, need_user_namespaces

PAGE = Page("docs/runbooks/without-ansible.md")
SUDO = 'exec unshare --user --map-root-user "$@"'


@dataclass
class Operators:
    """The shell for `bao`, its working directory, and the keyrings of the operators who take part."""

    shell: Terminal
    directory: Path
    keyrings: dict[str, PgpHome]
    page: Page

    def on_own_computer(self, name: str, commands: str) -> str:
        script = f"export GNUPGHOME={self.keyrings[name].path}\n{commands}"
        return subprocess.check_output(["bash", "-ec", script], cwd=self.directory, text=True)

    def shares(self) -> Iterator[str]:
        for name in self.keyrings:
            yield from self.on_own_computer(name, self.page.block(".shares[]", {"ifca": name})).split()

    def unseal(self) -> None:
        outputs = [self.shell.paste(self.page.block("operator unseal"), share) for share in self.shares()]
        assert re.search(r"Sealed +false", outputs[-1]), outputs

    def generate_root(self) -> str:
        name, keyring = next(iter(self.keyrings.items()))
        fingerprint = keyring.fingerprints()[0]
        self.on_own_computer(name, self.page.block("gpg --export", {"<fingerprint>": fingerprint}))
        attempt = self.shell.paste(self.page.block("pgp_key="))
        assert _field(attempt, "pgp_fingerprint") == fingerprint.lower()
        submit = self.page.block("generate-root/update", {"<nonce>": _field(attempt, "nonce")})
        *_, last = (self.shell.paste(submit, share) for share in self.shares())
        decrypt = self.page.block("<encoded_token>", {"<encoded_token>": _field(last, "encoded_token")})
        token = self.on_own_computer(name, decrypt).strip()
        self.shell.paste(self.page.block("export VAULT_TOKEN"), token)
        return token


def isolate(shell: Terminal, page: Page = PAGE) -> None:
    """Start the isolated shell."""
    need_user_namespaces()
    need("ip")
    screen = shell.enter(page.block("sudo unshare"))
    assert screen.endswith("isolated# "), screen


@contextmanager
def opened(source: Path, keyrings: dict[str, PgpHome], home: Path, product: str = "openbao") -> Iterator[Operators]:
    """Open a backup or a directory with old data. Yield when the isolated shell has a root token, and then clean up."""
    need("jq")
    page, programs = PAGE, {"sudo": SUDO}
    if product == "vault":
        page = Page(PAGE.path, re.sub(r"\b(open)?bao\b", "vault", PAGE.text))
        programs["vault"] = f'exec {need("vault")} "$@"'
    with terminal(home, environment(home, **programs) | {"GNUPGHOME": str(next(iter(keyrings.values())).path)}) as shell:
        placeholder = "<backup file>" if source.is_file() else "<old directory>"
        shell.paste(page.block(placeholder, {placeholder: source}))
        isolate(shell, page)
        shell.paste(page.block("> server.hcl"))
        if source.is_file():
            for block in page.section("Restore the snapshot").blocks():
                shell.paste(block)
        operators = Operators(shell, home / "opened", keyrings, page)
        operators.unseal()
        operators.generate_root()
        yield operators
        shell.enter("exit")
        shell.paste(page.block("rm -r"))


def _field(table: str, name: str) -> str:
    (value,) = re.findall(rf"(?m)^{name} +(\S+)", table)
    return str(value)
