"""Gets the user's tokens from command-line options, settings, a mytoken server or oidc-agent."""

from __future__ import annotations

import http.client
import json
import os
import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Optional

from .messages import ProblemError, warn
from .proxies import ProxyError, proxy_for
from .service import CA_VARIABLES, tls_context
from .settings import DEFAULT_SETTINGS, remember_account, setting

Options = Mapping[str, Optional[str]]  # setting name → value of its command-line option, or None if not given

# Prefixes of the errors that liboidcagent raises if no agent is running or the account is unknown.
NO_ACCOUNT_ERROR_PREFIXES = ("No account configured", "Could not connect to oidc-agent", "OIDC_SOCK env var not set")
MYTOKEN_ROTATED_WARNING = (
    "The mytoken server has rotated your mytoken, so it will not work again. This command does not store the new one. "
    "Create a mytoken without rotation, or let the mytoken client get the access token for OIDC_ACCESS_TOKEN"
)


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


def find_access_token(options: Options) -> str:
    """Return an access token from mytoken, else from oidc-agent, else from the settings. Empty if none of them is set."""
    failures = []
    for source in (
        _access_token_from_mytoken,
        _access_token_from_agent,
        lambda options: given_token(options, "oidc_access_token"),
    ):
        try:
            access_token = source(options)
        except ProblemError as error:
            failures.append(str(error))
            continue
        if access_token:
            for failure in failures:
                warn(f"{failure}. Using the next available access token")
            return access_token
    if failures:
        raise ProblemError("; ".join(failures))
    return ""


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


def _access_token_from_agent(options: Options) -> str:
    """Get an access token from oidc-agent. A missing agent or account is an error only with --oidc-agent-account."""
    account, named = _option_or_setting(options, "oidc_agent_account"), bool(options.get("oidc_agent_account"))
    if not account or not (named or os.environ.keys() & {"OIDC_SOCK", "OIDC_REMOTE_SOCK"}):
        return ""
    import liboidcagent

    seconds = int(DEFAULT_SETTINGS["min_access_token_time"])
    with suppress(ValueError):
        seconds = max(int(setting(name) or 0) for name in ("min_access_token_time", "_MIN_ACCESS_TOKEN_TIME"))
    try:
        access_token = liboidcagent.get_access_token(account, min_valid_period=seconds, application_hint="fedcloudclient")
    except (liboidcagent.OidcAgentError, OSError, ValueError, KeyError) as error:
        if not named and str(error).startswith(NO_ACCOUNT_ERROR_PREFIXES):
            return ""
        raise ProblemError(f"oidc-agent returned no access token for {account}: {' '.join(str(error).split())}") from None
    remember_account(account)
    return clean(access_token)
