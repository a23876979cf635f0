"""Three sites on 127.0.0.x, each with the processes of auto-unseal, and with Debian's tang, clevis and gpg."""

import http.client
import json
import os
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from testkit.local.servers import free_ports
from testkit.paths import ROOT
from testkit.system_programs import need
from testkit.waiting import wait_for

ADDRESSES = {"n1": "127.0.0.11", "n2": "127.0.0.12", "n3": "127.0.0.13"}
STRANGER = "127.0.0.66"


class Site:
    """The files and processes of one host. `server` is the directory of its OpenBao server (see servers.py)."""

    def __init__(self, name: str, directory: Path, port: int, server: Path) -> None:
        self.name, self.directory, self.state = name, directory, directory / "state"
        self.ahead = 0  # clock offset in seconds, for processes that start later
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        for subdirectory in ("tang", "holds"):
            (self.state / subdirectory).mkdir(parents=True)
        paths = {each: directory / each for each in ("state", "runtime", "metrics", "bundle", "recovery", "rollback")}
        paths |= {"socket": server / "bao.sock", "raft_log": server / "raft/raft/raft.db"}
        self.settings: dict[str, Any] = {"paths": {key: str(path) for key, path in paths.items()}}
        peers = {other: [address] for other, address in ADDRESSES.items() if other != name}
        self.configure(node=name, peers=peers, address=ADDRESSES[name], port=port, patience=2)

    def configure(self, **changes: Any) -> None:
        self.settings |= changes
        (self.directory / "new").write_text(json.dumps(self.settings))
        (self.directory / "new").replace(self.directory / "settings.json")

    def _command(self, *arguments: str) -> dict[str, Any]:
        program = [
            sys.executable,
            "-m",
            "module_utils.programs.auto_unseal.main",
            "--settings",
            str(self.directory / "settings.json"),
            *arguments,
        ]
        # Set a proxy that does not work, to verify that the program ignores it.
        variables = {"PYTHONPATH": str(ROOT / "plugins"), "http_proxy": "http://127.0.0.1:9"}
        variables["PATH"] = f"{self.directory / 'bin'}:{os.defpath}"  # a test can replace the commands of systemd
        if self.ahead:
            start = f"import runpy, time; real = time.time; time.time = lambda: real() + {self.ahead}"
            program[1:3] = ["-c", f"{start}; runpy.run_module({program[2]!r}, run_name='__main__')"]
        return {"args": program, "env": variables}

    def run(self, *arguments: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run(**self._command(*arguments), input=stdin, capture_output=True, text=True, check=False)

    def run_ok(self, *arguments: str, stdin: str = "") -> str:
        result = self.run(*arguments, stdin=stdin)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def start(self, command: str) -> None:
        with (self.directory / f"{command}.log").open("ab") as log:
            self.processes[command] = subprocess.Popen(**self._command(command), stdout=log, stderr=log)
        if command == "serve":
            wait_for(self._listens, 30, lambda: self.log("serve"))

    def _listens(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((self.settings["address"], self.settings["port"])) == 0

    def stop(self, *commands: str) -> None:
        for command in commands or list(self.processes):
            process = self.processes.pop(command)
            process.kill()
            process.wait()

    def log(self, command: str) -> str:
        file = self.directory / f"{command}.log"
        return file.read_text() if file.exists() else ""

    def ask(self, source: str, method: str, path: str, body: str | None = None) -> int:
        """Send a request to this site's tang server from an address, and return the HTTP status."""
        connection = http.client.HTTPConnection(self.settings["address"], self.settings["port"], 30, (source, 0))
        try:
            connection.request(method, path, body.encode() if body else None)
            return connection.getresponse().status
        finally:
            connection.close()

    @property
    def key(self) -> dict[str, Any]:
        content: dict[str, Any] = json.loads((self.state / "key.json").read_text())
        return content


class Sites(dict[str, Site]):
    """The sites by name."""

    def advertise(self, *names: str) -> str:
        return json.dumps({name: json.loads(self[name].run_ok("advertise"))["members"] for name in names or self})

    def bind(self, *names: str) -> dict[str, list[str]]:
        """Bind the node keys to tang as the role does on reachable hosts. Return the changes."""
        offered = self.advertise(*names)
        return {name: json.loads(self[name].run_ok("bind", stdin=offered))["changes"] for name in names or self}

    def releases(self, name: str) -> int:
        return sum(site.log("serve").count(f"Released the key of {name} ") for site in self.values())

    def logs(self) -> str:
        return "\n".join(f"{name}:\n{site.log('watch')}{site.log('serve')}" for name, site in self.items())


@contextmanager
def sites_with_keys(servers: Path) -> Iterator[Sites]:
    need("clevis")
    (port,) = free_ports(1)
    with tempfile.TemporaryDirectory(prefix="au-", dir="/tmp") as directory:  # short, for the socket of gpg-agent
        sites = Sites({name: Site(name, Path(directory, name), port, servers / name) for name in ADDRESSES})
        try:
            for site in sites.values():
                site.start("serve")
            sites.bind()
            yield sites
        finally:
            for site in sites.values():
                site.stop()
