"""Operators who follow the page "Without Ansible"."""

import re
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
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
    adapt: Callable[[str], str] = str  # changes a recipe for another product or socket

    def paste(self, recipe: str, hidden: str = "") -> str:
        return self.shell.paste(self.adapt(recipe), hidden)

    def on_own_computer(self, name: str, commands: str) -> str:
        script = f"export GNUPGHOME={self.keyrings[name].path}\n{self.adapt(commands)}"
        return subprocess.check_output(["bash", "-c", script], cwd=self.directory, text=True)

    def shares(self) -> Iterator[str]:
        for name in self.keyrings:
            yield from self.on_own_computer(name, PAGE.block(".shares[]", {"ifca": name})).split()

    def unseal(self) -> None:
        outputs = [self.paste(PAGE.block("operator unseal"), share) for share in self.shares()]
        assert re.search(r"Sealed +false", outputs[-1]), outputs

    def generate_root(self) -> str:
        name, keyring = next(iter(self.keyrings.items()))
        fingerprint = keyring.fingerprints()[0]
        self.on_own_computer(name, PAGE.block("gpg --export", {"<fingerprint>": fingerprint}))
        attempt = self.paste(PAGE.block("pgp_key="))
        assert _field(attempt, "pgp_fingerprint") == fingerprint.lower()
        submit = PAGE.block("generate-root/update", {"<nonce>": _field(attempt, "nonce")})
        *_, last = (self.paste(submit, share) for share in self.shares())
        decrypt = PAGE.block("<encoded_token>", {"<encoded_token>": _field(last, "encoded_token")})
        token = self.on_own_computer(name, decrypt).strip()
        self.paste(PAGE.block("export VAULT_TOKEN"), token)
        return token


def isolate(shell: Terminal, adapt: Callable[[str], str] = str) -> None:
    """Start the isolated shell."""
    need_user_namespaces()
    need("ip")
    screen = shell.enter(adapt(PAGE.block("sudo unshare")))
    assert screen.endswith("isolated# "), screen


@contextmanager
def opened(source: Path, keyrings: dict[str, PgpHome], home: Path, product: str = "openbao") -> Iterator[Operators]:
    """Open a backup or a directory with old data. Yield when the isolated shell has a root token, and then clean up."""
    need("jq")
    adapt: Callable[[str], str] = str
    programs = {"sudo": SUDO}
    if product == "vault":
        adapt = partial(re.sub, r"\b(open)?bao\b", "vault")
        programs["vault"] = f'exec {need("vault")} "$@"'
    with terminal(home, environment(home, **programs) | {"GNUPGHOME": str(next(iter(keyrings.values())).path)}) as shell:
        operators = Operators(shell, home / "opened", keyrings, adapt)
        if source.is_file():
            shell.paste(PAGE.block("<backup file>", {"<backup file>": source}))
        else:
            shell.paste(PAGE.block("<old directory>", {"<old directory>": source}))
        isolate(shell, adapt)
        operators.paste(PAGE.block("> server.hcl"))
        if source.is_file():
            for block in PAGE.section("Restore the snapshot").blocks():
                operators.paste(block)
        operators.unseal()
        operators.generate_root()
        yield operators
        shell.enter("exit")
        shell.paste(PAGE.block("rm -r"))


def _field(table: str, name: str) -> str:
    (value,) = re.findall(rf"(?m)^{name} +(\S+)", table)
    return str(value)
