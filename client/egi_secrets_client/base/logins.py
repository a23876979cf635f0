"""Chooses the credential of a command, and logs in with it.

The first credential that is set decides. If it is empty or fails, the command stops, because the next one may belong to
another user.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from http import HTTPStatus
from typing import Any, NamedTuple, NoReturn

from .addresses import is_service_of_vault_token
from .agent import IGNORE_AGENT, NoAccountError, ask_with_library, ask_with_program, wait_for_agent
from .cached_logins import CachedLogin, cached_login, valid_logins
from .credentials import (
    ACCESS_TOKEN,
    AGENT,
    APPROLE,
    CACHED,
    LOCKER,
    MYTOKEN,
    SERVICE_TOKEN,
    Credential,
    Options,
    claims_in,
    clean,
    given_credentials,
    subjects_in,
)
from .login_errors import APPROLE_CAUSES, CAUSES, JOB_CAUSES, NO_SUBJECT, login_error
from .messages import ProblemError, UsageError, warn
from .mytoken import exchange_mytoken
from .service import SUSPENDED, RefusedError, Service
from .settings import setting

NO_LOGIN_MESSAGE = "No login found. Run `fedcloud secret login`, or set OIDC_ACCESS_TOKEN"
VO_LOGIN_COMMAND = "export VAULT_TOKEN=$(secrets-for-vm --login {role})"
FROM_PROVIDER = (MYTOKEN, AGENT, ACCESS_TOKEN)  # the credentials that give an access token


class Login(NamedTuple):
    """An OpenBao/Vault token, and how it was obtained.

    Attributes:
        service: the service at which the token is valid.
        token: the token.
        subject: the name of its user's folder, if it is known without a request.
        is_locker: whether it is a locker token, for which each request consumes one use.
        is_new: this command has logged in to get it, so no other command uses it.
        is_orchestrator: it is from an AppRole, so it may be allowed only to wrap secrets.
        cached: the cache entry, if the token is from `fedcloud secret login`.
        source: the credential that the user has provided.
    """

    service: Service
    token: str
    subject: str = ""
    is_locker: bool = False
    is_new: bool = False
    is_orchestrator: bool = False
    cached: CachedLogin | None = None
    source: Credential = Credential(SERVICE_TOKEN)

    def __repr__(self) -> str:
        return "Login(…)"


def usable_credentials(url: str, options: Options, *kinds: str) -> list[Credential]:
    """Return the credentials of these kinds that may be sent to the service at `url`, in the order of their rank."""
    return [
        credential
        for credential in given_credentials(options)
        if credential.kind in kinds and (credential.place != "VAULT_TOKEN" or is_service_of_vault_token(url))
    ]


def login_for_folder(service: Service, options: Options) -> Login:
    """Return the login that `fedcloud secret` uses to access a locker, the user's own folder, or the folder in --vo."""
    vo = options.get("vo") or ""
    _check_no_locker(service, options)
    if options.get("role") is not None:
        return _log_in_with_role(service, options, vo)
    if not vo:
        credentials = usable_credentials(service.url, options, LOCKER, SERVICE_TOKEN, *FROM_PROVIDER)
        advice = NO_LOGIN_MESSAGE + ". The AppRole in VAULT_ROLE_ID needs --vo" * ("VAULT_ROLE_ID" in os.environ)
        return _choose(service, credentials, options) or _no_login(service, advice)
    # An access token would not work, because Check-in does not list the user's VOs in it.
    login = _choose(service, usable_credentials(service.url, options, SERVICE_TOKEN), options, vo)
    # An AppRole is last, so that one that is set for another program never replaces a user's login.
    if not login and (approle := usable_credentials(service.url, options, APPROLE)):
        if not is_service_of_vault_token(service.url):
            raise ProblemError(f"An AppRole is sent only to the service in VAULT_ADDR. If it is for {service.url}, set that")
        login = _choose(service, approle, options, vo)
    advice = f"--vo needs a login for the VO. Run: fedcloud secret login --vo {vo}. A job needs --role or an AppRole"
    return login or _no_login(service, writers_advice(vo) or advice, UsageError)


def _check_no_locker(service: Service, options: Options) -> None:
    is_for_vo = options.get("vo") or options.get("role")
    if is_for_vo and any(locker.value for locker in usable_credentials(service.url, options, LOCKER)):
        raise UsageError("A locker token cannot access the folder of a VO. Unset FEDCLOUD_LOCKER_TOKEN")


