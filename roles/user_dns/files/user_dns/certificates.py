"""The endpoint /api/hosts/<name>/certificate, compatible with EGI's Dynamic DNS.

It orders a certificate for a user's CSR.
"""

from __future__ import annotations

import json
import logging
from contextlib import ExitStack, suppress

from django.http import HttpRequest, HttpResponse

from . import authority, csr, hosts, logins, orders, turns
from .answers import api_view
from .config import config
from .errors import RefusedError
from .logins import Account

log = logging.getLogger(__name__)


@api_view("GET", "POST")
def certificate(request: HttpRequest, fqdn: str) -> HttpResponse:
    """Return a host's latest certificate. POST orders a new one first."""
    account = logins.by_token(request)
    with hosts.owned(fqdn, account) as entry:
        fqdn, chain = entry.fqdn, entry.certificate
    if request.method == "POST":
        csr_pem = csr.checked(_read_csr(request), fqdn)
        chain = _order_certificate(account, fqdn, csr_pem, "" if csr.renews(csr_pem, chain) else entry.zone.counted_domain)
    if not chain:
        raise RefusedError("Certificate not available", 404)
    headers = {"Content-Disposition": f'attachment; filename="{fqdn}.pem"'}
    return HttpResponse(chain, content_type="application/x-pem-file", headers=headers)


def _read_csr(request: HttpRequest) -> bytes:
    try:
        if request.content_type == "application/json":
            return str(json.loads(request.body)["csr"]).encode()
        return bytes(request.FILES["file"].read() if "file" in request.FILES else request.POST["csr"].encode())
    except (ValueError, LookupError, TypeError, RecursionError):
        raise RefusedError('Send the certificate request as JSON {"csr": "…"}, or as the upload `file`.') from None


def _order_certificate(account: Account, fqdn: str, request: bytes, domain: str) -> str:
    """Order and store a certificate. The host is not locked meanwhile, so its owner is checked at each step."""
    if not config().acme_directory:
        raise RefusedError("This service orders no certificates. Use an ACME client with the host's secret.", 501)

    def change(value: str, *, present: bool) -> None:
        with hosts.owned(fqdn, account) as entry:
            hosts.set_challenge(entry, value, present=present)

    def remove_challenge(value: str) -> None:
        with suppress(RefusedError):  # if this fails, repair.py removes the TXT record later
            change(value, present=False)

    # Limit concurrent orders, so that the other threads of the process stay free for DNS updates.
    with turns.at_most(3, ("orders", account.user.pk)), turns.at_most(6, "orders"), ExitStack() as cleanups:

        def present(value: str) -> None:
            change(value, present=True)
            cleanups.callback(remove_challenge, value)

        order = orders.count(account.user, domain)
        try:
            chain = authority.issue(request, present)
        except RefusedError as error:
            log.warning("No certificate for %s: %s", fqdn, error)
            orders.failed(order)
            raise
    with hosts.owned(fqdn, account) as entry:
        entry.certificate = chain
        entry.save()
    log.info("%s has a new certificate", fqdn)
    return chain
