"""Gets the user's tokens from command-line options, settings, a mytoken server or oidc-agent."""

from __future__ import annotations

import base64
import http.client
import json
import os
import re
from collections.abc import Mapping
from typing import NamedTuple, Optional

from .agent import AGENT_NOTICE_SECONDS, IGNORE_AGENT, NoAccountError, ask_with_library, has_agent_socket, wait_for_agent
from .cached_logins import valid_logins
from .messages import ProblemError, warn
from .proxies import ProxyError, proxy_for
from .service import CA_VARIABLES, tls_context
from .settings import DEFAULT_SETTINGS, places_of, remember_account, setting

Options = Mapping[str, Optional[str]]  # setting name → value of its command-line option, or None if not given

OTHER_USER_CLAIMS = ("voperson_id", "eduperson_unique_id")  # a service can identify its users by these instead of `sub`
MYTOKEN_ROTATED_WARNING = (
    "The mytoken server has rotated your mytoken, so it will not work again. This command does not store the new one. "
    "Create a mytoken without rotation, or let the mytoken client get the access token for OIDC_ACCESS_TOKEN"
)


class Source(NamedTuple):
    """Describes the credential of a command, for messages.

    Attributes:
        name: such as "the token in VAULT_TOKEN".
        how_to_ignore: such as "unset VAULT_TOKEN".
        subjects: the identifiers of its user, if they are known.
        account: the oidc-agent account that was used, or whose failure was reported.
        precedes_agent: whether it takes precedence over oidc-agent.
    """

    name: str
    how_to_ignore: str = ""
    subjects: tuple[str, ...] = ()
    account: str = ""
    precedes_agent: bool = False

    def __str__(self) -> str:
        return f"{self.name} (user {self.subjects[0]})" if self.subjects else self.name


def claims_in(access_token: str) -> dict[str, object]:
    """Return the claims of a JWT, without verifying it. Empty for any other text."""
    try:
        return dict(json.loads(base64.urlsafe_b64decode(access_token.split(".")[1] + "==")))
    except (ValueError, LookupError, TypeError):
        return {}


def subjects_in(access_token: str) -> tuple[str, ...]:
    """Return the claim `sub` of an access token, followed by its user's other identifiers. Empty without `sub`."""
    claims = claims_in(access_token)
    return tuple(str(claims[name]) for name in ("sub", *OTHER_USER_CLAIMS) if name in claims) if "sub" in claims else ()


def clean(token: str) -> str:
    """Strip whitespace and non-ASCII characters from a token, such as a newline or byte order mark copied from a file."""
    return re.sub("[^!-~]", "", token)


def credential(variable: str) -> str:
    """Return the credential in an environment variable, stripped of whitespace and any byte order mark."""
    value = os.environ.get(variable, "").lstrip("\ufeff").strip()
    if not re.fullmatch("[!-~]*", value):  # reject it here, because Python's own error message would leak the value
        raise ProblemError(f"{variable} has a space, a line break or another invalid character. Set it again")
    return value


def _option_or_setting(options: Options, name: str) -> str:
    """Return a command-line option, falling back to the setting of the same name. Even an empty option takes precedence."""
    value = options.get(name)
    return setting(name) if value is None else value


def given_token(options: Options, name: str) -> str:
    """Return the token in an option or a setting. Empty if there is none."""
    value = _option_or_setting(options, name)
    if value and not clean(value):  # falling back to other credentials could select another folder
        raise ProblemError(f"The {name.replace('_', ' ')} is blank. Set it again, or unset it")
    return clean(value)


def given_values(options: Options, name: str) -> dict[str, str]:
    """Like `places_of`, but begin with the command-line option, if it is given."""
    value = options.get(name)
    return ({} if value is None else {f"--{name.replace('_', '-')}": value}) | places_of(name)


def how_to_unset(name: str, place: str) -> str:
    """Return advice on removing a setting from one of the places in `given_values`."""
    if place == "config.yaml":
        return f"remove {name} from {place}"
    return f"omit {place}" if place.startswith("--") else f"unset {place}"


def token_name(name: str, place: str) -> str:
    """Describe the token of a setting in one of the places in `given_values`."""
    return f"the token in {place} ({name})" if place == "config.yaml" else f"the token in {place}"


