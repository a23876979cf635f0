"""Validates an operator's audit log query, and formats the results of all nodes."""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any, NotRequired, TypedDict

from ...module_utils import values
from ...module_utils.errors import shortened
from ...module_utils.node.audit_log import OTHERS, Request, TokenUse
from ...module_utils.programs.backup.places import KV_SEGMENTS
from ..users.people import Person

LIMIT = 200  # default number of lines per page
MAX_LINES = 20_000
_TOP_VALUES_SHOWN = 3  # values per field in the summary; more are shown if the page size is above `LIMIT`
MAX_PAGE = 100
QUESTIONS = """\
Ask one of these questions:
  -e path=secrets/vos/<vo>       who used this path, or a path below it; -e changes=true leaves out reads,
                                 -e refused=true shows only requests that failed
  -e person=<subject or name>    what this user did; also with -e path=…
                                 -e rotate=true lists each secret that they have read or written
  -e policy=<name>               who changed this policy
  -e tokens=true                 lockers and wrapped responses that were opened twice, late or never
The period is the last 24 hours, or -e since=2026-12-01 -e before=2026-12-02T12:00, in UTC."""

_FORMAT = "%Y-%m-%dT%H:%M:%S"
_WITHOUT_VERSIONS = ("secrets", "cubbyhole", "team_keys", "auth", "identity", "sys")  # mounts
_SUBJECT = re.compile(r"\b([0-9a-f]{8})[0-9a-f]{56}@[\w.-]*\w")  # a user's subject at Check-in


@dataclass(frozen=True, kw_only=True)
class Query:
    """What an operator asks. These are options of the action audit_question."""

    path: str = ""  # Find who accessed this path or a path below it.
    person: str = ""  # Find the requests of this subject or operator.
    policy: str = ""  # Find who changed this policy.
    tokens: bool = False  # Find lockers that were opened twice, too late or never.
    changes: bool = False  # Leave out reads.
    refused: bool = False  # Find only requests that failed.
    rotate: bool = False  # List the secrets that `person` has read or written, from all audit files.
    since: str = ""  # Start of the period in UTC. If empty, it starts one day before its end.
    before: str = ""  # End of the period in UTC. If empty, it ends now.
    page: int = 1  # Page to show. Page 1 has the newest entries.
    lines: int = LIMIT


class Search(TypedDict):
    """The options of the module `audit_log`, which documents them."""

    paths: list[str]
    person: str
    changes: bool
    refused: bool
    tokens: bool
    since: str
    until: str
    limit: int
    rotate: NotRequired[bool]


def question(query: Query, operators: Iterable[Person], now: datetime, mounts: Iterable[str] = ()) -> dict[str, Any]:
    """Validate a query. Return `problem` (an error message, or empty) and `search` (options for the module `audit_log`).

    Args:
        query: what the operator asks.
        operators: `name` and `subject` of each operator, so that `person` can be an operator's name.
        now: the current time in UTC.
        mounts: the paths of the declared mounts, which can contain slashes.
    """
    path, person, policy = (text.strip().strip("/") for text in (query.path, query.person, query.policy))
    if not (path or person or policy or query.tokens):
        return {"problem": QUESTIONS}
    if query.tokens and (path or person or policy):
        return {"problem": "tokens=true cannot be combined with path, person or policy."}
    if path and policy:
        return {"problem": "path and policy cannot be combined."}
    rotate = query.rotate
    try:
        if rotate and (not person or policy or query.changes or query.refused):
            raise ValueError("rotate=true needs a person, and cannot be combined with policy, changes or refused.")
        page, lines = query.page, query.lines
        if not 1 <= lines <= MAX_LINES // max(page, 1) and page <= MAX_PAGE:
            raise ValueError(f"lines is {lines}. Write 1 to {MAX_LINES // max(page, 1)}, or ask for a shorter period.")
        if not 1 <= page <= MAX_PAGE:
            raise ValueError(f"page is {page}. Write 1 to {MAX_PAGE}, or ask for a shorter period.")
        path = _parse_option(values.path, "path", path) if path else ""
        until = _parse_option(values.time, "before", query.before) if query.before else now
        earliest = datetime.fromtimestamp(0, UTC) if rotate else until - timedelta(days=1)
        since = _parse_option(values.time, "since", query.since) if query.since else earliest
    except (ValueError, OverflowError) as error:
        return {"problem": str(error)}
    if since >= until:
        return {"problem": f"The period is empty: it begins at {since:{_FORMAT}} and ends at {until:{_FORMAT}} (UTC)."}
    subjects = {operator["name"]: operator["subject"] for operator in operators}
    search: Search = {
        "paths": [f"sys/policies/acl/{policy}", f"sys/policy/{policy}"] if policy else _api_paths(path, mounts),
        "person": values.subject(subjects.get(person, person.removeprefix("entity "))),
        "changes": bool(query.changes or policy),
        "refused": query.refused,
        "tokens": query.tokens,
        "since": f"{since:{_FORMAT}}",
        "until": f"{until:{_FORMAT}}",
        "limit": MAX_LINES if rotate else lines * page,
    }
    if rotate:
        search["rotate"] = True
    return {"problem": "", "search": search}


