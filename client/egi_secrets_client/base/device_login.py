"""Logs a user in with the OAuth device authorization flow."""

from __future__ import annotations

import os
import time
from http import HTTPStatus

from .login_errors import CAUSES, NO_DEVICE_GRANT, login_error
from .messages import inform
from .service import RefusedError, Service


def log_in_with_code(service: Service, role: str, more_causes: dict[str, str] | None = None) -> str:
    """Log the user in with a code that they confirm in any browser (RFC 8628). Return the token."""
    causes = {
        **CAUSES,
        "is missing": "Check-in sent no entitlements. If you are in a VO, ask the operators of the service to check "
        "vault_config_claim, and the scopes and mappers of its web client",
        "permission denied": "Your account is blocked, or the service does not offer VO logins. Ask its operators",
        **(more_causes or {}),
    }
    nonce = {"client_nonce": os.urandom(32).hex()}
    try:
        authorization = service.request("POST", "auth/vo/oidc/auth_url", body={"role": role, **nonce}, part="data")
    except RefusedError as error:
        raise login_error(error, role, {**causes, "invalid_grant": NO_DEVICE_GRANT}) from error
    code = f", enter the code {authorization['user_code']}," if authorization.get("user_code") else ""
    inform(f"Open this page on any device{code} and sign in: {authorization['auth_url']}")
    pause = int(authorization["poll_interval"])
    while True:  # no timeout is needed: the server returns an error when the code expires
        time.sleep(pause)
        try:
            response = service.request(
                "POST", "auth/vo/oidc/poll", body={"state": authorization["state"], **nonce}, part="auth"
            )
        except RefusedError as error:
            if error.description == "slow_down" or error.status == HTTPStatus.TOO_MANY_REQUESTS:
                pause += 5
            elif error.description != "authorization_pending":
                raise login_error(error, role, causes) from error
        else:
            return str(response["client_token"])
