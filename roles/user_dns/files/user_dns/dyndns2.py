"""/nic/update and /nic/delete. The views of nsupdate.info answer them, with the host locked and the input checked."""

from __future__ import annotations

import base64

from django.http import HttpRequest, HttpResponse, QueryDict
from django.utils import timezone
from nsupdate.api import views
from nsupdate.main import dnstools

from . import addresses, answers, hosts, logins, rules
from .errors import DnsError, RefusedError
from .models import REFUSED, Entry

# DynDNS2 answers errors with 200. The Infrastructure Manager takes that for a success, so access tokens get these.
_STATUS = {b"nohost": 404, b"notfqdn": 400, b"abuse": 403, b"dnserr": 502}
_WITH_SECRET = {"update": views.NicUpdateView.as_view(), "delete": views.NicDeleteView.as_view()}
_WITH_TOKEN = {"update": views.AuthorizedNicUpdateView.as_view(), "delete": views.AuthorizedNicDeleteView.as_view()}


@answers.for_programs("GET", "POST")
def change(request: HttpRequest, action: str) -> HttpResponse:
    """Update or delete the address of a host."""
    has_token = request.headers.get("Authorization", "").lower().startswith("bearer ")
    try:
        request.GET = _parameters(request)
        request.method = "GET"  # the views take no other
        response = _with_token(request, action) if has_token else _with_secret(request, action)
    except RefusedError as error:
        if error.code == "badauth":
            return views.basic_challenge("authenticate to update DNS", "badauth")
        response = answers.refusal(request, error)
    if not has_token and response.content in _STATUS:
        response.status_code = 200
    return response


def _parameters(request: HttpRequest) -> QueryDict:
    """Return the parameters of the query and of the form."""
    if request.body and not request.POST:
        raise RefusedError("Send the parameters in the URL, or as a form with POST.")
    given = request.GET.copy()
    given.update(request.POST)
    names = {rules.canonical(each) for each in given.pop("hostname", []) if each}
    if len(names) > 1 or not all(each.isprintable() for each in names):
        raise RefusedError("hostname must be the name of one host.", 404, "nohost")
    if names:
        given["hostname"] = names.pop()
    return given


def _call(view: answers.View, request: HttpRequest, action: str, entry: Entry) -> HttpResponse:
    """Give a view only checked addresses: for any other, it would take the caller's."""
    caller, agent = request.META["REMOTE_ADDR"], request.headers.get("User-Agent", "")
    try:
        request.GET["myip"] = ",".join(addresses.read(dict(request.GET.lists()), action, caller, agent))
    except RefusedError as error:
        # For the host's page, because routers show no reason. An exception would undo it.
        entry.host.register_client_result(REFUSED + answers.one_line(error), fault=True)
        return answers.refusal(request, error)
    response = view(request)
    response.status_code = _STATUS.get(response.content, response.status_code)
    return response


def _with_secret(request: HttpRequest, action: str) -> HttpResponse:
    name, secret = views.basic_authenticate(request.headers.get("Authorization", "")) or ("", "")
    if name and "." not in name:
        raise RefusedError("The user name is the host's full name.", code="notfqdn")
    with hosts.with_secret(name, secret) as entry:
        request.META["HTTP_AUTHORIZATION"] = "Basic " + base64.b64encode(f"{entry.fqdn}:{secret}".encode()).decode()
        del request.headers  # a cached property
        return _call(_WITH_SECRET[action], request, action, entry)


def _with_token(request: HttpRequest, action: str) -> HttpResponse:
    person, name = logins.by_token(request), request.GET.get("hostname", "")
    if name and "." not in name:
        raise RefusedError("hostname is the host's full name.", code="notfqdn")
    request.user = person.user
    with hosts.owned(name, person) as entry:
        return _call(_WITH_TOKEN[action], request, action, entry)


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
