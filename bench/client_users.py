"""Installs clients for bench/client.py, and runs their commands as a user behind a slow link."""

import compileall
import json
import os
import shutil
import subprocess
import tempfile
import time
import venv
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

import click
import yaml

from bench.rounds import Run
from bench.service import PROJECT, BareServer


class Client(NamedTuple):
    """The command lines of an installed client."""

    python: list[str]
    secret: list[str]
    secrets_for_vm: list[str]


def install(source: Path, home: Path) -> Client:
    """Copy the client of a checkout into a new environment, with the packages that the measured commands need."""
    venv.create(home, symlinks=True)
    (packages,) = home.glob("lib/python*/site-packages")
    shutil.copytree(source / "client", packages, dirs_exist_ok=True)
    for module in (click, yaml):
        shutil.copytree(Path(str(module.__file__)).parent, packages / module.__name__)
    compileall.compile_dir(packages, quiet=1, force=True)
    python = [str(home / "bin/python"), "-I"]
    secrets_for_vm = str(source / "files/delivery/secrets-for-vm")
    return Client(python, [*python, "-m", "egi_secrets_client", "secret"], [*python, secrets_for_vm])


def install_release(commit: str, directory: Path) -> Client:
    """Install the client of a commit in a new directory."""
    directory.mkdir()
    archive = subprocess.check_output(["git", "archive", commit], cwd=PROJECT)
    subprocess.run(["tar", "--extract"], input=archive, cwd=directory, check=True)
    return install(directory, directory / "environment")


class User:
    """A new user with an access token and an empty home, in which commands run.

    Args:
        server: the service. Its directory must have the trusted CAs in all.crt.
        port: the port of the generic name.
        fallback: the port of a fallback node, or 0 for none.
        undo: whether the user has a cached token. A command then fails unless it can save its undo copies.
    """

    def __init__(self, server: BareServer, port: int, fallback: int = 0, *, undo: bool = False) -> None:
        self.server, self.home = server, Path(tempfile.mkdtemp(dir=server.directory))
        subject, url = f"{os.urandom(8).hex()}@egi.eu", f"https://localhost:{port}"
        self.folder = f"secrets/users/{subject}"
        self.variables = {
            "HOME": str(self.home),
            "PATH": os.defpath,
            "SSL_CERT_FILE": str(server.directory / "all.crt"),
            "VAULT_ADDR": url,
            "EGI_SECRETS_NODES": f"{url}=https://localhost:{fallback}" if fallback else "",
            "OIDC_ACCESS_TOKEN": server.configured.provider.token(subject),
            "FEDCLOUD_UNDO": "required" if undo else "0",
        }
        auth = server.configured.client().write("auth/jwt/login", {"jwt": self.variables["OIDC_ACCESS_TOKEN"]})["auth"]
        self.token = str(auth["client_token"])
        if undo:
            file = self.home / ".config/fedcloud/logins/1.jsonl"
            file.parent.mkdir(parents=True)
            file.touch(0o600)
            until = time.time() + auth["lease_duration"]
            login = {"service": url, "vo": "", "subject": subject, "token": self.token, "until": until}
            file.write_text(f"{json.dumps(login)}\n")

    def store(self, secrets: dict[str, dict[str, str]]) -> None:
        """Write secrets without the client."""
        root = self.server.configured.client()
        for path, values in secrets.items():
            root.write(f"{self.folder}/{path}", values)

    def run(self, command: Sequence[str], **variables: str) -> Run:
        """Run a command that must succeed, and return its CPU time and its duration."""
        began, null = time.monotonic(), subprocess.DEVNULL
        with subprocess.Popen(
            command, cwd=self.home, env=self.variables | variables, stdin=null, stdout=null, stderr=subprocess.PIPE
        ) as process:
            assert process.stderr
            messages = process.stderr.read()
            _, status, usage = os.wait4(process.pid, 0)
        assert status == 0, messages.decode()
        return {"cpu_ms": 1000 * (usage.ru_utime + usage.ru_stime), "seconds": time.monotonic() - began}
