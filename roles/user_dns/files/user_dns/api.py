"""The JSON endpoints below /nic/, compatible with EGI's Dynamic DNS.

They accept only access tokens, because cookies would allow CSRF.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any

from django.http import HttpRequest, HttpResponse, JsonResponse

from . import addresses, hosts, logins, rules
from .answers import View, api_view
from .config import Zone, config
from .errors import RefusedError
from .logins import Account
from .models import Entry

Json = dict[str, Any]

_HOST_FIELDS = ("available", "client_faults", "server_faults", "abuse", "tls_update_ipv4", "tls_update_ipv6")


def _route(handler: Callable[[HttpRequest, Account], Json]) -> View:
    @wraps(handler)
    def view(request: HttpRequest) -> HttpResponse:
        return JsonResponse({"status": "ok", **handler(request, logins.by_token(request))})

    return api_view("GET")(view)


@_route
def domains(_: HttpRequest, account: Account) -> Json:
    """List the domains in which the user may register names. VO domains are `private`."""
    usable = [zone for zone in config().zones.values() if zone.is_open_to(account.entitlements)]
    return {
        "private": [domain_fields(zone) for zone in usable if zone.entitlements],
        "public": [domain_fields(zone) for zone in usable if not zone.entitlements],
    }


@_route
def own_hosts(request: HttpRequest, account: Account) -> Json:
    """List the user's hosts."""
    entries = hosts.entries().filter(host__created_by=account.user)
    if (domain := request.GET.get("domain")) is not None:
        if rules.canonical(domain) not in config().zones:
            raise RefusedError(f"Unknown domain: {domain}")
        entries = entries.filter(host__domain__name=rules.canonical(domain))
    return {"hosts": [host_fields(entry) for entry in entries]}


@_route
def register(request: HttpRequest, account: Account) -> Json:
    """Register a name."""
    name, domain = _name(request)
    wildcard = request.GET.get("wildcard", "").lower()
    if wildcard not in ("true", "1", "yes", "false", "0", "no", ""):
        raise RefusedError("wildcard must be true or false.")
    entry, secret = hosts.register(
        account,
        name,
        domain,
        addresses=addresses.read(dict(request.GET.lists()), "register", request.META["REMOTE_ADDR"]),
        wildcard=wildcard in ("true", "1", "yes"),
        comment=request.GET.get("comment", ""),
    )
    update_url = f"{config().url}/nic/update"
    credentials = {
        "update_secret": secret,
        "IPv4_update_url_basic_auth": update_url.replace("//", f"//{entry.fqdn}:{secret}@"),
        "IPv4_update_url_bearer_auth": f"{update_url}?hostname={entry.fqdn}&myip=${{myip}}",
    }
    return {"message": "Host registered.", "host": host_fields(entry) | credentials}


@_route
def unregister(request: HttpRequest, account: Account) -> Json:
    """Delete a host."""
    fqdn = ".".join(_name(request))
    not_owner = RefusedError("This host belongs to another user.", 401, "badauth")
    with hosts.owned(fqdn, account, not_owner if hosts.find(fqdn) else None) as entry:
        hosts.delete(entry)
    return {"message": "Host unregistered.", "host": _basic_host_fields(entry)}


@_route
def generate_secret(request: HttpRequest, account: Account) -> Json:
    """Replace the secret of a host."""
    with hosts.owned(".".join(_name(request)), account, RefusedError("Host does not exist")) as entry:
        return {"secret": hosts.new_secret(entry)}


def _name(request: HttpRequest) -> tuple[str, str]:
    if "fqdn" in request.GET:
        name, _, domain = request.GET["fqdn"].partition(".")
        return name, domain
    if "name" not in request.GET or "domain" not in request.GET:
        raise RefusedError("Missing parameter: fqdn or name, domain")
    return request.GET["name"], request.GET["domain"]


def domain_fields(zone: Zone) -> Json:
    """Return a domain as the API shows it."""
    return {
        "name": zone.name,
        "public": not zone.entitlements,
        "available": True,
        "comment": zone.comment,
        "owner": "inventory",
    }


def _basic_host_fields(entry: Entry) -> Json:
    host = entry.host
    return {
        "fqdn": entry.fqdn,
        "name": host.name,
        "domain": host.domain.name,
        "wildcard": entry.wildcard,
        "comment": host.comment,
    }


def host_fields(entry: Entry) -> Json:
    """Return a host as the API shows it."""
    times = {name: getattr(entry.host, name) for name in ("last_update_ipv4", "last_update_ipv6")}
    return {
        **_basic_host_fields(entry),
        **{name: getattr(entry.host, name) for name in _HOST_FIELDS},
        **{name: time and time.isoformat() for name, time in times.items()},
        "abuse_blocked": entry.blocked,
        "ipv4": entry.ipv4 or None,
        "ipv6": entry.ipv6 or None,
    }
