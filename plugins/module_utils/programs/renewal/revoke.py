"""Revokes certificates (RFC 8555, section 7.6) and deactivates the ACME account, after a node's keys were stolen."""

from __future__ import annotations

import time
from pathlib import Path

from ...errors import PemError
from ...node import certificates, pem
from . import order
from .settings import RenewalError, Settings


def own(settings: Settings, work_dir: Path) -> None:
    """Revoke the node's current certificates, and deactivate its ACME account. The next order creates a new account.

    Raises:
        RenewalError: a step has failed. The files that it needs are kept.
    """
    pairs = {candidate.sha256: candidate for candidate in (order.ordered(settings), settings.installed) if candidate.sha256}
    if not pairs:
        raise RenewalError("This node has no certificate with its key. Use `secrets-certificate revoke --certificate FILE`.")
    for pair in pairs.values():
        _revoke(settings, work_dir, pair.certificate, "--key-path", str(pair.key), "--reason", "keycompromise")
    order.forget(settings)
    if url := order.account(settings):
        if problem := order.certbot(settings, work_dir, "unregister"):
            raise RenewalError(f"The account {url} was not deactivated: {problem} Run this command again.")
        print(f"Deactivated the account {url}.")
    print("The server still uses the revoked certificate. Run `secrets-certificate renew` now.")


def other(settings: Settings, work_dir: Path, file: Path) -> None:
    """Revoke a certificate without its key. The node's ACME account must have ordered it, or validated all its names.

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
    (work_dir / "other.pem").write_text(text)
    _revoke(settings, work_dir, work_dir / "other.pem")


def _revoke(settings: Settings, work_dir: Path, file: Path, *options: str) -> None:
    leaf = certificates.first(file.read_text())
    if leaf.not_after.timestamp() < time.time():  # CAs refuse to revoke an expired certificate
        print(f"The certificate {leaf.serial} has expired.")
        return
    problem = order.certbot(settings, work_dir, "revoke", "--cert-path", str(file), "--no-delete-after-revoke", *options)
    if problem and "alreadyRevoked" not in problem:
        raise RenewalError(f"{settings.acme.directory} did not revoke {leaf.serial}: {problem} Nothing was deleted.")
    print(f"The certificate {leaf.serial} is revoked.")