def _api_paths(path: str, mounts: Iterable[str]) -> list[str]:
    """Return the API paths to search. Add the segments of KV version 2, such as `data/`, that `bao kv` hides from users.

    They are also added for mounts that are not declared, because the log can be older than the inventory.
    """
    if path == "teams":
        return [path, "team_keys"]
    mount = max((each for each in mounts if f"{path}/".startswith(f"{each}/")), key=len, default=path.partition("/")[0])
    rest = path.removeprefix(mount).removeprefix("/")
    if mount in _WITHOUT_VERSIONS or not rest:
        return [path] if path else []
    if rest.split("/")[0] in KV_SEGMENTS and not rest.startswith("data/"):  # the operator asks for one kind of request
        return [path]
    return list(dict.fromkeys([path, *(f"{mount}/{kind}/{rest.removeprefix('data/')}" for kind in KV_SEGMENTS)]))


def _parse_option[Value](reader: Callable[[object], Value], name: str, value: object) -> Value:
    try:
        return reader(value)
    except ValueError as error:
        raise ValueError(f"{name} {error}") from None


def screen(
    results: Mapping[str, Mapping[str, Any]],
    search: Search,
    operators: Iterable[Person],
    lines: int = LIMIT,
) -> str:
    """Return the search result as text.

    Args:
        results: node → result of the module `audit_log`, or of its failure.
        search: the field `search` of the result of `question`.
        operators: `name` and `subject` of each operator.
        lines: the number of lines per page.
    """
    names = {operator["subject"].strip(): operator["name"] for operator in operators}
    lines = search["limit"] if search.get("rotate") else lines  # the list of secrets to rotate must be complete
    top = lines if lines > LIMIT and not search.get("rotate") else _TOP_VALUES_SHOWN
    # `limit` counts the lines of this page and all newer pages.
    page = slice(-search["limit"], lines - search["limit"] or None)
    searched = [result for result in results.values() if "count" in result]
    if search["tokens"]:
        uses = [TokenUse(**use) for result in searched for use in result["token_uses"]]
        rows = _token_rows(uses, search["until"], names)
        count = len(rows)
        totals = {"problem": Counter(row[3] for row in rows), "owner": Counter(row[1] for row in rows)}
        table = [("CREATED", "OWNER", "TOKEN", "PROBLEM", "OPENED FROM", "REFUSED TO", "PATH"), *rows[page]]
    else:
        requests = sorted(
            (Request(**fields) for result in searched for fields in result["requests"]), key=lambda request: request.time
        )
        count, totals = sum(result["count"] for result in searched), _totals(searched, names)
        if search.get("rotate"):  # several nodes can have found the same secret
            repeated = len(requests) - len(first := {request.path: request for request in reversed(requests)})
            requests, count, totals = sorted(first.values(), key=lambda request: request.path), count - repeated, {}
        table = [("TIME (UTC)", "PERSON", "OPERATION", "ADDRESS", "RESULT", "PATH")]
        table += [
            (
                _format_time(request.time),
                names.get(request.person, request.person),
                request.operation,
                request.address or "the node",
                request.outcome,
                shortened(request.path, cut=not search.get("rotate")),
            )
            for request in requests[page]
        ]
    begins = min(filter(None, (result.get("begins") for result in searched)), default="")
    period = (
        f"from {_format_time(min(max(search['since'], begins), search['until']))} to {_format_time(search['until'])} UTC"
    )
    damaged = [
        f"{node}: {place} is damaged, and was not searched."
        for node, result in results.items()
        for place in result.get("damaged", [])
    ]
    no_match = f"{'No readable entry matches' if damaged else 'Nothing was found'} {period}. {_search_description(search)}"
    if all(result.get("begins") == "" for result in searched) or begins > search["until"]:
        no_match = (
            f"The result is unknown, because the audit files have nothing from that period. {_search_description(search)}"
        )
    summary = (
        [f"Found {count} {period}. {_search_description(search)}", *_summary(totals, top)]
        if count
        else [error(results) or no_match]
    )
    text = [*summary, *_coverage_lines(results, search["since"]), *(["", *_align_columns(table)] if count else [])]
    if count > search["limit"]:
        next_page = f"-e before={search['until']} -e page={search['limit'] // lines + 1} -e lines={lines}"
        text.append(f"{count - search['limit']} older lines are not shown. To see them, add {next_page}")
    cells = [
        *(cell for row in table for cell in row),
        *(value for counter in totals.values() for value, _ in counter.most_common(top)),
    ]
    subjects = sorted({match[0] for cell in cells for match in _SUBJECT.finditer(cell)} | _subjects_in(table, names))
    text += (
        ["", *(f"{names.get(subject, _shorten_for_display(subject))} is {subject}" for subject in subjects)]
        if subjects
        else []
    )
    missing = [
        f"{node} is missing from this result: {_reason(result)}."
        for node, result in results.items()
        if "count" not in result
    ]
    return "\n".join([*text, *([""] if missing or damaged else []), *missing, *damaged])


