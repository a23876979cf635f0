"""A daily TLS handshake with each DynDNS server. It shows that this node reaches the server, and trusts its certificate.

The results are in a file, which the running checker and the command `try-dyndns` both write.
"""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from pathlib import Path
from urllib.parse import urlsplit

from ...common import files
from . import dyndns
from .errors import UnreachableError
from .https import tls_context
from .model import Alarm
from .settings import Dyndns, Settings
from .trials import ALARM, DAY

FILE = "handshakes.json"
# All times are in seconds.
AFTER_FAILURE, AFTER_WARNING = 60.0, 3600.0  # delay until the next handshake; short, so that a repair is noticed soon
SECOND_TRY = 5.0  # wait before a retry, so that a lost packet or a server restart does not count as a failure
# Warn this long before a certificate expires. The period is capped at a quarter of its lifetime, because normal renewal
# starts when a third is left.
WARN_AHEAD = 21 * DAY


@dataclass(frozen=True, slots=True)
class Handshake:
    """The result of a handshake. Times are seconds since the epoch, by this host's clock.

    Args:
        at: when it was made.
        error: why it failed; empty if it succeeded.
        begins: start of the validity of the server's certificate; 0 after a failure.
        expires: its end; 0 after a failure.
    """

    at: float
    error: str = ""
    begins: float = 0.0
    expires: float = 0.0

    @property
    def expires_soon(self) -> bool:
        """Whether the certificate should have been renewed."""
        return not self.error and self.expires - self.at < min(WARN_AHEAD, (self.expires - self.begins) / 4)

    def is_old(self, now: float) -> bool:
        """Whether the next handshake is due."""
        return not 0 <= now - self.at < (AFTER_FAILURE if self.error else AFTER_WARNING if self.expires_soon else DAY)


def server_of(account: Dyndns) -> str:
    """Return host and port of a DynDNS server."""
    return urlsplit(account.url).netloc


def servers(settings: Settings) -> dict[str, Dyndns]:
    """Return the distinct DynDNS servers, as a mapping from host and port to one account on that server."""
    return {server_of(name.dyndns): name.dyndns for name in settings.names}


def make_handshake(account: Dyndns, timeout: float) -> Handshake:
    """Perform a TLS handshake with a DynDNS server, and retry once if it fails. No HTTP request is sent."""
    reason = ""
    for pause in (0.0, SECOND_TRY):
        time.sleep(pause)
        try:
            connection = dyndns.connect(account, tls_context(account.ca_file), timeout)
        except UnreachableError as error:
            reason = error.why
        else:
            validity = connection.validity()
            connection.close()
            return Handshake(time.time(), "", *validity)
    return Handshake(time.time(), reason)


def problem(server: str, last: Handshake) -> str:
    """Return a message about the server's problem; empty if it has none."""
    if last.error:
        return (
            f"No name can be moved through the DynDNS server {server}: {last.error}. Repair that server, or tell its "
            "operator."
        )
    if last.expires_soon:
        day = datetime.fromtimestamp(last.expires, UTC).date()
        return (
            f"The certificate of the DynDNS server {server} expires on {day}. "
            "After that, no name can be moved. Renew it, or tell the server's operator."
        )
    return ""


def read(directory: Path) -> dict[str, Handshake]:
    """Return the last handshake result for each DynDNS server; empty if the file cannot be read."""
    try:
        return {
            server: Handshake(float(fields["at"]), str(fields["error"]), float(fields["begins"]), float(fields["expires"]))
            for server, fields in json.loads((directory / FILE).read_text(encoding="utf-8")).items()
        }
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return {}


def store(directory: Path, results: Mapping[str, Handshake]) -> None:
    """Write the handshake results, replacing the previous file.

    Raises:
        OSError: it cannot be written.
    """
    files.write(directory / FILE, json.dumps({server: asdict(result) for server, result in results.items()}), durable=False)


class Handshakes:
    """Runs the TLS handshakes in a background thread, so that an unresponsive DynDNS server cannot delay a check.

    Attributes:
        results: server → its last handshake.
    """

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._stored: dict[str, Handshake] = {}
        self._thread: threading.Thread | None = None
        self.results: dict[str, Handshake] = {}

    def refresh(self) -> None:
        """Load new results from the file, and start the handshakes that are due."""
        if self._thread is not None and self._thread.is_alive():
            return
        configured = servers(self._settings)
        if (stored := read(self._settings.state_dir)) != self._stored:
            self._stored, self.results = stored, {server: stored[server] for server in configured if server in stored}
        now = time.time()
        due = {
            key: account for key, account in configured.items() if key not in self.results or self.results[key].is_old(now)
        }
        if due:
            self._thread = threading.Thread(target=self._run_handshakes, args=(due,), daemon=True)
            self._thread.start()

    def _run_handshakes(self, due: Mapping[str, Dyndns]) -> None:
        timeout = self._settings.rules.dyndns_timeout
        self.results = self.results | {server: make_handshake(account, timeout) for server, account in due.items()}
        with suppress(OSError):  # state.py reports the disk error
            store(self._settings.state_dir, self.results)

    def reached(self) -> set[str]:
        """Return the generic names whose DynDNS server passed the last TLS handshake."""
        working = {server for server, last in self.results.items() if not last.error}
        return {name.name for name in self._settings.names if server_of(name.dyndns) in working}

    def alarms(self) -> list[Alarm]:
        """Return an alarm for each server with a problem."""
        problems = {server: problem(server, last) for server, last in self.results.items()}
        return [Alarm(f"{ALARM} server {server}", text) for server, text in problems.items() if text]
