"""The subcommands `login` and `logout`.

A new login does not revoke an earlier one, because that would delete its lockers. `logout` revokes them all.
"""

from __future__ import annotations

import json
import time
from contextlib import suppress
from http import HTTPStatus

import click

from ..base.cached_logins import LOGINS, CachedLogin, cached_logins
from ..base.credentials import AGENT, LOCKER, SERVICE_TOKEN, Credential, with_its_user
from ..base.device_login import log_in_with_code
from ..base.logins import FROM_PROVIDER, Login, subject_of, usable_credentials
from ..base.messages import ProblemError, format_time, inform
from ..base.paths import check_vo
from ..base.private_files import is_private, private_file
from ..base.service import RefusedError, Service, UncertainError
from ..store.undo_journal import Journal, remove_unused_journals
from .options import connect

PERSONAL_ROLE = "personal"  # the role of the auth method `vo` that any user can use, with or without a VO
LIFETIME = "24h"
ENTRIES_PER_ATTEMPT = 200  # the entries of a locker that even a slow service deletes before a request times out
LOGIN_UNSUPPORTED_HINT = "This service does not support `fedcloud secret login`. Set OIDC_ACCESS_TOKEN, or ask its operators"
LOGIN_DENIED_HINT = "Your account is blocked, or this service needs OIDC_ACCESS_TOKEN instead. Ask its operators"


@click.command()
@click.option("--vo", metavar="VO", help="Also get access to this VO's folder. For the VO's writers role, use VO.writers")
def login(vo: str | None) -> None:
    """Log in with a browser; the token is cached for up to 24 hours."""
    check_vo(vo)
    vo, service = vo or "", connect()
    causes = {} if vo else {"could not be found": LOGIN_UNSUPPORTED_HINT, "permission denied": LOGIN_DENIED_HINT}
    folder = LOGINS
    try:
        folder.parent.mkdir(0o700, parents=True, exist_ok=True)
        folder.mkdir(0o700, exist_ok=True)
        folder.chmod(0o700)
        # Create the cache file first, so that a write error occurs before the user is asked to confirm a device code.
        with private_file(str(folder / f"{time.time_ns()}.jsonl")) as file:
            if not is_private(file.fileno()):
                raise ProblemError(
                    f"The token cannot be cached, because the file system of {folder} cannot keep a file private. "
                    "Use oidc-agent or OIDC_ACCESS_TOKEN, or set HOME to a directory on another file system"
                )
            with service.errors_explained():
                token = log_in_with_code(service, vo or PERSONAL_ROLE, causes)
                now, subject = time.time(), subject_of(Login(service, token))
                renewed = service.request("POST", "auth/token/renew-self", token, {"increment": LIFETIME}, "auth")
                until = now + int(renewed["lease_duration"])
            cached = {"service": service.url.lower(), "vo": vo, "subject": subject, "token": token, "until": until}
            file.write(f"{json.dumps(cached)}\n".encode())
    except OSError as error:
        raise ProblemError(f"The token cannot be cached in {folder}: {error.strerror}") from None
    for older in cached_logins():
        if older.until < now:
            older.file.unlink(missing_ok=True)
    remove_unused_journals()
    inform(f"Logged in to {service.url} as {_describe_user(subject, vo)}, until {format_time(until)}")
    for other in _overriding_credentials(service.url):
        inform(f"Commands use {other} before the cached token. To use this login, {other.how_to_ignore}")


@click.command()
def logout() -> None:
    """Revoke your cached tokens, with their lockers and undo copies."""
    service = connect()
    url, logins = service.url.lower(), cached_logins()
    for_service = [entry for entry in logins if entry.service == url]
    if not for_service:
        inform(f"No token is cached for {url}. Nothing was revoked")
    for cached in for_service:
        inform(_revoke(service, cached))
        cached.file.unlink(missing_ok=True)
    remove_unused_journals()
    for other in sorted({entry.service for entry in logins if entry.service != url and entry.until > time.time()}):
        inform(
            f"You are still logged in to {other}. To log out, run: FEDCLOUD_VAULT_ENDPOINT={other} fedcloud secret logout"
        )
    for credential in _overriding_credentials(service.url):
        unload = f"run: oidc-add --remove {credential.value}" if credential.kind == AGENT else credential.how_to_ignore
        inform(f"Commands still use {credential}. To stop that, {unload}")


def _revoke(service: Service, cached: CachedLogin) -> str:
    """Revoke a cached token, even if it has expired by this machine's clock. Return a message for the user."""
    who = _describe_user(cached.subject, cached.vo)
    try:
        _send_revocation(service, cached)
    except ProblemError as error:
        if isinstance(error, RefusedError) and error.status == HTTPStatus.FORBIDDEN:
            return f"The token of {who} and its lockers had already expired or been revoked"
        raise ProblemError(f"{error}. The token of {who} is still cached. Run this again") from None
    count = sum(until > time.time() for until in cached.lockers)
    if not count:
        return f"Revoked the token of {who}. It had no lockers"
    lockers = "the locker" if count == 1 else f"the {count} lockers"
    return f"Revoked the token of {who}, and deleted {lockers} that it created"


def _send_revocation(service: Service, cached: CachedLogin) -> None:
    """Revoke a token. The server first deletes its undo copies one by one. A repeated request deletes the rest."""
    for _ in range(Journal(cached).entries // ENTRIES_PER_ATTEMPT):
        with suppress(UncertainError):
            service.request("POST", "auth/token/revoke-self", cached.token, {})
            return
        inform("The service is still deleting your undo copies")
    service.request("POST", "auth/token/revoke-self", cached.token, {})


def _describe_user(subject: str, vo: str) -> str:
    return f"{subject} for {vo}" if vo else subject


def _overriding_credentials(url: str) -> list[Credential]:
    """Return the credentials that take precedence over the cached token."""
    credentials = usable_credentials(url, {}, LOCKER, SERVICE_TOKEN, *FROM_PROVIDER)
    return [credential for credential in map(with_its_user, credentials) if credential]
