"""Creates single-use tokens for secrets (response wrapping)."""

from __future__ import annotations

import os
import re
import time
from datetime import datetime, timedelta
from email.utils import parsedate_to_datetime
from http import HTTPStatus
from typing import Any, NamedTuple

from ..base.credentials import SERVICE_TOKEN, Options
from ..base.durations import server_time
from ..base.lockers import new_locker
from ..base.logins import Login, check_one_user, login_for_vm, subject_of
from ..base.messages import ProblemError, UsageError, inform, redacted
from ..base.paths import SecretPath, joined
from ..base.service import LOCKER_QUOTA, SUSPENDED, RefusedError, Service
from ..base.settings import setting
from ..base.values import Values, as_text
from .environment import ENV_KEY, ENV_NAME

USED = 400  # the HTTP status for a token that was used or has expired
NOT_FOR_JOBS = (
    "--env-file needs the login of a person, because jobs, orchestrators and lockers cannot create a locker. Give the "
    "PATH of each secret instead"
)


class Secret(NamedTuple):
    """A secret for the VM, and the token that opens it once. For variables, `option` has the --env-file options."""

    name: str
    path: str
    token: str
    until: datetime
    option: str = ""


class Wrapper:
    """Reads and wraps secrets. It logs in once for the user's folder, and once for each VO."""

    def __init__(self, service: Service, options: Options, *, allow_encrypted: bool) -> None:
        self._service, self._options, self._allow_encrypted = service, options, allow_encrypted
        self._logins: dict[str, Login] = {}
        self._subject = ""

    def _login(self, vo: str) -> Login:
        if vo not in self._logins:
            self._logins[vo] = login_for_vm(self._service, self._options, vo)
        return self._logins[vo]

    def _person(self) -> Login:
        """Return the login that can create a locker."""
        if self._options["role"] is not None or (login := self._login("")).is_locker or login.is_orchestrator:
            raise UsageError(NOT_FOR_JOBS)
        return login

    def _resolve_path_and_login(self, path: SecretPath) -> tuple[str, Login]:
        """Return the full path of a secret, and the login that can read it."""
        vo = match[1] if (match := re.match("secrets/vos/([^/]+)/", path)) else ""
        login = self._login(vo)
        if login.is_locker:
            return f"cubbyhole/{joined(path.removeprefix('cubbyhole/'))}", login
        abbreviated = re.match(r"secrets/users/([0-9a-f]+)(?:…|\.\.\.)[^/]*/(.*)", path)
        if path.startswith("secrets/") and not abbreviated:
            return path, login
        if not self._subject:
            self._subject = subject_of(login)
            check_one_user(login, self._subject, read_only=True)
        if abbreviated and not self._subject.startswith(abbreviated[1]):
            return path, login
        return f"secrets/users/{self._subject}/{joined(abbreviated[2] if abbreviated else path)}", login

    def find(self, vo: str, path: SecretPath) -> Values | None:
        """Return the secret that a reference names, or None if there is none."""
        person = self._person()
        full_path, login = self._resolve_path_and_login(joined(f"secrets/vos/{vo}", path) if vo else SecretPath(f"./{path}"))
        if login.token != person.token and subject_of(login).lower() != subject_of(person).lower():
            raise ProblemError(f"One command cannot act for two users: {person.source} and {login.source}. Remove one")
        try:
            values = self._service.request("GET", full_path, login.token, part="data")
        except RefusedError as error:
            if error.status == HTTPStatus.NOT_FOUND:
                return None
            raise _read_error(redacted(path), error) from None
        if setting("vault_salt") in values:
            raise ProblemError(f"{redacted(path)} is encrypted, so --env-file cannot pass it on. Store it without -e")
        return values

    def wrap_variables(self, content: str, option: str, within: str) -> Secret:
        """Create a single-use token for an environment file.

        The service wraps only its own responses. So the file goes through a locker, which its second use deletes. The path
        is random, so that the VM accepts no token of another locker.
        """
        login, path = self._person(), f"cubbyhole/{os.urandom(16).hex()}"
        try:
            token = new_locker(login, "5m", 2)["client_token"]
            self._service.request("POST", path, token, {ENV_KEY: content})
            created = self._service.request("GET", path, token, part="wrap_info", wrap_ttl=within)
        except RefusedError as error:
            if error.status != HTTPStatus.FORBIDDEN:
                raise
            if self._service.is_suspended(login.token):
                raise ProblemError(SUSPENDED) from None
            raise ProblemError(
                f"Your login has expired, or is above its quota for lockers. Otherwise: {NOT_FOR_JOBS}"
            ) from None
        return _wrapped(ENV_NAME, created)._replace(option=option)

    def sizes(self, name: str, path: SecretPath) -> dict[str, int]:
        """Return the size in bytes of each value of a secret. Empty if the login may wrap the secret but not read it."""
        full_path, login = self._resolve_path_and_login(path)
        label = _label(name, path)
        if login.is_locker or login.is_orchestrator:
            return {}  # a read would spend one of the locker's uses, and an orchestrator may not read
        try:
            values = self._service.request("GET", full_path, login.token, part="data")
            if setting("vault_salt") in values and not self._allow_encrypted:
                raise ProblemError(
                    f"{label} is encrypted, so the VM would get the ciphertext. If it decrypts that, add --allow-encrypted"
                )
            return {key: len(as_text(value).encode()) for key, value in values.items()}
        except RefusedError as error:
            if error.status == HTTPStatus.FORBIDDEN:  # `wrap` reports the error if wrapping is refused too
                return {}
            raise _read_error(label, error) from None
        except RecursionError:
            raise ProblemError(f"{label}: a value is nested too deeply. Store it as text") from None

    def wrap(self, name: str, path: SecretPath, within: str) -> Secret:
        """Create a single-use token for a copy of a secret."""
        full_path, login = self._resolve_path_and_login(path)
        label = _label(name, path)
        try:
            created = self._service.request("GET", full_path, login.token, part="wrap_info", wrap_ttl=within)
        except RefusedError as error:
            if error.status == HTTPStatus.FORBIDDEN and login.is_locker:
                raise ProblemError(f"{label}: the locker's token cannot read it, or has expired. {LOCKER_QUOTA}") from None
            if error.status == HTTPStatus.FORBIDDEN and self._service.is_suspended(login.token):
                raise ProblemError(f"{label}: {SUSPENDED}") from None
            if error.status == HTTPStatus.FORBIDDEN and login.source.kind == SERVICE_TOKEN:
                raise ProblemError(f"{_read_error(label, error)}. {login.source.how_to_renew}") from None
            raise _read_error(label, error) from None
        return _wrapped(name, created)


