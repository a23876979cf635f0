"""Logs in to the cluster, and reads and writes the checkers' shared state: reports, leases, holds and bookings.

The state is in a KV mount (version 2) that operators and checkers share. Entries are parsed defensively, because they may be
from another release or written by hand.
"""

from __future__ import annotations

import json
import stat
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from pathlib import Path
from ssl import SSLContext
from typing import Any, TypeVar
from urllib.parse import quote

from ...common import files
from ...common.operations import BOOKINGS, HOLDS, LEASES, TAKEOVER, VIEWS
from ...node import takeover, takeover_record
from . import bookings
from .effects import SharedState
from .errors import IdentityError, UnreachableError
from .https import Connection, Response, printable
from .model import Hold, Lease, Phase, SiteStatus, Trial, View
from .probe import FORBIDDEN, OK, ProbeRequest
from .settings import Settings

T = TypeVar("T")

# Seconds between two login attempts. The wait doubles after each refusal.
LOGIN_WAIT_MIN, LOGIN_WAIT_MAX = 15.0, 600.0
# Sent when the checker has no token. The active node rejects it with 403, which still proves that forwarding works.
DUMMY_TOKEN = "s.none"  # noqa: S105


@dataclass(slots=True)
class Token:
    """This checker's token.

    Args:
        value: the token; empty: none.
        renew_at: when half of its lifetime is over, in seconds of the monotonic clock.
        ends_at: when it expires.
        boot: id of the boot that this clock belongs to.
    """

    value: str = ""
    renew_at: float = 0.0
    ends_at: float = 0.0
    boot: str = ""

    def __repr__(self) -> str:
        return f"Token(renew_at={self.renew_at})"


