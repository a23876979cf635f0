"""Logs a playbook run in and out, with either a token of the service or an operator's access token."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from http import HTTPStatus

from ...module_utils.common.polling import retry
from ...module_utils.errors import NoLoginYetError, ReconcileError, RefusedError, SecretsError, UnreachableError
from ...module_utils.raft import ELECTION
from .oidc_agent import Agent
from .operator_login import Login
from .server import SERVER_ERROR, Server
from .transport import Secret

CLIENT_CLAIMS = ("azp", "client_id")  # the choices of vault_config_client_claim
OPERATORS_AUTH = "jwt"  # path of the auth method that operators log in at
REVIEW = "egi_secrets_review"  # name of both the auth method and the role for the CI job that reviews pull requests
_RUNBOOK = "docs/runbooks/logins-fail.md"
# Errors that mean that the server cannot get the identity provider's keys. The status does not show this: it is always 400.
_PROVIDER_ERRORS = ("error configuring token validator", "fetching keys")
_NOT_CONFIGURED_ERRORS = ('" could not be found', "could not load configuration")  # missing role or configuration
_PAUSE = 0.2
_TEMPORARY_TTL = "30m"


class AgentToken(Secret):
    """An access token that is requested from oidc-agent at each use, so that it cannot expire during a run."""

    def __init__(self, agent: Agent) -> None:
        super().__init__("")
        self.agent = agent

    def reveal(self) -> str:
        """Return a valid token, or an empty string if the agent fails."""
        return Secret(self.agent.token()).reveal()  # the watchers must get each token


def access_token(login: Login) -> Secret:
    """Return an operator's access token: the given one, or else that of oidc-agent. It can be empty."""
    if login.jwt or not login.agent or login.role == REVIEW:
        return Secret(login.jwt)
    return AgentToken(login.agent)


@dataclass(frozen=True)
class Credentials:
    """What a run can log in with.

    Attributes:
        token: a token of the service, or empty.
        jwt: an operator's access token, or empty. Not used if there is a token.
        login_role: role for the access token.
    """

    token: Secret
    jwt: Secret
    login_role: str


@contextmanager
def logged_in(server: Server, credentials: Credentials) -> Iterator[str]:
    """Authenticate `server` within a `with` block. If that creates a token, revoke the token on exit.

    Yields:
        The login that is used, for messages.

    Raises:
        ReconcileError: there are no credentials, or the login was refused.
    """
    if credentials.token.reveal():
        server.act_with(credentials.token)
        yield "the given token"
        return
    jwt, role = credentials.jwt, credentials.login_role
    if isinstance(jwt, AgentToken):
        token = _log_in_with_agent(server, jwt.agent, role)
    elif not jwt.reveal():
        raise ReconcileError(
            "No login found. Set OIDC_AGENT_ACCOUNT to your account in oidc-agent, or set OIDC_ACCESS_TOKEN or VAULT_TOKEN. "
            "See docs/playbooks.md."
        )
    elif role == REVIEW:
        token = _log_in_review_job(server, jwt)
    else:
        token = _log_in(server, jwt, role, "Set OIDC_ACCESS_TOKEN to a new access token")
    server.act_with(token)
    try:
        yield f"role {role}"
    except BaseException:
        with suppress(SecretsError):  # do not mask the original exception
            server.request("POST", "auth/token/revoke-self", token=token)
        raise
    _log_out(server, token)


def log_in(server: Server, jwt: Secret, path: str, role: str) -> tuple[Secret, int]:
    """Log in with an access token, and return the new token and its lifetime in seconds.

    Raises:
        RefusedError: the login was refused.
        UnreachableError: it got no response.
        ReconcileError: the response contains no token.
    """
    try:
        response = server.request("POST", f"auth/{path}/login", {"jwt": jwt.reveal(), "role": role}) or {}
    except UnreachableError as error:
        hint = f"If only logins hang, the server is waiting for the identity provider: see {_RUNBOOK}."
        raise UnreachableError(error.node, f"{error} {hint}") from None
    auth = response.get("auth") or {}
    if not auth.get("client_token"):
        raise ReconcileError(f"{server.node.name} returned no token for the login at auth/{path}. Run this again.")
    return Secret(str(auth["client_token"])), int(auth.get("lease_duration") or 0)


@contextmanager
def temporary_approle(server: Server, name: str, policy: str) -> Iterator[dict[str, str]]:
    """Create a temporary AppRole with permissions that operators normally lack, and remove it afterwards.

    Args:
        server: the API, with the login of a configurator.
        name: name of the AppRole and its policy.
        policy: text of the policy.

    Yields:
        `role_id` and `secret_id`, for one login.
    """
    role = f"auth/approle/role/{name}"
    role_settings = {"token_policies": [name], "token_no_default_policy": True, "token_ttl": _TEMPORARY_TTL}
    role_settings |= {"secret_id_num_uses": 1, "secret_id_ttl": _TEMPORARY_TTL}
    server.write(f"sys/policies/acl/{name}", {"policy": policy})
    try:
        server.write(role, role_settings)
        role_id = (server.request("GET", f"{role}/role-id") or {})["data"]["role_id"]
        yield {"role_id": role_id, "secret_id": server.write(f"{role}/secret-id", {})["data"]["secret_id"]}
    finally:
        server.delete(role)
        server.delete(f"sys/policies/acl/{name}")


