"""A user's shell with Debian's oidc-agent, which runs the commands of the manual."""

import os
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from testkit.local.fedcloud.user import COMMAND, PACKAGE, published
from testkit.local.keycloak.realm import CLI, CheckinRealm
from testkit.local.keycloak.service import KeycloakService
from testkit.manual import Page, filled_in
from testkit.paths import ROOT
from testkit.system_programs import need
from testkit.terminal import in_terminal

MANUAL = Page("docs/client.md").section("oidc-agent")
PROMPTS = "|".join(
    (
        r"(?P<page>https://\S+/device)\s+And enter the code: (?P<code>\S+)\s",
        r"and sign in: (?P<link>\S+)\s",
        r"(?P<password>(?i:cryption password)[^\n]*: )",
        r"exit code (?P<exit>\d+), agent (?P<socket>\S*) (?P<pid>\d*)\r\n",
    )
)


class Shell:
    """Has an empty home, and no credentials. Call `close` at the end."""

    def __init__(self, service: KeycloakService, home: Path) -> None:
        need("oidc-agent")
        self.service, self.home = service, home
        (home / ".config").mkdir()
        (home / "bin").mkdir()
        commands = {
            "fedcloud": f"env PYTHONPATH={PACKAGE}:{published()} {' '.join(COMMAND)}",
            "secrets-for-vm": f"{sys.executable} -IS {ROOT}/files/delivery/secrets-for-vm",
            "xdg-open": "true",  # the agent must not start a browser
        }
        for name, command in commands.items():
            (home / "bin" / name).write_text(f'#!/bin/sh\nexec {command} "$@"\n')
            (home / "bin" / name).chmod(0o755)
        self._sockets = TemporaryDirectory()  # the path of `home` is too long for a socket
        self.variables = service.environment(home) | {
            "PATH": f"{home}/bin:{os.environ['PATH']}",
            "TMPDIR": self._sockets.name,
        }

    def run(self, commands: str) -> subprocess.CompletedProcess[str]:
        """Run commands without a terminal."""
        options = {"input": "", "capture_output": True, "text": True, "timeout": 600}
        return subprocess.run(["bash", "-c", commands], env=self.variables, check=False, **options)

    def type(self, commands: str, user: str = "") -> str:
        """Run commands in a terminal, and return the output. `user` signs in. If they start an agent, it is kept."""
        report = """trap 'echo "exit code $?, agent $OIDC_SOCK $OIDCD_PID"' EXIT"""
        with in_terminal(["bash", "-c", f"{report}\n{commands}"], self.variables) as terminal:
            while not (found := terminal.expect(PROMPTS))["exit"]:
                if found["password"]:
                    terminal.type("battery staple\n")
                else:
                    self.service.realm.sign_in(found["link"] or f"{found['page']}?user_code={found['code']}", user)
        if found["pid"]:
            self.variables |= {"OIDC_SOCK": found["socket"], "OIDCD_PID": found["pid"]}
        assert found["exit"] == "0", terminal.shown
        return terminal.shown

    def add_account(self, user: str, account: str = "egi") -> None:
        """Create an account as the manual says. Start an agent only if none is running."""
        realm = self.service.realm
        if isinstance(realm, CheckinRealm):
            recipe, values = (
                MANUAL.block("oidc-gen --manual"),
                {"https://aai.egi.eu/auth/realms/egi": realm.issuer, "…": CLI},
            )
        else:
            recipe = Page("docs/other-providers.md").block("oidc-gen --manual")
            values = {"https://login.example.org/realms/research": realm.issuer}
        commands = filled_in(recipe, values | {" egi\n": f" --cert-path {realm.keycloak.ca_file} {account}\n"})
        start, generate = commands.split("\n", 1)
        if "OIDC_SOCK" not in self.variables:
            self.type(start)
        self.type(generate, user)

    def stop_agent(self) -> None:
        if "OIDC_SOCK" in self.variables:
            self.run("oidc-agent-service stop" if "agent-service" in self.variables["OIDC_SOCK"] else "oidc-agent --kill")
            del self.variables["OIDC_SOCK"], self.variables["OIDCD_PID"]

    def close(self) -> None:
        self.stop_agent()
        self._sockets.cleanup()
