"""Checks an operator's question to the audit logs, and formats the answer of all nodes."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any, TypeVar

from .. import values
from ..node.audit_log import Request, TokenUse

LIMIT = 200  # lines of an answer
LAST_PAGE = 100
QUESTIONS = """\
Ask one of these questions:
  -e path=secrets/vos/<vo>       who used this path, or a path below it; -e changes=true leaves out reads,
                                 -e refused=true shows only requests that failed
  -e person=<subject or name>    what this person did; also with -e path=…
  -e policy=<name>               who changed this policy
  -e tokens=true                 lockers and wrapped answers that were opened twice, late or never
The period is the last 24 hours, or -e since=2026-12-01 -e before=2026-12-02T12:00, in UTC."""

Value = TypeVar("Value")
_FORMAT = "%Y-%m-%dT%H:%M:%S"
_SUBJECT = re.compile(r"\b([0-9a-f]{8})[0-9a-f]{56}@[\w.-]*\w")  # at Check-in


def question(options: Mapping[str, Any], operators: Iterable[Mapping[str, str]], now: datetime) -> dict[str, Any]:
    """Return `search`, the options of the module `audit_log` without `file`, and `problem`, a message or empty.

    Args:
        options: path, person, policy, since and before, texts that may be empty; changes, refused and tokens; page.
        operators: `name` and `subject` of each, for `person`.
        now: the current time in UTC.
    """
    path, person, policy = (str(options[name]).strip().strip("/") for name in ("path", "person", "policy"))
    if not (path or person or policy or options["tokens"]):
        return {"problem": QUESTIONS}
    if options["tokens"] and (path or person or policy):
        return {"problem": "tokens=true cannot be combined with path, person or policy."}
    if path and policy:
        return {"problem": "path and policy cannot be combined."}
    try:
        page = options.get("page", 1)
        if not 1 <= page <= LAST_PAGE:
            raise ValueError(f"page is {page}. Write 1 to {LAST_PAGE}, or ask for a shorter period.")
        path = _read(values.path, "path", path) if path else ""
        until = _read(values.time, "before", options["before"]) if options["before"] else now
        since = _read(values.time, "since", options["since"]) if options["since"] else until - timedelta(days=1)
    except (ValueError, OverflowError) as error:
        return {"problem": str(error)}
    if since >= until:
        return {"problem": f"The period is empty: it begins at {since:{_FORMAT}} and ends at {until:{_FORMAT}} (UTC)."}
    subjects = {each["name"]: each["subject"] for each in operators}
    search = {
        "paths": [f"sys/policies/acl/{policy}", f"sys/policy/{policy}"] if policy else [path] if path else [],
        "person": values.subject(subjects.get(person, person.removeprefix("entity "))),
        "changes": bool(options["changes"] or policy),
        "refused": bool(options["refused"]),
        "tokens": bool(options["tokens"]),
        "since": f"{since:{_FORMAT}}",
        "until": f"{until:{_FORMAT}}",
        "limit": LIMIT * page,
    }
    return {"problem": "", "search": search}


def _read(reader: Callable[[object], Value], name: str, value: object) -> Value:
    try:
        return reader(value)
    except ValueError as error:
        raise ValueError(f"{name} {error}") from None


def screen(
    results: Mapping[str, Mapping[str, Any]], search: Mapping[str, Any], operators: Iterable[Mapping[str, str]]
) -> str:
    """Return the answer as text.

    Args:
        results: node → result of the module `audit_log`, or of its failure.
        search: as `question` returned it.
        operators: `name` and `subject` of each.
    """
    names = {each["subject"].strip(): each["name"] for each in operators}
    page = slice(-search["limit"], LIMIT - search["limit"] or None)  # `limit` reaches to the end of the page
    found = [result for result in results.values() if "count" in result]
    if search["tokens"]:
        uses = [TokenUse(**use) for result in found for use in result["token_uses"]]
        rows = _token_rows(uses, search["until"], names)
        count = len(rows)
        table = [("CREATED", "OWNER", "TOKEN", "PROBLEM", "OPENED FROM", "REFUSED TO", "PATH"), *rows[page]]
    else:
        requests = sorted((Request(**each) for result in found for each in result["requests"]), key=lambda one: one.time)
        count = sum(result["count"] for result in found)
        table = [("TIME (UTC)", "PERSON", "OPERATION", "ADDRESS", "RESULT", "PATH")]
        table += [
            (
                _second(one.time),
                names.get(one.person, one.person),
                one.operation,
                one.address or "the node",
                one.outcome,
                one.path,
            )
            for one in requests[page]
        ]
    period = f"from {_second(search['since'])} to {_second(search['until'])} UTC"
    damaged = [
        f"{node}: {place} is damaged, and was not searched."
        for node, result in results.items()
        for place in result.get("damaged", [])
    ]
    nothing = f"{'No readable entry matches' if damaged else 'Nothing was found'} {period}. {_searched(search)}"
    text = list(_aligned(table)) if count else [error(results) or nothing]
    if count > search["limit"]:
        further = f"-e before={search['until']} -e page={search['limit'] // LIMIT + 1}"
        text.append(f"{count - search['limit']} older lines are not shown. To see them, add {further}")
    subjects = sorted(
        {match[0] for row in table for cell in row for match in _SUBJECT.finditer(cell)} | _named(table, names)
    )
    text += ["", *(f"{names.get(each, _short(each))} is {each}" for each in subjects)] if subjects else []
    missing = [
        f"{node} is missing in this answer: {_reason(result)}." for node, result in results.items() if "count" not in result
    ]
    return "\n".join([*text, *([""] if missing or damaged else []), *missing, *damaged])


def _searched(search: Mapping[str, Any]) -> str:
    """Return what was searched, because a mistake in a path or a subject finds nothing too."""
    if search["tokens"]:
        return "Searched: tokens that were opened twice, late or never."
    what = " ".join(["refused"] * search["refused"] + ["changes" if search["changes"] else "requests"])
    who = f" of {search['person']!r}" if search["person"] else ""
    where = f" in {' and '.join(map(repr, search['paths']))} and below" if search["paths"] else ""
    return f"Searched: {what}{who}{where}."


def error(results: Mapping[str, Mapping[str, Any]]) -> str:
    """Return why the answer cannot be trusted, or an empty text. Some nodes that cannot be reached are no error."""
    unread = [node for node, result in results.items() if result.get("unreadable")]
    if unread:
        return f"The audit log of {', '.join(unread)} could not be read, so the answer is incomplete."
    return "" if any("count" in result for result in results.values()) else "No node could be searched."


def _named(table: Sequence[Sequence[str]], names: Mapping[str, str]) -> set[str]:
    return {subject for subject, name in names.items() if any(row[1] == name for row in table)}


def _aligned(table: Sequence[Sequence[str]]) -> Iterator[str]:
    cells = [[_short(cell) or "-" for cell in row] for row in table]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    for row in cells:
        yield "  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip()


def _short(text: str) -> str:
    """Return a text with short subjects, and without control characters, which a client may have sent in a path."""
    return _SUBJECT.sub(r"\1…", "".join(each if each.isprintable() else "?" for each in text))


def _second(time: str) -> str:
    return time[:19].replace("T", " ")


def _reason(result: Mapping[str, Any]) -> str:
    return " ".join(str(result.get("msg") or "it was not asked").split()).rstrip(".")


def _token_rows(uses: Sequence[TokenUse], until: str, names: Mapping[str, str]) -> list[tuple[str, ...]]:
    """Return a row for each token with a problem, oldest first."""
    tokens = defaultdict(list)
    aliases = {use.alias: use.token for use in uses if use.alias}
    for use in sorted(uses, key=lambda one: one.time):
        tokens[aliases.get(use.token, use.token)].append(use)
    rows: list[tuple[str, ...]] = []
    for history in tokens.values():
        problem = _problem(history, until)
        if problem:
            first = history[0]
            path = next((use.path for use in history if use.path), "")
            opened, refused = (_addresses(history, what) for what in ("opened", "refused"))
            created = _second(first.time) if first.what == "created" else "earlier"
            rows.append((created, names.get(first.person, first.person), first.kind, problem, opened, refused, path))
    return rows


def _addresses(history: Iterable[TokenUse], what: str) -> str:
    """Return the addresses of these uses, each with its first time."""
    first: dict[str, str] = {}
    for use in history:
        if use.what == what:
            first.setdefault(use.address or "the node", _second(use.time))
    return ", ".join(f"{address} ({time})" for address, time in first.items())


def _problem(history: Sequence[TokenUse], until: str) -> str:
    """Return what is wrong with the uses of one token, or an empty text."""
    kinds, first = {use.what for use in history}, history[0]
    expiry = ""
    if first.what == "created":
        expiry = f"{datetime.fromisoformat(first.time[:19]) + timedelta(seconds=first.ttl):{_FORMAT}}"
    if kinds == {"refused"}:  # invented, or from before the period
        return ""
    if "refused" in kinds:
        if "opened" in kinds:
            return "opened twice"
        return "opened late" if expiry and history[-1].time > expiry else "refused"
    return "never opened" if expiry and expiry < until and not kinds & {"opened", "revoked"} else ""
