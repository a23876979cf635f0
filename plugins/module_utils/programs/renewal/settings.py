"""The settings that the role `node_certificate` writes, and the error of this program."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path

from ...errors import SecretsError
from ...node import tls_rollback
from ...node.tls_rollback import Pair


class RenewalError(SecretsError):
    """No new certificate is in use. The message says why."""


@dataclass(frozen=True)
class Acme:
    """How to order a certificate.

    Attributes:
        directory: URL of the CA's ACME directory.
        email: contact of the account; may be empty.
        ca_file: CAs of that URL; empty for those of the system.
        binding_file: settings for certbot with the external account binding; empty if there is none.
        webroot: directory that the node serves on port 80.
    """

    directory: str
    email: str
    ca_file: str
    binding_file: str
    webroot: str


@dataclass(frozen=True)
class Settings:
    """Settings of a node.

    Attributes:
        source: the node's vault_server_tls_source.
        names: DNS names that the certificate must have; the node's own name is first.
        installed: the pair that the server reads.
        key_group: group that may read the installed key.
        backup: the served pair, while a new one is tested.
        own: the pair of the site's own client, for the source `node`.
        ca_files: CAs of peers, then those of other clients on this node, whose files may be missing.
        listen_address: address that the listeners bind to.
        ports: ports of the listeners.
        reload: command that makes the server read its pair.
        state: directory for the ACME account and the ordered pair, only for root.
        acme: for the source `acme`.
    """

    source: str
    names: tuple[str, ...]
    installed: Pair
    key_group: str
    backup: Pair
    own: Pair
    ca_files: tuple[Path, ...]
    listen_address: str
    ports: tuple[int, ...]
    reload: tuple[str, ...]
    state: Path
    acme: Acme


def read(file: Path) -> Settings:
    """Return the settings in a file.

    Raises:
        RenewalError: it is missing or damaged.
    """
    try:
        given = json.loads(file.read_text())
        certificate, own = Path(given["certificate"]), Path(given["own_certificate"])
        return Settings(
            source=given["source"],
            names=tuple(given["names"]),
            installed=tls_rollback.pair(certificate),
            key_group=given["key_group"],
            backup=tls_rollback.pair(certificate, Path(given["backup"])),
            own=Pair(own.parent, own, Path(given["own_key"])),
            ca_files=tuple(map(Path, given["ca_files"])),
            listen_address=given["listen_address"],
            ports=tuple(given["ports"]),
            reload=tuple(given["reload"]),
            state=Path(given["state"]),
            acme=Acme(**given["acme"]),
        )
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise RenewalError(f"{file} cannot be read ({error}). Run egi.secrets.site.") from None
