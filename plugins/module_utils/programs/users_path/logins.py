"""Probes the login methods on the active node, without a user's credentials.

A careless probe would harm the server in two ways (builtin/credential/jwt in OpenBao's source):

- If its first discovery for a device login fails, it remembers that the provider has no device login. So the server is
  probed only after the provider has responded to this node.
- Its requests to the provider have no time limit. One that hangs blocks logins, and during a step-down all requests. So a
  probe that gets no response closes the connections to the provider, and does so early if the node steps down.
"""

from __future__ import annotations

import base64
import json
import secrets
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import wait
from functools import cache, partial
from typing import Any, Protocol
from urllib.parse import parse_qsl, urlencode

from ...common import http_client
from ...common.background import start
from ...common.backup_errors import BackupError
from ...health.reports.users_path import Logins
from . import provider, registration
from .provider import NotCheckedError, ProbeError
from .records import Login

HANG_SECONDS = 40.0  # a login counts as hung after this time, which allows for two requests to a slow provider
# Start no request later than this into a probe, so that the job cannot time out and leave one hanging.
_START_SECONDS = 120.0
_POLL_SECONDS = 1.0
_LEADER_QUERY_TIMEOUT = 4.0  # generous, so that a busy server is not mistaken for one whose step-down is blocked
_NAMES = {"token": "logins with an access token", "browser": "web logins", "device": "device logins"}


class Api(Protocol):
    """What the probe needs of a server's API."""

    node: str

    def active_since(self) -> str | None:
        """Return when this node became active; None if it is not active."""

    def anonymous(
        self, method: str, path: str, body: Mapping[str, str] | None = None, *, timeout: float = 0.0
    ) -> tuple[int, dict[str, Any]]:
        """Send a request without a token. Return the status and the content of any response."""


def probe(api: Api, logins: Sequence[Login], last: Logins | None, *, every_uri: bool) -> Logins:
    """Probe the auth methods. `failed` in the result is 0 or 1; the caller adds earlier consecutive failures.

    Args:
        api: the API client of this node.
        logins: what to probe.
        last: the previous result, if there is one.
        every_uri: test all redirect URIs. Otherwise, each probe retests only one of the accepted URIs.
    """
    uris = [uri for login in logins for uri in login.get("web_uris", ())]
    accepted = [uri for uri in last.get("accepted_uris", ()) if uri in uris] if last and not every_uri else []
    has_device = any(login["kind"] == "device" for login in logins)
    run, began = Probe(api, accepted, has_device and bool(last and last.get("device_worked"))), time.time()
    failures: dict[tuple[str, str], list[str]] = {}
    not_checked = []
    for login in logins:
        try:
            run.check(login)
        except ProbeError as error:
            failures.setdefault((error.cause, str(error)), []).append(login["path"])
        except NotCheckedError as error:
            not_checked.append(_NAMES[login["kind"]])
            run.notes.append(f"The {_NAMES[login['kind']]} were not checked: {error}.")
    if any(login["kind"] != "token" for login in logins) and not run.secret_accepted and not failures:
        not_checked.append("client secret")
    return {
        "time": began,
        "node": api.node,
        "failed": int(bool(failures)),
        "failures": [{"cause": cause, "detail": detail, "paths": paths} for (cause, detail), paths in failures.items()],
        "not_checked": not_checked,
        "notes": run.notes,
        "accepted_uris": run.accepted_uris,
        "unregistered_uris": run.unregistered_uris,
        "device_worked": run.device_worked,
    }


