"""Keeps the revocation list (CRL) of each declared `pki` mount valid.

By default, the server rebuilds the list only when a certificate is revoked, so it expires after 72 hours. With
`auto_rebuild`, a revocation waits for the next rebuild, which comes `auto_rebuild_grace_period` before the list expires.
So that period is almost as long as `expiry`.
"""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ....module_utils.errors import RefusedError
from ...api.server import Server
from ..compare import same, seconds
from ..objects import DeclaredObject
from .paths import PKI_CRL, Place

GRACE = "auto_rebuild_grace_period"
_HOUR = 3600  # seconds between two rebuilds
_SHARE = 1 / 4  # of `expiry`, if that is less than an hour
_DEFAULT_EXPIRY = 72 * _HOUR
_DEFAULT_GRACE = 12 * _HOUR
_TIMEOUT = 90.0  # seconds for a rebuild, which reads each revoked certificate

Json = Mapping[str, Any]


def implicit(place: Place) -> DeclaredObject:
    """Return the settings of a mount that does not declare them. `completed` adds what depends on the server."""
    return DeclaredObject(place.ident(PKI_CRL.path), {"auto_rebuild": True}, implicit=True)


def completed(item: DeclaredObject, live: Json) -> DeclaredObject:
    """Return implicit settings that only turn on the rebuilds, and change nothing if these are on already."""
    return replace(item, content={} if live.get("auto_rebuild") else _rebuilds(live), exact=False)


def with_defaults(settings: Json) -> dict[str, Any]:
    """Return declared settings with our defaults for the rebuilds, unless they turn these off."""
    given = {name: value for name, value in settings.items() if value not in (None, "")}
    return {**settings, **(_rebuilds(given) if same(True, given.get("auto_rebuild", True)) else {}), **given}


def expiry(settings: Json) -> int:
    """Return the seconds for which a list is valid."""
    return int(seconds(str(settings.get("expiry"))) or _DEFAULT_EXPIRY)


def delay(settings: Json) -> str:
    """Return how long a revocation takes to reach clients with these settings, if that is more than an hour; or else ""."""
    if same(True, settings.get("disable")):
        return "never appears in the revocation list, because `disable` is set"
    waiting = expiry(settings) - (seconds(str(settings.get(GRACE))) or _DEFAULT_GRACE)
    if waiting <= _HOUR or not same(True, settings.get("auto_rebuild")):
        return ""
    return f"takes up to {waiting / _HOUR:.3g} hours to appear in the revocation list, because of {GRACE}"


def rebuild(server: Server, place: Place) -> None:
    """Rebuild the list after its settings have changed. The old one may have expired, or last much longer than `expiry`."""
    # A failed write would hold back the removals of the run. The nodes report a list that is not valid.
    with suppress(RefusedError):
        server.request("GET", f"{place.prefix}crl/rotate", timeout=_TIMEOUT)


def _rebuilds(settings: Json) -> dict[str, Any]:
    grace = int(expiry(settings) - min(_HOUR, expiry(settings) * _SHARE))
    return {"auto_rebuild": True, GRACE: f"{grace}s" if grace % _HOUR else f"{grace // _HOUR}h"}
