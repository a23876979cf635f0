"""Warnings that operators have muted until a date, with the variable monitoring_muted_warnings."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from .. import spelling, values
from . import catalogue
from .checks import monitoring, users_path
from .model import CRITICAL, HOST, Check, Finding

VARIABLE = "monitoring_muted_warnings"
MAX_DAYS = 90
_SUGGESTED_DAYS = 14
_DAY = 86_400
_REQUIRED_FIELDS = ("check", "until", "reason")
_ENDED_DAYS = 14  # for how long a warning says that its mute has ended
# These warnings mean that critical checks did not run.
_NEVER_MUTED = (monitoring.FAILED.name, users_path.OLD.name)


@dataclass(frozen=True)
class Mute:
    """An unexpired entry of monitoring_muted_warnings, which silences one check.

    Attributes:
        check: name of the muted check.
        hosts: the inventory name and the Raft node id of one host; empty for all hosts.
        until: its end, in seconds since the epoch.
        reason: why the operators accept the warning.
    """

    check: str
    hosts: frozenset[str]
    until: float
    reason: str

    def covers(self, check: str, host: str) -> bool:
        """Return whether this mute applies to the given check and host."""
        return check == self.check and (not self.hosts or host in self.hosts)


def read(entries: object, hosts: Mapping[str, str], now: float) -> tuple[list[Mute], list[str]]:
    """Return the mutes that are in effect, and a message for each invalid entry.

    Args:
        entries: the value of the variable.
        hosts: inventory name → Raft node id, or the same name for a host that is not a node.
        now: seconds since the epoch.
    """
    if not isinstance(entries, list | None):
        return [], [f"{VARIABLE} must be a list."]
    mutes, problems = [], []
    for number, entry in enumerate(entries or (), 1):
        try:
            if mute := _parse(entry, hosts, now):
                mutes.append(mute)
        except ValueError as error:
            problems.append(f"Entry {number} of {VARIABLE} is invalid: {error}")
    return mutes, problems


def ended(entries: object, hosts: Mapping[str, str], now: float) -> list[Mute]:
    """Return the mutes that have expired recently. See `read` for the arguments."""
    return [mute for mute in read(entries, hosts, now - _ENDED_DAYS * _DAY)[0] if mute.until <= now]


def _parse(entry: object, hosts: Mapping[str, str], now: float) -> Mute | None:
    if not isinstance(entry, Mapping):
        raise ValueError("it must have the keys check, until and reason.")
    if unknown := sorted(map(str, entry.keys() - {*_REQUIRED_FIELDS, "host"})):
        raise ValueError(f"the key {unknown[0]} is unknown. Use check, host, until and reason.")
    if missing := [key for key in _REQUIRED_FIELDS if not str(entry.get(key) or "").strip()]:
        raise ValueError(f"set {' and '.join(missing)}.")
    try:
        until = values.time(entry["until"]).timestamp()
    except ValueError as error:
        raise ValueError(f"until {error}") from None
    if until <= now:  # do not validate an expired mute, because its host may have left the inventory
        return None
    if until > (latest := now + MAX_DAYS * _DAY):
        raise ValueError(f"a mute can last at most {MAX_DAYS} days. Set until to {_date(latest)} or earlier.")
    check = _find_non_critical_check(str(entry["check"]))
    return Mute(check.name, _host_names(str(entry.get("host") or ""), check, hosts), until, str(entry["reason"]).strip())


def _find_non_critical_check(name: str) -> Check:
    checks = catalogue.checks()
    if name not in checks:
        raise ValueError(f"there is no health check {name}.{_spelling_hint(name, checks)}")
    if checks[name].severity == CRITICAL:
        raise ValueError(f"{name} is critical, and only warnings can be muted.")
    if name in _NEVER_MUTED:
        raise ValueError(f"{name} cannot be muted, because it means that critical checks may not have run.")
    return checks[name]


def _host_names(host: str, check: Check, hosts: Mapping[str, str]) -> frozenset[str]:
    if not host:
        return frozenset()
    if check.scope != HOST:
        raise ValueError(f"{check.name} concerns the whole service. Remove the key host.")
    for names in hosts.items():
        if host in names:
            return frozenset(names)
    raise ValueError(f"the inventory has no host {host}.{_spelling_hint(host, hosts)}")


def _spelling_hint(name: str, candidates: Iterable[str]) -> str:
    return f" Did you mean {nearest}?" if (nearest := spelling.nearest(name, list(candidates))) else ""


def covering(finding: Finding, mutes: Sequence[Mute]) -> Mute | None:
    """Return the mute that covers a finding and expires first; None unless the finding is muted on all its hosts."""
    longest = []
    for host in finding.seen_by or finding.host.split(", "):
        if not (matching := [mute for mute in mutes if mute.covers(finding.check.name, host)]):
            return None
        longest.append(max(matching, key=lambda mute: mute.until))
    return min(longest, key=lambda mute: mute.until)


def suggested_lines(findings: Iterable[Finding], now: float) -> list[str]:
    """Return the YAML that mutes the warnings among these findings, once the operator has filled in the reasons."""
    until, checks, lines = _date(now + _SUGGESTED_DAYS * _DAY), catalogue.checks(), []
    for finding in findings:
        if finding.check.severity != CRITICAL and finding.check.name in checks.keys() - _NEVER_MUTED:
            for host in finding.host.split(", ") if finding.check.scope == HOST else [""]:
                where = f"host: {host}, " if host else ""
                lines.append(f'  - {{check: {finding.check.name}, {where}until: {until}, reason: ""}}')
    return [f"{VARIABLE}:", *dict.fromkeys(lines)] if lines else []


def _date(seconds: float) -> str:
    return time.strftime("%Y-%m-%d", time.gmtime(seconds))