class Probe:
    """Sends the requests of one login probe, and collects the results. See `Logins` for the attributes.

    Unset `may_disconnect` on a machine that is not a node, because other programs would lose their connections too.
    """

    def __init__(self, api: Api, accepted_uris: list[str], device_worked: bool, *, may_disconnect: bool = True) -> None:
        self._may_disconnect = may_disconnect
        self.accepted_uris, self.device_worked, self.secret_accepted = accepted_uris, device_worked, False
        self.unregistered_uris: list[str] = []
        self.notes: list[str] = []
        self._api, self._last_start = api, time.monotonic() + _START_SECONDS
        self._discoveries = cache(lambda issuer, ca: start(partial(provider.discover, issuer, ca)))  # caches errors too

    def check(self, login: Login) -> None:
        """Probe one auth method. Raise ProbeError or NotCheckedError unless it works."""
        {"token": self._check_token_login, "browser": self._check_browser_login, "device": self._check_device_login}[
            login["kind"]
        ](login)

    def _check_token_login(self, login: Login) -> None:
        """Try to log in with a JWT that has an unknown key ID. To reject it, the server must fetch the provider's keys."""
        parts: tuple[object, ...] = ({"alg": "RS256", "kid": "egi-secrets-probe"}, {}, "no signature")
        token = ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in parts)
        reasons = http_client.reasons(self._post(login, "login", {"jwt": token}))
        if "failed to verify id token signature" not in reasons:
            raise _server_error(reasons)

    def _check_browser_login(self, login: Login) -> None:
        """Begin a login as the web UI does, and send its request to the provider. This does not use the client secret."""
        url, reasons = self._begin(login)
        if not url:
            raise _server_error(reasons)
        uris = login.get("web_uris", [])
        accepted = [uri for uri in self.accepted_uris if uri in uris]
        for uri in uris:
            if uri not in accepted:
                self._test_redirect_uri(login, url, uri)
        # Retest one previously accepted URI. If it is now rejected, the registration has changed, so retest the others.
        if accepted and not self._test_redirect_uri(login, url, accepted[0]):
            for uri in accepted[1:]:
                self._test_redirect_uri(login, url, uri)
        if uris and set(uris) <= set(self.unregistered_uris):
            raise ProbeError("redirect", f"{login['issuer']} refuses every redirect URI, such as {uris[0]}")

    def _test_redirect_uri(self, login: Login, url: str, uri: str) -> bool:
        """Return whether the provider accepts a redirect URI. With `prompt=none`, it does not begin a sign-in."""
        self._check_deadline()
        endpoint, _, query = url.partition("?")
        fields = dict(parse_qsl(query)) | {"redirect_uri": uri, "prompt": "none"}
        response = provider.authorize(f"{endpoint}?{urlencode(fields)}", login["ca"])
        accepted = registration.accepts_redirect_uri(login["issuer"], response, uri, fields.get("scope", ""))
        self.accepted_uris = [other for other in self.accepted_uris if other != uri]
        (self.accepted_uris if accepted else self.unregistered_uris).append(uri)
        return accepted

    def _check_device_login(self, login: Login) -> None:
        """Probe the device login. It is optional, so a disabled device grant is a failure only if it has worked before."""
        try:
            self._begin_device(login)
        except ProbeError as error:
            if error.cause != registration.NO_DEVICE_GRANT or self.device_worked:
                raise
            self.notes.append(
                f"Device logins (`fedcloud secret login`) do not work: {error}. To offer them, allow the grant type "
                "`device code` for the web client."
            )
        else:
            self.device_worked = self.secret_accepted = True

    def _begin_device(self, login: Login) -> None:
        """Begin a device login, for which the server sends its client secret. Nobody confirms it, so it expires."""
        if provider.DEVICE_ENDPOINT not in self._discovery(login):
            raise ProbeError(registration.NO_DEVICE_GRANT, f"{login['issuer']} has no device authorization endpoint")
        url, reasons = self._begin(login)
        if url:
            return
        if "no device auth endpoint" in reasons:
            raise ProbeError("cached", "the server has cached a failed discovery request, but the provider responds now")
        if refusal := reasons.partition("error authorizing device: ")[2]:
            raise registration.device_error(login["issuer"], refusal)
        if "error decoding issuer response" not in reasons:
            raise _server_error(reasons)
        if reasons.endswith("response:"):  # the server treats a failed connection as an empty response
            raise ProbeError("unreachable", f"the device authorization endpoint of {login['issuer']} cannot be read")
        raise NotCheckedError(f"the server cannot parse the response of {login['issuer']}")

    def _begin(self, login: Login) -> tuple[str, str]:
        """Begin an OIDC login. Return (sign-in URL, error message), one of which is empty."""
        body = {"redirect_uri": login["redirect_uri"], "client_nonce": secrets.token_hex()}
        response = self._post(login, "oidc/auth_url", body)
        if url := (response.get("data") or {}).get("auth_url"):
            return str(url), ""
        return "", http_client.reasons(response) if response.get("errors") else "no sign-in URL. Its journal has the reason"

    def _post(self, login: Login, action: str, body: Mapping[str, str]) -> dict[str, Any]:
        """Send a login request that makes the server call the provider. If that call hangs, close its connections."""
        api, document = self._api, self._discovery(login)
        self._check_deadline()
        # Probe only while active: a standby would forward the request, and cannot close a hung connection on another node.
        if api.active_since() is None:
            raise BackupError(f"{api.node} is no longer active")
        path, deadline = f"auth/{login['path']}/{action}", time.monotonic() + HANG_SECONDS
        request = start(partial(api.anonymous, "POST", path, {"role": login["role"], **body}, timeout=2 * HANG_SECONDS))
        while not wait([request], _POLL_SECONDS).done and time.monotonic() < deadline and not _is_stepping_down(api):
            pass
        if not request.done():
            if self._may_disconnect:
                provider.disconnect(document)
            raise ProbeError("hangs", "the provider responds to the node, but the server does not respond to a login")
        try:
            return request.result()[1]
        except BackupError as error:
            raise ProbeError("dropped", f"the connection to the server failed: {error}") from None

    def _discovery(self, login: Login) -> dict[str, Any]:
        return self._discoveries(login["issuer"], login["ca"]).result()

    def _check_deadline(self) -> None:
        if time.monotonic() > self._last_start:
            raise NotCheckedError("the earlier requests of the probe took too long")


def _server_error(reasons: str) -> ProbeError:
    return ProbeError("refused", f"the server responds: {reasons}")


def _is_stepping_down(api: Api) -> bool:
    """Return whether this node is stepping down. If a request blocks the step-down, the query for the leader hangs."""
    try:
        return start(api.active_since).result(_LEADER_QUERY_TIMEOUT) is None
    except TimeoutError:
        return True
    except BackupError:  # such as a connection reset, which says nothing about the login
        return False
