"""Runs GnuPG: checks operators' public keys, lists secret keys, encrypts and decrypts.

Decrypted text exists only in the memory of this process. Source of the formats: doc/DETAILS of GnuPG (colon listings, status
lines).
"""

import datetime
import os
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.common.file_types import is_dir
from ...module_utils.errors import PgpError, SecretKeyError
from ...module_utils.node.pem import text_of
from ..api.transport import Secret

# Seconds. gpg itself needs milliseconds; an operator who enters a PIN or touches a smart card needs longer.
GPG_TIMEOUT = 30.0
PINENTRY_TIMEOUT = 180.0

_DAY = datetime.timedelta(days=1)
EXTEND_KEY = "docs/backup.md#when-an-operators-pgp-key-expires"
VERSION_5_PROBLEM = (
    "contains a key in the version 5 format, which gpg uses for Ed448, Cv448 and Kyber. The server cannot encrypt to it. "
    "Ask the operator for an Ed25519 key with a Cv25519 subkey, or an RSA key"
)
_VERSION_5_DIGITS = 64  # of a fingerprint
_HOME_PREFIX = "egi-pgp-"  # name prefix of temporary GnuPG homes
_TTY_HINT = "`export GPG_TTY=$(tty)` lets pinentry use this terminal."


@dataclass
class Key:
    """A primary key or subkey in gpg's colon listing.

    Args:
        kind: pub, sub (public), sec, ssb (secret).
        validity: r revoked, e expired, i invalid, d disabled; others are usable.
        created: time of creation.
        expires: time of expiry. None: never.
        capabilities: letters for this key without its subkeys: e encrypt, s sign, c certify, a authenticate.
        location: for secret keys: '+' available, '#' missing, otherwise the serial number of its smart card.
        fingerprint: 40 or 64 hex digits.
        user_id: the first user id. Only for a primary key.
        subkeys: only for a primary key.
    """

    kind: str
    validity: str
    created: datetime.datetime
    expires: datetime.datetime | None
    capabilities: str
    location: str
    fingerprint: str = ""
    user_id: str = ""
    subkeys: list[Key] = field(default_factory=list)

    def usable(self, now: datetime.datetime) -> bool:
        """Whether it is not revoked, expired, invalid or disabled."""
        return self.validity not in ("r", "e", "i", "d") and (self.expires is None or self.expires > now)

    def encryption_key(self, now: datetime.datetime) -> Key | None:
        """Return the newest usable encryption key, as gpg and the server do. None: there is none."""
        subkeys = [key for key in self.subkeys if "e" in key.capabilities and key.usable(now)]
        if subkeys:
            return max(subkeys, key=lambda key: key.created)
        return self if "e" in self.capabilities and self.usable(now) else None


@dataclass(frozen=True)
class PublicKey:
    """An operator's public key, which can encrypt.

    Args:
        fingerprint: fingerprint of the primary key.
        user_id: its first user id.
        binary: the key as OpenPGP packets. The server expects them in base64.
        expires: time when it or its encryption subkey expires, whichever is first. None: never.
        version_5: whether it or an encryption subkey has that format, which the server refuses.
    """

    fingerprint: str
    user_id: str
    binary: bytes
    expires: datetime.datetime | None
    version_5: bool = False

    def days_left(self, now: datetime.datetime) -> float | None:
        """Return the days until it expires. None: never."""
        return None if self.expires is None else (self.expires - now) / _DAY


def parse_listing(listing: str) -> list[Key]:
    """Return the primary keys, with their subkeys, of a `--with-colons` listing."""
    keys: list[Key] = []
    latest: Key | None = None
    for line in listing.splitlines():
        fields = line.split(":")
        kind = fields[0]
        if kind in ("pub", "sec", "sub", "ssb"):
            latest = Key(
                kind=kind,
                validity=fields[1],
                created=_timestamp(fields[5]) or datetime.datetime.fromtimestamp(0, datetime.UTC),
                expires=_timestamp(fields[6]),
                capabilities="".join(letter for letter in fields[11] if letter.islower()),
                location=fields[14] if len(fields) > 14 else "",  # noqa: PLR2004
            )
            if kind in ("pub", "sec"):
                keys.append(latest)
            elif keys:
                keys[-1].subkeys.append(latest)
        elif kind == "fpr" and latest is not None and not latest.fingerprint:
            latest.fingerprint = fields[9]
        elif kind == "uid" and keys and not keys[-1].user_id:
            keys[-1].user_id = fields[9]
    return keys


