"""/api/hosts/<name>/certificate, as EGI's Dynamic DNS has it: a user sends a request, and this service asks the CA."""

from __future__ import annotations

import datetime
import json
import logging
from contextlib import ExitStack, suppress

from django.contrib.auth.models import User
from django.db import transaction
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.utils import timezone
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_http_methods

from . import authority, csr, hosts, logins, turns
from .config import config
from .errors import RefusedError
from .logins import Person
from .models import Order

log = logging.getLogger(__name__)

_WEEK, _HOUR = datetime.timedelta(days=7), datetime.timedelta(hours=1)


@csrf_exempt
@require_http_methods(["GET", "POST"])
def certificate(request: HttpRequest, fqdn: str) -> HttpResponse:
    """Return the last certificate of a host, after POST a new one."""
    try:
        person = logins.by_token(request)
        with hosts.owned(fqdn, person) as entry:
            fqdn, chain = entry.fqdn, entry.certificate
        if request.method == "POST":
            chain = _order(person, fqdn, csr.checked(_request_in(request), fqdn))
        if not chain:
            raise RefusedError("Certificate not available", 404)
    except RefusedError as error:
        return JsonResponse({"detail": str(error)}, status=error.status)
    name = {"Content-Disposition": f'attachment; filename="{fqdn}.pem"'}
    return HttpResponse(chain, content_type="application/x-pem-file", headers=name)


def _request_in(request: HttpRequest) -> bytes:
    try:
        if request.content_type == "application/json":
            return str(json.loads(request.body)["csr"]).encode()
        return bytes(request.FILES["file"].read() if "file" in request.FILES else request.POST["csr"].encode())
    except (ValueError, LookupError, TypeError, RecursionError):
        raise RefusedError('Send the certificate request as JSON {"csr": "…"}, or as the upload `file`.') from None


def _order(person: Person, fqdn: str, request: bytes) -> str:
    """Order and store a certificate. The host is not locked meanwhile, so its owner is checked at each step."""
    if not config().acme_directory:
        raise RefusedError("This service orders no certificates. Use an ACME client with the host's secret.", 501)

    def change(value: str, *, present: bool) -> None:
        with hosts.owned(fqdn, person) as entry:
            hosts.set_challenge(entry, value, present=present)

    def clean_up(value: str) -> None:
        with suppress(RefusedError):  # repair.py removes it later
            change(value, present=False)

    # The other threads of the process stay free for updates.
    with turns.at_most(3, ("orders", person.user.pk)), turns.at_most(6, "orders"), ExitStack() as afterwards:

        def present(value: str) -> None:
            change(value, present=True)
            afterwards.callback(clean_up, value)

        order = _count(person)
        try:
            chain = authority.issue(request, present)
        except RefusedError as error:
            log.warning("No certificate for %s: %s", fqdn, error)
            order.created -= _WEEK - _HOUR  # a failed order counts for an hour
            order.save()
            raise
    with hosts.owned(fqdn, person) as entry:
        entry.certificate = chain
        entry.save()
    log.info("%s has a new certificate", fqdn)
    return chain


def _count(person: Person) -> Order:
    """Count an order. The limits of the CA are shared by all users."""
    most = config().certificates_per_week
    with transaction.atomic():
        User.objects.select_for_update(no_key=True).get(pk=person.user.pk)
        orders = Order.objects.filter(user=person.user)
        orders.filter(created__lt=timezone.now() - _WEEK).delete()
        if orders.count() >= most:
            raise RefusedError(f"You have ordered {most} certificates in seven days. Failed orders count for an hour.", 429)
        made: Order = Order.objects.create(user=person.user)
    return made
