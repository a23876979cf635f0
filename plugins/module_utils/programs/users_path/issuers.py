"""Reads the default issuer of each declared `pki` mount, and its revocation list. Both are public, so no token is sent."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from http import HTTPStatus

from ...common import http_client
from ...common.backup_errors import BackupError
from ...health.reports.users_path import Issuers, Validity
from ...node import certificates
from ...node_api.api import Api
from .records import PkiMount

_NO_ISSUER = "no default issuer currently configured"
_NOT_RECORDED = PkiMount(had_issuer=False, has_list=True, lifetimes={})
_ERRORS = (BackupError, LookupError, ValueError)  # one mount must not stop the critical checks


def read(api: Api, mounts: Iterable[str], recorded: Mapping[str, PkiMount]) -> Issuers:
    """Return the validity of each mount's default issuer, or why it is unknown. Leave out a mount that never had one."""
    issuers = Issuers(validity={}, errors={}, lost=[])
    for mount in mounts:
        expected = recorded.get(mount, _NOT_RECORDED)
        try:
            if text := _pem(api, f"{mount}/cert/ca"):
                issuers["validity"][mount] = _validity(api, mount, certificates.first(text), expected)
            elif expected["had_issuer"]:
                issuers["lost"].append(mount)
        except _ERRORS as error:
            issuers["errors"][mount] = str(error)
    return issuers


def _validity(api: Api, mount: str, issuer: certificates.Certificate, expected: PkiMount) -> Validity:
    found = Validity(
        not_before=issuer.not_before.timestamp(), not_after=issuer.not_after.timestamp(), lifetimes=expected["lifetimes"]
    )
    try:
        if expected["has_list"]:
            found["list_until"] = certificates.next_update(_pem(api, f"{mount}/cert/crl")).timestamp()
    except _ERRORS as error:
        found["list_error"] = str(error)
    return found


def _pem(api: Api, path: str) -> str:
    """Return a certificate or a revocation list; empty if the mount has no default issuer."""
    status, response = api.anonymous("GET", path)
    if status == HTTPStatus.OK:
        return str(response["data"]["certificate"])
    if _NO_ISSUER in (reasons := http_client.reasons(response)):
        return ""
    raise BackupError(f"HTTP {status}, {reasons}")
