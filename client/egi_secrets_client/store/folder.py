"""Reads and writes secrets in the user's folder, a VO's folder, or a locker."""

from __future__ import annotations

import os
import posixpath
import re
import threading
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cached_property
from http import HTTPStatus
from typing import Any, Literal, NamedTuple, TypeVar

from ..base.credentials import Options
from ..base.logins import check_one_user, login_for_folder, look_up_login, owner_in, subject_in, writers_advice
from ..base.messages import MAX_SHOWN_NAMES, ProblemError, UsageError, redacted
from ..base.paths import TOP, SecretPath, check_vo, joined
from ..base.progress import with_progress
from ..base.service import RefusedError, Service
from ..base.settings import setting
from ..base.values import Values

MAX_PATH_BYTES = 32768 - 45  # bytes: the maximum key size in Raft storage, minus the mount's prefix logical/<UUID>/

Item = TypeVar("Item")
Result = TypeVar("Result")


class DeniedError(ProblemError):
    """The token has no permission for a path."""


class MissingError(ProblemError):
    """There is no secret at a path."""


class _Entry(NamedTuple):
    path: SecretPath
    is_folder: bool


class Folder:
    """The folder that a command works in, selected by its options and login. Paths are relative to it, and may contain `..`.

    Args:
        service: the service that stores the folder.
        options: the command-line options.
        read_only: the command changes nothing here, so credentials of different users do not stop it.
    """

    def __init__(self, service: Service, options: Options, *, read_only: bool = False) -> None:
        check_vo(options.get("vo"))
        self.vo, self.login = options.get("vo") or "", login_for_folder(service, options)
        self.left_out: list[str] = []  # explains the secrets that a recursive command could not include
        self.older = ""  # the path of the user's folder in the older layout, secrets/<subject>/
        self._reasons: dict[bool, str] = {}  # why writes (True) and other requests are denied, since the last success
        self._explaining = threading.Lock()
        if self.login.is_locker:
            self._mount, self._home = setting("vault_locker_mount_point").strip("/").removeprefix("v1/"), ""
        elif self.vo:
            self._mount, self._home = setting("vault_mount_point").strip("/"), f"vos/{self.vo}"
        else:
            subject = self.login.subject or owner_in(self.token_info)
            check_one_user(self.login, subject, read_only=read_only)
            self.login = self.login._replace(subject=subject)
            self._mount, self._home = setting("vault_mount_point").strip("/"), f"users/{subject}"
            self.older = f"../../{subject}"

    @cached_property
    def token_info(self) -> dict[str, Any]:
        """The properties of the login's token. They are requested only once, because that may consume one of its uses."""
        return look_up_login(self.login)

    @cached_property
    def _info_if_accepted(self) -> dict[str, Any]:
        """The properties of the login's token, or nothing if the service refuses the lookup."""
        try:
            return self.login.service.look_up(self.login.token)
        except RefusedError as error:
            if error.status != HTTPStatus.FORBIDDEN:
                raise
            return {}

    @property
    def subject(self) -> str:
        """The user of the login. Empty for a locker, a job, and a token that the service refuses."""
        login = self.login
        return login.subject if login.subject or login.is_new or login.is_locker else subject_in(self._info_if_accepted)

    def full_path(self, path: SecretPath) -> str:
        """Convert a path relative to this folder to a normalised API path."""
        normalised = posixpath.normpath(f"./{self._home}/{path}")
        if normalised.split("/")[0] == "..":
            raise ProblemError(f"{redacted(path)} leads outside the secrets engine. Remove `..` from it")
        if (excess := len(normalised.encode()) - MAX_PATH_BYTES) > 0:
            raise ProblemError(f"The path is too long for the service. Shorten it by at least {excess} bytes")
        return f"{self._mount}/{'' if normalised == '.' else normalised}"

    def is_personal(self, path: SecretPath) -> bool:
        """Return whether a path stays in the user's own folder, in either layout. Nobody else can write there."""
        homes = (f"{self.full_path(home)}/" for home in (TOP, joined(self.older)))
        return bool(self.older) and self.full_path(path).startswith(tuple(homes))

    def check_name(self, path: SecretPath) -> None:
        """Refuse a path that is probably a mistake, unless it exists or begins with `./`.

        A forgotten path makes KEY=VALUE the path, and the audit log would show it, so no request here contains that part.
        """
        self.full_path(path)
        first = path.partition("/")[0]
        if "=" in first and not (self.can_spare_requests and {first, f"{first}/"} & set(self._top_names())):
            raise UsageError("The path is missing: the argument in its place has `=`. For such a path, write ./PATH")
        match = None if self.login.is_locker else re.match("secrets/(vos|users)/([^/]+)/?(.*)", path)
        if match and not (self.can_spare_requests and self.kind_of(path) != "nothing"):
            meant = f"--vo {match[2]} {match[3]}" if match[1] == "vos" else match[3]
            raise UsageError(f"{redacted(path)} is a full path, as for `bao`. Write: {redacted(meant).strip() or '.'}")

    def _top_names(self) -> list[str]:
        with suppress(DeniedError):  # a job may have access only to a subfolder
            return self.names(TOP)
        return []

    def check_nothing_left_out(self) -> None:
        """Fail at the end of a command that could not include all secrets of a folder."""
        if self.left_out:
            raise ProblemError(f"Some secrets are not included. {'. '.join(self.left_out[:MAX_SHOWN_NAMES])}")

    def expect_many_requests(self) -> None:
        """Find out whether the token has unlimited uses. If so, requests run concurrently, and reads skip the ping."""
        _ = self.can_spare_requests

    def for_each(
        self, function: Callable[[Item], Result], items: Sequence[Item], activity: str = "", done: int = 0
    ) -> list[Result]:
        """Call a function that sends requests for each item, below the rate limit. Return the results in order.

        A token that may have limited uses handles one item at a time, so that it spends no use after an error.
        `activity` and `done` are as in `with_progress`.
        """
        from . import concurrency

        self.login.service.interval = 1 / concurrency.REQUESTS_PER_SECOND
        if len(items) > 1 and self.login.token in self.login.service.unlimited:
            return concurrency.map_concurrently(function, items, lambda futures: with_progress(activity, futures, done))
        return [function(item) for item in with_progress(activity, items, done)]

    def check_write_access(self, top: SecretPath, *, only_deletes: bool) -> None:
        """Raise DeniedError if a policy or a quota would deny a change below `top`. This changes nothing."""
        from . import quotas

        if self.can_spare_requests and (self.vo or quotas.blocks_own_folder(self.token_info)):
            probe = joined(top, f"egi-secrets-probe-{os.urandom(16).hex()}")
            with suppress(RefusedError):  # the server checks the permission before it rejects an empty secret
                self.store(probe, None if only_deletes else {})

    @cached_property
    def can_spare_requests(self) -> bool:
        """Whether a check may send a request, which is not so if the token is known to have limited uses."""
        login = self.login
        is_unknown = self.vo and not login.is_new and login.token not in login.service.unlimited  # not looked up yet
        return bool(is_unknown and not self._info_if_accepted) or login.token in login.service.unlimited

    def is_listed_as(self, path: SecretPath, kind: str) -> bool:
        """Return whether `kind_of` gives this result. Errors are ignored, so use this only to improve a message."""
        with suppress(ProblemError):
            return self.kind_of(path) == kind
        return False

    def _request(self, method: str, path: SecretPath, body: object = None) -> dict[str, Any] | None:
        """Send one request. Return the data of the response, or None if there is nothing at the path."""
        reads, login = method in ("GET", "LIST"), self.login
        try:
            data = login.service.request(method, self.full_path(path), login.token, body, "data" * reads)
        except RefusedError as error:
            if error.status == HTTPStatus.NOT_FOUND and reads:
                return None
            if error.status == HTTPStatus.FORBIDDEN:
                reason = writers_advice(self.vo) or self._why_denied(is_write=method == "POST")
                raise DeniedError(
                    f"{'The folder' if path == TOP else redacted(path)}: permission denied. {reason}"
                ) from None
            raise
        self._reasons = {}
        return data

    def _why_denied(self, *, is_write: bool) -> str:
        """Explain HTTP 403. Concurrent requests share the explanation, because it needs several requests itself."""
        from . import refusals

        with self._explaining:
            reasons, login = self._reasons, self.login
            if is_write not in reasons:
                reasons[is_write] = refusals.explain_write(login, self.vo) if is_write else refusals.explain_other(login)
            return reasons[is_write]

    def find(self, path: SecretPath) -> dict[str, Any] | None:
        """Return the values of a secret, or None if there is none."""
        return self._request("GET", path)

    def read(self, path: SecretPath, advice: str = "", *, may_list: bool = False) -> dict[str, Any]:
        """Return the values of a secret. If it does not exist, raise an error that ends with `advice`.

        `may_list` allows an extra request to check whether the path is a folder, even if the token has limited uses.
        """
        secret = self.find(path)
        if secret is not None:
            return secret
        if (may_list or self.login.token in self.login.service.unlimited) and self.is_listed_as(path, "folder"):
            raise ProblemError(
                f"{redacted(path)} is a folder. Give one of its secrets, which `list --recursive` shows. "
                "For all of them, add --recursive"
            )
        raise MissingError(f"{redacted(path)}: there is no such secret{advice}")

    def store(self, path: SecretPath, values: Values | None) -> None:
        """Write a secret, or delete it if `values` is None.

        Commands must use changes.py instead, which saves an undo copy.
        """
        self._request("DELETE" if values is None else "POST", path, values)

    def kind_of(self, path: SecretPath) -> Literal["secret", "folder", "nothing"]:
        """Return whether a path is a secret, a folder or nothing. This only lists the parent folder."""
        parent, name = posixpath.split(joined(path))
        names = self.names(joined(parent))
        return "secret" if name in names else "folder" if f"{name}/" in names else "nothing"

    def names(self, path: SecretPath) -> list[str]:
        """List the entries of a folder. Subfolders end with a slash."""
        return [str(name) for name in (self._request("LIST", path) or {}).get("keys") or ()]

    def walk(self, top: SecretPath, activity: str = "") -> list[SecretPath]:
        """Return the path of each secret below a folder, with each subfolder at its place in the listing."""
        entries: dict[SecretPath, list[_Entry]] = {}
        level = [top]  # no recursion, because a path can have thousands of levels
        while level:
            for parent, names in zip(level, self.for_each(self.names, level, activity)):
                entries[parent] = self._reachable(parent, names)
            level = [entry.path for parent in level for entry in entries[parent] if entry.is_folder]
        paths, stack = [], [_Entry(top, is_folder=True)]
        while stack:
            if (entry := stack.pop()).is_folder:
                stack += reversed(entries[entry.path])
            else:
                paths.append(entry.path)
        return paths

    def _reachable(self, parent: SecretPath, names: Sequence[str]) -> list[_Entry]:
        """Return a folder's entries, except those that `full_path` would turn into another path."""
        entries = []
        for name in names:
            if name.rstrip("/") in ("", ".", ".."):
                shown = redacted(f"{parent}/{name}".removeprefix("./"))
                self.left_out.append(f"{shown!r} has an extra slash or a dot. Move it with the HTTP API")
            else:
                entries.append(_Entry(joined(parent, name), name.endswith("/")))
        return entries

    def find_all(self, paths: Sequence[SecretPath], activity: str) -> dict[SecretPath, dict[str, Any] | None]:
        """Return the result of `find` for each path."""
        return dict(zip(paths, self.for_each(self.find, paths, activity)))

    def older_paths(self, path: SecretPath) -> list[SecretPath]:
        """Return the paths of the secrets below the same folder in the older layout."""
        if self.older and ".." not in path.split("/"):
            with suppress(DeniedError):  # the service does not allow that layout
                return self.walk(joined(self.older, path))
        return []


def check_same_user(one: Folder, other: Folder) -> None:
    """Refuse a command that would use one user's login for one folder, and a different login for the other."""
    if one.login.token != other.login.token and one.subject.lower() != other.subject.lower():  # the server ignores the case
        names = (
            f"{each.login.source.name} ({f'user {each.subject}' if each.subject else 'of no user, or not valid'})"
            for each in (one, other)
        )
        remedy = ", or ".join(dict.fromkeys(each.login.source.how_to_ignore for each in (one, other)))
        raise ProblemError(f"One command cannot act for two users: {' and '.join(names)}. To keep only one, {remedy}")
