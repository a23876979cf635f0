"""Authenticates users by a Check-in access token, or by a web session."""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from typing import Any

import jwt
import requests
from django.conf import settings
from django.contrib import auth, messages
from django.contrib.auth.models import User
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from social_core.strategy import BaseStrategy

from . import blocks
from .config import config
from .errors import RefusedError

CHECKIN_IS_DOWN = "Check-in does not respond, so the sign-in has failed. Try again later."
_TIMEOUT = 3  # seconds for a request to Check-in
_MAX_SUBJECT_LENGTH = 150  # Django's limit for a user name


@dataclass(frozen=True)
class Account:
    """An authenticated user and their Check-in entitlements. The Django user name is the Check-in subject."""

    user: User
    entitlements: list[str]


def by_token(request: HttpRequest) -> Account:
    """Return the user of a request's access token."""
    scheme, _, token = request.headers.get("Authorization", "").partition(" ")
    if scheme.lower() != "bearer":
        raise _authentication_error("Send an access token of Check-in: Authorization: Bearer <token>.")
    # The signature is not verified here, because Check-in does that in the userinfo request below. Checking the claims first
    # also avoids sending other issuers' tokens to Check-in.
    try:
        claims = jwt.decode(token.strip(), options={"verify_signature": False})
    except jwt.PyJWTError:
        raise _authentication_error("This is not an access token of Check-in.") from None
    if claims.get("iss") != config().issuer or not isinstance(claims.get("exp"), int) or claims["exp"] < time.time():
        raise _authentication_error(f"The access token has expired, or is not from {config().issuer}.")
    audiences = _string_list(claims.get("aud"))
    if claims.get("azp") not in config().client_ids or (audiences and not set(audiences) & set(config().audiences)):
        raise _authentication_error("The access token was issued for another service.")
    info = _fetch_userinfo(token.strip())
    if info.get("sub") != claims.get("sub"):
        raise _authentication_error("Check-in does not accept the access token. It needs the scope openid.")
    return _account_from_userinfo(info)


def by_session(request: HttpRequest) -> Account | None:
    """Return the user who is signed in to the web UI.

    Raises:
        RefusedError: the user is blocked.
    """
    # A block revokes the session, and the first use of request.user then forgets whose session it was.
    if owner := User.objects.filter(pk=request.session.get(auth.SESSION_KEY)).first():
        _refuse_blocked(owner.username)
    if not request.user.is_authenticated:
        return None
    # Enforce an absolute session lifetime, because Django renews the cookie whenever the session changes.
    if request.session.get("signed_in", 0) < time.time() - settings.SESSION_COOKIE_AGE:
        auth.logout(request)
        return None
    return Account(request.user, request.session.get("entitlements", []))


def signed_in(strategy: BaseStrategy, response: Mapping[str, Any], **_: object) -> dict[str, User] | HttpResponse:
    """Find or create the user of a sign-in. This is a step of SOCIAL_AUTH_PIPELINE."""
    try:
        account = _account_from_userinfo(response)
    except RefusedError as error:
        messages.error(strategy.request, str(error))
        return redirect("/")
    strategy.session_set("entitlements", account.entitlements)
    # Check-in sends the name only if `profile` is a default scope of the OIDC client.
    strategy.session_set("name", response.get("name") or "")
    strategy.session_set("signed_in", time.time())
    return {"user": account.user}


def discover() -> str:
    """Return the URL of Check-in's userinfo endpoint.

    Raises:
        requests.RequestException: Check-in does not respond as it should.
    """
    response = requests.get(f"{config().issuer}/.well-known/openid-configuration", timeout=_TIMEOUT)
    response.raise_for_status()
    return str(response.json()["userinfo_endpoint"])


_userinfo_url = cache(discover)


def _fetch_userinfo(token: str) -> Mapping[str, Any]:
    try:
        response = requests.get(_userinfo_url(), headers={"Authorization": f"Bearer {token}"}, timeout=_TIMEOUT)
        if response.status_code in (requests.codes.bad_request, requests.codes.unauthorized, requests.codes.forbidden):
            return {"sub": False}
        response.raise_for_status()
        return dict(response.json())
    except requests.RequestException:
        raise RefusedError("Check-in does not respond. Try again later.", 503, "911") from None


def _account_from_userinfo(info: Mapping[str, Any]) -> Account:
    subject = info.get("sub")
    if not isinstance(subject, str) or not 0 < len(subject) <= _MAX_SUBJECT_LENGTH or subject == "inventory":
        raise _authentication_error("Check-in has not sent a valid subject (user identifier) for your account.")
    _refuse_blocked(subject)
    return Account(User.objects.get_or_create(username=subject)[0], _string_list(info.get(config().claim)))


def _refuse_blocked(subject: str) -> None:
    if blocks.is_blocked(subject):
        raise RefusedError("The operators have blocked your account. Ask them to unblock it.", 403, "abuse")


def _string_list(claim: object) -> list[str]:
    """Return a claim, which may be a string or a list, as a list of strings."""
    return [str(item) for item in claim] if isinstance(claim, list) else [str(claim)] if claim else []


def _authentication_error(text: str) -> RefusedError:
    return RefusedError(text, 401, "badauth")