def source_of(options: Options, name: str) -> Source:
    """Describe the token that `given_token` returns."""
    value = _option_or_setting(options, name)
    places = [place for place, there in given_values(options, name).items() if there == value]
    place = places[-1] if places else f"FEDCLOUD_{name.upper()}"
    return Source(token_name(name, place), how_to_unset(name, place), precedes_agent=name != "oidc_access_token")


def agent_source(account: str, access_token: str) -> Source:
    """Describe an access token from oidc-agent."""
    return Source(f"the oidc-agent account {account}", IGNORE_AGENT, subjects_in(access_token), account)


def available_agent(options: Options) -> Source | None:
    """Describe the oidc-agent account that commands would use, if there is one. This waits only briefly for the agent."""
    if not (account := _option_or_setting(options, "oidc_agent_account")) or not has_agent_socket():
        return None
    try:
        return agent_source(account, ask_with_library(account, AGENT_NOTICE_SECONDS))
    except NoAccountError:
        return None
    except ProblemError:  # commands do not fall back to the cached token
        return Source(f"the oidc-agent account {account} (it returns no access token now)", account=account)


def find_access_token(url: str, options: Options) -> tuple[str, Source] | None:
    """Return an access token from mytoken, else from oidc-agent, else from the settings. None if none of them is set."""
    failures: dict[str, str] = {}
    account = _option_or_setting(options, "oidc_agent_account")
    for name, get in (
        ("mytoken", lambda: _access_token_from_mytoken(options)),
        ("agent", lambda: _access_token_from_agent(url, account, options)),
        ("oidc_access_token", lambda: given_token(options, "oidc_access_token")),
    ):
        try:
            access_token = get()
        except ProblemError as error:
            failures[name] = str(error)
            continue
        if not access_token:
            continue
        source = agent_source(account, access_token)
        if name != "agent":
            reported = account if "agent" in failures else ""
            source = source_of(options, name)._replace(subjects=source.subjects, account=reported)
        for failure in failures.values():
            warn(f"{failure}. Using the next available access token: {source}")
        return access_token, source
    if failures:
        raise ProblemError("; ".join(failures.values()))
    return None


def _access_token_from_mytoken(options: Options) -> str:
    """Exchange a mytoken for an access token. See https://mytoken-docs.data.kit.edu, "Access Token Endpoint"."""
    if not (mytoken := given_token(options, "mytoken")):
        return ""
    import urllib.request

    server = _option_or_setting(options, "mytoken_server")
    body = json.dumps({"grant_type": "mytoken", "mytoken": mytoken}).encode()
    if not server.lower().startswith(("https://", "http://")):
        raise ProblemError(f"The URL of the mytoken server is not valid. Example: {DEFAULT_SETTINGS['mytoken_server']}")
    url, headers = f"{server.rstrip('/')}/api/v0/token/access", {"Content-Type": "application/json"}
    through = ""
    try:
        if proxy := proxy_for(url):
            if proxy.problem:
                raise ProxyError(proxy.problem)
            through = f" through the proxy {proxy.address}"
        request = urllib.request.Request(url, body, headers)  # noqa: S310 - the scheme was checked
        with urllib.request.urlopen(request, timeout=30, context=tls_context(CA_VARIABLES[2:])) as response:  # noqa: S310
            content = dict(json.load(response))
        if content.get("token_update"):
            warn(MYTOKEN_ROTATED_WARNING)
        if access_token := clean(content["access_token"]):
            return access_token
    except OSError as error:
        raise ProblemError(f"{server} returned no access token{through}: {getattr(error, 'reason', error)}") from None
    except (http.client.HTTPException, ValueError, KeyError, TypeError):
        pass
    raise ProblemError(f"{server} did not return a valid mytoken response. Check FEDCLOUD_MYTOKEN_SERVER")


def _access_token_from_agent(url: str, account: str, options: Options) -> str:
    """Get an access token from oidc-agent. A missing agent or account is an error only if the option names the account."""
    required = bool(options.get("oidc_agent_account"))
    if not account or not (required or has_agent_socket()):
        return ""
    alternative = f"To ignore the agent, {IGNORE_AGENT}"
    if not _option_or_setting(options, "oidc_access_token") and (cached := valid_logins(url)):
        alternative = f"To use the cached token of {cached[0].subject}, which needs no Check-in, {IGNORE_AGENT}"
    try:
        access_token = wait_for_agent(ask_with_library, account, alternative)
    except NoAccountError:
        if required:
            raise
        return ""
    except ProblemError as error:
        raise ProblemError(f"{error}. {alternative}") from None
    remember_account(account)
    return clean(access_token)