def _totals(results: Iterable[Mapping[str, Any]], names: Mapping[str, str]) -> dict[str, Counter[str]]:
    """Sum the request counts of all nodes, and replace operators' subjects with their names."""
    totals: dict[str, Counter[str]] = defaultdict(Counter)
    for result in results:
        for field, pairs in result.get("totals", {}).items():
            for value, count in pairs:
                empty = "the node" if field == "address" else "-"
                totals["result" if field == "outcome" else field][shortened(names.get(value, value)) or empty] += count
    return totals


def _summary(totals: Mapping[str, Counter[str]], top: int) -> Iterator[str]:
    """Yield a line for each field, with its most frequent values."""
    for field, counter in totals.items():
        frequent = [f"{_shorten_for_display(value)} ({count})" for value, count in counter.most_common(top)]
        frequent += [f"and {len(counter) - top}{' or' if OTHERS in counter else ''} more"] if len(counter) > top else []
        yield f"  {field + ':':<11}" + (", " if top == _TOP_VALUES_SHOWN else "\n" + " " * 13).join(frequent)


def _coverage_lines(results: Mapping[str, Mapping[str, Any]], since: str) -> list[str]:
    """Return lines that say when each node's audit files begin. A node logs requests only while it is active."""
    begins = {node: result["begins"] for node, result in results.items() if "begins" in result}
    if not begins:
        return []
    listed = ", ".join(f"{node} {_format_time(time) or 'empty'}" for node, time in begins.items())
    first = min(filter(None, begins.values()), default="")
    if first and first <= since:
        return [f"The audit files begin: {listed}."]
    unknown = f"Nothing is known before {_format_time(first)}" if first else "Nothing is known"
    return [
        f"{unknown}. The audit files begin: {listed}.",
        "Earlier entries are not in backups: see docs/audit.md for other copies.",
    ]


