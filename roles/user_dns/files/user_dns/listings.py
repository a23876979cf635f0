"""The read-only endpoints /api/hosts and /api/domains, with the same fields, filters and pagination as EGI's Dynamic DNS."""

from __future__ import annotations

import re
from collections.abc import Mapping

from django.core.paginator import InvalidPage, Paginator
from django.http import HttpRequest, HttpResponse, JsonResponse
from nsupdate.main.models import Domain

from . import api, hosts, logins, rules
from .answers import api_view
from .api import Json
from .config import Zone, config
from .errors import RefusedError
from .models import Entry

_PAGE_SIZE = 10
_ORDERINGS = {"name": "name", "created": "created", "last_update": "last_update"}  # value of `ordering` → field
_VO_NAME_RE = re.compile(r":group:([^:#]+)")


@api_view("GET")
def own_hosts(request: HttpRequest, fqdn: str = "") -> HttpResponse:
    """List the user's hosts, or show one."""
    by_name = {entry.fqdn: _host(entry) for entry in hosts.entries().filter(host__created_by=logins.by_token(request).user)}
    return (
        _detail_response(by_name, fqdn, "host")
        if fqdn
        else _page(request, by_name, _ORDERINGS | {"domain__name": "domain_name"})
    )


@api_view("GET")
def domains(request: HttpRequest, name: str = "") -> HttpResponse:
    """List the domains in which the user may register names, or show one."""
    account = logins.by_token(request)
    by_name = {key: _domain(zone) for key, zone in sorted(config().zones.items()) if zone.is_open_to(account.entitlements)}
    if visibility := request.GET.get("visibility"):
        if visibility not in ("public", "private"):
            raise RefusedError("visibility must be public or private.")
        by_name = {key: domain for key, domain in by_name.items() if domain["public"] == (visibility == "public")}
    return _detail_response(by_name, name, "domain") if name else _page(request, by_name, _ORDERINGS | {"owner": "owner"})


def _detail_response(by_name: Mapping[str, Json], name: str, kind: str) -> HttpResponse:
    if rules.canonical(name) not in by_name:
        raise RefusedError(f"You have no {kind} with this name.", 404)
    return JsonResponse(by_name[rules.canonical(name)])


def _page(request: HttpRequest, by_name: Mapping[str, Json], orderings: Mapping[str, str]) -> HttpResponse:
    rows = [row for name, row in by_name.items() if request.GET.get("search", "").strip().lower() in name]
    for word in reversed(request.GET.get("ordering", "").replace(",", " ").split()):
        if (field := orderings.get(word.removeprefix("-"), "")) == "":
            raise RefusedError(f"ordering takes {', '.join(orderings)}. A - before the word reverses the order.")
        rows = _sort_rows(rows, field, reverse=word.startswith("-"))
    pages, number = Paginator(rows, _PAGE_SIZE), request.GET.get("page") or 1
    try:
        page = pages.page(pages.num_pages if number == "last" else number)
    except InvalidPage:
        raise RefusedError(f"page must be a number from 1 to {pages.num_pages}.", 404) from None

    def link(to: int) -> str | None:
        query = request.GET.copy()
        query["page"] = str(to)
        return f"{config().url}{request.path}?{query.urlencode()}" if to in pages.page_range else None

    links = {"next": link(page.number + 1), "previous": link(page.number - 1)}
    return JsonResponse({"count": len(rows), **links, "results": list(page)})


def _sort_rows(rows: list[Json], field: str, *, reverse: bool) -> list[Json]:
    return sorted(rows, key=lambda row: row[field] or "", reverse=reverse)


def _host(entry: Entry) -> Json:
    fields = api.host_fields(entry)
    fields["domain_name"] = fields.pop("domain")
    times = {"created": entry.host.created.isoformat(), "last_update": entry.host.last_update.isoformat()}
    return {"url": f"{config().url}/api/hosts/{entry.fqdn}", **fields, **times}


def _domain(zone: Zone) -> Json:
    row = Domain.objects.filter(name=zone.name).first()  # None until the domain's first host is registered
    vos = dict.fromkeys(name for entitlement in zone.entitlements for name in _VO_NAME_RE.findall(entitlement))
    return {
        "url": f"{config().url}/api/domains/{zone.name}",
        **api.domain_fields(zone),
        "virtual_organization": ", ".join(vos) or None,
        "created": row and row.created.isoformat(),
        "last_update": row and row.last_update.isoformat(),
    }
