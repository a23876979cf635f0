"""The web UI. It uses no JavaScript: each change is a form submission."""

from __future__ import annotations

import datetime
import hashlib
import secrets
from collections.abc import Callable, Mapping
from functools import wraps
from http import HTTPStatus
from typing import Any

import requests
from django.contrib import auth, messages
from django.contrib.auth.views import redirect_to_login
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST
from social_django import views as social

from . import forms, hosts, logins
from .answers import View
from .config import config
from .errors import DnsError, OwnHostError, RefusedError
from .logins import Account
from .models import Entry

_get_or_post = require_http_methods(["GET", "POST"])
# If only the primary's answer was lost, DNS has the change until the next run of repair.py.
_NOT_SAVED = "The change is not saved, although DNS may serve it for ten minutes. Try again later."
_REMEMBERED_FORMS = 100  # for each session


def _show_refusals(page: View) -> View:
    """Decorate a view so that a refusal, such as a block, is shown as a page."""

    @wraps(page)
    def view(request: HttpRequest, *arguments: str, **named: str) -> HttpResponse:
        try:
            return page(request, *arguments, **named)
        except RefusedError as error:
            return _render_error(request, str(error), error.status)

    return view


def _require_host_owner(page: Callable[[HttpRequest, Entry], HttpResponse]) -> View:
    """Decorate a view so that it gets the requested host, locked, and only if the signed-in user owns it."""

    @wraps(page)
    def view(request: HttpRequest, fqdn: str) -> HttpResponse:
        if (account := logins.by_session(request)) is None:
            return _ask_to_sign_in(request, reverse("host", args=[fqdn]))
        if request.method == "POST":
            list(messages.get_messages(request))  # discard the outdated result of the first click of a double click
        with hosts.owned(fqdn, account) as entry:
            return page(request, entry)

    return _show_refusals(view)


@_get_or_post
@_show_refusals
def home(request: HttpRequest) -> HttpResponse:
    """Show the user's hosts, and register a name."""
    account = logins.by_session(request)
    if request.method == "GET":
        return _render_list(request, account, forms.Registration()) if account else render(request, "user_dns/sign_in.html")
    if account is None:
        return _ask_to_sign_in(request, "/")
    form = forms.Registration(request.POST)
    if not form.is_valid():
        return _render_list(request, account, form, 400)
    if _was_sent(request):
        return _repeat_registration(request, account, "{name}.{domain}".format_map(form.cleaned_data))
    return _register(request, account, form)


def _register(request: HttpRequest, account: Account, form: forms.Registration) -> HttpResponse:
    typed = form.cleaned_data
    try:
        entry, secret = hosts.register(
            account,
            typed["name"],
            typed["domain"],
            addresses=[typed["address"]] if typed["address"] else [],
            wildcard=typed["wildcard"],
            comment=typed["comment"],
            seed=_seed(request),
        )
    except OwnHostError as error:
        messages.warning(request, str(error))
        return redirect("host", error.fqdn)
    except RefusedError as error:
        form.add_error(None, str(error))
        return _render_list(request, account, form, error.status)
    _remember_form(request)
    return _report_registered(request, entry, secret)


def _repeat_registration(request: HttpRequest, account: Account, fqdn: str) -> HttpResponse:
    """Respond to a reload of the page after a registration, and change nothing."""
    entry = hosts.find(fqdn)
    if entry and entry.host.created_by_id == account.user.pk and (shown := hosts.secret_from(entry, _seed(request))):
        return _report_registered(request, entry, shown)
    messages.warning(request, "This form was sent before, so nothing was changed. These are your hosts now.")
    return redirect("/")


def _report_registered(request: HttpRequest, entry: Entry, secret: str) -> HttpResponse:
    messages.success(request, f"{entry.fqdn} is registered.")
    return _render_host(request, entry, forms.Changes(entry), secret=secret)


@_get_or_post
@_require_host_owner
def host(request: HttpRequest, entry: Entry) -> HttpResponse:
    """Show a host, and change its addresses, its wildcard and its comment."""
    if request.method == "GET":
        return _render_host(request, entry, forms.Changes(entry))
    shown = hosts.secret_from(entry, _seed(request))  # the form of a page that shows the secret passes its seed on
    if _was_sent(request):
        messages.info(request, "This form was sent before, so nothing more was changed.")
        return _render_host(request, entry, forms.Changes(entry), secret=shown)
    form = forms.Changes(entry, request.POST)
    if not form.is_valid():
        return _render_host(request, entry, form, 400, secret=shown)
    try:
        _save(entry, {name: form.cleaned_data[name] for name in form.changed_data})
    except DnsError as error:
        entry.refresh_from_db()
        form.add_error(None, f"{error.problem} {_NOT_SAVED}")
        return _render_host(request, entry, form, error.status, secret=shown)
    if form.has_changed():
        messages.success(request, "The changes are saved.")
    else:
        messages.info(request, "The form had no changes.")
    if kept := ", ".join(form.changed_elsewhere()):
        messages.warning(request, f"The host was changed after you opened the page. These newer values are kept: {kept}.")
    if shown:  # a redirect would lose it
        _remember_form(request)
        return _render_host(request, entry, forms.Changes(entry), secret=shown)
    return redirect("host", entry.fqdn)


