"""Formats the status for a terminal of `WIDTH` columns: the verdict, the problems, the nodes, and other facts."""

import re
import textwrap
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import fields
from typing import Any

from ...module_utils.health import mutes
from ...module_utils.health.checks import backups_stopped, monitoring, users_path
from ...module_utils.health.model import CRITICAL, SERVICE, WARNING
from ...module_utils.health.nodes import NodeStatus
from ...module_utils.node.root_record import format_time
from ...module_utils.node.version import VERSION
from ...module_utils.programs.endpoint_failover.bookings import Booking
from ...module_utils.programs.endpoint_failover.model import MAX_TIME
from .names import UNKNOWN
from .ports import USERS_ACCESS
from .report import Status

WIDTH = 110
HEADINGS = ("NODE", "SITE", "STATE", "VERSION", "UP", "VOTER", "LAG", "CLOCK", "TLS", "DISK", "AUDIT", "RESTART")
_MAX_BLOCKED_USERS_SHOWN = 3
_MUTE_ADVICE = (
    "To mute a warning that you cannot fix now, add its line to group_vars/all.yml, fill in the reason, and run "
    "egi.secrets.deploy.monitoring:"
)
_DAY, _HOUR, _MINUTE = 86_400.0, 3_600.0, 60.0


def screen(status: Status, operators: Mapping[str, str] | None = None) -> str:
    """Return the status as text.

    `operators` maps user IDs (OIDC subjects) to names, because a maintenance hold records only the ID of who set it.
    """

    def lines(*messages: str) -> list[str]:
        return [line for message in messages for line in _wrap_text(_with_operator_names(message, operators or {})) or [""]]

    table = [list(HEADINGS), *(_node_row(node) for node in status.nodes)]
    widths = [max(len(row[column]) for row in table) for column in range(len(HEADINGS))]
    rows = ["  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip() for row in table]
    notes = [f"Note: {note}" for note in status.notes]
    facts = lines("", status.cluster, status.configuration, *_fact_lines(status), *notes)
    if how_to_mute := mutes.suggested_lines(status.todo, time.time()):
        facts += [*lines("", _MUTE_ADVICE), *how_to_mute]
    muted = [
        f"Muted until {_time(mute.until)} ({mute.reason}): {finding} [{finding.check.severity}: {finding.check.name}]"
        for finding, mute in status.muted
    ]
    verdict, *problems = _problems(status)
    return "\n".join([*lines(verdict, *_checkout_warning(status), *problems, *muted, ""), *rows, *facts])


def _with_operator_names(text: str, operators: Mapping[str, str]) -> str:
    for subject, name in operators.items():
        text = name.join(re.split(rf"\b(?:jwt|oidc)-{re.escape(subject)}(?![\w@-])", text))
    return text


def _problems(status: Status) -> Iterator[str]:
    if not status.todo:
        yield _all_clear_message(status)
        return
    critical, warnings = (
        [finding for finding in status.todo if finding.check.severity == kind] for kind in (CRITICAL, WARNING)
    )
    counts = {"critical problem": len(critical), "warning": len(warnings)}
    listed = " and ".join(f"{count} {word}{'s' * (count > 1)}" for word, count in counts.items() if count)
    left_out = f" Not checked: {', '.join(status.not_checked)}." if status.not_checked else ""
    yield f"{status.verdict.upper()}: The service has {listed}.{left_out}"
    yield from (f"To do: {finding} [{finding.check.severity}: {finding.check.name}]" for finding in (*critical, *warnings))


def _checkout_warning(status: Status) -> Iterator[str]:
    if status.outdated_checkout:
        yield status.outdated_checkout
        if status.todo:
            yield "Update your checkout before you follow the advice below, because it can be the cause of these problems."


def _all_clear_message(status: Status) -> str:
    left_out = f" Not checked: {', '.join(status.not_checked)}." if status.not_checked else ""
    if count := len(status.muted):
        return f"No problem was found, except {count} muted warning{'s' * (count > 1)}.{left_out}"
    if left_out:
        return f"No problem was found.{left_out}"
    return (
        "No problem was found. Release the held sites after their maintenance." if status.holds else "Nothing needs doing."
    )


def _fact_lines(status: Status) -> Iterator[str]:
    yield f"Inventory: {status.inventory or 'the check of the last applied commit was skipped.'}"
    if deployed := {node.deployed_with for node in status.nodes if node.deployed_with is not None}:
        versions = " and ".join(version or "(unknown)" for version in sorted(deployed))
        advice = "" if deployed == {VERSION} else " See docs/upgrading.md."
        yield f"The nodes were deployed with egi.secrets {versions}. This controller has {VERSION}.{advice}"
    if status.served is False:
        yield "A generic name is NOT served, or that is not known yet."
    elif status.served and not _users_may_be_locked_out(status):
        yield "Users are served."
    else:
        yield "It is not certain that users are served."
    yield from _names(status)
    for site, hold in status.holds.items():
        yield f"{site} is held {_format_hold(hold)}."
    for booking in status.bookings:
        yield _format_booking(booking)
    blocked = sorted(status.blocked or (), key=lambda user: user["since"], reverse=True)
    for user in blocked[:_MAX_BLOCKED_USERS_SHOWN]:
        reason = f" since {user['since']} by {user['by']} ({user['why']})" if user["since"] else ""
        yield f"Blocked: {user['subject']}{reason}."
    if more := len(blocked[_MAX_BLOCKED_USERS_SHOWN:]):
        yield f"{more} more users are blocked. -e output=json lists all."
    if status.lock is not None:
        yield status.lock or "Nobody is changing the service."
    backup = status.backup
    yield (
        f"The newest verified backup is {duration(backup.age)} old, at {', '.join(backup.hosts)}."
        if backup
        else "There is no verified backup yet."
    )
    if backup:
        yield (
            "No restore was rehearsed yet."
            if backup.rehearsed is None
            else f"Operators last opened a backup {duration(backup.rehearsed)} ago, in a rehearsal or to restore secrets."
        )


def _users_may_be_locked_out(status: Status) -> bool:
    """Return whether users may be locked out, although the generic names point to sites that work."""
    checks = {finding.check for finding in status.todo} | {finding.check for finding, _ in status.muted}
    outages = {check for check in checks if (check.severity, check.scope) == (CRITICAL, SERVICE)} - {backups_stopped.STOPPED}
    unknown = checks & {monitoring.FAILED, users_path.OLD, users_path.CHANGED}
    return bool(outages or unknown) or USERS_ACCESS in status.not_checked


def _names(status: Status) -> Iterator[str]:
    for name, servers in status.names.items():
        locations = status.names_at.get(name) or [UNKNOWN]
        where = f"at {locations[0]}" if len(locations) == 1 else "at different places"
        responses = "; ".join(f"{server}: {at}" for server, at in servers.items())
        yield f"{name} is {where} (DNS server {responses})."
        if move := status.moves.get(name):
            verb = {"done": "last moved", "moving": "began to move"}.get(move["phase"], "failed to move")
            yield f"  It {verb} from {move['source']} to {move['target']} at {_time(move['at'])}: {move['why']}."
        if 0 < (accepted := status.dyndns_accepted.get(name) or 0) < MAX_TIME:
            yield f"  The DynDNS server last accepted an update of it on {time.strftime('%Y-%m-%d', time.gmtime(accepted))}."
    for alias, name in status.aliases.items():
        yield f"{alias} is an alias of {name}."


def _format_booking(booking: Mapping[str, Any]) -> str:
    if not 0 <= booking["start"] <= booking["end"] < MAX_TIME:
        return f"{booking['site']} has a downtime at an unknown time."
    return f"{Booking(**{field.name: booking[field.name] for field in fields(Booking)})}."


def _format_hold(hold: Mapping[str, Any]) -> str:
    until = int(hold.get("until") or 0)
    limit = f"until {_time(until)}" if until else "until it is released"
    return f"{limit} by {hold.get('by') or 'somebody'} ({hold.get('why') or 'no reason given'})"


def _time(seconds: float) -> str:
    return format_time(seconds) if 0 <= seconds < MAX_TIME else "an unknown time"


def _wrap_text(text: str) -> list[str]:
    return textwrap.wrap(text, WIDTH, subsequent_indent="  ", break_long_words=False, break_on_hyphens=False)


def _node_row(node: NodeStatus) -> list[str]:
    return [
        node.node,
        node.site,
        node.state,
        node.version or "-",
        _format_or_dash(node.up, duration),
        "?" if node.voter is None else "yes" if node.voter else "NO",
        _format_or_dash(node.behind, str),
        "-" if node.clock is None else clock(*node.clock),
        _format_or_dash(node.tls_days, lambda days: f"{days:.0f} d"),
        _format_or_dash(node.disk_free, lambda percent: f"{percent:.0f} %"),
        _format_or_dash(node.audit_age, duration),
        "pending" if node.restart_pending else "-",
    ]


def _format_or_dash(value: Any, text: Callable[[Any], str]) -> str:  # noqa: ANN401 - any number
    return "-" if value is None else text(value)


def clock(offset: float, error: float) -> str:
    """Return how far a clock is ahead, as text.

    Args:
        offset: seconds.
        error: possible error in seconds. A smaller offset is shown as `<error`.
    """
    if abs(offset) <= error:
        return f"<{max(1, round(error * 1000))} ms"
    return f"{offset:+.1f} s" if abs(offset) >= 1 else f"{offset * 1000:+.0f} ms"


def duration(seconds: float) -> str:
    """Return a duration in its largest unit."""
    for size, unit in ((_DAY, "d"), (_HOUR, "h"), (_MINUTE, "min")):
        if seconds >= size:
            return f"{seconds / size:.0f} {unit}"
    return f"{max(0.0, seconds):.0f} s"
