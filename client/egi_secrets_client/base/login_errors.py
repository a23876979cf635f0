"""Why the service has refused a login, and what the user can do."""

from __future__ import annotations

import json
import re
from contextlib import suppress
from http import HTTPStatus

from .messages import ProblemError, shortened
from .service import RefusedError

NO_DEVICE_GRANT = "Check-in does not allow device codes for this service. Ask its operators to allow that grant"
WRONG_OIDC_CLIENT_HINT = (
    "Check-in does not accept the credentials of this service. Ask its operators to check its client secret and id: "
    "vault_config_web_client_secret, vault_config_web_client_id. The client must also be enabled, and allow "
    "client_secret_post"
)
NO_SUBJECT = (
    "The access token has no subject (claim `sub`), so a new one will not help. Ask the operators of the service to turn "
    "off lightweight access tokens for its client, and to check the client's scopes"
)
NO_PROVIDER = "The service gets no valid response from Check-in, which may be down. Try again later, or ask the operators"
NO_CI_SYSTEM = (
    "The service gets no valid response from the CI system, which may be down. Try again later, or ask the operators"
)
PROVIDER_ERRORS = ("error configuring token validator", "error getting provider", "fetching keys")
# Substrings of the server's login errors, with their explanations. The first match is used.
CAUSES = {
    "token is expired": "The access token has expired. Get a new access token",
    'claim "azp"': "The access token is for a client that the service does not accept. Use EGI's token portal or oidc-agent",
    'claim "sub" not found': NO_SUBJECT,
    'claim "sub"': "The service does not accept accounts of your community. Ask its operators",
    'claim "client_id"': "The access token is for a client that the service does not accept. Ask its operators",
    'claim "voperson_id"': "Your voperson_id is missing or not accepted. Request this scope, or ask the operators",
    'claim "eduperson_unique_id"': "Your unique id is missing or not accepted. Request its scope, or ask the operators",
    "audience claim": "Use an access token, not an ID token. If you did, ask the operators of the service to compare its "
    "audience with vault_config_audiences",
    'signature algorithm "HS': "This is probably a refresh token. Use an access token",
    "does not match any associated bound claim": "You are not a member of {role}. Ask the manager of the VO",
    "could not be found": "The VO {role} has no folder here. Check its name, or ask the operators of the service",
    "missing redirect_uri": "HashiCorp Vault has no login with a device code. On a machine with a browser, run: "
    "vault login -method=oidc -path=vo role={role}",
    "access_denied": "The code was rejected at Check-in",
    "expired_token": "The code was not confirmed in time. Run this again",
    "missing OAuth state": "The code was not confirmed in time, or another server became active. Run this again",
    # Keycloak returns `unauthorized_client` for both a wrong client secret and a missing grant. To tell them apart, match
    # the error description before the error code.
    "Device Authorization Grant": NO_DEVICE_GRANT,
    "device_code is not allowed": NO_DEVICE_GRANT,
    "code_challenge": "Check-in requires PKCE, which device logins cannot use. Ask the operators of the service to make "
    "PKCE optional for its web client",
    "unauthorized_client": WRONG_OIDC_CLIENT_HINT,
    "invalid_client": WRONG_OIDC_CLIENT_HINT,
    "invalid_scope": "Check-in does not allow a scope that this service asks for. Ask its operators",
    "error decoding issuer response": NO_PROVIDER,
    "no device auth endpoint": f"{NO_PROVIDER} whether it offers device logins",
    **dict.fromkeys(PROVIDER_ERRORS, NO_PROVIDER),
}
APPROLE_CAUSES = {"": "Check VAULT_ROLE_ID and VAULT_SECRET_ID, or ask the operators of the service for a new secret ID"}
JOB_CAUSES = {
    **dict.fromkeys(PROVIDER_ERRORS, NO_CI_SYSTEM),
    "token is expired": "The ID token has expired. Log in earlier in the job",
    "audience": "Request the ID token with the audience that the operators have declared for the role {role}",
    "error validating claims": "The role {role} does not accept this job. Check its project and its branch",
    "": "Check --role, or ask the operators of the service",
}


def login_error(error: RefusedError, role: str, causes: dict[str, str]) -> ProblemError:
    """Return the error for a refused login: the server's message, and the first matching explanation in `causes`."""
    if error.status == HTTPStatus.TOO_MANY_REQUESTS:  # rate limited, so the credentials are not the cause
        return error
    description = re.split("<(?!nil>)[!?A-Za-z]", error.description)[0]  # the server quotes a provider's whole HTML page
    with suppress(ValueError, KeyError):  # the server includes Check-in's error response (RFC 6749, section 5.2)
        response, _ = json.JSONDecoder().raw_decode(description, description.index("{"))
        description = f"{response['error']}: {response.get('error_description') or 'no description'}"
    cause = next((f". {cause.format(role=role)}" for substring, cause in causes.items() if substring in description), "")
    return ProblemError(f"Login refused: {shortened(description).rstrip('. ')}{cause}")
