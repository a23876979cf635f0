"""Runs on each node. Records reads of root passwords, so that hosts rotate them, and reports problems. Reads no secret.

Problems are written to one report, so the status command and the alerts show the same messages.
"""

from __future__ import annotations

import json
import re
import socket
import time
from collections.abc import Callable, Iterator, Mapping
from datetime import UTC, date, datetime, timedelta
from pathlib import Path
from typing import Any

from ...common import files, metrics
from ...errors import shortened
from . import audit, root_password
from .api import Api, TeamError

DUE, ROOT, PERMISSIONS_CHANGED = "SecretsTeamSecretDue", "SecretsTeamRootPasswordOld", "SecretsTeamRightsChanged"  # alerts
REPORT = "report.json"
_DATE_SCAN_INTERVAL = 600  # seconds between scans of the rotation dates, which cost one request per secret
_FINDING_LIFETIME = 3600  # seconds
_MTIME_TOLERANCE = 120  # seconds by which a file's modification time may lag
_ROTATION_GRACE = timedelta(days=1)  # how long a host may be late with a rotation


def run(connect: Callable[[], Api], settings: Mapping[str, Any], state: Path, *, now: bool) -> None:
    """Process new audit entries, and periodically check the secrets' rotation dates. Write the report and the metrics.

    Args:
        connect: a function that logs in, and returns the API client.
        settings: `audit_file`, `open_folders`, `rights`, `teams`, `root_passwords`, `remind_days` and `metrics_file`.
        state: directory of the report, which also has the position in the log.
        now: whether to read the dates in any case.

    Raises:
        TeamError: the service did not respond. Findings from the audit log are still reported.
    """
    defaults = {"offsets": {}, "reads": {}, "dangers": {}, "dates": [], "missing": [], "followed": 0, "surveyed": 0}
    report: dict[str, Any] = defaults | {"damaged": {}} | files.read_or_empty(state / REPORT)
    _follow_audit_log(report, settings)
    try:
        is_due = now or not 0 <= time.time() - report["surveyed"] < _DATE_SCAN_INTERVAL
        if is_due or report["reads"] or report["missing"]:
            api = connect()
            for secret in list(report["reads"]):
                _record_read(api, secret, report["reads"][secret])
                del report["reads"][secret]
            expected = [path for path in settings["root_passwords"] if is_due or path in report["missing"]]
            report["missing"] = [
                path for path in expected if not root_password.is_stored(api.request("GET", f"teams/metadata/{path}"))
            ]
            if is_due:
                report["dates"], report["surveyed"] = list(_survey(api, settings)), int(time.time())
    except TeamError:
        report["dates"], report["missing"] = [], []  # drop findings that may be stale; the other nodes report current ones
        report["surveyed"] = min(report["surveyed"], int(time.time()) - _DATE_SCAN_INTERVAL)
        raise
    finally:
        dangers = [
            (
                PERMISSIONS_CHANGED,
                f"{message}, first at {finding['time'][:19]} UTC in {shortened(finding['path'])}. "
                "Make sure that the team has agreed.",
            )
            for message, finding in report["dangers"].items()
        ]
        damaged = [(PERMISSIONS_CHANGED, _damage_message(file)) for file in report["damaged"]]
        missing = [
            (ROOT, f"teams/{path} is missing. See `journalctl -u team-host` on that host, or run egi.secrets.site.")
            for path in report["missing"]
        ]
        problems = (*dangers, *damaged, *missing, *report["dates"])
        report["problems"] = [{"alert": alert, "what": _printable(message)} for alert, message in problems]
        files.write(state / REPORT, json.dumps(report))
        metrics.write(Path(settings["metrics_file"]), _metrics(report))


def _follow_audit_log(report: dict[str, Any], settings: Mapping[str, Any]) -> None:
    started = int(time.time())
    since = (report["followed"] or started) - _MTIME_TOLERANCE
    dangers = {
        message: finding for message, finding in report["dangers"].items() if started - finding["seen"] < _FINDING_LIFETIME
    }
    damaged: list[str] = []
    for entry in audit.new_entries(Path(settings["audit_file"]), report["offsets"], since, damaged):
        if secret := audit.root_password_read(entry):
            report["reads"][secret] = entry["time"]
        # Skip this on the first run, when the log still contains the changes from the teams' initial setup.
        if report["followed"] and (message := audit.danger(entry, settings["open_folders"], settings["rights"])):
            dangers.setdefault(message, {"time": entry["time"], "path": entry["request"]["path"]})["seen"] = started
    report["dangers"], report["followed"] = dangers, started
    for file in damaged:
        if file not in report["damaged"]:
            print(_damage_message(file))
    shown = {file: seen for file, seen in report["damaged"].items() if started - seen < _FINDING_LIFETIME}
    report["damaged"] = shown | dict.fromkeys(damaged, started)


