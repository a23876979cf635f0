"""The web UI. It uses no JavaScript: each change is a form submission."""

from __future__ import annotations

import datetime
import hashlib
from collections.abc import Callable
from functools import wraps

from django.contrib import auth, messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from . import hosts, logins, rules
from .answers import View
from .config import config
from .errors import RefusedError
from .logins import Account
from .models import Entry

_get_or_post = require_http_methods(["GET", "POST"])


def _require_host_owner(page: Callable[[HttpRequest, Entry], HttpResponse]) -> View:
    """Decorate a view so that it gets the requested host, locked, and only if the signed-in user owns it."""

    @wraps(page)
    def view(request: HttpRequest, fqdn: str) -> HttpResponse:
        if (account := logins.by_session(request)) is None:
            return redirect("/")
        try:
            with hosts.owned(fqdn, account) as entry:
                return page(request, entry)
        except RefusedError as error:
            return _render_error(request, str(error), error.status)

    return view


@_get_or_post
def home(request: HttpRequest) -> HttpResponse:
    """Show the user's hosts, and register a name."""
    if (account := logins.by_session(request)) is None:
        return render(request, "user_dns/sign_in.html", status=403 if request.method == "POST" else 200)
    if request.method == "GET":
        return _render_list(request, account)
    form = request.POST
    try:
        entry, secret = hosts.register(
            account,
            form.get("name", "").strip(),
            form.get("domain", ""),
            addresses=[address] if (address := form.get("address", "").strip()) else [],
            wildcard="wildcard" in form,
            comment=form.get("comment", ""),
        )
    except RefusedError as error:
        return _render_list(request, account, error)
    messages.success(request, f"{entry.fqdn} is registered.")
    return _render_host(request, entry, secret=secret)


@_get_or_post
@_require_host_owner
def host(request: HttpRequest, entry: Entry) -> HttpResponse:
    """Show a host, and change its addresses, its wildcard and its comment."""
    if request.method == "GET":
        return _render_host(request, entry)
    try:
        # Save only the addresses that the user edited, because the VM may have updated one since the page was loaded.
        typed = {family: request.POST.get(family, "").strip() for family in ("ipv4", "ipv6")}
        addresses = {key: _address(text, key) for key, text in typed.items() if text != request.POST.get(f"old_{key}", "")}
        rules.check_comment(request.POST.get("comment", ""))
        entry.wildcard = "wildcard" in request.POST
        hosts.set_addresses(entry, **addresses)
    except RefusedError as error:
        entry.refresh_from_db()
        return _render_host(request, entry, error=error)
    entry.host.comment = request.POST.get("comment", "")
    entry.host.save()
    for family in addresses:
        entry.host.poke(family, True)
    messages.success(request, "The changes are saved.")
    return redirect("host", entry.fqdn)


@require_POST
@_require_host_owner
def secret(request: HttpRequest, entry: Entry) -> HttpResponse:
    """Replace the secret of a host, and show it once."""
    if request.POST.get("old") != _secret_fingerprint(entry):  # the browser has sent the form again
        messages.error(request, "The secret was already replaced. The new secret stays valid, but cannot be shown again.")
        return redirect("host", entry.fqdn)
    messages.success(request, "The host has a new secret. The old one no longer works.")
    return _render_host(request, entry, secret=hosts.new_secret(entry))


@_get_or_post
@_require_host_owner
def delete(request: HttpRequest, entry: Entry) -> HttpResponse:
    """Ask for confirmation, and delete a host."""
    if request.method == "GET":
        return render(request, "user_dns/delete.html", {"entry": entry})
    hosts.delete(entry)
    messages.success(request, f"{entry.fqdn} is deleted.")
    return redirect("/")


@require_POST
def sign_out(request: HttpRequest) -> HttpResponse:
    """End the session."""
    auth.logout(request)
    return redirect("/")


def old_form(request: HttpRequest, reason: str = "") -> HttpResponse:
    """Respond to a form without a valid CSRF token."""
    return _render_error(request, "The form has expired, or comes from another website. Open the page again.", 403)


def _secret_fingerprint(entry: Entry) -> str:
    return hashlib.sha256(entry.host.update_secret.encode()).hexdigest()


def _address(text: str, family: str) -> str:
    if text and rules.family(rules.address(text)) != family:
        raise RefusedError(f"{text} is not an {family.replace('ip', 'IP')} address.")
    return text and rules.host_address(text)


def _render_list(request: HttpRequest, account: Account, error: RefusedError | None = None) -> HttpResponse:
    context = {
        "entries": hosts.entries().filter(host__created_by=account.user),
        "zones": [zone for zone in config().zones.values() if zone.is_open_to(account.entitlements)],
        "most": config().hosts_per_user,
        "form": request.POST,
        "error": error,
    }
    return render(request, "user_dns/home.html", context, status=error.status if error else 200)


def _render_host(request: HttpRequest, entry: Entry, *, secret: str = "", error: RefusedError | None = None) -> HttpResponse:
    stored = {"ipv4": entry.ipv4, "ipv6": entry.ipv6, "wildcard": entry.wildcard, "comment": entry.host.comment}
    stored |= {"old_ipv4": entry.ipv4, "old_ipv6": entry.ipv6}
    context = {
        "entry": entry,
        "secret": secret,
        "fingerprint": _secret_fingerprint(entry),
        "url": config().url,
        "server": config().url.removeprefix("https://"),
        "orders": bool(config().acme_directory),
        "expires": entry.zone.expire_days and entry.used + datetime.timedelta(days=entry.zone.expire_days),
        "form": request.POST if error else stored,
        "error": error,
    }
    return render(request, "user_dns/host.html", context, status=error.status if error else 200)


def _render_error(request: HttpRequest, text: str, status: int) -> HttpResponse:
    return render(request, "user_dns/error.html", {"error": text}, status=status)
