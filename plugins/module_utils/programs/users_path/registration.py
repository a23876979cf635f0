"""Diagnoses a misconfigured OIDC client registration from the identity provider's error responses.

The error codes are those of RFC 6749, sections 4.1.2.1 and 5.2, and of OpenID Connect Core 1.0, section 3.1.2.6. Keycloak
uses one code for several mistakes, so its descriptions are needed too.
"""

from __future__ import annotations

import re
from http import HTTPStatus
from urllib.parse import parse_qsl, urlsplit

from .provider import NotCheckedError, ProbeError, Response

NO_DEVICE_GRANT = "device_grant"
_WRONG_CLIENT_MESSAGE = "refuses the client id or the client secret"
_USER_INTERACTION_ERRORS = ("login_required", "interaction_required", "consent_required", "account_selection_required")
# Each entry is (regex for the provider's response, cause, message). The first match wins.
_DEVICE_LOGIN_ERRORS = (
    (r"^5\d\d ", "unreachable", "responds to device logins with a server error"),
    ("invalid_scope", "scope", "refuses a scope of device logins"),
    ("code_challenge", "pkce", "requires PKCE, which the server cannot use in device logins"),
    ("client_secret_basic", "secret_method", "does not accept the client secret in the request body"),
    (
        "invalid_grant|grant.type|Device Authorization Grant|device_code is not allowed",
        NO_DEVICE_GRANT,
        "does not allow the web client to use device codes",
    ),
    ("invalid_client|unauthorized_client|^401 ", "secret", _WRONG_CLIENT_MESSAGE),
)


def device_error(issuer: str, refusal: str) -> ProbeError | NotCheckedError:
    """Return the error for a refused device login. `refusal` is the provider's HTTP status, followed by its body."""
    for pattern, cause, detail in _DEVICE_LOGIN_ERRORS:
        if re.search(pattern, refusal, re.IGNORECASE):
            return ProbeError(cause, f"{issuer} {detail}")
    return NotCheckedError(f"{issuer} responds with {refusal}")


def accepts_redirect_uri(issuer: str, response: Response, uri: str, scopes: str) -> bool:
    """Return whether a redirect URI is registered, from the response to an authorization request with `prompt=none`.

    Raises:
        ProbeError: the provider refuses the request for another reason.
        NotCheckedError: the response is not understood.
    """
    error = dict(parse_qsl(urlsplit(response.location).query)).get("error", "") if response.location.startswith(uri) else ""
    if error in _USER_INTERACTION_ERRORS:
        return True
    if error == "invalid_scope":
        raise ProbeError("scope", f"{issuer} refuses at least one of the scopes `{scopes}`")
    if error in ("unauthorized_client", "unsupported_response_type"):
        raise ProbeError("code_grant", f"{issuer} does not allow the web client to use authorization codes")
    # A provider must not redirect if the client or the redirect URI is invalid.
    if response.status == HTTPStatus.BAD_REQUEST:
        if re.search("Client not found|Client disabled|invalid_client", response.text):
            raise ProbeError("secret", f"{issuer} {_WRONG_CLIENT_MESSAGE}")
        if re.search("redirect_uri(?![=%&])", response.text):  # ignore `redirect_uri` in a link that only echoes the request
            return False
    raise NotCheckedError(f"{issuer} responds with HTTP {response.status} {error}")
