"""Installs the TLS keys that team members have stored for this host, and reloads their services.

`<directory>/<name>` is a link to a folder with `certificate.pem` and `key.pem`, so both change at once.
"""

from __future__ import annotations

import hashlib
import shutil
from collections.abc import Mapping
from pathlib import Path

from ...common import commands, files
from ...common.file_types import exists, is_symlink
from ...common.outcome import Outcome
from . import pairs
from .api import Api, TeamError

_RELOAD_TIMEOUT = 600.0  # seconds; the same as the unit's timeout
_LOADED_MARKER_FILE = "loaded"  # a marker file: the service has loaded the certificate in this folder


def install_if_new(api: Api, folder: str, directory: Path, wanted: Mapping[str, str], outcome: Outcome) -> None:
    """Install one certificate with its key, unless the service has loaded them already.

    A certificate that is not valid yet does not replace an installed one. It is installed once it becomes valid.

    Args:
        api: the API client.
        folder: below the mount, `<team>/tls/<host>`.
        directory: the local directory in which to install the files.
        wanted: `name` of the secret; `service` to reload, if any; `group` that may read the key.
        outcome: collects the changes and warnings.

    Raises:
        TeamError: the secret is missing or not valid, or the reload failed. The installed files are the old ones.
    """
    name, service, group = wanted["name"], wanted.get("service") or "", wanted.get("group") or "root"
    link, secret = directory / name, f"teams/{folder}/{name}"
    data = api.request("GET", f"teams/data/{folder}/{name}").get("data") or {}
    store_command = f"bao kv put {secret} certificate=@FILE key=@FILE"
    if not data and not exists(link):
        outcome.report(f"{secret} does not exist yet. Store it: {store_command}")
        return
    old = directory / link.readlink() if is_symlink(link) else None
    try:
        chain, key = pairs.read(data)
        # Write only the certificates, because this file is world-readable and PEM input often includes the key.
        certificate = "".join(chain)
        new = directory / f".{name}@{hashlib.sha256(f'{certificate} {key} {group}'.encode()).hexdigest()[:16]}"
        if new != old:
            start = pairs.valid_from(chain, api.now)
            _prepare(new, certificate, key, group)  # validate now, even if the certificate only becomes valid later
            if start > api.now:
                kept = " The current files remain installed until then." if old else ""
                outcome.report(f"Not valid yet: {secret} begins at {start:%Y-%m-%d %H:%M:%S} UTC.{kept}", warning=True)
                if old:
                    shutil.rmtree(new)
                    return
            _switch_link(link, new)
    except ValueError as error:
        raise TeamError(f"The files of {secret} were not installed: {error}. Store them again: {store_command}") from None
    except (OSError, LookupError) as error:  # a local problem, such as a missing group
        raise TeamError(f"The files of {secret} were not installed: {error}.") from None
    if not exists(new / _LOADED_MARKER_FILE):
        if service and (problem := _systemctl("try-reload-or-restart", service)):
            if old and old != new:
                _switch_link(link, old)
                shutil.rmtree(new)
                problem += f" The previous files are in place again. {_systemctl('reload-or-restart', service)}"
            raise TeamError(f"{service} did not load {secret}: {problem}".strip())
        (new / _LOADED_MARKER_FILE).touch()
        outcome.report(f"Installed {secret} in {link}{f', and reloaded {service}' if service else ''}.", change=True)
    for unused in set(directory.glob(f".{name}@*")) - {new}:
        shutil.rmtree(unused)


def _prepare(new: Path, certificate: str, key: str, group: str) -> None:
    """Write the certificate and key to a new directory, and validate them. Remove the directory if they are invalid."""
    shutil.rmtree(new, ignore_errors=True)  # left over from a killed run
    new.mkdir(0o700)  # private until OpenSSL has confirmed that each PEM block is a certificate
    try:
        files.write(new / "certificate.pem", certificate, 0o644)
        files.write(new / "key.pem", key, 0o640)
        shutil.chown(new / "key.pem", group=group)
        pairs.load(new / "certificate.pem", new / "key.pem")
        new.chmod(0o755)
    except (OSError, LookupError, ValueError):
        shutil.rmtree(new)
        raise


def _switch_link(link: Path, folder: Path) -> None:
    new = link.with_name(f".{link.name}.link")
    new.unlink(missing_ok=True)
    new.symlink_to(folder.name)
    new.replace(link)


def _systemctl(verb: str, service: str) -> str:
    """Run systemctl, and return its error message; empty on success."""
    result = commands.run(["systemctl", verb, "--", service], _RELOAD_TIMEOUT)
    return (
        (" ".join(result.stderr.split()) or f"systemctl ended with code {result.returncode}.") if result.returncode else ""
    )
