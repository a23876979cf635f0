"""Operators who follow the page "Without Ansible"."""

import json
import re
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from socketserver import BaseRequestHandler, UnixDatagramServer

from ansible.template import trust_as_template

from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.recipes.shells import Terminal, environment, terminal
from testkit.local.servers import Cluster, server_binary
from testkit.manual import Page
from testkit.pgp_homes import PgpHome
from testkit.system_programs import need, need_user_namespaces
from testkit.tls_services import serving

PAGE = Page("docs/runbooks/without-ansible.md")
SUDO = 'exec unshare --user --map-root-user "$@"'
SUBJECT = "ada@egi.eu"
SECRET = f"secrets/users/{SUBJECT}/app/db"
# Gives a server its own /var/log and /dev/log, so that it can use production's audit devices. Arguments: directory, binary.
WITH_OWN_LOGS = """#!/bin/sh
exec unshare --user --map-root-user --mount sh -ec '
  mount -t tmpfs tmpfs /var/log
  mount --bind /dev/null {0}/dev/null
  mount --rbind {0}/dev /dev
  exec {1} "$@"' - "$@"
"""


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


def start_with_audit_devices(directory, people, undo, product, names):
    """Return a cluster with production's audit devices, and with rate limits, which refuse requests on the Unix socket."""
    need_user_namespaces()
    role = Inventory("lab", vault_product=product).templar("vault-iisas", "vault_server")
    devices = role.template(trust_as_template("{{ vault_server_audit_devices }}"))
    (directory / "dev").mkdir()
    (directory / "dev/null").touch()
    undo.enter_context(serving(UnixDatagramServer(str(directory / "dev/log"), BaseRequestHandler)))
    (directory / "server").write_text(
        WITH_OWN_LOGS.format(directory, need("vault") if product == "vault" else server_binary())
    )
    (directory / "server").chmod(0o755)
    authority = Authority(directory)
    cluster = Cluster(directory, names, authority, patience=3)
    undo.callback(cluster.stop)
    for server in cluster.servers:
        server.binary = directory / "server"
        authority.issue(server.fqdn, "localhost")
        with (server.directory / "server.hcl").open("a") as file:
            file.write("disable_mlock = true\n" if product == "vault" else "".join(map(audit_block, devices)))
    cluster.start()
    ceremony = Ceremony(cluster, people, directory / "controller")
    ceremony.stand_up()
    root = ceremony.client(cluster.servers[0])
    for device in devices if product == "vault" else ():
        root.write(f"sys/audit/{device['name']}", device)
    assert sorted(root.read("sys/audit")) == ["file/", "syslog/"]
    root.write("sys/mounts/secrets", {"type": "kv"})
    for name, path in (("secrets", "secrets/"), ("tokens", "auth/token/")):
        root.write(f"sys/quotas/rate-limit/{name}", {"path": path, "rate": 200})
    return ceremony


def audit_block(device):
    options = "".join(f'{key} = "{value}"\n' for key, value in device["options"].items())
    return f'audit "{device["type"]}" "{device["name"]}" {{\noptions {{\n{options}}}\n}}\n'


def keyrings(people, *names):
    return {name: people[name] for name in names}


def read_secret(operators):
    output = operators.paste(PAGE.block("kv get", {"<subject>": SUBJECT}))
    return json.loads(output[output.index("{") :])["data"]
