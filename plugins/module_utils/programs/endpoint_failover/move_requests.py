"""Passes operators' requests to move a generic name to the running checker, through a file."""

from __future__ import annotations

import json
import signal
import time
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path

from ...common import files
from .errors import FailoverError
from .lock import Lock
from .state import boot_id

FILE = "wishes.json"


@dataclass(frozen=True, slots=True)
class MoveRequest:
    """A request to move a name.

    Args:
        site: the new site.
        until: when the request expires, in seconds of the monotonic clock.
        boot: id of the boot that this clock belongs to.
    """

    site: str
    until: float
    boot: str


def read(directory: Path) -> dict[str, str]:
    """Return the requests that have not expired: name → site."""
    now, boot = time.monotonic(), boot_id()
    return {
        name: request.site for name, request in _stored(directory).items() if request.boot == boot and now < request.until
    }


def add(directory: Path, sites: Mapping[str, str], seconds: float) -> None:
    """Request that names are moved, and let the running checker check them at once.

    Args:
        directory: the checker's state directory.
        sites: name → site.
        seconds: how long the request is valid.

    Raises:
        FailoverError: the file cannot be written.
    """
    until = time.monotonic() + seconds
    new = {name: MoveRequest(site, until, boot_id()) for name, site in sites.items()}
    _store(directory, {**_stored(directory), **new})
    trigger_check(directory)


def remove(directory: Path, names: Mapping[str, str]) -> None:
    """Remove requests, given as name → site. A newer request for another site stays."""
    _store(directory, {name: request for name, request in _stored(directory).items() if names.get(name) != request.site})


def ask_retry(directory: Path, names: Iterable[str]) -> None:
    """Ask the checker to retry the DynDNS update of each name now, even if it is backing off after a rejection.

    Each request is a marker file that the checker deletes. So it causes only one retry, even if the checker restarts.
    """
    for name in names:
        with suppress(OSError):  # the checker then keeps waiting, and its status says why
            (directory / f"retry-{name}").touch(mode=0o600)


def take_retry(directory: Path, name: str) -> bool:
    """Return whether `ask_retry` was called for a name, and remove that request."""
    try:
        (directory / f"retry-{name}").unlink()
    except OSError:
        return False
    return True


def trigger_check(directory: Path) -> bool:
    """Signal the running checker to probe all sites and reread the holds now. Return whether a checker is running."""
    runs = Lock(directory).runs()
    for run in runs:
        run.signal(signal.SIGUSR1)
    return bool(runs)


def _stored(directory: Path) -> dict[str, MoveRequest]:
    try:
        content = json.loads((directory / FILE).read_text(encoding="utf-8"))
        return {
            str(name): MoveRequest(str(request["site"]), float(request["until"]), str(request["boot"]))
            for name, request in content.items()
        }
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return {}


def _store(directory: Path, requests: Mapping[str, MoveRequest]) -> None:
    content = {name: asdict(request) for name, request in requests.items()}
    try:
        files.write(directory / FILE, json.dumps(content), durable=False)
    except OSError as error:
        raise FailoverError(
            f"{directory / FILE} cannot be written ({error.strerror}). Run this command as the checker's user: "
            "runuser -u endpoint-failover -- endpoint-failover …"
        ) from None
