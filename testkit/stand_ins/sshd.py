"""OpenSSH's sshd on loopback, with an SFTP account that can only write."""

import os
import pwd
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from testkit.local.servers import LOOPBACK, free_ports
from testkit.system_programs import need
from testkit.waiting import wait_for

# As root, sshd would need an account and a directory of its own on this machine. systemd marks `nobody` as locked.
ACCOUNT = pwd.getpwnam("daemon") if os.getuid() == 0 else pwd.getpwuid(os.getuid())
_KEY_TYPES = ("ed25519", "ecdsa")


@dataclass(frozen=True)
class Sshd:
    """A running server. `directory` has the account's key `client`, the CA `ca.pub`, and the account's `home`."""

    directory: Path
    port: int

    def uploads(self) -> list[str]:
        home = self.directory / "home"
        return sorted(str(path.relative_to(home)) for path in home.rglob("*") if path.is_file())


def give_away(directory: Path) -> None:
    """Make ACCOUNT the owner of a directory and its content."""
    for path in (directory, *directory.rglob("*")):
        os.lchown(path, ACCOUNT.pw_uid, -1)


@contextmanager
def sshd(*, certificate: bool = False) -> Iterator[Sshd]:
    """Start a server, optionally with a host certificate."""
    need("ssh")  # its package also has ssh-keygen and ssh-keyscan
    usr, (port,) = need("sshd").parents[1], free_ports(1)
    with tempfile.TemporaryDirectory() as name:  # only its owner can enter pytest's directory
        directory = Path(name)
        (directory / "home").mkdir()
        for key, kind in {"client": "ed25519", "ca": "ed25519", **{kind: kind for kind in _KEY_TYPES}}.items():
            subprocess.run(["ssh-keygen", "-q", "-N", "", "-t", kind, "-f", directory / key], check=True)
        config = [
            f"ListenAddress {LOOPBACK}:{port}",
            *(f"HostKey {directory / kind}" for kind in _KEY_TYPES),
            f"AuthorizedKeysFile {directory}/client.pub",
            "StrictModes no",
            "PidFile none",
            "Subsystem sftp internal-sftp",
            f"ForceCommand internal-sftp -d {directory}/home -P read,opendir,readdir,remove,rmdir,rename,posix-rename",
        ]
        if certificate:
            sign = ["ssh-keygen", "-q", "-s", "ca", "-h", "-I", "storage", "-n", LOOPBACK, "ed25519.pub"]
            subprocess.run(sign, cwd=directory, check=True)
            config.append(f"HostCertificate {directory}/ed25519-cert.pub")
        # ACCOUNT may be unable to read the checkout. Newer releases of OpenSSH have helper programs.
        for file in (usr / "sbin/sshd", *usr.glob("lib/openssh/sshd-*"), *usr.glob("lib/*/libw[rt][am]p*.so.*")):
            shutil.copy(file, directory)
        config += [f"Sshd{file.name.removeprefix('sshd-')}Path {file}" for file in directory.glob("sshd-*")]
        (directory / "config").write_text("\n".join([*config, ""]))
        give_away(directory)
        command, log = [directory / "sshd", "-D", "-e", "-f", directory / "config"], directory / "log"
        with (
            log.open("w") as output,
            subprocess.Popen(command, stderr=output, env={"LD_LIBRARY_PATH": name}, user=ACCOUNT.pw_uid) as server,
        ):
            try:
                wait_for(lambda: "listening" in log.read_text() or server.poll() is not None, 60)
                assert server.poll() is None, log.read_text()
                yield Sshd(directory, port)
            finally:
                server.kill()
