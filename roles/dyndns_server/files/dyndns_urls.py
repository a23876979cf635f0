"""Exposes only nsupdate.info's /nic/update endpoint, without its web UI and user registration."""

from __future__ import annotations

from functools import partial

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseBadRequest
from django.urls import re_path
from nsupdate.api import views

# Override the default argument of 60 s, because nsupdate.info has no setting for the TTL.
views.update = partial(views.update, ttl=settings.RECORD_TTL)


upstream = views.NicUpdateView.as_view()


def update(request: HttpRequest) -> HttpResponse:
    """Process an update with the code of nsupdate.info."""
    request.META["REMOTE_ADDR"] = request.headers["X-Real-IP"]
    user, _ = views.basic_authenticate(request.headers.get("Authorization", "")) or ("", "")
    # PostgreSQL rejects NUL bytes in strings, and nsupdate.info would log a traceback and return HTTP 500.
    if any("\0" in text for text in (user, *request.GET.values())):
        return HttpResponseBadRequest("NUL byte", content_type="text/plain")
    return upstream(request)


urlpatterns = [re_path(r"^nic/update$", update)]


def _empty_response(status: int) -> object:
    def view(request: object, exception: object = None) -> HttpResponse:
        return HttpResponse("", status=status, content_type="text/plain")

    return view


handler400, handler403, handler404, handler500 = (_empty_response(status) for status in (400, 403, 404, 500))
