"""Gets access tokens from oidc-agent. The agent blocks for minutes while it waits for a new sign-in or a password."""

from __future__ import annotations

import os
import socket
import threading
from collections.abc import Callable

from .messages import ProblemError, inform, is_at_terminal
from .settings import setting

AGENT_NOTICE_SECONDS = 5  # after this time, a command says what it waits for
AGENT_TIMEOUT = 180  # seconds; applies only without a terminal
IGNORE_AGENT = "add --oidc-agent-account ''"
# Prefixes of the errors if no agent is running or the account is unknown.
NO_ACCOUNT_ERROR_PREFIXES = (
    "No account configured",
    "Could not connect to oidc-agent",
    "OIDC_SOCK env var not set",
    "did not receive any response",  # from oidc-token
)
# Parts of the errors, in lower case, if the agent gets no valid response from the provider.
OUTAGE_ERRORS = (
    "connect to url",
    "the other party disconnected",  # oidc-agent 4 reports a refused or dropped connection in this way
    "computer says no",  # any other error of its HTTP client
    "could not parse json",  # an error page
    "http status code 5",
    "could not get token endpoint",
    "unknown_error",  # Keycloak's HTTP 500
)
OUTAGE_ADVICE = "The agent gets no valid response from Check-in, which may be down. Check your network, or try again later"


class NoAccountError(ProblemError):
    """No agent is running, or it does not know the account."""


def has_agent_socket() -> bool:
    """Return whether the environment names an agent."""
    return "OIDC_SOCK" in os.environ or "OIDC_REMOTE_SOCK" in os.environ


def ask_with_library(account: str, timeout: float | None) -> str:
    """Return an access token, using liboidcagent. `timeout` is in seconds.

    Raises:
        ProblemError: the agent returned no token in time.
    """
    if "OIDC_SOCK" in os.environ and not hasattr(socket, "AF_UNIX"):  # as on Windows
        raise ProblemError(
            "This Python cannot connect to oidc-agent, because it has no Unix sockets. Unset OIDC_SOCK, and set "
            f"OIDC_ACCESS_TOKEN to the output of `oidc-token {account}`"
        )
    import liboidcagent

    options = {"min_valid_period": _min_lifetime(), "application_hint": "fedcloudclient"}
    results: list[str | Exception] = []

    def ask() -> None:
        try:
            results.append(liboidcagent.get_access_token(account, **options))
        except (liboidcagent.OidcAgentError, OSError, ValueError, KeyError) as error:
            results.append(error)

    thread = threading.Thread(target=ask, daemon=True)  # the library has no timeout
    thread.start()
    thread.join(timeout)
    if not results:
        raise _agent_timeout(account)
    if isinstance(results[0], Exception):
        raise _agent_error(account, str(results[0]))
    return results[0]


def ask_with_program(account: str, timeout: float | None) -> str:
    """Like `ask_with_library`, but run oidc-token, because the standalone secrets-for-vm has only the standard library."""
    import subprocess

    command = ["oidc-token", f"--time={_min_lifetime()}", "--name=secrets-for-vm", "--", account]
    try:
        result = subprocess.run(command, input="", capture_output=True, errors="replace", timeout=timeout, check=False)
    except subprocess.TimeoutExpired:
        raise _agent_timeout(account) from None
    except OSError as error:
        raise ProblemError(f"oidc-token cannot be run: {error.strerror}. Install it, or set OIDC_ACCESS_TOKEN") from None
    if result.returncode or not result.stdout.strip():
        raise _agent_error(account, result.stderr.removeprefix("Error: "))
    return result.stdout.strip()


def wait_for_agent(ask: Callable[[str, float | None], str], account: str, alternative: str) -> str:
    """Return the access token from `ask`, and notify the user if the agent is slow. `alternative` is further advice."""
    text = f"Waiting for an access token from oidc-agent. Check-in may be down. {_sign_in_advice(account)}. {alternative}"
    notice = threading.Timer(AGENT_NOTICE_SECONDS, inform, [text])
    try:
        notice.start()
        return ask(account, None if is_at_terminal() else AGENT_TIMEOUT)
    finally:
        notice.cancel()


def _min_lifetime() -> int:
    try:
        return max(int(setting(name) or 0) for name in ("min_access_token_time", "_MIN_ACCESS_TOKEN_TIME"))
    except ValueError:
        raise ProblemError("The setting min_access_token_time must be a number of seconds") from None


def _sign_in_advice(account: str) -> str:
    # An agent that waits for a sign-in does not respond to oidc-gen either.
    command = f"oidc-gen {account} --reauthenticate --flow device"
    return f"If the agent's login has expired or was revoked, restart the agent, and run `{command}`"


def _agent_timeout(account: str) -> ProblemError:
    return ProblemError(
        f"oidc-agent returned no access token for {account} in time. Check-in may be down. {_sign_in_advice(account)}"
    )


def _agent_error(account: str, reason: str) -> ProblemError:
    text = f"oidc-agent returned no access token for {account}: {' '.join(reason.split()).rstrip('.')}"
    if reason.startswith(NO_ACCOUNT_ERROR_PREFIXES):
        return NoAccountError(text)
    if any(part in reason.lower() for part in OUTAGE_ERRORS):
        return ProblemError(f"{text}. {OUTAGE_ADVICE}")
    advice = f"Run `oidc-add {account}`" if "not loaded" in reason else _sign_in_advice(account)
    return ProblemError(f"{text}. {advice}")
