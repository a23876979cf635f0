"""Reports problems that would keep this node sealed after a restart, for the status command and for alerts."""

from __future__ import annotations

import json
import time
from contextlib import suppress

from ...common import files, metrics
from . import hold, node_key, peers, server, shares
from .errors import DamagedError, UnsealError
from .settings import Settings

INTERVAL = 10.0  # seconds between two reports
_HOUR = 3600


def count_unseal(settings: Settings, now: float) -> None:
    """Record on disk that the node has unsealed itself. An in-memory counter could not detect a reboot loop."""
    times = [now]
    with suppress(DamagedError):  # the file is only a counter, so it is safe to overwrite
        times = [*_recent_unseals(settings, now), now]
    files.write(settings.state / "unseals.json", json.dumps({"times": times}))


def _recent_unseals(settings: Settings, now: float) -> list[float]:
    counter = files.read_json(settings.state / "unseals.json", DamagedError, times=list[float])
    return [when for when in counter.get("times", []) if abs(now - when) < _HOUR]


def write_obstacle(settings: Settings, obstacle: str) -> None:
    """Record why the server is still sealed, for `status`. An empty string means that it is unsealed."""
    files.write(settings.runtime / "obstacle", obstacle)


def status(settings: Settings) -> list[str]:
    """Return the reason why the server is sealed now, followed by the result of `problems`."""
    seal_status, obstacle = server.seal_status(settings.socket), ""
    if seal_status and seal_status.sealed:
        with suppress(OSError, ValueError):
            obstacle = (settings.runtime / "obstacle").read_text(encoding="utf-8")
        obstacle = obstacle or "auto-unseal has reported no reason yet. Check it with `systemctl status auto-unseal`."
    return _problems_with_seal_reason(settings, obstacle)


def _problems_with_seal_reason(settings: Settings, obstacle: str) -> list[str]:
    messages = problems(settings)
    if obstacle and not hold.reason(settings.state):
        return [f"{settings.node} stays sealed. {obstacle}", *(message for message in messages if obstacle not in message)]
    return messages


def problems(settings: Settings) -> list[str]:
    """Return a message for each problem that could prevent auto-unseal. No key is decrypted."""
    node, messages = settings.node, []
    if reason := hold.reason(settings.state):
        advice = "Unseal it only if it is a member" if reason == hold.EXCLUDED else "Unseal it"
        messages.append(
            f"{node} does not unseal itself, because {hold.REASONS[reason]}. {advice}. If it is unsealed, run "
            "`auto-unseal release` there."
        )
    if not settings.peers:
        return [*messages, f"{node} does not unseal itself, because it is the only member. Add sites, then rekey."]
    try:
        key = node_key.read(node_key.file(settings))
        if not key or not shares.read(settings.bundle, key.fingerprint):
            return [*messages, f"{node} does not unseal itself, because it holds no shares. Run egi.secrets.operate.rekey."]
        survey = peers.survey(settings, key.key_ids)
    except UnsealError as error:
        return [*messages, f"{node} does not unseal itself. {error}"]
    messages += [f"{node} may no longer be a member: {objection}" for objection in survey.objections]
    messages += [f"{node} does not unseal itself. {survey.wrong_clock}"] if survey.wrong_clock else []
    when = f" when {' or '.join(survey.silent)} is back" if survey.silent and not survey.helpers else ""
    messages += [
        f"The tang server of {member} cannot decrypt the key of {node}. Run egi.secrets.site{when}."
        for member in survey.without_key
    ]
    return messages + [
        f"The tang server of {member} does not respond to {node} on port {settings.port}." for member in survey.silent
    ]


def write(settings: Settings, obstacle: str) -> None:
    """Write the report and the metrics.

    Args:
        settings: the settings of this node.
        obstacle: why the server is still sealed; empty if it is not.
    """
    messages, now, unseals = _problems_with_seal_reason(settings, obstacle), time.time(), 0
    try:
        unseals = len(_recent_unseals(settings, now))
    except DamagedError as error:
        messages.append(f"{settings.node} cannot count how often it unseals itself. {error}")
    files.write(settings.runtime / "report.json", json.dumps({"time": now, "problems": messages, "unseals": unseals}))
    lines = [
        *(metrics.line("secrets_auto_unseal_problem", 1, what=message) for message in messages),
        metrics.line("secrets_auto_unseal_last_hour", unseals),
        metrics.line("secrets_auto_unseal_timestamp_seconds", round(now)),
    ]
    metrics.write(settings.metrics, lines)
