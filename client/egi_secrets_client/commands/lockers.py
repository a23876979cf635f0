"""The subcommands `locker create`, `locker check` and `locker revoke`."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from http import HTTPStatus
from typing import Any

import click

from ..base.cached_logins import record_locker
from ..base.credentials import IGNORED, LOCKER, Options, clean
from ..base.durations import DURATION_HELP, seconds_in
from ..base.lockers import DAY, new_locker
from ..base.logins import Login, check_one_user, login_for_new_locker, subject_in
from ..base.messages import ProblemError, UsageError, inform, redacted, warn
from ..base.service import RefusedError
from ..base.values import Values
from ..formats import output
from ..formats.destination import destination
from ..formats.variables import inherited_environment, referenced_values
from ..store import encryption, refusals
from .options import access_token_options, connect, env_file_option, format_option
from .references import LOCKER_ENTRY, locker_entry, read_secrets

MARGIN = 5  # seconds that may pass between looking up the login's TTL and creating the locker


@click.group(no_args_is_help=False)
def locker() -> None:
    """Create, check and revoke lockers."""


@locker.command()
@click.option("--ttl", metavar="TIME", help="Lifetime, such as 90m or 8h. Default: until your login expires, up to a day")
@click.option("--num-uses", type=int, metavar="NUMBER", help="Maximum number of requests; 0 for no limit. Default: 10")
@env_file_option("Store the values that the references in this .env file name")
@click.option("--verbose", is_flag=True, help="Print the details of the token")
@format_option()
@access_token_options
@click.option("--mytoken-server", metavar="URL", help="URL of the mytoken server")
def create(
    *,
    ttl: str | None,
    num_uses: int | None,
    env_files: tuple[str, ...],
    verbose: bool,
    output_format: str,
    **options: str | None,
) -> None:
    """Create a locker, and print its token.

    With --env-file, the default is 2 uses: this command stores the values, and one `run --env-file` reads them.
    A variable in a reference must have the same value for both commands. Encrypted secrets are refused.

    --ttl is at most 768h. Storing a secret costs one use.
    """
    if num_uses is None:
        num_uses = 2 if env_files else 10
    if num_uses == 1:
        raise UsageError("--num-uses 1 would delete the locker as soon as you store a secret. For one read, write 2")
    with destination() as file:
        entry = _entry_for(env_files, options) if env_files else None
        login = login_for_new_locker(connect(), options)
        with _explain_permission_errors(login):
            info = {} if login.is_new else login.service.look_up(login.token)
            check_one_user(login, login.subject or subject_in(info))
            if login.is_new:
                ttl = "24h" if ttl is None else ttl
                login.service.request("POST", "auth/token/renew-self", login.token, {"increment": ttl})
            else:
                ttl = _ttl_within_login(info, ttl)
        with _explain_permission_errors(login, creating=True):
            created = new_locker(login, ttl, num_uses)
            if entry:
                login.service.request("POST", f"cubbyhole/{LOCKER_ENTRY}", created["client_token"], entry)
        login.service.temporary.discard(login.token)  # keep the parent token: revoking it would delete the locker
        seconds = int(created["lease_duration"])
        if login.cached:
            record_locker(login.cached, time.time() + seconds)
        if seconds < (seconds_in(ttl) or 0):
            warn(f"The locker lasts only {_format_duration(seconds)}, which is the limit of the service")
        if verbose:
            output.write_values(file, created, output_format)
        else:
            output.write_lines(file, [created["client_token"]])


def _entry_for(env_files: Sequence[str], options: Options) -> Values:
    """Return what a locker needs for `run --env-file`. The job expands the files itself, with its own environment."""
    from ..formats.expansion import EnvFiles
    from ..formats.input_files import read_env_files

    if not (references := EnvFiles(read_env_files(env_files), inherited_environment()).references(runs_elsewhere=True)):
        raise ProblemError("The file of --env-file has no reference, so `run` needs no locker for it")
    secrets = read_secrets(references, {**options, IGNORED: LOCKER})
    if encrypted := [place.path for place, secret in secrets.items() if encryption.is_encrypted(secret)]:
        raise ProblemError(f"{redacted(encrypted[0])} is encrypted, so --env-file cannot pass it on. Store it without -e")
    return locker_entry(referenced_values(references, secrets))


def _ttl_within_login(info: Mapping[str, Any], ttl: str | None) -> str:
    """Return a locker TTL that fits within the remaining lifetime of the parent token, which `info` describes.

    The parent token is not renewed, because other commands share it.
    """
    wanted = DAY if ttl is None else seconds_in(ttl)
    if wanted is None:
        raise ProblemError(f"--ttl {DURATION_HELP}")
    remaining = int(info["ttl"]) - MARGIN
    if wanted <= remaining or not info.get("expire_time"):
        return f"{wanted}s"
    if ttl is None and remaining > 0:
        inform(f"The locker expires with your login, in {_format_duration(remaining)}")
        return f"{remaining}s"
    shorter = f"Omit --ttl to use the remaining {_format_duration(remaining)}. " if remaining > 0 else ""
    raise ProblemError(
        f"A locker expires with the login that creates it, and yours expires in less than {_format_duration(wanted)}. "
        f"{shorter}For a longer lifetime, set OIDC_ACCESS_TOKEN"
    )


def _format_duration(seconds: int) -> str:
    """Return a duration as --ttl takes it, rounded down to minutes."""
    hours, minutes = divmod(seconds // 60, 60)
    return (f"{hours}h" * bool(hours) + f"{minutes}m" * bool(minutes)) or f"{seconds}s"


@locker.command()
@click.argument("token", required=False)
@format_option()
def check(token: str | None, output_format: str) -> None:
    """Show a locker's remaining time and uses (costs one use)."""
    login = _locker_login(token)
    with destination() as file, _explain_permission_errors(login):
        info = login.service.look_up(login.token)
        if int(info["num_uses"]) < 0:
            raise ProblemError("This check has consumed the last use of the locker, so the service has deleted it")
        output.write_values(file, info, output_format)


@locker.command()
@click.argument("token", required=False)
def revoke(token: str | None) -> None:
    """Revoke a locker, and delete its content."""
    login = _locker_login(token)
    with _explain_permission_errors(login):
        login.service.request("POST", "auth/token/revoke-self", login.token, {})


def _locker_login(argument: str | None) -> Login:
    if argument is None and not os.environ.get("FEDCLOUD_LOCKER_TOKEN"):
        raise UsageError("The token of the locker is missing. Set FEDCLOUD_LOCKER_TOKEN")
    if token := clean(os.environ["FEDCLOUD_LOCKER_TOKEN"] if argument is None else argument):
        return Login(connect(), token, is_locker=True)
    raise ProblemError("The token of the locker is empty")


@contextmanager
def _explain_permission_errors(login: Login, *, creating: bool = False) -> Iterator[None]:
    try:
        yield
    except RefusedError as error:
        if error.status != HTTPStatus.FORBIDDEN:
            raise
        reason = refusals.explain_write(login, "", new_locker=True) if creating else refusals.explain_other(login)
        raise ProblemError(f"permission denied. {reason}") from None
