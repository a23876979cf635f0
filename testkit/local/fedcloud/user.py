"""A user of the command `fedcloud` of this checkout, and EGI's published client."""

import http.server
import json
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from testkit.local.personas import VO, PersonaService
from testkit.paths import ROOT
from testkit.system_programs import need_packages
from testkit.tls_services import serving

PACKAGE = ROOT / "client"
COMMAND = [sys.executable, "-m", "egi_secrets_client"]


def published() -> Path:
    """Return a directory with fedcloudclient and its packages, as the role pins them."""
    return need_packages("fedcloudclient")


@contextmanager
def mytoken_server(response: dict[str, Any]) -> Iterator[str]:
    """Yield the URL of a mock mytoken server, which returns this response for the token `my-token`."""

    class Mytoken(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            asked = (self.path, json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            expected = ("/api/v0/token/access", {"grant_type": "mytoken", "mytoken": "my-token"})
            self.send_response(200 if asked == expected else 401)
            self.end_headers()
            self.wfile.write(json.dumps(response).encode())

    with serving(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Mytoken)) as server:
        yield f"http://127.0.0.1:{server.server_port}"


@dataclass(frozen=True)
class CommandResult:
    """The result of a command."""

    code: int
    out: bytes
    stderr: str


@dataclass
class User:
    """A user with an access token, an empty folder and an empty home, in which commands run."""

    service: PersonaService
    home: Path
    subject: str
    variables: dict[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        own = {"HOME": str(self.home), "PYTHONPATH": str(PACKAGE), "EGI_SECRETS_NODES": ""}
        self.variables = self.service.environment | own | {"OIDC_ACCESS_TOKEN": self.service.checkin.token(self.subject)}

    def start(self, *arguments: str | bytes, **variables: str) -> subprocess.Popen[bytes]:
        pipes: dict[str, Any] = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        return subprocess.Popen([*COMMAND, "secret", *arguments], cwd=self.home, env=self.variables | variables, **pipes)

    def tries(self, *arguments: str | bytes, stdin: bytes = b"", **variables: str) -> CommandResult:
        """Run `fedcloud secret`, and return the result even if it fails."""
        with self.start(*arguments, **variables) as process:
            out, stderr = process.communicate(stdin, timeout=120)
        assert b"Traceback" not in stderr, stderr.decode()
        return CommandResult(process.returncode, out, stderr.decode())

    def runs(self, *arguments: str | bytes, stdin: bytes = b"", **variables: str) -> str:
        """Run a command that must succeed, and return its output."""
        result = self.tries(*arguments, stdin=stdin, **variables)
        assert result.code == 0, result.stderr
        return result.out.decode()

    def logs_in(self, *options: str, entitlements: list[str] | None = None) -> CommandResult:
        """Drop the access token, run `login`, and confirm its code."""
        self.variables.pop("OIDC_ACCESS_TOKEN", None)
        with self.start("login", *options) as process:
            assert process.stdout and process.stderr
            stderr = process.stderr.readline().decode()
            if "user_code" in stderr:
                self.service.checkin.confirm(stderr.split()[-1], self.subject, entitlements=entitlements)
            stderr += process.stderr.read().decode()
            return CommandResult(process.wait(), process.stdout.read(), stderr)

    def caches_login(self, vo: str = "", entitlements: list[str] | None = None, **changes: object) -> Path:
        """Drop the access token, and cache a login as `login` does, without the wait for its poll. Return its file."""
        token = self.service.device(self.subject, vo or "personal", entitlements)
        login = {"service": self.variables["VAULT_ADDR"], "vo": vo, "subject": self.subject, "token": token, "until": 2**40}
        file = self.home / f".config/fedcloud/logins/{time.time_ns()}.jsonl"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.touch(0o600)
        file.write_text(json.dumps(login | changes) + "\n")
        self.variables.pop("OIDC_ACCESS_TOKEN", None)
        return file

    @contextmanager
    def audited(self) -> Iterator[list[tuple[str, str]]]:
        """Yield a list that afterwards has the operation and the path of each request in the audit log."""
        requests: list[tuple[str, str]] = []
        with (self.service.server.cluster.directory / "logs/audit.log").open() as log:
            log.seek(0, 2)
            yield requests
            entries = [each["request"] for each in map(json.loads, log) if each["type"] == "request"]
        requests += [(entry["operation"], entry["path"]) for entry in entries]

    def store(self, path: str, values: dict[str, Any]) -> None:
        self.service.server.client().write(f"secrets/users/{self.subject}/{path}", values)

    def store_in_vo(self, path: str, values: dict[str, Any]) -> None:
        self.service.server.client().write(f"secrets/vos/{VO}/{path}", values)

    def locker(self, *options: str) -> dict[str, str]:
        """Create a locker, and return the environment variable with its token."""
        return {"FEDCLOUD_LOCKER_TOKEN": self.runs("locker", "create", *options).strip()}

    def look_up(self, token: str) -> dict[str, Any]:
        """Look up a token, without spending one of its uses."""
        return dict(self.service.server.client().write("auth/token/lookup", {"token": token})["data"])

    def stored(self, path: str) -> Any:
        return self.service.server.client().read(f"secrets/users/{self.subject}/{path}")

    def values(self, path: str, **variables: str) -> Any:
        return json.loads(self.runs("get", path, "-f", "json", **variables))
