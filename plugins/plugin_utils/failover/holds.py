"""Holds: no generic name is moved to a held site until the hold is released or expires.

Holds are stored in the cluster (`operations/data/holds/<site>`), where all checkers read them. They expire by the cluster's
clock. Writes use check-and-set, so two operators cannot overwrite each other's hold unnoticed.

Source of the API: https://openbao.org/api-docs/secret/kv/kv-v2/
"""

import math
from collections.abc import Collection, Mapping
from dataclasses import asdict, replace
from datetime import datetime
from typing import Any

from ...module_utils import values
from ...module_utils.common.operations import HOLDS
from ...module_utils.errors import HoldError, RefusedError
from ...module_utils.programs.endpoint_failover.model import Hold
from ..api.server import Server

_LONGEST = 10 * 365 * 86400  # maximum duration of a hold, in seconds


def seconds(text: str) -> int:
    """Return the duration of a hold in seconds. It needs a unit, because `for=2` more likely means hours than seconds.

    Raises:
        HoldError: it is not valid.
    """
    try:
        duration = math.ceil(values.duration(text, needs_unit=True))
    except ValueError as error:
        raise HoldError(f"The duration of the hold {error}") from None
    if not 0 < duration <= _LONGEST:
        raise HoldError(f"'{text}' is not a duration of 1s to 10y. To hold a site until it is released, omit it.")
    return duration


def read(server: Server, site: str, now: float = math.inf) -> tuple[Hold | None, int]:
    """Return a site's hold, expired or not, and the version of its key; None and 0 if there is none.

    If `now` (the cluster's clock) is given, a hold whose creation time is in the future is ignored.
    """
    version = int((server.read(HOLDS.metadata(site)) or {}).get("current_version") or 0)
    stored = server.read(HOLDS.data(site)) or {}
    content: Mapping[str, Any] = stored.get("data") or {}
    if not content:
        return None, version
    until = math.ceil(Hold.parse_until(content.get("until")))
    hold = Hold(until, str(content.get("by") or ""), str(content.get("why") or ""))
    written = datetime.fromisoformat(stored["metadata"]["created_time"]).timestamp()
    return None if hold.is_misdated(written, now) else hold, version


def active(server: Server, now: int) -> dict[str, Hold]:
    """Return the holds that have not expired, by site."""
    found = {site: read(server, site, now)[0] for site in server.names(HOLDS.metadata())}
    return {site: hold for site, hold in found.items() if hold is not None and hold.is_active(now)}


def place(server: Server, site: str, hold: Hold, now: int, *, check_mode: bool = False) -> tuple[Hold | None, Hold]:
    """Put a maintenance hold on a site.

    Args:
        server: the API, with an operator's login.
        site: the site.
        hold: the new hold. It can add an end time to the same operator's open-ended hold, but never moves an end time
            earlier.
        now: the cluster's clock, in seconds since the epoch.
        check_mode: change nothing.

    Returns:
        The previous hold, and the current one.

    Raises:
        HoldError: another operator holds the site, or has just changed the hold.
    """
    before, version = read(server, site, now)
    if before and before.is_active(now) and before.by != hold.by:
        raise HoldError(
            f"{site} is already held by {before.by or 'an unknown operator'} ({before.why or 'no reason given'}). Ask this "
            f"operator. Any operator can release it: egi.secrets.operate.restore_site -e site={site}."
        )
    if before and before.is_active(now) and (before.until == hold.until or 0 < hold.until <= before.until):
        return before, before  # the existing hold lasts at least as long, so keep it and its reason
    if before and before.is_active(now) and not hold.why:
        hold = replace(hold, why=before.why)
    if not check_mode:
        try:
            server.write(HOLDS.data(site), {"options": {"cas": version}, "data": asdict(hold)})
        except RefusedError as error:
            if error.outdated:
                raise HoldError(f"Another operator has just changed the hold on {site}. Run this playbook again.") from None
            raise
    return before, hold


def release(server: Server, site: str, *, check_mode: bool = False) -> Hold | None:
    """Remove the maintenance hold from a site. Return that hold, even if it had expired."""
    before, _ = read(server, site)
    if before and not check_mode:
        server.delete(HOLDS.data(site))
    return before


def held_by_others(holds: Mapping[str, Hold], sites: Collection[str], holder: str) -> list[str]:
    """Return a message for each of `sites` that somebody other than `holder` holds."""
    return [
        f"{site} is held by {hold.by or 'somebody'} ({hold.why or 'no reason given'}). The cluster could lose that site and "
        "another node at the same time. Nothing was changed. Ask the operator, or release the site first: "
        f"egi.secrets.operate.restore_site -e site={site}"
        for site, hold in holds.items()
        if site in sites and hold.by != holder
    ]