def load_public_key(path: str, now: datetime.datetime) -> PublicKey:
    """Return the public key in a file. Tests in a temporary keyring that it can encrypt.

    Args:
        path: file with one armoured or binary OpenPGP public key.
        now: current time, with a time zone.

    Raises:
        PgpError: the file cannot be read, or does not have exactly one public key that can encrypt. The message continues a
            sentence that begins with the name of the file, and has no full stop at the end.
    """
    try:
        content = _normalised(Path(path).read_bytes())
    except OSError as error:
        where = "" if Path(path).is_absolute() else f" in {Path.cwd()}"
        raise PgpError(
            f"cannot be read{where} ({error.strerror}). Write the operator's public key to this file (gpg --armor --export)"
        ) from None
    with tempfile.TemporaryDirectory(prefix=_HOME_PREFIX) as home:
        keys = _keys_in(content, home)
        _check_usable(keys, now)
        key = keys[0]
        _gpg(["--import"], home=home, stdin=content)
        tried = _gpg(["--trust-model", "always", "--recipient", key.fingerprint, "--encrypt"], home=home, stdin=b"trial")
        if tried.returncode != 0 or not tried.stdout:
            raise PgpError(f"cannot encrypt ({_last_line(tried.stderr)}). Ask the operator to export the complete key")
        exported = _gpg(["--export-options", "export-minimal", "--export", key.fingerprint], home=home)
        if not exported.stdout:
            raise PgpError(f"cannot be read by gpg ({_last_line(exported.stderr)}). Ask the operator to export it again")
    expiries = [each.expires for each in (key, key.encryption_key(now)) if each is not None and each.expires is not None]
    subkeys = [each for each in key.subkeys if "e" in each.capabilities and each.usable(now)]
    version_5 = any(len(each.fingerprint) == _VERSION_5_DIGITS for each in (key, *subkeys))
    return PublicKey(key.fingerprint, key.user_id, exported.stdout, min(expiries, default=None), version_5)


def fingerprints_in(path: str) -> list[str]:
    """Return the primary fingerprints of the keys in a file, usable or not. Empty: the file cannot be read."""
    try:
        with tempfile.TemporaryDirectory(prefix=_HOME_PREFIX) as home:
            return [key.fingerprint for key in _keys_in(_normalised(Path(path).read_bytes()), home)]
    except OSError, PgpError:
        return []


def keys_of(content: bytes) -> list[Key]:
    """Return the primary keys in an export, usable or not.

    Raises:
        PgpError: gpg is not installed, or cannot read the key's format.
    """
    with tempfile.TemporaryDirectory(prefix=_HOME_PREFIX) as home:
        return _keys_in(_normalised(content), home)


def _keys_in(content: bytes, home: str) -> list[Key]:
    shown = _gpg(["--show-keys", "--with-colons", "--with-subkey-fingerprint"], home=home, stdin=content)
    if not shown.stdout and b"unknown version 5" in shown.stderr:  # gpg 2.2
        raise PgpError(VERSION_5_PROBLEM)
    return parse_listing(shown.stdout.decode(errors="replace"))


def _normalised(content: bytes) -> bytes:
    """Return an armoured key without byte order mark and indentation, which gpg refuses. A binary key is not changed."""
    text = text_of(content)
    return "\n".join(map(str.strip, text.splitlines())).encode() if "-----BEGIN PGP" in text else content


def encrypt(content: Secret, key: PublicKey) -> str:
    """Encrypt a secret to one key, in memory, and return the armoured message.

    Raises:
        PgpError: gpg failed.
    """
    with tempfile.TemporaryDirectory(prefix=_HOME_PREFIX) as home:
        _gpg(["--import"], home=home, stdin=key.binary)
        command = ["--trust-model", "always", "--armor", "--recipient", key.fingerprint, "--encrypt"]
        done = _gpg(command, home=home, stdin=content.reveal().encode())
        if done.returncode != 0 or not done.stdout:
            raise PgpError(f"gpg could not encrypt to {key.fingerprint} ({_last_line(done.stderr)}).")
    return done.stdout.decode("ascii")


def _check_usable(keys: list[Key], now: datetime.datetime) -> None:
    if any(each.kind in ("sec", "ssb") for key in keys for each in (key, *key.subkeys)):
        raise SecretKeyError(
            "contains a SECRET key. Remove the file, treat that key as exposed wherever the file was, and write the public "
            "key to the file instead (gpg --armor --export)"
        )
    if len(keys) != 1:
        found = f"{len(keys)} public keys" if keys else "no public key"
        raise PgpError(
            f"contains {found}, but must contain exactly one. Export only this key (gpg --armor --export <fingerprint>)"
        )
    key = keys[0]
    if key.validity == "r":
        raise PgpError(f"contains the revoked key {key.fingerprint}. Replace it with the operator's new key")
    if key.validity == "e" or (key.expires is not None and key.expires <= now):
        raise PgpError(
            f"contains a key that expired on {_date(key.expires)}. Ask the operator to extend it and its subkeys, and to "
            f"export it again: see {EXTEND_KEY}"
        )
    if not key.usable(now):
        raise PgpError(f"contains the invalid key {key.fingerprint}. Ask the operator to export it again")
    if key.encryption_key(now) is None:
        unusable = [sub for sub in key.subkeys if "e" in sub.capabilities]
        why = "its encryption subkey is expired or revoked" if unusable else "it has no encryption subkey"
        raise PgpError(
            f"contains a key that cannot encrypt ({why}). Ask the operator to add a subkey (gpg --quick-add-key "
            f"{key.fingerprint} cv25519 encr 2y) and to export the key again"
        )


