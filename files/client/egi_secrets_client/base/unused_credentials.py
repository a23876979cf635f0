"""Warns if a command passes over a credential that could select another user's folder. It sends no request."""

from __future__ import annotations

import os
from collections.abc import Iterator

from .agent import IGNORE_AGENT, has_agent_socket
from .cached_logins import cached_logins, valid_logins
from .credentials import Options, Source, clean, given_values, how_to_unset, subjects_in
from .messages import warn
from .settings import DEFAULT_SETTINGS, setting


def warn_of_unused_credentials(url: str, used: Source, options: Options, *, for_vm: bool = False) -> None:
    """Warn of the credentials of other users, and of the oidc-agent accounts that the user has named.

    Args:
        url: the address of the service.
        used: the credential of the command.
        options: the command-line options.
        for_vm: give advice for secrets-for-vm, which has no options for credentials.
    """
    unused = list(_of_other_users(url, used, options, for_vm=for_vm)) if used.subjects else []
    for account, place in named_accounts(options).items():
        if account == used.account:
            continue
        if for_vm:
            advice = f"set OIDC_ACCESS_TOKEN=$(oidc-token {account})"
        else:
            advice = f"add --oidc-agent-account {account}" if options.get("oidc_agent_account") is None else ""
        steps = [used.how_to_ignore] if used.precedes_agent else []
        unused.append((f"the oidc-agent account {account} in {place}", " and ".join(filter(None, [*steps, advice]))))
    for other, advice in unused:
        warn(f"This command uses {used}, and ignores {other}. To use that instead, {advice}")


def warn_of_unused_vault_token(used: Source, options: Options) -> None:
    """Warn that `fedcloud secret` ignores VAULT_TOKEN, unless the token is known to belong to the same user."""
    token = clean(os.environ.get("VAULT_TOKEN", ""))
    if token in ("", clean(setting("vault_token"))) or options.get("vault_token") is not None:
        return
    if not any(cached.token == token and cached.subject in used.subjects for cached in cached_logins()):
        warn(f"This command uses {used}, and ignores VAULT_TOKEN, which applies only with --vo. See: fedcloud secret whoami")


def warn_of_unused_agent(used: Source) -> None:
    """Warn if secrets-for-vm ignores an agent that `fedcloud secret` prefers, so the two may use different folders."""
    account = setting("oidc_agent_account")
    # `warn_of_unused_credentials` reports the named accounts.
    if account and has_agent_socket() and not used.precedes_agent and account not in named_accounts({}):
        warn(
            f"This command uses {used}, and ignores oidc-agent, which `fedcloud secret` tries first. To use that instead, "
            f"set OIDC_ACCESS_TOKEN=$(oidc-token {account})"
        )


def named_accounts(options: Options) -> dict[str, str]:
    """Return the oidc-agent accounts that the user has named, and where. The option overrides all other places."""
    if (option := options.get("oidc_agent_account")) is not None:
        return {option: "--oidc-agent-account"} if option else {}
    places = given_values(options, "oidc_agent_account")
    if places.get("config.yaml") == DEFAULT_SETTINGS["oidc_agent_account"]:  # EGI's client saves its defaults there
        del places["config.yaml"]
    # The playbooks read this variable, so users expect that the client does too.
    places["OIDC_AGENT_ACCOUNT"] = os.environ.get("OIDC_AGENT_ACCOUNT", "")
    return {account: place for place, account in places.items() if account}


def _of_other_users(url: str, used: Source, options: Options, *, for_vm: bool) -> Iterator[tuple[str, str]]:
    """Yield one credential of each other user, and how to select it."""
    seen = {subject.lower() for subject in used.subjects}  # the server ignores the case
    steps = [used.how_to_ignore] if used.how_to_ignore else []
    if used.precedes_agent and has_agent_socket() and not for_vm:
        steps.append(IGNORE_AGENT)
    for place, token in given_values(options, "oidc_access_token").items():
        if not token:  # the user has turned off the remaining places
            break
        if (subjects := subjects_in(clean(token))) and seen.isdisjoint(map(str.lower, subjects)) and steps:
            seen.update(map(str.lower, subjects))
            yield f"the access token of {subjects[0]} in {place}", " and ".join(steps)
        if (step := how_to_unset("oidc_access_token", place)) not in steps:
            steps.append(step)
    valid = valid_logins(url)
    for cached in valid:
        if cached.subject.lower() not in seen:
            seen.add(cached.subject.lower())
            again = [] if cached is valid[0] else ["run `fedcloud secret login` as that user"]
            yield f"the cached token of {cached.subject}", " and ".join(steps + again)
