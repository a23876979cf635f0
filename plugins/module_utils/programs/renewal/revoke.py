"""Revokes certificates (RFC 8555, section 7.6), and deactivates the account, after a theft."""

from __future__ import annotations

import time
from pathlib import Path

from ...errors import PemError
from ...node import certificates, pem
from . import order
from .settings import RenewalError, Settings


def own(settings: Settings, work: Path) -> None:
    """Revoke the node's certificates with their keys, and deactivate its account. The next run orders with a new one.

    Raises:
        RenewalError: a step has failed. The files that it needs are kept.
    """
    pairs = {each.sha256: each for each in (order.ordered(settings), settings.installed) if each.sha256}
    if not pairs:
        raise RenewalError("This node has no certificate with its key. Use `secrets-certificate revoke --certificate FILE`.")
    for pair in pairs.values():
        _revoke(settings, work, pair.certificate, "--key-path", str(pair.key), "--reason", "keycompromise")
    order.forget(settings)
    if url := order.account(settings):
        if why := order.certbot(settings, work, "unregister"):
            raise RenewalError(f"The account {url} was not deactivated: {why} Run this command again.")
        print(f"Deactivated the account {url}.")
    print("The server still uses the revoked certificate. Run `secrets-certificate renew` now.")


def other(settings: Settings, work: Path, file: Path) -> None:
    """Revoke a certificate whose key is gone. The node's account must have ordered it, or have proven all its names.

    Raises:
        RenewalError: it is not revoked.
    """
    try:
        text = pem.certificates(file.read_bytes())
    except PemError as error:
        raise RenewalError(f"{file} {error}") from None
    if certificates.fingerprints(text)[0] in (settings.installed.sha256, order.ordered(settings).sha256):
        raise RenewalError(f"{file} is the current certificate of this node. To revoke it, leave out --certificate.")
    if not order.account(settings):
        raise RenewalError("This node has no ACME account. Run `secrets-certificate renew --now` first.")
    (work / "other.pem").write_text(text)
    _revoke(settings, work, work / "other.pem")


def _revoke(settings: Settings, work: Path, file: Path, *options: str) -> None:
    found = certificates.first(file.read_text())
    if found.not_after.timestamp() < time.time():  # CAs refuse to revoke it
        print(f"The certificate {found.serial} has expired.")
        return
    why = order.certbot(settings, work, "revoke", "--cert-path", str(file), "--no-delete-after-revoke", *options)
    if why and "alreadyRevoked" not in why:
        raise RenewalError(f"{settings.acme.directory} did not revoke {found.serial}: {why} Nothing was deleted.")
    print(f"The certificate {found.serial} is revoked.")
