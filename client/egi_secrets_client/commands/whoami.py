"""The subcommand `whoami`, which shows the credential and the folder that the other subcommands use."""

from __future__ import annotations

import time
from collections.abc import Iterator
from http import HTTPStatus
from typing import TypedDict

import click

from ..base.cached_logins import valid_logins
from ..base.credentials import ACCESS_TOKEN, Options, claims_in, given_credentials, with_its_user
from ..base.durations import server_time
from ..base.logins import Login, describes_locker, subject_in
from ..base.messages import UsageError, inform, warn
from ..base.paths import TOP, SecretPath, joined, parse_path
from ..base.service import RefusedError
from ..formats import output
from ..formats.destination import destination
from ..store.folder import Folder
from .options import complete_path, connect, folder_options, format_option


class Ignored(TypedDict):
    """A credential that the command does not use, and its user if that is known."""

    credential: str
    subject: str | None


class Identity(TypedDict):
    """The result of `whoami`. Its help text describes the fields."""

    service: str
    subject: str | None
    credential: str
    ignored: list[Ignored]
    expires: str | None
    folder: str
    access: dict[str, bool] | None


@click.command()
@click.argument("typed", required=False, metavar="[SUBFOLDER]", shell_complete=complete_path)
@format_option()
@folder_options
def whoami(*, typed: str | None, output_format: str, **options: str | None) -> None:
    """Show which service, credential and folder your commands use.

    With --vo, also show whether you may read and write the VO's folder, or its SUBFOLDER.
    This consumes no use of the locker in FEDCLOUD_LOCKER_TOKEN.
    The audit log can show a read and an empty write of `egi-secrets-probe`, which stores nothing.

    The JSON fields are service, subject, credential (its wording can change), ignored (a list of credential and subject),
    expires, folder and access (the booleans read and write). An unknown value is null.
    """
    path = TOP if typed is None else parse_path(typed, "folder")
    if typed and not options["vo"]:
        raise UsageError("A subfolder can be checked only with --vo")
    with destination() as file:
        folder = Folder(connect(), options, read_only=True)
        identity = _identity(folder, path, options)
        if output_format == "text":
            output.write_lines(file, (f"{label + ':':12}{text}" for label, text in _rows(identity, folder.login)))
        else:
            output.write_values(file, identity, output_format)
    if folder.vo and describes_locker(folder.token_info):
        warn("The token is that of a locker, which cannot access a VO. To use the locker, set FEDCLOUD_LOCKER_TOKEN")
    elif path == TOP and (access := identity["access"]) and not all(access.values()):
        inform(f"Only the top folder was checked. For a subfolder, run: fedcloud secret whoami --vo {folder.vo} SUBFOLDER")


def _identity(folder: Folder, path: SecretPath, options: Options) -> Identity:
    login = folder.login
    subject, access = login.subject, None
    end: object = None
    if login.is_new:  # each command logs in again, for as long as the access token is valid
        end = claims_in(login.source.value).get("exp") if login.source.kind == ACCESS_TOKEN else None
        access = _access(folder, path, set()) if folder.vo else None
    elif not login.is_locker:
        info = folder.token_info
        subject = subject or subject_in(info)
        end = server_time(info["expire_time"]).timestamp() if info.get("expire_time") else None
        if folder.vo:
            access = _access(folder, path, {*(info.get("policies") or ()), *(info.get("identity_policies") or ())})
    return Identity(
        service=login.service.url,
        subject=subject or None,
        credential=login.source.name,
        ignored=list(_ignored(login, options)),
        expires=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(end)) if isinstance(end, (int, float)) else None,
        folder=f"{folder.full_path(path).rstrip('/')}/",
        access=access,
    )


def _ignored(login: Login, options: Options) -> Iterator[Ignored]:
    """Yield the other credentials. None is sent to the service, because it may be a locker or belong to another service."""
    for given in given_credentials(options):
        if given.value not in ("", login.source.value) and (other := with_its_user(given)):
            yield Ignored(credential=other.name, subject=next(iter(other.subjects), None))
    for cached in valid_logins(login.service.url):
        if cached.token != login.token:
            name = f"a cached token for {cached.vo}" if cached.vo else "a cached token"
            yield Ignored(credential=name, subject=cached.subject)


def _access(folder: Folder, path: SecretPath, policies: set[str]) -> dict[str, bool] | None:
    """Return the permissions in a VO's folder or its subfolder. Tokens may not ask for their capabilities."""
    may_write = f"vo-{folder.vo}-write" in policies
    if path == TOP and (may_write or f"vo-{folder.vo}-read" in policies):
        return {"read": True, "write": may_write}
    if folder.login.token not in folder.login.service.unlimited:  # each probe would consume one of its uses
        return None
    # Service accounts and jobs have other policies. The server checks the permission before it rejects an empty secret.
    probe = folder.full_path(joined(path, "egi-secrets-probe"))
    return {"read": _is_allowed(folder.login, "GET", probe, None), "write": _is_allowed(folder.login, "POST", probe, {})}


def _is_allowed(login: Login, method: str, full_path: str, body: object) -> bool:
    try:
        login.service.request(method, full_path, login.token, body)
    except RefusedError as error:
        if error.status == HTTPStatus.FORBIDDEN:
            return False
        if error.status not in (HTTPStatus.NOT_FOUND, HTTPStatus.BAD_REQUEST):
            raise
    return True


def _rows(identity: Identity, login: Login) -> Iterator[tuple[str, str]]:
    yield "Service", identity["service"]
    yield "Subject", identity["subject"] or ("none (a locker)" if login.is_locker else "none")
    yield "Credential", identity["credential"]
    for other in identity["ignored"]:
        yield "Ignored", other["credential"] + (f" (user {other['subject']})" if other["subject"] else "")
    if identity["expires"]:
        yield "Expires", identity["expires"].replace("T", " ").replace("Z", " UTC")
    elif login.is_locker:
        yield "Expires", "not checked. `locker check` shows it, and consumes one use"
    else:
        yield "Expires", "unknown. Each command logs in again" if login.is_new else "never"
    yield "Folder", identity["folder"]
    if access := identity["access"]:
        allowed = " and ".join(name for name in access if access[name])
        yield "Access", allowed if all(access.values()) else f"{allowed} only" if allowed else "none"
