"""Checks and headers that apply to all requests."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse

from .answers import View, refusal
from .errors import RefusedError


def from_nginx(view: View) -> View:
    """Read the client's address from nginx's header, reject NUL bytes, and set headers that disable scripts and caching."""

    def middleware(request: HttpRequest) -> HttpResponse:
        request.META["REMOTE_ADDR"] = request.headers["X-Real-IP"]
        request.encoding = "utf-8"  # ignore the charset that the client declares
        # PostgreSQL rejects NUL bytes in strings.
        if "%00" in request.META.get("QUERY_STRING", "") or "\0" in request.path:
            return refusal(request, RefusedError("The request has a NUL byte."))
        response = view(request)
        response.headers["Content-Security-Policy"] = "default-src 'none'; style-src 'self'; base-uri 'none'"
        response.headers["Cache-Control"] = "no-store"  # even GET requests change hosts and return secrets
        return response

    return middleware