@_get_or_post
@_require_host_owner
def secret(request: HttpRequest, entry: Entry) -> HttpResponse:
    """Replace the secret of a host, and show it. The second click of a double click shows the same secret."""
    if request.method == "GET":
        return redirect("host", entry.fqdn)
    if request.POST.get("old") == _secret_fingerprint(entry):
        shown = hosts.new_secret(entry, _seed(request))
    elif not (shown := hosts.secret_from(entry, _seed(request))):
        text = "The secret was already replaced, and cannot be shown again. If you have not copied it, create another one."
        messages.warning(request, text)
        return redirect("host", entry.fqdn)
    messages.success(request, "The host has a new secret. The old one no longer works.")
    return _render_host(request, entry, forms.Changes(entry), secret=shown)


@_get_or_post
def delete(request: HttpRequest, fqdn: str) -> HttpResponse:
    """Ask for confirmation, and delete a host. The second click of a double click has the same result as the first."""
    response = _delete(request, fqdn)
    if request.method == "POST" and response.status_code == HTTPStatus.NOT_FOUND and hosts.find(fqdn) is None:
        return _report_deleted(request, fqdn)
    return response


@_require_host_owner
def _delete(request: HttpRequest, entry: Entry) -> HttpResponse:
    if request.method == "GET":
        return render(request, "user_dns/delete.html", {"entry": entry})
    try:
        hosts.delete(entry)
    except DnsError as error:
        return render(request, "user_dns/delete.html", {"entry": entry, "error": error}, status=error.status)
    return _report_deleted(request, entry.fqdn)


def _report_deleted(request: HttpRequest, fqdn: str) -> HttpResponse:
    messages.success(request, f"{fqdn} is deleted.")
    return redirect("/")


@require_POST
def sign_in(request: HttpRequest, backend: str) -> HttpResponse:
    """Send the browser to Check-in, if that responds. The library would not notice, because it caches Check-in's URLs."""
    try:
        logins.discover()
    except requests.RequestException:
        messages.error(request, logins.CHECKIN_IS_DOWN)
        return redirect_to_login(request.POST.get("next", "/"))
    return social.auth(request, backend)


@require_POST
def sign_out(request: HttpRequest) -> HttpResponse:
    """End the session."""
    auth.logout(request)
    return redirect("/")


def old_form(request: HttpRequest, reason: str = "") -> HttpResponse:
    """Respond to a form without a valid CSRF token."""
    text = "The form has expired, or comes from another website. Nothing was changed. Open the page again."
    return _render_error(request, text, 403)


def _ask_to_sign_in(request: HttpRequest, destination: str) -> HttpResponse:
    if request.method == "POST":
        messages.error(request, "Your session has ended, so nothing was changed. Sign in, and try again.")
    return redirect_to_login(destination)


def _save(entry: Entry, edited: Mapping[str, Any]) -> None:
    """Write the edited fields of a locked host."""
    addresses = {family: edited[family] for family in ("ipv4", "ipv6") if family in edited}
    entry.wildcard = edited.get("wildcard", entry.wildcard)
    hosts.set_addresses(entry, **addresses)
    entry.host.comment = edited.get("comment", entry.host.comment)
    if addresses:  # the last update is this one, so an earlier failure is not shown
        entry.host.client_result_msg = ""
    entry.host.save()
    for family in addresses:
        entry.host.poke(family, True)


def _form_id(request: HttpRequest) -> str:
    return hashlib.sha256(request.POST.urlencode().encode()).hexdigest()[:32]


def _remember_form(request: HttpRequest) -> None:
    """Record a form whose response is a page and no redirect, because a reload of that page sends the form again."""
    request.session["forms"] = [*request.session.get("forms", ()), _form_id(request)][-_REMEMBERED_FORMS:]


def _was_sent(request: HttpRequest) -> bool:
    return _form_id(request) in request.session.get("forms", ())


def _seed(request: HttpRequest) -> str:
    """Return the seed of a new secret. It is the same only if the same session sends the same form again.

    A browser shows only the response to the last click, so each click must return the same secret. The server does not store
    the nonce, so it cannot derive the secret later.
    """
    nonce = request.POST.get("nonce", "")
    return nonce and f"{request.session.session_key} {request.POST.get('old', '')} {nonce}"


def _secret_fingerprint(entry: Entry) -> str:
    return hashlib.sha256(entry.host.update_secret.encode()).hexdigest()


def _render_list(request: HttpRequest, account: Account, form: forms.Registration, status: int = 200) -> HttpResponse:
    context = {
        "entries": hosts.entries().filter(host__created_by=account.user),
        "zones": [zone for zone in config().zones.values() if zone.is_open_to(account.entitlements)],
        "most": config().hosts_per_user,
        "nonce": secrets.token_hex(),
        "form": form,
    }
    return render(request, "user_dns/home.html", context, status=status)


def _render_host(
    request: HttpRequest, entry: Entry, form: forms.Changes, status: int = 200, *, secret: str = ""
) -> HttpResponse:
    context = {
        "entry": entry,
        "secret": secret,
        "fingerprint": _secret_fingerprint(entry),
        "nonce": secrets.token_hex(),
        "url": config().url,
        "server": config().url.removeprefix("https://"),
        "orders": bool(config().acme_directory),
        "expires": entry.zone.expire_days and entry.used + datetime.timedelta(days=entry.zone.expire_days),
        "form": form,
    }
    return render(request, "user_dns/host.html", context, status=status)


def _render_error(request: HttpRequest, text: str, status: int) -> HttpResponse:
    return render(request, "user_dns/error.html", {"error": text}, status=status)
