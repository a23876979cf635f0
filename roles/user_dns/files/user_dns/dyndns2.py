"""/nic/update and /nic/delete. This module locks the host and validates the input, then calls nsupdate.info's views."""

from __future__ import annotations

import base64

from django.http import HttpRequest, HttpResponse, QueryDict
from django.utils import timezone
from nsupdate.api import views
from nsupdate.main import dnstools

from . import addresses, answers, hosts, logins, rules, zone
from .errors import DnsError, RefusedError
from .models import REFUSED, Entry

# DynDNS2 returns errors with HTTP 200, which the Infrastructure Manager treats as success. So requests with an access token
# get these status codes instead.
_HTTP_STATUS_BY_ERROR = {b"nohost": 404, b"notfqdn": 400, b"abuse": 403, b"dnserr": 502}
_SECRET_AUTH_VIEWS = {"update": views.NicUpdateView.as_view(), "delete": views.NicDeleteView.as_view()}
_TOKEN_AUTH_VIEWS = {"update": views.AuthorizedNicUpdateView.as_view(), "delete": views.AuthorizedNicDeleteView.as_view()}


@answers.api_view("GET", "POST")
def change(request: HttpRequest, action: str) -> HttpResponse:
    """Update or delete the address of a host."""
    has_token = request.headers.get("Authorization", "").lower().startswith("bearer ")
    try:
        request.GET = _merged_parameters(request)
        request.method = "GET"  # nsupdate.info's views accept only GET
        response = _with_token(request, action) if has_token else _handle_with_secret(request, action)
    except RefusedError as error:
        response = answers.refusal(request, error)
        if error.code == "badauth":
            response.headers["WWW-Authenticate"] = 'Basic realm="authenticate to update DNS"'
    if not has_token and response.content in _HTTP_STATUS_BY_ERROR:
        response.status_code = 200
    return response


def _merged_parameters(request: HttpRequest) -> QueryDict:
    """Return the parameters of the query and of the form."""
    if request.body and not request.POST:
        raise RefusedError("Send the parameters in the URL, or as a form with POST.")
    parameters = request.GET.copy()
    parameters.update(request.POST)
    names = {rules.canonical(name) for name in parameters.pop("hostname", []) if name}
    if len(names) > 1 or not all(name.isprintable() for name in names):
        raise RefusedError("hostname must be the name of one host.", 404, "nohost")
    if names:
        parameters["hostname"] = names.pop()
    return parameters


def _call(view: answers.View, request: HttpRequest, action: str, entry: Entry) -> HttpResponse:
    """Validate the IP addresses and `hostname`, then call an nsupdate.info view.

    On its own, the view would replace an invalid address with the client's IP, and give no reason for a failure.
    """
    caller, agent = request.META["REMOTE_ADDR"], request.headers.get("User-Agent", "")
    before = {family: (getattr(entry, family), getattr(entry.host, f"last_update_{family}")) for family in ("ipv4", "ipv6")}
    try:
        request.GET["myip"] = ",".join(addresses.read(dict(request.GET.lists()), action, caller, agent))
        _check_hostname(request.GET.get("hostname", entry.fqdn), entry)
        response = view(request)
    except RefusedError as error:
        # Save the reason for the web UI, because routers do not show it. Raising would roll back the transaction.
        reason, is_our_fault = answers.one_line(error), isinstance(error, DnsError)
        entry.refresh_from_db()
        entry.host.refresh_from_db()  # the view saves its own copy of the row, with the time of this attempt
        for family, (address, updated) in before.items():
            if getattr(entry, family) == address:
                setattr(entry.host, f"last_update_{family}", updated)
        entry.host.register_client_result(REFUSED + reason, fault=not is_our_fault)
        if is_our_fault:
            entry.host.register_server_result(reason, fault=True)
        return answers.refusal(request, error)
    response.status_code = _HTTP_STATUS_BY_ERROR.get(response.content, response.status_code)
    return response


def _check_hostname(name: str, entry: Entry) -> None:
    if name != entry.fqdn:
        text = f"The request is for another host than its login. Write hostname={entry.fqdn} instead of {name}."
        raise RefusedError(text, 404, "nohost") if "." in name else RefusedError(text, code="notfqdn")


def _handle_with_secret(request: HttpRequest, action: str) -> HttpResponse:
    name, secret = views.basic_authenticate(request.headers.get("Authorization", "")) or ("", "")
    if name and "." not in name:
        raise RefusedError("The user name must be the host's full name.", code="notfqdn")
    with hosts.with_secret(name, secret) as entry:
        request.META["HTTP_AUTHORIZATION"] = "Basic " + base64.b64encode(f"{entry.fqdn}:{secret}".encode()).decode()
        del request.headers  # clear the cached property, so that the view sees the new header
        return _call(_SECRET_AUTH_VIEWS[action], request, action, entry)


def _with_token(request: HttpRequest, action: str) -> HttpResponse:
    account, name = logins.by_token(request), request.GET.get("hostname", "")
    if name and "." not in name:
        raise RefusedError("hostname must be the host's full name.", code="notfqdn")
    request.user = account.user
    with hosts.owned(name, account) as entry:
        return _call(_TOKEN_AUTH_VIEWS[action], request, action, entry)


def set_record(fqdn: dnstools.FQDN, address: str) -> None:
    """Set a host's address. This replaces nsupdate.main.dnstools.update."""
    entry, family = _get_entry(fqdn), rules.family(address)
    kind = "A" if family == "ipv4" else "AAAA"
    # Ask the primary too, because it may have applied an update whose answer was lost.
    if getattr(entry, family) == address and zone.lookup(entry.zone, entry.host.name, kind) == address:
        Entry.objects.filter(pk=entry.pk).update(used=timezone.now())
        raise dnstools.SameIpError
    hosts.set_addresses(entry, **{family: address})


def delete_record(fqdn: dnstools.FQDN, kind: str) -> None:
    """Delete a host's address. This replaces nsupdate.main.dnstools.delete."""
    hosts.set_addresses(_get_entry(fqdn), **{"ipv4" if kind == "A" else "ipv6": ""})


def _get_entry(fqdn: dnstools.FQDN) -> Entry:
    entry: Entry = hosts.entries().get(host__name=fqdn.host, host__domain__name=fqdn.domain)
    return entry
