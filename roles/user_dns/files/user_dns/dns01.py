"""The endpoints /present and /cleanup, with which ACME clients manage DNS-01 challenge records.

They follow the protocol of the lego client's `httpreq` provider. Clients authenticate with the host secret.
"""

from __future__ import annotations

import json

from django.http import HttpRequest, HttpResponse, JsonResponse
from nsupdate.api import views

from . import hosts, rules, zone
from .answers import api_view
from .errors import RefusedError


@api_view("POST")
def change(request: HttpRequest, *, present: bool) -> HttpResponse:
    """Add or remove one TXT value."""
    name, secret = views.basic_authenticate(request.headers.get("Authorization", "")) or ("", "")
    try:
        with hosts.with_secret(name, secret) as entry:
            fqdn, value = _read(request)
            if rules.canonical(fqdn) != f"{zone.CHALLENGE}.{entry.fqdn}":
                raise RefusedError(f"This secret is only for {zone.CHALLENGE}.{entry.fqdn}.", 403)
            hosts.set_challenge(entry, value, present=present)
    except RefusedError as error:
        if error.code == "badauth":
            return views.basic_challenge("authenticate to update DNS", "badauth")
        raise  # acme.sh treats a response that contains the value as a success, so errors must not repeat it
    return JsonResponse({"fqdn": fqdn, "value": value})


def _read(request: HttpRequest) -> tuple[str, str]:
    try:
        body = json.loads(request.body)
        return str(body["fqdn"]), str(body["value"])
    except (ValueError, LookupError, TypeError, RecursionError):
        raise RefusedError('Send JSON: {"fqdn": "_acme-challenge.<host>.", "value": "…"}.') from None
