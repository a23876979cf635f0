"""The keys of this host: SSH to send backups, and OpenPGP to receive them. The private keys never leave it."""

from __future__ import annotations

from pathlib import Path

from ...common import commands
from ...common.backup_errors import BackupError
from ...common.file_types import exists

_COMMAND_TIMEOUT = 300.0  # seconds
_SSHD_KEY = Path("/etc/ssh/ssh_host_ed25519_key.pub")


def public_keys(ssh_key: Path, gnupg_home: Path, host: str, *, create: bool) -> dict[str, str | bool]:
    """Return the public keys, and create missing ones.

    A PGP key that cannot decrypt counts as missing. It stays in the keyring, because its secret part may be recovered.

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
    missing = [] if exists(ssh_key) else [["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", host, "-f", str(ssh_key)]]
    # Test twice, because the test may use the gpg-agent of a backup job, which ends with that job.
    if all(decryption_problem(gnupg_home) for _ in range(2)):
        generate = ("--quick-gen-key", host, "future-default", "default", "never")
        missing.append(_gpg(gnupg_home, "--yes", "--passphrase", "", *generate))
    for command in missing if create else []:
        _run(command)
    if missing and not create:
        return {"ssh_key": "", "pgp_key": "", "host_key": "", "created": True}
    return {
        "ssh_key": _read(ssh_key.with_suffix(".pub")),
        "pgp_key": _run(_gpg(gnupg_home, "--armor", "--export", _newest_key(gnupg_home))),
        "host_key": " ".join(_read(_SSHD_KEY).split()[:2]),
        "created": bool(missing),
    }


def decryption_problem(gnupg_home: Path, backup: Path | None = None) -> str:
    """Return why this host cannot decrypt a test message with the PGP key that senders get; empty if it can.

    If `backup` is encrypted to an earlier key of this host, that key is tested. A sender that was down still uses it.
    """
    try:
        key = (backup and _own_recipient(gnupg_home, backup)) or _newest_key(gnupg_home)
        encrypt = _gpg(gnupg_home, "--recipient", key, "--armor", "--encrypt")
        _run(_gpg(gnupg_home, "--decrypt"), stdin=_run(encrypt, stdin="test"))
    except (BackupError, OSError) as error:
        return f"This host cannot decrypt with its own PGP key ({error})"
    return ""


def _newest_key(gnupg_home: Path) -> str:
    """Return the ID of the key that was added last."""
    return _key_ids(gnupg_home, "pub")[-1]


def _own_recipient(gnupg_home: Path, backup: Path) -> str:
    """Return the ID of this host's newest subkey that a backup is encrypted to; empty if there is none."""
    subkeys = _key_ids(gnupg_home, "sub")
    status = commands.run(_gpg(gnupg_home, "--status-fd", "1", "--list-only", "--decrypt", str(backup)), _COMMAND_TIMEOUT)
    return next((key for key in reversed(subkeys) if f"[GNUPG:] ENC_TO {key} " in status.stdout), "")


def _key_ids(gnupg_home: Path, kind: str) -> list[str]:
    """Return the IDs of the keyring's primary keys (`pub`) or subkeys (`sub`), oldest first."""
    keyring = gnupg_home / "pubring.kbx"
    listing = _run(_gpg(gnupg_home, "--with-colons", "--list-keys")) if exists(keyring) else ""  # gpg would create it
    if keys := [line.split(":")[4] for line in listing.splitlines() if line.startswith(f"{kind}:")]:
        return keys
    raise BackupError(f"{keyring} has no key")


def _gpg(gnupg_home: Path, *arguments: str) -> list[str]:
    # With another trust model, gpg fails if its trust database names a lost key.
    return ["gpg", "--homedir", str(gnupg_home), "--batch", "--quiet", "--trust-model", "always", *arguments]


def _read(path: Path) -> str:
    try:
        return path.read_text().strip()
    except OSError as error:
        raise BackupError(f"{path} cannot be read: {error.strerror}") from None


def _run(command: list[str], stdin: str = "") -> str:
    result = commands.run(command, _COMMAND_TIMEOUT, stdin=stdin)
    if result.returncode:
        raise BackupError(f"{command[0]} failed: {' '.join(result.stderr.split())}")
    return result.stdout
