"""Probes the login methods on the active node, without a person's credentials.

A careless probe would harm the server in two ways (builtin/credential/jwt in OpenBao's source):

- If its first discovery for a device login fails, it remembers that the provider has no device login. So the server is
  probed only after the provider has answered this node.
- Its requests to the provider have no time limit. One that hangs blocks logins, and during a step-down all requests. So a
  probe that gets no answer closes the connections to the provider, and does so early if the node steps down.
"""

from __future__ import annotations

import base64
import json
import re
import secrets
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import wait
from functools import cache, partial
from http import HTTPStatus
from typing import Any

from ...backup_base.api import Api
from ...backup_base.errors import BackupError
from ...common import http_client
from ...common.background import start
from . import provider
from .provider import ProbeError

Login = Mapping[str, str]  # `path`, `kind`, `role`, `redirect_uri`, `issuer` and `ca`

ANSWER_SECONDS = 9.0  # less than the time limit of the request itself
_POLL_SECONDS = 1.0
_LEADER_SECONDS = 4.0  # a busy server must not look like one whose step-down is blocked
# Check-in answers invalid_grant to a client without the device grant. Other providers say it in words.
_NO_GRANT = re.compile(r"invalid_grant|unsupported_grant_type|not allowed|grant.type", re.IGNORECASE)
_WRONG_SECRET = re.compile(r"invalid_client|unauthorized_client|401 Unauthorized")


def probe(api: Api, logins: Sequence[Login]) -> dict[str, Any]:
    """Return the `failures`, each with `cause`, `detail` and the `paths` of its logins, and what was `not_checked`."""
    failures: dict[tuple[str, str], list[str]] = {}
    secret_checked = False
    discoveries = cache(lambda issuer, ca: start(partial(provider.discover, issuer, ca)))  # also keeps a failure
    for login in logins:
        try:
            document = discoveries(login["issuer"], login["ca"]).result()
            secret_checked |= _KINDS[login["kind"]](api, login, document)
        except ProbeError as error:
            failures.setdefault((error.cause, str(error)), []).append(login["path"])
    has_secret = any(each["kind"] != "token" for each in logins)
    return {
        "failures": [{"cause": cause, "detail": detail, "paths": paths} for (cause, detail), paths in failures.items()],
        "not_checked": ["client secret"] if has_secret and not secret_checked and not failures else [],
    }


def _token(api: Api, login: Login, document: Mapping[str, Any]) -> bool:
    """Log in with a token of an unknown key. The server must fetch the provider's keys before it can refuse that."""
    parts: tuple[object, ...] = ({"alg": "RS256", "kid": "egi-secrets-probe"}, {}, "no signature")
    token = ".".join(base64.urlsafe_b64encode(json.dumps(each).encode()).decode().rstrip("=") for each in parts)
    _, answer = _ask(api, document, f"auth/{login['path']}/login", {"role": login["role"], "jwt": token})
    if "failed to verify id token signature" not in (reasons := http_client.reasons(answer)):
        raise ProbeError("refused", f"the server answers: {reasons}")
    return False


def _browser(api: Api, login: Login, document: Mapping[str, Any]) -> bool:
    """Begin a login as the web page does. The server does not use its client secret for that."""
    if reasons := _begin(api, login, document):
        raise ProbeError("refused", f"the server answers: {reasons}")
    return False


def _device(api: Api, login: Login, document: Mapping[str, Any]) -> bool:
    """Begin a device login, for which the server sends its client secret. Nobody confirms it, so it expires."""
    if provider.DEVICE_ENDPOINT not in document:
        return False
    if not (reasons := _begin(api, login, document)):
        return True
    if "no device auth endpoint" in reasons:
        raise ProbeError("cached", "the server has cached a failed discovery request, although the provider answers now")
    if _NO_GRANT.search(reasons):
        return False
    if _WRONG_SECRET.search(reasons):
        raise ProbeError("secret", f"{login['issuer']} refuses the client id or the client secret")
    raise ProbeError("refused", f"the server answers: {reasons}")


# Each returns whether the provider has accepted the client secret.
_KINDS: dict[str, Callable[[Api, Login, Mapping[str, Any]], bool]] = {
    "token": _token,
    "browser": _browser,
    "device": _device,
}


def _begin(api: Api, login: Login, document: Mapping[str, Any]) -> str:
    """Return why an OIDC login cannot begin; empty if it can."""
    body = {"role": login["role"], "redirect_uri": login["redirect_uri"], "client_nonce": secrets.token_hex()}
    status, answer = _ask(api, document, f"auth/{login['path']}/oidc/auth_url", body)
    if status != HTTPStatus.OK:
        return http_client.reasons(answer)
    return "" if (answer.get("data") or {}).get("auth_url") else "no URL to sign in at. Its journal has the reason"


def _ask(api: Api, document: Mapping[str, Any], path: str, body: Mapping[str, str]) -> tuple[int, dict[str, Any]]:
    """Send a request that makes the server call the provider, and do not leave that call hanging."""
    if api.active_since() is None:  # a standby would forward it to a host whose connections this one cannot close
        raise BackupError(f"{api.node} is no longer active")
    deadline, request = time.monotonic() + ANSWER_SECONDS, start(partial(api.anonymous, "POST", path, body))
    while not wait([request], _POLL_SECONDS).done and time.monotonic() < deadline and _stays_active(api):
        pass
    if request.done() and not request.exception():
        return request.result()
    provider.disconnect(document)
    raise ProbeError("hangs", "the provider answers the node, but the server does not answer a login")


def _stays_active(api: Api) -> bool:
    """While a step-down waits for a request, the server does not answer who is active."""
    try:
        return start(api.active_since).result(_LEADER_SECONDS) is not None
    except (TimeoutError, BackupError):
        return False
