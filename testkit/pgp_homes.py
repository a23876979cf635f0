"""Temporary GnuPG homes, whose agents are stopped when they are deleted.

Their paths are short, because the path of an agent's socket is limited to 107 characters.
"""

import shutil
import subprocess
import tempfile
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from types import TracebackType

from testkit.system_programs import need


@dataclass(frozen=True)
class PgpHome:
    """One user's keyring."""

    path: Path

    @classmethod
    def create(cls) -> PgpHome:
        need("gpg")
        return cls(Path(tempfile.mkdtemp(prefix="gh-", dir="/tmp")))

    def gpg(self, *arguments: str, stdin: bytes = b"") -> bytes:
        command = ["gpg", "--homedir", str(self.path), "--batch", "--no-tty", "--quiet", "--yes", *arguments]
        result = subprocess.run(command, input=stdin, capture_output=True, check=False)
        assert result.returncode == 0, f"{command}: {result.stderr.decode()}"
        return result.stdout

    def make_key(
        self,
        name: str,
        *,
        algorithm: str = "ed25519",
        encryption: str | None = "cv25519",
        expire: str = "2y",
        passphrase: str = "",
        extra: tuple[str, ...] = (),
    ) -> str:
        """Make a key; return its primary fingerprint."""
        loopback = ("--pinentry-mode", "loopback", "--passphrase", passphrase, *extra)
        self.gpg(*loopback, "--quick-gen-key", f"{name} <{name}@test>", algorithm, "sign,cert", expire)
        fingerprint = self.fingerprints()[-1]
        if encryption:
            self.gpg(*loopback, "--quick-add-key", fingerprint, encryption, "encr", expire)
        return fingerprint

    def fingerprints(self) -> list[str]:
        """Return the primary fingerprints in this home."""
        lines = [line.split(":") for line in self.gpg("--list-keys", "--with-colons").decode().splitlines()]
        return [after[9] for line, after in pairwise(lines) if line[0] == "pub"]

    def export(self, file: Path, *fingerprints: str) -> Path:
        file.write_bytes(self.gpg("--armor", "--export", *fingerprints))
        return file

    def revoke(self, fingerprint: str) -> None:
        certificate = (self.path / "openpgp-revocs.d" / f"{fingerprint}.rev").read_text().replace("\n:---", "\n---")
        self.gpg("--import", stdin=certificate.encode())

    def stop_agent(self) -> None:
        subprocess.run(["gpgconf", "--homedir", str(self.path), "--kill", "all"], check=True)

    def destroy(self) -> None:
        self.stop_agent()
        shutil.rmtree(self.path, onerror=_unless_gone)


def _unless_gone(_function: object, _path: str, info: tuple[type[BaseException], BaseException, TracebackType]) -> None:
    """Ignore a file that has disappeared, because an exiting gpg-agent removes its own sockets."""
    if not isinstance(info[1], FileNotFoundError):
        raise info[1]