def _log_out(server: Server, token: Secret) -> None:
    """Revoke the login token. On server or connection errors, retry for as long as a leader election can take."""

    def is_temporary(error: Exception) -> bool:
        return error.status >= SERVER_ERROR if isinstance(error, RefusedError) else isinstance(error, UnreachableError)

    retry(
        lambda: server.request("POST", "auth/token/revoke-self", token=token), is_temporary, timeout=ELECTION, pause=_PAUSE
    )


def is_about_the_client(error: RefusedError) -> bool:
    """Return whether a login was refused because the role does not accept the OIDC client of the access token."""
    return any(f'"{claim}"' in reason for claim in CLIENT_CLAIMS for reason in error.reasons)


def _raise_if_provider_failed(error: RefusedError) -> None:
    """Raise ReconcileError if the login failed because the server cannot get the identity provider's keys."""
    reasons = "; ".join(error.reasons)
    if any(words in reasons for words in _PROVIDER_ERRORS):
        raise ReconcileError(
            f"{error.node} cannot get the keys of the identity provider, so a new token will not help: {reasons}. "
            f"See {_RUNBOOK}."
        ) from None


def _log_in_with_agent(server: Server, agent: Agent, role: str) -> Secret:
    jwt = agent.token()
    if not jwt:
        raise ReconcileError(agent.failure)
    try:
        token = _log_in(server, Secret(jwt), role, f"OIDC_AGENT_ACCOUNT is {agent.account}. Set it to the account")
    except SecretsError as error:
        agent.record_login(str(error).replace(jwt, "********"))
        raise
    agent.record_login()
    return token


def _log_in(server: Server, jwt: Secret, role: str, remedy: str) -> Secret:
    """Log in as an operator. `remedy` begins the sentence that says whose token is needed."""
    try:
        token, _ = log_in(server, jwt, OPERATORS_AUTH, role)
    except RefusedError as error:
        if error.redirected:
            raise
        _raise_if_provider_failed(error)
        if any(words in reason for words in _NOT_CONFIGURED_ERRORS for reason in error.reasons):
            raise NoLoginYetError(
                f"The role {role} at auth/{OPERATORS_AUTH} is not configured. After a migration, the "
                "operator with the first root token creates it with egi.secrets.site. If it was deleted, see "
                "docs/runbooks/generate-root.md."
            ) from None
        if error.status == HTTPStatus.FORBIDDEN and _auth_method_is_missing(server):
            raise NoLoginYetError(
                f"The operators' auth method auth/{OPERATORS_AUTH} does not exist. The operator with the first root token "
                "creates it with egi.secrets.site. If it was deleted, see docs/runbooks/generate-root.md."
            ) from None
        if any('claim "sub" not found' in reason for reason in error.reasons):
            raise ReconcileError(
                "The access token has no subject, so a new token will not help. At the identity provider, turn off "
                f"lightweight access tokens for its client, and check the client's scopes. See {_RUNBOOK}."
            ) from None
        if any("audience claim" in reason for reason in error.reasons):
            raise ReconcileError(
                f"The login at auth/{OPERATORS_AUTH} was refused: {'; '.join(error.reasons)}. Set OIDC_ACCESS_TOKEN to an "
                f"access token, not an ID token or a lightweight token. Its audience must match "
                f"vault_config_audiences: see {_RUNBOOK}."
            ) from None
        client = ", from a client in vault_config_operator_client_ids" if is_about_the_client(error) else ""
        raise ReconcileError(
            f"The login at auth/{OPERATORS_AUTH} with role {role} was refused: HTTP "
            f"{error.status}, {'; '.join(error.reasons) or 'without a reason'}. {remedy} "
            f"of an operator in vault_config_operators{client}."
        ) from None
    return token


def _log_in_review_job(server: Server, id_token: Secret) -> Secret:
    try:
        return log_in(server, id_token, REVIEW, REVIEW)[0]
    except RefusedError as error:
        _raise_if_provider_failed(error)
        raise ReconcileError(
            f"The job's login was refused: HTTP {error.status}, {'; '.join(error.reasons) or 'without a reason'}. An "
            "operator must set vault_config_review_repository_id, and apply that: docs/runbooks/pull-request.md."
        ) from None


def _auth_method_is_missing(server: Server) -> bool:
    """Return whether the operators' auth method does not exist.

    A 403 for a real login is ambiguous, because blocked users get it too. So send an empty login, for which an existing auth
    method returns 400.
    """
    try:
        server.request("POST", f"auth/{OPERATORS_AUTH}/login", {"jwt": ""})
    except RefusedError as error:
        return error.status == HTTPStatus.FORBIDDEN
    return False
