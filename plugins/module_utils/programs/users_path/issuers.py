"""Reads the validity of the default issuer of each declared `pki` mount. That is public, so no token is sent."""

from __future__ import annotations

from collections.abc import Iterable
from http import HTTPStatus

from ...common import http_client
from ...common.backup_errors import BackupError
from ...health.reports.users_path import Issuers, Validity
from ...node import certificates
from ...node_api.api import Api

_NO_ISSUER = "no default issuer currently configured"


def read(api: Api, mounts: Iterable[str]) -> Issuers:
    """Return the validity of each mount's default issuer, or why it is unknown. A mount without an issuer is left out."""
    issuers = Issuers(validity={}, errors={})
    for mount in mounts:
        try:
            if validity := _validity(api, mount):
                issuers["validity"][mount] = validity
        except (BackupError, LookupError, ValueError) as error:  # one mount must not stop the critical checks
            issuers["errors"][mount] = str(error)
    return issuers


def _validity(api: Api, mount: str) -> Validity | None:
    status, response = api.anonymous("GET", f"{mount}/cert/ca")
    if status != HTTPStatus.OK:
        if _NO_ISSUER in (reasons := http_client.reasons(response)):
            return None
        raise BackupError(f"HTTP {status}, {reasons}")
    certificate = certificates.first(response["data"]["certificate"])
    return Validity(not_before=certificate.not_before.timestamp(), not_after=certificate.not_after.timestamp())