def _damage_message(file: str) -> str:
    return (
        f"{file} on {socket.gethostname()} is truncated or damaged, so permission changes and reads of root passwords may "
        "have been missed. Run egi.secrets.operate.show_drift, and `team-host root-password --now` on the hosts of teams."
    )


def _record_read(api: Api, secret: str, when: str) -> None:
    """Record when a password's newest version was first read. Later reads must not postpone its rotation."""
    metadata = api.request("GET", f"teams/metadata/{secret}")
    if metadata and not root_password.first_read(metadata):
        api.request("PATCH", f"teams/metadata/{secret}", {"custom_metadata": {"read_at": when}})


def _survey(api: Api, settings: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    pending = [f"{team}/" for team in settings["teams"]]
    while pending:
        path = pending.pop(0)
        if path.endswith("/"):
            pending += [path + name for name in api.request("LIST", f"teams/metadata/{path}").get("keys", [])]
        elif path.split("/")[1:2] == ["root"] and path not in settings["root_passwords"]:
            continue  # the host is retired, or does not rotate its root password
        elif finding := problem(path, api.request("GET", f"teams/metadata/{path}"), api.now, settings["remind_days"]):
            yield finding


def problem(path: str, metadata: Mapping[str, Any], now: datetime, remind_days: int) -> tuple[str, str] | None:
    """Return the alert and the message for a secret that needs attention. Pure function.

    Args:
        path: below the mount, `<team>/<folder>/…`.
        metadata: the secret's metadata.
        now: the server's time.
        remind_days: how many days before its rotation date a secret is reported.
    """
    folder, version = [*path.split("/"), ""][1], root_password.newest(metadata)
    if folder == "keys" or not root_password.is_stored(metadata):
        return None
    custom = metadata.get("custom_metadata") or {}
    owner, due, today = custom.get("owner", "").strip(), _date(custom.get("rotate_by", "")), now.astimezone(UTC).date()
    if folder == "root":
        read, stored = root_password.first_read(metadata), datetime.fromisoformat(version["created_time"])
        unfinished = custom.get("in_use") != str(metadata["current_version"]) and now - stored > _ROTATION_GRACE / 24
        late = (read and now - read > _ROTATION_GRACE) or (due and today > due + _ROTATION_GRACE) or unfinished
        message = f"The host has not rotated teams/{path} in time"
        if locked := custom.get("locked_at"):
            message = f"Root is locked since {locked[:19]} UTC on the host of teams/{path}, so that password does not work"
        return (ROOT, f"{message}. See `journalctl -u team-host` there.") if late or locked else None
    if owner and due:
        soon = (due - today).days <= remind_days
        return (
            (DUE, f"{shortened(owner)} must rotate teams/{shortened(path)} by {due}, and then set its next date.")
            if soon
            else None
        )
    if folder == "tls" and not custom:
        return None
    return (
        DUE,
        f"teams/{shortened(path)} needs an owner and a date like 2027-06-30, in its metadata `owner` and `rotate_by`.",
    )


def _date(text: str) -> date | None:
    try:
        return date.fromisoformat(text.strip()) if re.fullmatch(r"\s*[1-8]\d{3}-\d\d-\d\d\s*", text) else None
    except ValueError:
        return None


def _printable(text: str) -> str:
    """Replace control characters in a message, because it contains secret names and owners that team members chose."""
    return "".join(character if character.isprintable() else "?" for character in text)


def _metrics(report: Mapping[str, Any]) -> Iterator[str]:
    for finding in report["problems"]:
        yield metrics.line("secrets_team_problem", 1, alert=finding["alert"], what=finding["what"])
    yield metrics.line("secrets_team_watch_timestamp_seconds", report["surveyed"])