class ClusterClient:
    """The checker's API client, which can reach the cluster through any site.

    Args:
        settings: the checker's settings.
        context: TLS context with the trusted CAs.
        boot: id of this boot.
        clock: the monotonic clock, in seconds.
    """

    def __init__(
        self, settings: Settings, context: SSLContext, boot: str, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._settings = settings
        self._context = context
        self._boot = boot
        self._clock = clock
        self._file = settings.state_dir / "token.json"
        self._token = self._stored_token()
        self._refusals = 0
        self._next_login_at = float("-inf")
        self.login_error = ""
        """Why this checker cannot renew its token or log in; empty if it can."""
        self.reads_bookings = False
        """Whether the report tells operators that this checker carries out bookings."""

    # --- login

    def log_in(self, via: Sequence[str], *, refused: bool = False) -> None:
        """Renew the token or log in, if necessary. After a failure, `login_error` has the reason.

        Each login creates a lease in the cluster. So retries back off, even if the new token is refused too.

        Args:
            via: sites to try, in this order.
            refused: whether the cluster refused the current token.
        """
        now, token = self._clock(), self._token
        if token.value and not refused and now < token.renew_at:
            self._refusals = 0
            return
        if now < self._next_login_at:
            return
        self._next_login_at = now + min(LOGIN_WAIT_MAX, LOGIN_WAIT_MIN * 2.0 ** min(self._refusals, 8))
        try:
            if refused or not token.value or now >= token.ends_at or not self._renew(via):
                self._get_token(via, refused=refused)
        except IdentityError as error:
            self.login_error = str(error)

    def _get_token(self, via: Sequence[str], *, refused: bool) -> None:
        cluster = self._settings.cluster
        body = {"role_id": _read_secret(cluster.role_id_file), "secret_id": _read_secret(cluster.secret_id_file)}
        response = self._request_any(via, "PUT", f"auth/{cluster.login}/login", body, token="")
        if response is None:
            return
        if refused or response.status not in OK:
            self._refusals += 1
        if response.status not in OK:
            raise IdentityError(
                f"The cluster refused this checker's login "
                f"(HTTP {response.status}, {response.errors or 'no reason given'}). "
                "Run egi.secrets.deploy.failover with an operator's access token: it creates a new secret id."
            )
        self._store_token(response)

    def _renew(self, via: Sequence[str]) -> bool:
        response = self._request_any(via, "PUT", "auth/token/renew-self", {})
        if response is None or response.status not in OK:
            return response is None
        # Near its maximum lifetime, a renewal no longer extends the token: then a new one is needed.
        before = self._token.ends_at
        self._store_token(response)
        return before == float("inf") or self._token.ends_at > before + 1

    def _store_token(self, response: Response) -> None:
        auth = response.part("auth")
        now, lease = self._clock(), float(auth.get("lease_duration") or 0)
        self._token = Token(str(auth.get("client_token") or ""), now + lease / 2, now + lease, self._boot)
        self.login_error = ""
        try:
            files.write(self._file, json.dumps(asdict(self._token)), durable=False)
        except OSError:
            return  # the next run logs in again; state.py reports the disk error

    def _stored_token(self) -> Token:
        try:
            content = json.loads(self._file.read_text(encoding="utf-8"))
            token = Token(str(content["value"]), float(content["renew_at"]), float(content["ends_at"]), str(content["boot"]))
        except (OSError, ValueError, KeyError, TypeError):
            return Token()
        # After a reboot, the stored monotonic times are meaningless, so renew the token at once.
        return token if token.boot == self._boot else Token(token.value, 0.0, float("inf"), self._boot)

    # --- writing

    def heartbeat(self, view: View) -> ProbeRequest:
        """Return the request that writes this checker's report."""
        path = self._path("data", VIEWS.in_mount(self._settings.observer))
        # Send one JSON string to keep the audit log small: it stores a 64-character hash for each value.
        names = json.dumps({name: dict(sites) for name, sites in view.names.items()}, separators=(",", ":"))
        body = json.dumps({"data": {"names": names, **({"bookings": True} if self.reads_bookings else {})}}).encode()
        return ProbeRequest(path, self._headers(), body)

    def publish(self, view: View, via: Sequence[str]) -> float | None:
        """Write this checker's report. Return the cluster's commit time in epoch seconds, or None if the write failed."""
        write = self.heartbeat(view)
        for site in via:
            try:
                response = self._connect(site).request("PUT", write.path, write.headers, write.body)
            except UnreachableError:
                continue
            if response.status in OK:
                return commit_time(response)
        return None

    def write_lease(self, name: str, lease: Lease, cas: int, site: str) -> int:
        """Write a name's lease through `site` with check-and-set: the stored lease must still have version `cas`.

        Returns:
            Its new version; 0 if it was not written, or the result is unknown.
        """
        body = {"options": {"cas": cas}, "data": asdict(lease)}
        response = self._request_any((site,), "PUT", f"{self._settings.cluster.mount}/data/{LEASES.in_mount(name)}", body)
        if response is None or response.status not in OK:
            return 0
        return int(response.part("data").get("version") or 0)

    def step_down(self) -> bool:
        """Make the active node step down, unless a standby may be unable to take over. Return whether it did."""
        record = self._read_takeover_record()
        if record is None or takeover.step_down_obstacles([record.standby(node, time.time()) for node in record.nodes]):
            return False
        response = self._request_any((self._settings.observer,), "PUT", "sys/step-down", {})
        return response is not None and response.status in OK

    # --- reading

    def read_shared(self, names: Sequence[str], via: Sequence[str]) -> SharedState | None:
        """Return the other checkers' reports, the holds, bookings and leases; None if any of them cannot be read."""
        mount = self._settings.cluster.mount
        others = self._settings.others
        keys = [*map(VIEWS.in_mount, others), *map(LEASES.in_mount, names)]
        for site in via:
            try:
                held = [
                    held_site
                    for held_site in self._list_keys(site, f"{mount}/metadata/{HOLDS.path}")
                    if held_site in self._settings.sites
                ]
                paths = [*keys, *map(HOLDS.in_mount, held)]
                with ThreadPoolExecutor(len(paths) + 1) as pool:
                    reading = pool.submit(self._read_bookings, site)
                    responses = dict(zip(paths, pool.map(lambda path: self._read_key(site, path), paths), strict=True))  # noqa: B023
                booked = reading.result()
            except UnreachableError:
                continue
            contents = {path: _content(response) for path, response in responses.items()}
            written = {held_site: _time(responses[HOLDS.in_mount(held_site)].part("data", "metadata")) for held_site in held}
            return SharedState(
                views={other: _parse(contents[VIEWS.in_mount(other)], _parse_view) for other in others},
                holds={
                    held_site: hold
                    for held_site in held
                    if (hold := _parse(contents[HOLDS.in_mount(held_site)], _parse_hold)[0]) is not None
                },
                leases={name: _parse(contents[LEASES.in_mount(name)], _parse_lease) for name in names},
                bookings=booked,
                held_since={held_site: since for held_site, since in written.items() if since is not None},
            )
        return None

    def _read_bookings(self, site: str) -> tuple[bookings.Booking, ...] | None:
        response = self._request(site, "GET", f"{self._settings.cluster.mount}/data/{BOOKINGS.path}")
        # A policy from an old backup, or an operator's own, may not allow this read. That must not prevent a failover.
        if response.status == FORBIDDEN:
            return None
        if response.status not in (*OK, 404):
            raise UnreachableError("answer", f"HTTP {response.status}")
        return bookings.parse(response.part("data", "data"))

    def _read_takeover_record(self) -> takeover_record.Record | None:
        """Return the takeover record; None if the read has failed."""
        try:
            response = self._request(self._settings.observer, "GET", f"{self._settings.cluster.mount}/data/{TAKEOVER.path}")
        except UnreachableError:
            return None
        if response.status == FORBIDDEN:  # as for the bookings
            return takeover_record.Record()
        return takeover_record.Record.from_response(response.part("data")) if response.status in (*OK, 404) else None

    def _list_keys(self, site: str, path: str) -> list[str]:
        response = self._request(site, "LIST", path)
        if response.status not in (*OK, 404):
            raise UnreachableError("answer", f"HTTP {response.status}")
        return [str(name) for name in response.part("data").get("keys") or []]

    def _read_key(self, site: str, path: str) -> Response:
        response = self._request(site, "GET", f"{self._settings.cluster.mount}/data/{path}")
        if response.status not in (*OK, 404):
            raise UnreachableError("answer", f"HTTP {response.status}")
        return response

    # --- requests

    def _path(self, kind: str, path: str) -> str:
        return "/v1/" + quote(f"{self._settings.cluster.mount}/{kind}/{path}")

    def _headers(self, token: str | None = None) -> dict[str, str]:
        value = (self._token.value or DUMMY_TOKEN) if token is None else token
        return {"Content-Type": "application/json", **({"X-Vault-Token": value} if value else {})}

    def _connect(self, site: str) -> Connection:
        """Connect with the first generic name for which the site has a valid certificate."""
        last_error = UnreachableError("connect", "no name")
        deadline = time.monotonic() + self._settings.rules.timeout
        for name in self._settings.probed:
            target, seconds_left = self._settings.sites[site], deadline - time.monotonic()
            try:
                return Connection(
                    target.address, name.port, name.name, self._context, seconds_left, listeners=target.listeners
                )
            except UnreachableError as error:
                last_error = error
        raise last_error

    def _request(
        self, site: str, method: str, path: str, body: Mapping[str, Any] | None = None, token: str | None = None
    ) -> Response:
        content = b"" if body is None else json.dumps(body).encode()
        return self._connect(site).request(method, "/v1/" + quote(path), self._headers(token), content)

    def _request_any(
        self, via: Sequence[str], method: str, path: str, body: Mapping[str, Any], token: str | None = None
    ) -> Response | None:
        """Try the sites in order. Return the first response from the active node; None if there is none."""
        for site in via:
            try:
                response = self._request(site, method, path, body, token)
            except UnreachableError:
                continue
            if response.status in OK or response.status in (400, FORBIDDEN):
                return response
        return None


def commit_time(response: Response) -> float | None:
    """Return when a write was committed, by the cluster's clock, seconds since the epoch."""
    return _time(response.part("data"))


def _content(response: Response) -> tuple[dict[str, Any] | None, int]:
    """Return the content and version of a KV entry. A deleted entry has no content; a missing one also has version 0."""
    content = response.part("data").get("data")
    version = int(response.part("data", "metadata").get("version") or 0)
    return (content if isinstance(content, dict) else None), version


def _time(metadata: Mapping[str, Any]) -> float | None:
    """Return the creation time in a KV version's metadata, in epoch seconds; None if it is missing or invalid."""
    try:
        time_of_commit = datetime.fromisoformat(str(metadata.get("created_time") or ""))
    except ValueError:
        return None
    return time_of_commit.replace(tzinfo=time_of_commit.tzinfo or UTC).timestamp()


def _read_secret(path: str) -> str:
    """Return the content of a file that only its owner can read.

    Raises:
        IdentityError: it is missing or empty, or others can read it.
    """
    try:
        mode = stat.S_IMODE(Path(path).stat().st_mode)
        text = Path(path).read_text(encoding="ascii").strip()
    except (OSError, UnicodeDecodeError) as error:
        reason = error.strerror if isinstance(error, OSError) else "not text"
        raise IdentityError(
            f"{path} cannot be read ({reason}), so this checker cannot log in to the cluster. "
            "Run egi.secrets.deploy.failover."
        ) from None
    if mode & 0o077 or not text:
        raise IdentityError(f"{path} is empty, or users other than its owner can read it (mode {mode:04o}, must be 0600).")
    return text


def _parse(stored: tuple[dict[str, Any] | None, int], parser: Callable[[dict[str, Any]], T]) -> tuple[T | None, int]:
    content, version = stored
    if content is None:
        return None, version
    try:
        return parser(content), version
    except (KeyError, ValueError, TypeError, AttributeError):
        return None, version


def _parse_view(content: dict[str, Any]) -> View:
    return View(
        {
            str(name): {str(site): SiteStatus(status) for site, status in sites.items()}
            for name, sites in json.loads(content["names"]).items()
        }
    )


def _parse_hold(content: dict[str, Any]) -> Hold:
    until = Hold.parse_until(content.get("until"))
    return Hold(until, printable(str(content.get("by") or "")), printable(str(content.get("why") or "")))


def _parse_lease(content: dict[str, Any]) -> Lease:
    return Lease(
        holder=str(content["holder"]),
        phase=Phase(content["phase"]),
        source=printable(str(content["source"])),
        target=str(content["target"]),
        why=printable(str(content["why"])),
        lock=float(content.get("lock") or 0),
        at=float(content.get("at") or 0),
        trial=_parse_trial(content["trial"]) if content.get("trial") else None,
    )


def _parse_trial(content: dict[str, Any]) -> Trial:
    accepted, tried, wait = (float(content[key]) for key in ("accepted", "tried", "wait"))
    return Trial(accepted, tried, wait, printable(str(content["error"])))
