"""/nic/update and /nic/delete. The views of nsupdate.info answer them, with the host locked and the input checked."""

from __future__ import annotations

import base64

from django.http import HttpRequest, HttpResponse
from django.utils import timezone
from django.views.decorators.http import require_GET
from nsupdate.api import views
from nsupdate.main import dnstools

from . import hosts, logins, rules
from .errors import DnsError, RefusedError
from .models import Entry

# DynDNS2 answers errors with 200. The Infrastructure Manager takes that for a success, so access tokens get these.
_STATUS = {b"nohost": 404, b"notfqdn": 400, b"abuse": 403, b"dnserr": 502}
_WITH_SECRET = {"update": views.NicUpdateView.as_view(), "delete": views.NicDeleteView.as_view()}
_WITH_TOKEN = {"update": views.AuthorizedNicUpdateView.as_view(), "delete": views.AuthorizedNicDeleteView.as_view()}


@require_GET
def change(request: HttpRequest, action: str) -> HttpResponse:
    """Update or delete the address of a host."""
    request.GET = request.GET.copy()
    if name := request.GET.pop("hostname", [""])[-1]:
        request.GET["hostname"] = rules.canonical(name)
    has_token = request.headers.get("Authorization", "").lower().startswith("bearer ")
    try:
        _check_addresses(request)
        return _with_token(request, action) if has_token else _with_secret(request, action)
    except RefusedError as error:
        if error.code == "badauth":
            return views.basic_challenge("authenticate to update DNS", "badauth")
        return views.Response(error.code or "dnserr", error.status if has_token or error.code == "911" else 200)


def _check_addresses(request: HttpRequest) -> None:
    """Refuse an invalid address: nsupdate.info would take the caller's. Routers also send `myipv6`, or a prefix."""
    given = ",".join(request.GET.get(each, "") for each in ("myip", "myipv6")).split(",")
    addresses = dict.fromkeys(rules.address(each.partition("/")[0]) for each in given if each.strip())
    if len({rules.family(each) for each in addresses}) < len(addresses):
        raise RefusedError("A host has one address of each family.")
    request.GET["myip"] = ",".join(addresses)


def _with_secret(request: HttpRequest, action: str) -> HttpResponse:
    name, secret = views.basic_authenticate(request.headers.get("Authorization", "")) or ("", "")
    if name and "." not in name:
        raise RefusedError("The user name is the host's full name.", code="notfqdn")
    with hosts.with_secret(name, secret) as entry:
        request.META["HTTP_AUTHORIZATION"] = "Basic " + base64.b64encode(f"{entry.fqdn}:{secret}".encode()).decode()
        del request.headers  # a cached property
        return _WITH_SECRET[action](request)


def _with_token(request: HttpRequest, action: str) -> HttpResponse:
    person, name = logins.by_token(request), request.GET.get("hostname", "")
    if name and "." not in name:
        raise RefusedError("hostname is the host's full name.", code="notfqdn")
    request.user = person.user
    with hosts.owned(name, person):
        response = _WITH_TOKEN[action](request)
    response.status_code = _STATUS.get(response.content, response.status_code)
    return response


def set_record(fqdn: dnstools.FQDN, address: str) -> None:
    """Take the place of nsupdate.main.dnstools.update."""
    entry = _entry(fqdn)
    if getattr(entry, rules.family(address)) == address:
        Entry.objects.filter(pk=entry.pk).update(used=timezone.now())
        raise dnstools.SameIpError
    _set(entry, rules.family(address), address)


def delete_record(fqdn: dnstools.FQDN, kind: str) -> None:
    """Take the place of nsupdate.main.dnstools.delete."""
    _set(_entry(fqdn), "ipv4" if kind == "A" else "ipv6", "")


def _entry(fqdn: dnstools.FQDN) -> Entry:
    entry: Entry = hosts.entries().get(host__name=fqdn.host, host__domain__name=fqdn.domain)
    return entry


def _set(entry: Entry, family: str, address: str) -> None:
    try:
        hosts.set_addresses(entry, **{family: address})
    except DnsError as error:
        raise dnstools.DnsUpdateError(str(error)) from None
