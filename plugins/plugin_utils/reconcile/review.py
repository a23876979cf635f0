"""Writes a plan as Markdown, for the reviewer of a pull request.

All text of the inventory and the server is in code spans, where GitHub reads no markup, link or mention.
Source: https://spec.commonmark.org/0.31.2/#code-spans
"""

import json
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from . import access
from .declare import Declaration
from .field_types import is_empty
from .objects import INNER, Ident
from .plan import COMPARE, HIDDEN, Plan

LONGEST = 60_000  # bytes. GitHub refuses a comment with more than 65,536 characters.
_MAX_BACKTICKS = 8
_PEM_FIELDS = ("_pem", "certificate", "ca_certificates")  # how their names end
_KINDS_WITH_DATA = ("mount", "auth", "vo")
_MAX_LISTED = 8  # maximum number of objects that are listed for one change


def markdown(
    declaration: Declaration, plan: Plan, problems: Sequence[str], notes: Sequence[str], people: Mapping[str, str]
) -> str:
    """Return the plan as Markdown, shortened to fit into a GitHub comment.

    Args:
        declaration: the declared configuration.
        plan: the changes.
        problems: differences that the plan does not correct.
        notes: further messages.
        people: subject → name of each operator in the inventory.
    """
    lost = sorted(str(ident) for ident in plan.removed if ident.kind in _KINDS_WITH_DATA)
    objects = declaration.all_objects({})
    operators = access.operator_changes(objects, plan)
    changes = [change for change in access.changes(objects, plan) if not any(each.explains(change) for each in operators)]
    sections = {
        "Operators": [_describe_operator(each, people) for each in operators],
        "Deleted permanently, with all content": list(map(_code_span, lost)),
        "Access": _describe_access(changes, access.operator_names(objects, people)),
        "Objects": _describe_objects(plan, declaration.of_vos),
        "Permissions outside the inventory": list(map(_code_span, problems)),
        "Notes": list(map(_code_span, notes)),
    }
    count = len(plan.steps)
    text = f"## Logins, policies and VOs: {count or 'no'} change{'' if count == 1 else 's'}\n"
    for title, lines in sections.items():
        text += f"\n### {title}\n\n" + "".join(f"- {line}\n" for line in lines) if lines else ""
    if len(text.encode()) <= LONGEST:
        return text
    kept = text.encode()[:LONGEST].rpartition(b"\n")[0].decode()
    return f"**This plan is too long, and its end is missing.** `egi.secrets.operate.show_drift` shows all.\n\n{kept}\n"


def skipped_secrets(settings: Collection[tuple[str, str]]) -> list[str]:
    """Return one note about the secret settings that were not compared, or none. Each is an auth path and a key."""
    return [f"Secrets that were not compared: {', '.join(sorted({key for _, key in settings}))}"] if settings else []


def _describe_operator(change: access.OperatorChange, people: Mapping[str, str]) -> str:
    what = "becomes an operator" if change.gains else "is no longer an operator"
    if name := people.get(change.subject):
        return f"{_code_span(f'{name} {what}')}, with the subject {_code_span(change.subject)}"
    return _code_span(f"{change.subject} {what}")  # the service does not store the name of a removed operator


def _describe_access(changes: Iterable[access.Change], names: Mapping[str, str]) -> list[str]:
    """Return one line for all holders whose change is the same in each detail. No list of holders is shortened."""
    holders: dict[tuple[bool, str], list[str]] = defaultdict(list)
    for change in changes:
        holders[change.gains, _describe_permissions(change)].append(change.who)
    return [
        f"{_describe_holders(who, names)} **{'gain' if gains else 'lose'}{'' if who[1:] else 's'}** {permissions}"
        for (gains, permissions), who in holders.items()
    ]


def _describe_holders(holders: Sequence[str], names: Mapping[str, str]) -> str:
    """The word "operator" is outside the code spans, so that no claim can pass for an operator's name."""
    described = [_code_span(who) for who in holders if who not in names]
    if operators := sorted(names[who] for who in holders if who in names):
        described.append(f"operator{'s' if operators[1:] else ''} {_code_spans(operators)}")
    return ", ".join(described)


def _describe_permissions(change: access.Change) -> str:
    what, rule = _code_span(", ".join(change.capabilities)), ""
    if change.capabilities == (access.DENY,):
        what, rule = "what other rules allow", f"{'removed' if change.gains else 'new'} deny rule in "
    return f"{what} on {_code_spans(change.paths)} ({rule}policy {_code_spans(change.policies)})"


def _describe_objects(plan: Plan, generated: Collection[Ident]) -> list[str]:
    """Return one line per kind of change, listing the affected objects. Omit the settings of new objects in `generated`."""
    found: dict[str, list[str]] = defaultdict(list)
    for step in plan.steps:
        if step.action == "remove" and step.ident.kind in _KINDS_WITH_DATA:
            continue  # these are listed in a separate section
        if (
            step.action in ("create", COMPARE)
            and step.ident.kind in ("role", "config", *INNER)
            and step.ident not in generated
        ):
            shown = _code_span({key: each for key, each in step.after.items() if not key.endswith(_PEM_FIELDS)})
            found[f"{'New' if step.action == 'create' else 'Known after apply'}, with {shown}"].append(str(step.ident))
        elif step.action != "update":
            found["New" if step.action == "create" else "Removed"].append(str(step.ident))
        elif step.ident.kind == "policy":
            found["The text changes"].append(str(step.ident))
        else:
            for line in _describe_fields("", step.before, step.after):
                found[line].append(str(step.ident))
    return [
        f"{what}: {_code_spans(ids[:_MAX_LISTED])}" + (f" and {len(ids) - _MAX_LISTED} more" if ids[_MAX_LISTED:] else "")
        for what, ids in found.items()
    ]


def _describe_fields(name: str, before: object, after: object) -> Iterator[str]:
    if isinstance(before, Mapping) and isinstance(after, Mapping):
        for key in sorted({*before, *after}):
            yield from _describe_fields(f"{name}.{key}".lstrip("."), before.get(key), after.get(key))
    elif isinstance(before, list) and isinstance(after, list) and before and after:
        if added := [each for each in after if each not in before]:
            yield f"{_code_span(name)} gets {_code_spans(added)}"
        if removed := [each for each in before if each not in after]:
            yield f"{_code_span(name)} no longer has {_code_spans(removed)}"
    elif after == HIDDEN or name.endswith(_PEM_FIELDS):
        yield f"{_code_span(name)} changes"
    elif json.dumps(before) != json.dumps(after):
        if _code_span(before) == _code_span(after):  # only the type changes, as from true to "true"
            before, after = json.dumps(before), json.dumps(after)
        yield f"{_code_span(name)} changes from {_code_span(before)} to {_code_span(after)}"


def _code_spans(values: Iterable[object]) -> str:
    return ", ".join(map(_code_span, values))


def _code_span(value: object) -> str:
    if is_empty(value) and not isinstance(value, int):
        return "nothing"
    text = value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
    text = "".join(each if each.isprintable() else ascii(each)[1:-1] for each in text)
    inner = max(re.findall("`+", text), key=len, default="")
    if len(inner) > _MAX_BACKTICKS:  # GitHub's parser does not accept very long runs of backticks as delimiters
        text, inner = text.replace("`", r"\x60"), ""
    return f"`{inner} {text} {inner}`" if inner else f"`{text}`"
