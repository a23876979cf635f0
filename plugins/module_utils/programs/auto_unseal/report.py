"""Finds what would keep this node sealed after a restart, and writes it for the status and for the alerts."""

from __future__ import annotations

import json
import time
from contextlib import suppress

from ...common import files, metrics
from . import hold, node_key, peers, server, shares, stored
from .errors import DamagedError, UnsealError
from .settings import Settings

INTERVAL = 10.0  # seconds between two reports
_HOUR = 3600


def count_unseal(settings: Settings, now: float) -> None:
    """Record that the node has unsealed itself. A counter in memory would miss a host that reboots again and again."""
    times = [now]
    with suppress(DamagedError):  # it only counts, and is written anew
        times = [*_recent(settings, now), now]
    files.write(settings.state / "unseals.json", json.dumps({"times": times}))


def _recent(settings: Settings, now: float) -> list[float]:
    file = settings.state / "unseals.json"
    try:
        return [each for each in stored.read_json(file, times=list).get("times", []) if abs(now - each) < _HOUR]
    except TypeError:
        raise DamagedError(file) from None


def write_obstacle(settings: Settings, obstacle: str) -> None:
    """Record why the watch does not unseal the server, for `status`. Empty: it is unsealed."""
    files.write(settings.runtime / "obstacle", obstacle)


def status(settings: Settings) -> list[str]:
    """Return the reason why the server is sealed now, followed by the result of `problems`."""
    seen, obstacle = server.seal_status(settings.socket), ""
    if seen and seen.sealed:
        with suppress(OSError, ValueError):
            obstacle = (settings.runtime / "obstacle").read_text(encoding="utf-8")
        obstacle = obstacle or "auto-unseal has reported no reason yet. Check it with `systemctl status auto-unseal`."
    return _with_obstacle(settings, obstacle)


def _with_obstacle(settings: Settings, obstacle: str) -> list[str]:
    found = problems(settings)
    if obstacle and not hold.reason(settings.state):
        return [f"{settings.node} stays sealed. {obstacle}", *(each for each in found if obstacle not in each)]
    return found


def problems(settings: Settings) -> list[str]:
    """Return a message for each problem that could prevent auto-unseal. No key is decrypted."""
    node, found = settings.node, []
    if why := hold.reason(settings.state):
        advice = "Unseal it only if it is a member" if why == hold.EXCLUDED else "Unseal it"
        found.append(
            f"{node} does not unseal itself, because {hold.REASONS[why]}. {advice}. If it is unsealed, run "
            "`auto-unseal release` there."
        )
    if not settings.peers:
        return [*found, f"{node} does not unseal itself, because it is the only member. Add sites, then rekey."]
    try:
        key = node_key.read(node_key.file(settings))
        if not key or not shares.read(settings.bundle, key.fingerprint):
            return [*found, f"{node} does not unseal itself, because it holds no shares. Run egi.secrets.operate.rekey."]
        survey = peers.survey(settings, key.key_ids)
    except UnsealError as error:
        return [*found, f"{node} does not unseal itself. {error}"]
    found += [f"{node} may no longer be a member: {each}" for each in survey.objections]
    found += [f"{node} does not unseal itself. {survey.wrong_clock}"] if survey.wrong_clock else []
    found += [
        f"The tang server of {each} cannot decrypt the key of {node}. Run egi.secrets.site." for each in survey.without_key
    ]
    return found + [
        f"The tang server of {each} does not respond to {node} on port {settings.port}." for each in survey.silent
    ]


def write(settings: Settings, obstacle: str) -> None:
    """Write the report and the metrics.

    Args:
        settings: of this node.
        obstacle: why the server is still sealed; empty if it is not.
    """
    found, now, unseals = _with_obstacle(settings, obstacle), time.time(), 0
    try:
        unseals = len(_recent(settings, now))
    except DamagedError as error:
        found.append(f"{settings.node} cannot count how often it unseals itself. {error}")
    files.write(settings.runtime / "report.json", json.dumps({"time": now, "problems": found, "unseals": unseals}))
    lines = [
        *(metrics.line("secrets_auto_unseal_problem", 1, what=each) for each in found),
        metrics.line("secrets_auto_unseal_last_hour", unseals),
        metrics.line("secrets_auto_unseal_timestamp_seconds", round(now)),
    ]
    metrics.write(settings.metrics, lines)