def _log_in_with_role(service: Service, options: Options, vo: str) -> Login:
    """Log a job in with its ID token, at the auth method and with the role in --role. No other credential is tried."""
    method, _, role = (options["role"] or "").rpartition("/")
    if not all(re.fullmatch(r"\w[\w.@-]*", name, re.ASCII) for name in (*method.split("/"), role)):
        raise UsageError("Write --role METHOD/ROLE, such as gitlab/my-project")
    if not vo:
        raise UsageError("--role needs --vo, because a job has no personal folder")
    if other := [each for each in usable_credentials(service.url, options, SERVICE_TOKEN, MYTOKEN, AGENT) if each.is_option]:
        raise UsageError(f"Give either --role or {other[0].place}")
    tokens = usable_credentials(service.url, options, ACCESS_TOKEN)
    if not tokens or not claims_in(tokens[0].value):  # do not send what may be a token for another service
        problem = f"{tokens[0].name} is empty or not a JWT" if tokens else "OIDC_ACCESS_TOKEN is not set"
        raise ProblemError(f"--role needs the ID token of the job, but {problem}")
    return _log_in(service, method, {"jwt": tokens[0].value, "role": role}, JOB_CAUSES)._replace(source=tokens[0])


def writers_advice(vo: str) -> str:
    """Return advice if --vo names a VO's writers role instead of the VO; otherwise an empty string."""
    name = vo.removesuffix(".writers")
    return "" if name == vo else f"Only `login` takes --vo {vo}. For the folder, write: --vo {name}"


def login_for_new_locker(service: Service, options: Options) -> Login:
    """Return the login to use as a new locker's parent. An access token is preferred, as it gives the longest lifetime."""
    credentials = usable_credentials(service.url, options, SERVICE_TOKEN, *FROM_PROVIDER)
    credentials.sort(key=lambda credential: credential.kind == SERVICE_TOKEN)
    return _choose(service, credentials, options) or _no_login(service, NO_LOGIN_MESSAGE)


def login_for_vm(service: Service, options: Options, vo: str) -> Login:
    """Return the login for `secrets-for-vm`. It chooses as `fedcloud secret` does, but an AppRole has a higher rank."""
    _check_no_locker(service, options)
    if options.get("role") is not None:
        return _log_in_with_role(service, options, vo)
    credentials = usable_credentials(service.url, options, LOCKER, SERVICE_TOKEN, APPROLE, *(() if vo else FROM_PROVIDER))
    login = _choose(service, credentials, options, vo, for_vm=True)
    if vo and not login:  # the access tokens of some providers list the user's VOs
        login = _choose(service, usable_credentials(service.url, options, ACCESS_TOKEN), options, vo)
    advice = f"No login found for the VO. Run: {VO_LOGIN_COMMAND.format(role=vo)}" if vo else NO_LOGIN_MESSAGE
    return login or _no_login(service, advice)


def _no_login(service: Service, advice: str, error: type[Exception] = ProblemError) -> NoReturn:
    if os.environ.get("VAULT_TOKEN") and not is_service_of_vault_token(service.url):
        advice += f". VAULT_TOKEN is sent only to the service in VAULT_ADDR. If it is for {service.url}, set VAULT_ADDR"
    raise error(advice)


def _choose(
    service: Service, credentials: Sequence[Credential], options: Options, vo: str = "", *, for_vm: bool = False
) -> Login | None:
    """Log in with the first credential, or else use the cached token."""
    for credential in credentials:
        if not credential.value:
            raise ProblemError(f"Cannot log in, because {credential.name} is empty. Set it, or {credential.how_to_ignore}")
        if credential.kind in (LOCKER, SERVICE_TOKEN):
            return Login(service, credential.value, is_locker=credential.kind == LOCKER, source=credential)
        if credential.kind == APPROLE:
            body = {"role_id": credential.value, "secret_id": clean(os.environ.get("VAULT_SECRET_ID", ""))}
            if not body["secret_id"] and "VAULT_SECRET_ID" in os.environ:
                raise ProblemError("Cannot log in, because VAULT_SECRET_ID is empty. Set it")
            login = _log_in(service, "approle", body, APPROLE_CAUSES)
            return login._replace(is_orchestrator=True, source=credential)
        if credential.kind == MYTOKEN:
            server = options.get("mytoken_server")
            access_token = exchange_mytoken(setting("mytoken_server") if server is None else server, credential.value)
        elif credential.kind == AGENT:
            if not (access_token := _ask_agent(service.url, credential, for_vm=for_vm)):
                continue
        else:
            access_token = credential.value
        return _log_in_as_user(service, access_token, credential._replace(subjects=subjects_in(access_token)), vo)
    if not (cached := cached_login(service.url, vo)):
        return None
    service.unlimited.add(cached.token)  # tokens from auth/vo have unlimited uses
    return Login(service, cached.token, cached.subject, cached=cached, source=_as_credential(cached))


def _as_credential(cached: CachedLogin) -> Credential:
    return Credential(CACHED, "", cached.token, (cached.subject,))


