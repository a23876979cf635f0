"""Shares each node's disk space state with the others, and makes an active node with low disk space step down."""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ..backup_base.errors import BackupError
from ..node import takeover, takeover_record
from . import settings
from .api import Api
from .settings import Limits

RESUME = 1.25  # times the reserve must be free before users write again, and for a standby to take over
_REPEAT = 300  # seconds after which a standby repeats its report, unless its disk is low
_TRIES = 3  # of a standby to send its report, before its job fails. An election makes one fail
_HOUR = 3600
_REKEY = ("sys/rotate/root/init", "sys/rekey/init")  # OpenBao, HashiCorp Vault


def is_low(limits: Limits, *, was_low: bool) -> bool:
    """Return whether this node has too little free space."""
    return settings.free(limits.data_dir) < limits.reserve * (RESUME if was_low else 1)


def tell(api: Api, limits: Limits, told: dict[str, Any], *, low: bool) -> dict[str, Any]:
    """Report this standby's disk space state to the active node. Return `told` for the next run.

    Raises:
        BackupError: the report failed while disk space is low, or it failed several times in a row.
    """
    state = {"low": low, "room": not is_low(limits, was_low=True)}
    if not low and told.get("state") == state and 0 <= time.monotonic() - told["at"] < _REPEAT:
        return told
    until = time.time() + 30 + 3 * limits.interval
    try:
        api.store(f"disks/{api.node}", {"until": until * low, "room_until": (until + _REPEAT) * state["room"]})
    except BackupError:
        if low or told.get("failed", 0) + 1 >= _TRIES:
            raise
        return {"failed": told.get("failed", 0) + 1}
    return {"state": state, "at": time.monotonic()}


def most_are_low(api: Api) -> bool:
    """Return whether so many standbys have too little space that the cluster cannot lose them."""
    low = sum(_holds(api.record(f"disks/{name}").get("until", 0)) for name in api.others)
    return 2 * low >= len(api.others) + 1


def step_down(api: Api) -> str:
    """Make this node step down, if that is safe. Return why it has not; empty if it has."""
    if not (obstacle := _obstacle(api)):
        api.store("step-down", {"node": api.node, "next": time.time() + _HOUR})  # first: afterwards no node is active
        api.ask("POST", "sys/step-down", {})
    return obstacle


def _obstacle(api: Api) -> str:  # noqa: PLR0911 - one for each reason
    if len(api.others) < 2:  # noqa: PLR2004 - without this node, the others must be a majority
        return "the cluster has fewer than three nodes"
    if _holds(api.record("step-down").get("next", 0)):
        return "a node with low disk space has already stepped down in the last hour"
    peers = api.ask("GET", "sys/storage/raft/autopilot/state").get("servers", {})
    for name in sorted({*api.others, *peers} - {api.node}):
        if not (peers.get(name, {}).get("healthy") and peers[name].get("status") == "voter"):
            return f"{name} is not a healthy voter"
        if not _holds(api.record(f"disks/{name}").get("room_until", 0)):
            return f"{name} has not reported enough free space"
    if unable := takeover.against_step_down(
        _standbys(api, {name: each.get("last_index", 0) for name, each in peers.items()})
    ):
        return f"{unable[0].node} cannot become active, because {unable[0].reason}"
    # As in cluster/lock.py, content without an end may be the lock of another release.
    lock = api.ask("GET", "operations/data/lock/run").get("data")
    if lock and not (isinstance(lock.get("until"), int) and lock["until"] <= time.time()):
        return "an operator's run holds the lock"
    # A rekey lasts for several runs, and only the active node knows of it.
    rekey = next((found for path in _REKEY if (found := api.ask("GET", path))), {})
    return "" if rekey.get("started") is False else "a rekey is in progress"


def _standbys(api: Api, indexes: Mapping[str, int]) -> list[takeover.Standby]:
    try:
        record = takeover_record.Record.from_response(api.ask("GET", takeover_record.PATH))
    except BackupError:  # for example, the policy is of an earlier release
        record = takeover_record.Record()
    return [
        replace(record.standby(name, time.time()), behind=indexes.get(api.node, 0) - indexes[name]) for name in api.others
    ]


def _holds(until: float) -> bool:
    """Return whether a record is still valid. One that ends much later was written by a wrong clock, or is read by one."""
    return 0 < until - time.time() < 2 * _HOUR
