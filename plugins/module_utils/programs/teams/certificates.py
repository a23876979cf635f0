"""Installs the TLS keys that people have stored for this host, and reloads their services.

`<directory>/<name>` is a link to a folder with `certificate.pem` and `key.pem`, so both change at once.
"""

from __future__ import annotations

import hashlib
import re
import shutil
import ssl
import subprocess
from collections.abc import Mapping
from pathlib import Path

from . import files
from .api import Api, TeamError

_LOADED = "loaded"  # a file in the folder: the service was reloaded with it
_CERTIFICATE = re.compile(r"-----BEGIN ((?:X509 |TRUSTED )?CERTIFICATE)-----[A-Za-z0-9+/=\s]+-----END \1-----", re.ASCII)
_BEGIN = re.compile(r"BEGIN (?:X509 |TRUSTED )?CERTIFICATE-")


def remove_exposed_keys(directory: Path) -> None:
    """Remove private keys from the installed certificate files, also from those that are not declared any more."""
    for file in directory.glob(".*@*/certificate.pem"):
        if "PRIVATE KEY" in (text := file.read_text(errors="replace")):
            files.write(file, "".join(_certificates(text)), 0o644)
            name = file.parent.name[1:].rpartition("@")[0]
            print(
                f"Removed a private key from {directory / name}/certificate.pem, which all users of this host could read. "
                "Store a new key and certificate with `bao kv put`, and revoke the old certificate."
            )


def install_if_new(api: Api, folder: str, directory: Path, wanted: Mapping[str, str]) -> None:
    """Install one certificate with its key, unless the service has loaded them already.

    Args:
        api: the service.
        folder: below the mount, `<team>/tls/<host>`.
        directory: on this host.
        wanted: `name` of the secret; `service` to reload, if any; `group` that may read the key.

    Raises:
        TeamError: the secret is missing or not valid, or the reload failed. The installed files are the old ones.
    """
    name, service, group = wanted["name"], wanted.get("service") or "", wanted.get("group") or "root"
    link, secret = directory / name, f"teams/{folder}/{name}"
    data = api.request("GET", f"teams/data/{folder}/{name}").get("data") or {}
    certificate, key = data.get("certificate"), data.get("key")
    if not data and not link.exists():
        print(f"{secret} does not exist yet. Store it: bao kv put {secret} certificate=@FILE key=@FILE")
        return
    if not isinstance(certificate, str) or not isinstance(key, str):
        raise TeamError(f"{secret} is deleted, or lacks the field `certificate` or `key`. Nothing was installed.")
    chain = _certificates(certificate)  # all users can read this file, and a PEM often has the key too
    if not chain or len(chain) != len(_BEGIN.findall(certificate)):
        raise TeamError(
            f"The field `certificate` of {secret} has no certificate in PEM, or a damaged one. Nothing was installed. "
            f"Store it again: bao kv put {secret} certificate=@FILE key=@FILE"
        )
    certificate = "".join(chain)
    new = directory / f".{name}@{hashlib.sha256(f'{certificate} {key} {group}'.encode()).hexdigest()[:16]}"
    old = directory / link.readlink() if link.is_symlink() else None
    if new != old:
        _prepare(new, certificate, key, group, secret)
        _point(link, new)
    if not (new / _LOADED).exists():
        if service and (problem := _systemctl("try-reload-or-restart", service)):
            if old and old != new:
                _point(link, old)
                shutil.rmtree(new)
                problem += f" The previous files are in place again. {_systemctl('reload-or-restart', service)}"
            raise TeamError(f"{service} did not load {secret}: {problem}".strip())
        (new / _LOADED).touch()
        print(f"Installed {secret} in {link}{f', and reloaded {service}' if service else ''}.")
    for unused in set(directory.glob(f".{name}@*")) - {new}:
        shutil.rmtree(unused)


def _certificates(text: str) -> list[str]:
    """Return the certificates in PEM text, without keys and other text."""
    return [f"{block[0]}\n" for block in _CERTIFICATE.finditer(text)]


def _prepare(new: Path, certificate: str, key: str, group: str, secret: str) -> None:
    """Write and validate the files. Nothing is left if they are not valid."""
    shutil.rmtree(new, ignore_errors=True)  # of a run that was killed
    new.mkdir(0o700)  # until OpenSSL has seen that each block is a certificate
    try:
        files.write(new / "certificate.pem", certificate, 0o644)
        files.write(new / "key.pem", key, 0o640)
        shutil.chown(new / "key.pem", group=group)
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(new / "certificate.pem", new / "key.pem", password="")
        valid = ["openssl", "x509", "-noout", "-checkend", "0", "-in", str(new / "certificate.pem")]
        if subprocess.run(valid, capture_output=True, check=False).returncode:
            raise ValueError("the certificate has expired")
        new.chmod(0o755)
    except (OSError, LookupError, ValueError) as error:
        shutil.rmtree(new)
        refused = "the key is of another certificate or has a passphrase, or one of them is no PEM"
        cause = refused if isinstance(error, ssl.SSLError) else error
        raise TeamError(f"The files of {secret} were not installed: {cause}.") from None


def _point(link: Path, folder: Path) -> None:
    new = link.with_name(f".{link.name}.link")
    new.unlink(missing_ok=True)
    new.symlink_to(folder.name)
    new.replace(link)


def _systemctl(verb: str, service: str) -> str:
    """Return why it failed, or an empty text."""
    done = subprocess.run(["systemctl", verb, "--", service], capture_output=True, text=True, check=False)
    return (" ".join(done.stderr.split()) or f"systemctl ended with code {done.returncode}.") if done.returncode else ""
