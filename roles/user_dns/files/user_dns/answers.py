"""Builds error responses in the format that the endpoint uses: a DynDNS2 return code, JSON, or HTML."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps

from django.http import HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import render
from django.views.decorators.csrf import csrf_exempt

from .errors import RefusedError

View = Callable[..., HttpResponse]


def refusal(request: HttpRequest, error: RefusedError) -> HttpResponse:
    """Return the error response for a refused request."""
    path = request.path.rstrip("/")
    if path in ("/nic/update", "/nic/delete", "/myip"):
        # Put the reason into a header, because clients compare the whole body, or read a second line as a second host.
        reason = {"X-Reason": one_line(error)}
        return HttpResponse(error.code or "dnserr", status=error.status, content_type="text/plain", headers=reason)
    if path.startswith("/nic/"):
        body = {"status": "error", "message": error.code or str(error), "detail": str(error)}
        return JsonResponse(body, status=error.status)
    if path.startswith("/api/") or path in ("/present", "/cleanup", "/status"):
        return JsonResponse({"detail": str(error)}, status=error.status)
    # Render without the request context, so that this works while the database is down.
    return render(None, "user_dns/error.html", {"error": error}, status=error.status)


def one_line(error: RefusedError) -> str:
    """Escape and truncate an error message to one ASCII line, because it may contain input from the request."""
    return str(error).encode("unicode_escape").decode()[:200]


def api_view(*methods: str) -> Callable[[View], View]:
    """Decorate an API view. The view must not use the session, because it has no CSRF check."""

    def decorate(handler: View) -> View:
        @wraps(handler)
        def view(request: HttpRequest, **arguments: object) -> HttpResponse:
            if request.method not in methods:
                response = refusal(request, RefusedError(f"Use the method {' or '.join(methods)}.", 405, "badagent"))
                response.headers["Allow"] = ", ".join(methods)
                return response
            try:
                return handler(request, **arguments)
            except RefusedError as error:
                return refusal(request, error)

        exempt: View = csrf_exempt(view)
        return exempt

    return decorate


def unreadable(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Respond to a request that Django cannot parse."""
    return refusal(request, RefusedError("The request cannot be read."))


def not_found(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Respond to a request for an unknown path."""
    return refusal(request, RefusedError("This page does not exist.", 404))


def failed(request: HttpRequest) -> HttpResponse:
    """Respond after an exception, for example while the database is down."""
    return refusal(request, RefusedError("The service has failed. Try again later.", 500, "911"))
