"""Shares each node's disk space state with the others, and makes an active node with low disk space step down."""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any

from ..common import operations
from ..common.backup_errors import BackupError, ForbiddenError
from ..common.quorum import is_majority
from ..node import takeover, takeover_record
from . import settings
from .api import QuotaApi
from .settings import Limits

RESUME_RESERVE_FACTOR = (
    1.25  # this multiple of the reserve must be free before writes are unblocked, or a standby may take over
)
_REPORT_INTERVAL = 300  # seconds after which a standby repeats its report, unless its disk is low
# Consecutive failures to send a standby's disk report before the job fails. An election can cause a single failure.
_MAX_ATTEMPTS = 3
_HOUR = 3600
_ABSENT_AFTER = 300  # seconds for which a member must be unhealthy, so that a restart or an election blocks nobody
_AUTOPILOT = "sys/storage/raft/autopilot/state"
_REKEY_PATHS = ("sys/rotate/root/init", "sys/rekey/init")  # OpenBao, HashiCorp Vault


def is_low(limits: Limits, *, was_low: bool) -> bool:
    """Return whether this node has too little free space."""
    return settings.free(limits.data_dir) < limits.reserve * (RESUME_RESERVE_FACTOR if was_low else 1)


def report_space(api: QuotaApi, limits: Limits, last_report: dict[str, Any], *, low: bool) -> dict[str, Any]:
    """Report this standby's disk space state to the active node. Return the `last_report` for the next run.

    Raises:
        BackupError: the report failed while disk space is low, or it failed several times in a row.
    """
    state = {"low": low, "room": not is_low(limits, was_low=True)}
    if not low and last_report.get("state") == state and 0 <= time.monotonic() - last_report["at"] < _REPORT_INTERVAL:
        return last_report
    until = time.time() + 30 + 3 * limits.interval
    try:
        api.store_entry(
            f"disks/{api.node}", {"until": until * low, "room_until": (until + _REPORT_INTERVAL) * state["room"]}
        )
    except BackupError:
        if low or last_report.get("failed", 0) + 1 >= _MAX_ATTEMPTS:
            raise
        return {"failed": last_report.get("failed", 0) + 1}
    return {"state": state, "at": time.monotonic()}


def most_are_low(api: QuotaApi) -> bool:
    """Return whether the quorum depends on a standby that is low on disk space."""
    low = {name for name in api.others if _is_unexpired(api.entry(f"disks/{name}").get("until", 0))}
    members = len(api.others) + 1

    def is_quorum_without(names: set[str]) -> bool:
        return is_majority(members - len(names), members)

    return bool(low) and not (is_quorum_without(low) and is_quorum_without(low | _absent(api)))


def _absent(api: QuotaApi) -> set[str]:
    """Return the standbys that autopilot has reported as unhealthy for several minutes."""
    try:
        peers = api.ask("GET", _AUTOPILOT).get("servers", {})
    except ForbiddenError:  # the job's policy may come from an old backup
        return set()
    return {
        name
        for name, peer in peers.items()
        if name in api.others
        and not peer["healthy"]
        and time.time() - datetime.fromisoformat(peer["stable_since"]).timestamp() >= _ABSENT_AFTER
    }


def step_down(api: QuotaApi) -> str:
    """Make this node step down if that is safe. Return "" on success, or the reason why it stays active."""
    if not (obstacle := _step_down_obstacle(api)):
        # Store this first, because no node is active just after the step-down.
        api.store_entry("step-down", {"node": api.node, "next": time.time() + _HOUR})
        api.ask("POST", "sys/step-down", {})
    return obstacle


def _step_down_obstacle(api: QuotaApi) -> str:  # noqa: PLR0911 - one for each reason
    if not is_majority(len(api.others), len(api.others) + 1):
        return "the cluster has fewer than three nodes"
    if _is_unexpired(api.entry("step-down").get("next", 0)):
        return "a node with low disk space has already stepped down in the last hour"
    peers = api.ask("GET", _AUTOPILOT).get("servers", {})
    for name in sorted({*api.others, *peers} - {api.node}):
        if not (peers.get(name, {}).get("healthy") and peers[name].get("status") == "voter"):
            return f"{name} is not a healthy voter"
        if not _is_unexpired(api.entry(f"disks/{name}").get("room_until", 0)):
            return f"{name} has not reported enough free space"
    if unable := takeover.step_down_obstacles(
        _standbys(api, {name: peer.get("last_index", 0) for name, peer in peers.items()})
    ):
        return f"{unable[0].node} cannot become active, because {unable[0].reason}"
    # As in cluster/lock.py, a lock without an expiry time counts as held, because another release may have written it.
    lock = api.ask("GET", operations.LOCK.data()).get("data")
    if lock and not (isinstance(lock.get("until"), int) and lock["until"] <= time.time()):
        return "an operator's run holds the lock"
    # A rekey spans several playbook runs, and its progress is lost if the active node changes.
    rekey = next((status for path in _REKEY_PATHS if (status := api.ask("GET", path))), {})
    return "" if rekey.get("started") is False else "a rekey is in progress"


def _standbys(api: QuotaApi, indexes: Mapping[str, int]) -> list[takeover.Standby]:
    try:
        record = takeover_record.Record.from_response(api.ask("GET", takeover_record.PATH))
    except ForbiddenError:  # the job's policy may come from an old backup
        record = takeover_record.Record()
    return [
        replace(record.standby(name, time.time()), behind=indexes.get(api.node, 0) - indexes[name]) for name in api.others
    ]


def _is_unexpired(until: float) -> bool:
    """Return whether an expiry time is still ahead. One that is over two hours ahead means a wrong clock, and is ignored."""
    return 0 < until - time.time() < 2 * _HOUR
