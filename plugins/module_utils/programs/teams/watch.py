"""Runs on each node. Notes reads of root passwords for their hosts, and reports problems. It can read no secret.

The status and the alerts show the same messages: those of the report.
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
from . import audit, root_password
from .api import Api, TeamError

DUE, ROOT, RIGHTS = "SecretsTeamSecretDue", "SecretsTeamRootPasswordOld", "SecretsTeamRightsChanged"  # alerts
REPORT = "report.json"
_SURVEY_INTERVAL = 600  # seconds; each secret takes a request
_DANGER_SHOWN = 3600  # seconds
_SLACK = 120  # seconds by which the time of a file may be behind
_PATIENCE = timedelta(days=1)  # for a host to rotate


def run(connect: Callable[[], Api], settings: Mapping[str, Any], state: Path, *, now: bool) -> None:
    """Read the new part of the audit log, and the dates if they were not read lately. Write the report and the metrics.

    Args:
        connect: logs in.
        settings: `audit_file`, `open_folders`, `rights`, `teams`, `root_passwords`, `remind_days` and `metrics_file`.
        state: directory of the report, which also has the position in the log.
        now: whether to read the dates in any case.

    Raises:
        TeamError: the service did not respond. Findings from the audit log are still reported.
    """
    report = {"offsets": {}, "reads": {}, "dangers": {}, "dates": [], "missing": [], "followed": 0, "surveyed": 0}
    kept: dict[str, Any] = report | {"damaged": {}} | files.read_or_empty(state / REPORT)
    _follow(kept, settings)
    try:
        is_due = now or not 0 <= time.time() - kept["surveyed"] < _SURVEY_INTERVAL
        if is_due or kept["reads"] or kept["missing"]:
            api = connect()
            for secret in list(kept["reads"]):
                _note_read(api, secret, kept["reads"][secret])
                del kept["reads"][secret]
            expected = [each for each in settings["root_passwords"] if is_due or each in kept["missing"]]
            kept["missing"] = [
                each for each in expected if not root_password.is_stored(api.request("GET", f"teams/metadata/{each}"))
            ]
            if is_due:
                kept["dates"], kept["surveyed"] = list(_survey(api, settings)), int(time.time())
    except TeamError:
        kept["dates"], kept["missing"] = [], []  # they may be solved, and the other nodes report them
        kept["surveyed"] = min(kept["surveyed"], int(time.time()) - _SURVEY_INTERVAL)
        raise
    finally:
        dangers = [
            (RIGHTS, f"{what}, first at {each['time'][:19]} UTC in {each['path']}. Make sure that the team has agreed.")
            for what, each in kept["dangers"].items()
        ]
        damaged = [(RIGHTS, _damage(file)) for file in kept["damaged"]]
        missing = [
            (ROOT, f"teams/{each} is missing. See `journalctl -u team-host` on that host, or run egi.secrets.site.")
            for each in kept["missing"]
        ]
        problems = (*dangers, *damaged, *missing, *kept["dates"])
        kept["problems"] = [{"alert": alert, "what": _printable(what)} for alert, what in problems]
        files.write(state / REPORT, json.dumps(kept))
        metrics.write(Path(settings["metrics_file"]), _metrics(kept))


def _follow(kept: dict[str, Any], settings: Mapping[str, Any]) -> None:
    started = int(time.time())
    since = (kept["followed"] or started) - _SLACK
    dangers = {what: each for what, each in kept["dangers"].items() if started - each["seen"] < _DANGER_SHOWN}
    damaged: list[str] = []
    for entry in audit.new_entries(Path(settings["audit_file"]), kept["offsets"], since, damaged):
        if secret := audit.root_password_read(entry):
            kept["reads"][secret] = entry["time"]
        # Before the first run, the log has the changes that set the teams up.
        if kept["followed"] and (what := audit.danger(entry, settings["open_folders"], settings["rights"])):
            dangers.setdefault(what, {"time": entry["time"], "path": entry["request"]["path"]})["seen"] = started
    kept["dangers"], kept["followed"] = dangers, started
    for file in damaged:
        if file not in kept["damaged"]:
            print(_damage(file))
    shown = {file: seen for file, seen in kept["damaged"].items() if started - seen < _DANGER_SHOWN}
    kept["damaged"] = shown | dict.fromkeys(damaged, started)


def _damage(file: str) -> str:
    return (
        f"{file} on {socket.gethostname()} is truncated or damaged, so permission changes and reads of root passwords may "
        "have been missed. Run egi.secrets.operate.show_drift, and `team-host root-password --now` on the hosts of teams."
    )


def _note_read(api: Api, secret: str, when: str) -> None:
    """Record the first read of the newest version. Later reads must not postpone the rotation."""
    metadata = api.request("GET", f"teams/metadata/{secret}")
    if metadata and not root_password.first_read(metadata):
        api.request("PATCH", f"teams/metadata/{secret}", {"custom_metadata": {"read_at": when}})


def _survey(api: Api, settings: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    todo = [f"{team}/" for team in settings["teams"]]
    while todo:
        path = todo.pop(0)
        if path.endswith("/"):
            todo += [path + name for name in api.request("LIST", f"teams/metadata/{path}").get("keys", [])]
        elif path.split("/")[1:2] == ["root"] and path not in settings["root_passwords"]:
            continue  # its host is retired, or does not rotate
        elif found := problem(path, api.request("GET", f"teams/metadata/{path}"), api.now, settings["remind_days"]):
            yield found


def problem(path: str, metadata: Mapping[str, Any], now: datetime, remind_days: int) -> tuple[str, str] | None:
    """Return the alert and the message for a secret that needs attention. Pure function.

    Args:
        path: below the mount, `<team>/<folder>/…`.
        metadata: of the secret.
        now: the server's time.
        remind_days: how long before its date a secret is named.
    """
    folder, version = [*path.split("/"), ""][1], root_password.newest(metadata)
    if folder == "keys" or not root_password.is_stored(metadata):
        return None
    noted = metadata.get("custom_metadata") or {}
    owner, due, today = noted.get("owner", "").strip(), _date(noted.get("rotate_by", "")), now.astimezone(UTC).date()
    if folder == "root":
        read, stored = root_password.first_read(metadata), datetime.fromisoformat(version["created_time"])
        unfinished = noted.get("in_use") != str(metadata["current_version"]) and now - stored > _PATIENCE / 24
        late = (read and now - read > _PATIENCE) or (due and today > due + _PATIENCE) or unfinished
        what = f"The host has not rotated teams/{path} in time"
        if locked := noted.get("locked_at"):
            what = f"Root is locked since {locked[:19]} UTC on the host of teams/{path}, so that password does not work"
        return (ROOT, f"{what}. See `journalctl -u team-host` there.") if late or locked else None
    if owner and due:
        soon = (due - today).days <= remind_days
        return (DUE, f"{owner} must rotate teams/{path} by {due}, and then set its next date.") if soon else None
    if folder == "tls" and not noted:
        return None
    return DUE, f"teams/{path} needs an owner and a date like 2027-06-30, in its metadata `owner` and `rotate_by`."


def _date(text: str) -> date | None:
    try:
        return date.fromisoformat(text.strip()) if re.fullmatch(r"\s*[1-8]\d{3}-\d\d-\d\d\s*", text) else None
    except ValueError:
        return None


def _printable(text: str) -> str:
    """Return a message without control characters, because members choose the names and owners in it."""
    return "".join(each if each.isprintable() else "?" for each in text)


def _metrics(report: Mapping[str, Any]) -> Iterator[str]:
    for each in report["problems"]:
        yield metrics.line("secrets_team_problem", 1, alert=each["alert"], what=each["what"])
    yield metrics.line("secrets_team_watch_timestamp_seconds", report["surveyed"])