def _wrapped(name: str, created: dict[str, Any]) -> Secret:
    start = server_time(created["creation_time"])
    return Secret(name, created["creation_path"], created["token"], start + timedelta(seconds=int(created["ttl"])))


def _label(name: str, path: str) -> str:
    """Return a secret's label for messages. The PATH in NAME=PATH is hidden, in case the user meant KEY=VALUE."""
    return redacted(path if name == path.rpartition("/")[2] else f"{name}={path}")


def _read_error(label: str, error: RefusedError) -> ProblemError:
    """Return the error for a secret that could not be read."""
    problems = {403: "your token cannot read it, or has expired", 404: "there is no such secret"}
    return ProblemError(f"{label}: {problems.get(error.status) or error}")


def wait_until_opened(service: Service, name: str, token: str, until: str) -> bool:
    """Wait until a single-use token is used or expires, and print the outcome. Return whether it was used."""
    seen = False
    while True:
        try:
            # Polling always ends with a rejected lookup. `waiting` marks it as expected in the audit log, so that it raises
            # no alarm.
            service.request("POST", "sys/wrapping/lookup", body={"token": token, "waiting": True})
        except RefusedError as error:
            if error.status == USED:
                with service.errors_explained():
                    opened = f"{parsedate_to_datetime(error.date):%Y-%m-%dT%H:%M:%SZ}" < until
                unopened = "NOT OPENED in time" if seen else "the token has expired"
                print(
                    f"{name}: " + ("opened" if opened else f"{unopened}. Check whether the VM has its secrets"), flush=True
                )
                return opened
        except ProblemError as error:
            inform(str(error))
        else:
            if not seen:
                print(f"{name}: not opened yet. The token works until {until}", flush=True)
            seen = True
        time.sleep(5)