def _ask_agent(url: str, account: Credential, *, for_vm: bool) -> str:
    """Return an access token from oidc-agent. Empty if the default account does not exist."""
    alternative = f"To ignore the agent, {IGNORE_AGENT}"
    if not usable_credentials(url, {}, ACCESS_TOKEN, SERVICE_TOKEN) and (cached := valid_logins(url)):
        alternative = f"To use the cached token of {cached[0].subject}, which needs no Check-in, {IGNORE_AGENT}"
    try:
        return clean(wait_for_agent(ask_with_program if for_vm else ask_with_library, account.value, alternative))
    except ProblemError as error:
        if isinstance(error, NoAccountError) and account.is_default_account:
            return ""
        raise ProblemError(f"{error}. {alternative}") from None


def _log_in_as_user(service: Service, access_token: str, source: Credential, vo: str) -> Login:
    if not source.subjects:  # do not send what may be a token for another service
        invalid = "The access token is not valid: it is not a JWT with a subject. Get a new one"
        raise ProblemError(NO_SUBJECT if claims_in(access_token) else invalid)
    causes = CAUSES | {"is missing": f"Access tokens of EGI Check-in do not list your VOs. Run: {VO_LOGIN_COMMAND}"}
    login = _log_in(service, "jwt", {"jwt": access_token, "role": vo or setting("vault_role")}, causes if vo else CAUSES)
    # If the token has several identifiers, only the service knows which one names the folder.
    subject = source.subjects[0] if len(set(source.subjects)) == 1 else subject_of(login)
    return login._replace(subject=subject, source=source)


def check_one_user(login: Login, subject: str, *, read_only: bool = False) -> None:
    """Stop a change if another credential belongs to another user, unless an option names the one to use.

    This sends no request, so it compares only with access tokens and cached tokens. A read gets a warning.
    """
    used, url = login.source._replace(subjects=login.source.subjects or (subject,)), login.service.url
    if used.is_option or not subject:
        return
    own = {name.lower() for name in used.subjects}  # the server ignores the case
    for other in [*usable_credentials(url, {}, ACCESS_TOKEN), *map(_as_credential, valid_logins(url))]:
        if other.subjects and own.isdisjoint(map(str.lower, other.subjects)):
            remedy = ", or ".join(dict.fromkeys((used.how_to_ignore, other.how_to_ignore)))
            if not read_only:
                raise ProblemError(f"Nothing was changed: {used} and {other} are two users. To keep only one, {remedy}")
            warn(f"This command uses {used}, and ignores {other}")
            return


def _log_in(service: Service, method: str, body: dict[str, str], causes: dict[str, str]) -> Login:
    """Log in. The token is revoked at the end of the command."""
    try:
        auth = service.request("POST", f"auth/{method}/login", body=body, part="auth")
    except RefusedError as error:
        if error.status not in (HTTPStatus.BAD_REQUEST, HTTPStatus.FORBIDDEN):
            raise
        raise login_error(error, body.get("role", ""), causes) from None
    service.temporary.add(auth["client_token"])
    service.record_uses(auth["client_token"], auth)
    return Login(service, auth["client_token"], is_new=True)


def look_up_login(login: Login) -> dict[str, Any]:
    """Return the properties of a login's token, or explain why the service refuses it."""
    try:
        return login.service.look_up(login.token)
    except RefusedError as error:
        if error.status != HTTPStatus.FORBIDDEN:
            raise
        if login.service.is_suspended(login.token):
            raise ProblemError(SUSPENDED) from None
        raise ProblemError(f"The token is not valid, has expired or was revoked. {login.source.how_to_renew}") from None


def describes_locker(info: Mapping[str, Any]) -> bool:
    """Return whether the properties of a token are those of a locker."""
    return str(info.get("path")).startswith("auth/token/create") and info.get("policies") == ["default"]


def subject_in(info: Mapping[str, Any]) -> str:
    """Return the subject in the properties of a token. Empty if the token belongs to no user."""
    if describes_locker(info):  # its creator has chosen the display name
        return ""
    # The display name is <auth method>-<subject>, and both can contain dashes. The path is auth/<auth method>/….
    method = str(info.get("path")).removeprefix("auth/").partition("/")[0]
    return "-".join(str(info.get("display_name")).split("-")[1 + method.count("-") :])


def owner_in(info: Mapping[str, Any]) -> str:
    """Return the name of the user's folder from the properties of a token."""
    if subject := subject_in(info):
        return subject
    raise ProblemError("The token belongs to no user, so it has no folder. For a locker, set FEDCLOUD_LOCKER_TOKEN")


def subject_of(login: Login) -> str:
    """Return the name of the user's folder."""
    return login.subject or owner_in(look_up_login(login))