@dataclass(frozen=True)
class Keyrings:
    """The available secret keys: fingerprint of the primary key → its GnuPG home.

    The home "" is that of the current user: GNUPGHOME or ~/.gnupg, with agent and smart cards.
    """

    homes: dict[str, str]

    @classmethod
    def open(cls, homes: list[str]) -> Keyrings:
        """List the secret keys in each home, including those on smart cards. Keys without their secret part do not count.

        Raises:
            PgpError: a home does not exist, or gpg cannot list it.
        """
        found: dict[str, str] = {}
        for home in homes:
            listed = _gpg(["--list-secret-keys", "--with-colons", "--with-subkey-fingerprint"], home=home, agent=True)
            if listed.returncode != 0:
                raise PgpError(f"gpg cannot list the secret keys of {_home_name(home)}: {_last_line(listed.stderr)}.")
            for key in parse_listing(listed.stdout.decode(errors="replace")):
                if any("e" in each.capabilities and each.location != "#" for each in (key, *key.subkeys)):
                    found.setdefault(key.fingerprint, home)
        return cls(found)

    def holds(self, fingerprint: str) -> bool:
        """Whether the secret key with this primary fingerprint is available."""
        return fingerprint in self.homes

    def decrypt(self, message: bytes, fingerprint: str, what: str, timeout: float = PINENTRY_TIMEOUT) -> Secret:
        """Decrypt one message, in memory.

        gpg runs with --batch. The agent's pinentry still asks for a passphrase or PIN, on the terminal in GPG_TTY or on the
        desktop.

        Args:
            message: binary OpenPGP message.
            fingerprint: fingerprint of the primary key that it is encrypted to.
            what: name of the message, for errors.
            timeout: seconds to wait for the passphrase or PIN.

        Raises:
            PgpError: no such secret key, wrong passphrase, cancelled, card missing, timed out, damaged message.
        """
        home = self.homes.get(fingerprint)
        if home is None:
            raise PgpError(f"No keyring has the secret key {fingerprint}, which decrypts {what}.")
        try:
            done = _gpg(["--status-fd", "2", "--decrypt"], home=home, stdin=message, timeout=timeout, agent=True)
        except _GpgTimeoutError:
            raise PgpError(
                f"gpg did not decrypt {what} within {timeout:g} s. Enter the passphrase or PIN when it asks, or unlock the "
                f"key before the run. {_TTY_HINT}"
            ) from None
        if done.returncode != 0 or b"DECRYPTION_OKAY" not in done.stderr or not done.stdout:
            reason = _last_line(done.stderr)
            advice = loopback_advice(reason) or f"Insert the smart card, or enter the correct passphrase or PIN. {_TTY_HINT}"
            raise PgpError(f"gpg could not decrypt {what} with key {fingerprint} ({reason}). {advice}")
        return Secret(done.stdout.decode("ascii", errors="replace").strip())


def loopback_advice(error: str) -> str:
    """Return the remedy if this error of gpg says that it may not ask for the passphrase; otherwise an empty string."""
    if "batchmode" not in error:
        return ""
    return f"Remove the line `pinentry-mode loopback` from your gpg.conf, so that gpg can use pinentry. {_TTY_HINT}"


class _GpgTimeoutError(PgpError):
    """gpg did not finish in time."""


def _gpg(
    arguments: list[str], *, home: str, stdin: bytes = b"", timeout: float = GPG_TIMEOUT, agent: bool = False
) -> subprocess.CompletedProcess[bytes]:
    command = ["gpg", "--batch", "--no-tty", "--quiet"]
    if home:
        path = Path(home).expanduser()
        try:
            problem = "" if is_dir(path) else "is not a directory"
        except OSError as error:
            problem = f"cannot be read ({error.strerror})"
        if problem:
            raise PgpError(f"The GnuPG home {home} {problem}. Correct vault_cluster_gnupg_homes.")
        command += ["--homedir", str(path)]
    if not agent:
        command.append("--no-autostart")  # an agent would keep running after its temporary home is removed
    environment = {**os.environ, "LC_ALL": "C.UTF-8"}  # force English, because our error messages quote gpg's output
    try:
        return subprocess.run(
            [*command, *arguments], input=stdin, capture_output=True, timeout=timeout, check=False, env=environment
        )
    except FileNotFoundError:
        raise PgpError("gpg is not installed on this controller. Run `apt-get install gnupg`.") from None
    except subprocess.TimeoutExpired:
        raise _GpgTimeoutError(
            f"gpg {arguments[0]} did not finish within {timeout:g} s. Look for an old lock file in {_home_name(home)}."
        ) from None


def _last_line(stderr: bytes) -> str:
    lines = [line for line in stderr.decode(errors="replace").splitlines() if line and not line.startswith("[GNUPG:]")]
    return lines[-1].removeprefix("gpg: ") if lines else "no reason given"


def _home_name(home: str) -> str:
    return home or os.environ.get("GNUPGHOME", "~/.gnupg")


def _timestamp(seconds: str) -> datetime.datetime | None:
    return datetime.datetime.fromtimestamp(int(seconds), datetime.UTC) if seconds.isdigit() else None


def _date(time: datetime.datetime | None) -> str:
    return "an unknown date" if time is None else f"{time:%Y-%m-%d}"
