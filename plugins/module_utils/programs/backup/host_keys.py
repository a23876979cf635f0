"""The keys of this host: SSH to send backups, and OpenPGP to receive them. The private keys never leave it."""

from __future__ import annotations

from pathlib import Path

from ...backup_base.errors import BackupError
from ...common import commands

_COMMAND_TIMEOUT = 300.0  # seconds
_SSHD_KEY = Path("/etc/ssh/ssh_host_ed25519_key.pub")


def public_keys(ssh_key: Path, gnupg_home: Path, host: str, *, create: bool) -> dict[str, str | bool]:
    """Return the public keys, and create missing ones.

    Args:
        ssh_key: file of the private SSH key.
        gnupg_home: directory of the PGP key.
        host: name for new keys.
        create: whether to create missing keys. If False, a missing key is returned as an empty string.

    Returns:
        `ssh_key`, `pgp_key` (armored), `host_key` of the host's SSH server, and `created`: whether a key is or would be new.

    Raises:
        BackupError: a program failed.
    """
    gpg = ["gpg", "--homedir", str(gnupg_home), "--batch"]
    missing = [
        command
        for path, command in (
            (ssh_key, ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", host, "-f", str(ssh_key)]),
            (
                gnupg_home / "pubring.kbx",
                [*gpg, "--passphrase", "", "--quick-gen-key", host, "future-default", "default", "never"],
            ),
        )
        if not path.exists()
    ]
    for command in missing if create else []:
        _run(command)
    if missing and not create:
        return {"ssh_key": "", "pgp_key": "", "host_key": "", "created": True}
    return {
        "ssh_key": _read(ssh_key.with_suffix(".pub")),
        "pgp_key": _run([*gpg, "--armor", "--export"]),
        "host_key": " ".join(_read(_SSHD_KEY).split()[:2]),
        "created": bool(missing),
    }


def _read(path: Path) -> str:
    try:
        return path.read_text().strip()
    except OSError as error:
        raise BackupError(f"{path} cannot be read: {error.strerror}") from None


def _run(command: list[str]) -> str:
    result = commands.run(command, _COMMAND_TIMEOUT)
    if result.returncode:
        raise BackupError(f"{command[0]} failed: {' '.join(result.stderr.split())}")
    return result.stdout
