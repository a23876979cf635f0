"""Checks, headers and error handling that apply to all requests."""

from __future__ import annotations

from http import HTTPStatus

from django.http import HttpRequest, HttpResponse
from social_core.exceptions import SocialAuthBaseException
from social_django.middleware import SocialAuthExceptionMiddleware

from .answers import View, refusal
from .errors import RefusedError
from .logins import CHECKIN_IS_DOWN


def from_nginx(view: View) -> View:
    """Read the client's address from nginx's header, reject NUL bytes, and set headers that disable scripts and caching."""

    def middleware(request: HttpRequest) -> HttpResponse:
        request.META["REMOTE_ADDR"] = request.headers["X-Real-IP"]
        request.encoding = "utf-8"  # ignore the charset that the client declares
        # PostgreSQL rejects NUL bytes in strings.
        if "%00" in request.META.get("QUERY_STRING", "") or "\0" in request.path:
            return refusal(request, RefusedError("The request has a NUL byte."))
        response = view(request)
        if response.status_code == HTTPStatus.METHOD_NOT_ALLOWED and not response.content:
            text = "This address cannot be opened directly. Go back to your hosts, and use the button there."
            response.content = refusal(request, RefusedError(text)).content
            del response.headers["Content-Length"]
        response.headers["Content-Security-Policy"] = "default-src 'none'; style-src 'self'; base-uri 'none'"
        response.headers["Cache-Control"] = "no-store"  # even GET requests change hosts and return secrets
        return response

    return middleware


class FailedSignIn(SocialAuthExceptionMiddleware):
    """Shows a failed sign-in on the start page. The library's own messages do not say what to do."""

    def get_message(self, _: HttpRequest, exception: SocialAuthBaseException) -> str:
        """Return what has happened, and what to do."""
        if exception.recovery == "retry_later":
            return CHECKIN_IS_DOWN
        cause = str(exception).removesuffix(".")
        return f"The sign-in has failed ({cause}). Sign in again. If it fails again, send this message to the operators."