def _search_description(search: Search) -> str:
    """Describe the query, so that the operator can see whether a typo has caused an empty result."""
    if search["tokens"]:
        return "Searched: tokens that were opened twice, late or never."
    what = " ".join(["refused"] * search["refused"] + ["changes" if search["changes"] else "requests"])
    what = "each secret that was read or written in requests" if search.get("rotate") else what
    who = f" of {search['person']!r}" if search["person"] else ""
    where = f" in {' and '.join(map(repr, search['paths']))} and below" if search["paths"] else ""
    return f"Searched: {what}{who}{where}."


def error(results: Mapping[str, Mapping[str, Any]]) -> str:
    """Return why the result cannot be trusted, or an empty string. It is not an error if only some nodes are down."""
    unread = [node for node, result in results.items() if result and not ("count" in result or result.get("unreachable"))]
    if unread:
        return f"The audit log of {', '.join(unread)} could not be read, so the result is incomplete."
    return "" if any("count" in result for result in results.values()) else "No node could be searched."


def _subjects_in(table: Sequence[Sequence[str]], names: Mapping[str, str]) -> set[str]:
    return {subject for subject, name in names.items() if any(row[1] == name for row in table)}


def _align_columns(table: Sequence[Sequence[str]]) -> Iterator[str]:
    cells = [[_shorten_for_display(cell) or "-" for cell in row] for row in table]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    for row in cells:
        yield "  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip()


def _shorten_for_display(text: str) -> str:
    """Abbreviate the users' subjects in a text, and mask control characters."""
    return _SUBJECT.sub(r"\1…", "".join(char if char.isprintable() else "?" for char in text))


def _format_time(time: str) -> str:
    return time[:19].replace("T", " ")


def _reason(result: Mapping[str, Any]) -> str:
    return " ".join(str(result.get("msg") or "it was not asked").split()).rstrip(".")


def _token_rows(uses: Sequence[TokenUse], until: str, names: Mapping[str, str]) -> list[tuple[str, ...]]:
    """Return a row for each token with a problem, oldest first."""
    tokens = defaultdict(list)
    aliases = {use.alias: use.token for use in uses if use.alias}
    for use in sorted(uses, key=lambda request: request.time):
        tokens[aliases.get(use.token, use.token)].append(use)
    rows: list[tuple[str, ...]] = []
    for history in tokens.values():
        problem = _problem(history, until)
        if problem:
            first = history[0]
            path = next((use.path for use in history if use.path), "")
            opened, refused = (_addresses(history, what) for what in ("opened", "refused"))
            created = _format_time(first.time) if first.what == "created" else "earlier"
            rows.append(
                (created, names.get(first.person, first.person), first.kind, problem, opened, refused, shortened(path))
            )
    return rows


def _addresses(history: Iterable[TokenUse], what: str) -> str:
    """List the client addresses of the token uses of kind `what`, each with the time when it first appears."""
    first: dict[str, str] = {}
    for use in history:
        if use.what == what:
            first.setdefault(use.address or "the node", _format_time(use.time))
    return ", ".join(f"{address} ({time})" for address, time in first.items())


def _problem(history: Sequence[TokenUse], until: str) -> str:
    """Return what is wrong with the uses of one token, or an empty text."""
    kinds, first = {use.what for use in history}, history[0]
    expiry = ""
    if first.what == "created":
        expiry = f"{datetime.fromisoformat(first.time[:19]) + timedelta(seconds=first.ttl):{_FORMAT}}"
    if kinds == {"refused"}:  # a token that never existed, or one from before the period
        return ""
    if "refused" in kinds:
        if "opened" in kinds:
            return "opened twice"
        return "opened late" if expiry and history[-1].time > expiry else "refused"
    return "never opened" if expiry and expiry < until and not kinds & {"opened", "revoked"} else ""
