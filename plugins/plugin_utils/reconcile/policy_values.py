"""Finds paths and values in a policy's rule that the server refuses, and paths that cannot match what they seem to.

Source: internal/vault/policy/policy.go, internal/builtin/logical/kv and sdk/helper/identitytpl/templating.go of OpenBao.
"""

import datetime as dt
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from ...module_utils import values

_FILTER = "list_scan_response_keys_filter_path"
WHOLE_PART = "A + replaces only a whole part, as in a/+/b. For a part of a name, write a rule for each name, or end it in *."
# A + at the beginning or the end of a word. Names such as c++ and ada+ci@egi.eu are meant literally.
_PARTIAL_PLUS_RE = re.compile(r"(^|[-_.])\+(?![+*])|(?<!\+)\+($|[-_.])")
KV_FOLDERS = ("data", "metadata", "detailed-metadata", "subkeys", "delete", "undelete", "destroy")


def unmatched(path: str, versioned: Iterable[str]) -> Iterator[str]:
    """Return a message if the server accepts a path, but the rule has no effect.

    Args:
        path: the path of a rule.
        versioned: the paths of the declared mounts with KV version 2.
    """
    if any(part != "+" and _PARTIAL_PLUS_RE.search(part) for part in path.split("/")):
        yield f"this + is no wildcard. {WHOLE_PART}"
    path = path.removeprefix("/")
    for mount in (each for each in versioned if path.startswith(f"{each}/")):
        if not _is_in_kv_api(rest := path.removeprefix(f"{mount}/")):
            yield (
                f"it matches no secret, because {mount} has KV version 2. Write {mount}/data/{rest} for the content, and "
                f"{mount}/metadata/{rest} for lists and versions."
            )


def _is_in_kv_api(path: str) -> bool:
    """Return whether a pattern can match a path of KV version 2. A rule for the mount itself shows it in the web UI."""
    if path in ("", "config") or path.partition("/")[0] in ("+", *KV_FOLDERS):
        return True
    return path.endswith("*") and any(each.startswith(path.removesuffix("*")) for each in ("config", *KV_FOLDERS))


def problems(path: str, fields: Mapping[str, Any]) -> Iterator[str]:
    """Return a message for each error in a rule. An object in `fields` is a tuple of (key, value) pairs, or {}."""
    if "+*" in path:
        yield "the server refuses +*. Write +/* or *."
    before, *templates = path.split("{{")
    if "}}" in before or any(each.count("}}") != 1 for each in templates):
        yield "each {{ needs one }}. Correct the template."
    wrong = [name for name, (is_valid, _) in _FORMS.items() if name in fields and not is_valid(fields[name])]
    yield from (f"{name} is not valid. Write it in the form: {name} = {_FORMS[name][1]}" for name in wrong)
    if wrong:
        return
    if 0 < values.duration(fields.get("max_wrapping_ttl", 0)) < values.duration(fields.get("min_wrapping_ttl", 0)):
        yield "min_wrapping_ttl is longer than max_wrapping_ttl. Correct one of them."
    if _FILTER in fields and "list" not in str(fields.get("capabilities")):
        yield f"{_FILTER} needs the capability list. Add that, or remove the field."


def _matches(pattern: str) -> Callable[[object], bool]:
    return lambda value: isinstance(value, str | int) and bool(re.fullmatch(pattern, str(value)))


def _is_parameters(value: object) -> bool:
    objects = value if isinstance(value, list) else [value]
    return all(each == {} or (isinstance(each, tuple) and all(isinstance(one, list) for _, one in each)) for each in objects)


def _is_names(value: object) -> bool:
    return isinstance(value, list) and all(isinstance(each, str) for each in value)


def _is_time(value: object) -> bool:
    """Accept RFC 3339, or seconds since 1970."""
    if not _matches(r"[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:]{8}(\.[0-9]+)?(Z|[+-][0-9:]{5})")(value):
        return _matches("[0-9]{1,12}")(value)
    try:
        return bool(dt.datetime.fromisoformat(str(value)))
    except ValueError:
        return False


_DURATION = (_matches(r"[0-9]{1,9}d?|([0-9]{1,9}(\.[0-9]+)?(ms|s|m|h))+"), '"90s"')
_PARAMETERS = (_is_parameters, '{ "name" = ["value"] }')
# For each field: the test of its value, and an example.
_FORMS: Mapping[str, tuple[Callable[[object], bool], str]] = {
    "allowed_parameters": _PARAMETERS,
    "denied_parameters": _PARAMETERS,
    "required_parameters": (_is_names, '["name"]'),
    "min_wrapping_ttl": _DURATION,
    "max_wrapping_ttl": _DURATION,
    "expiration": (_is_time, '"2030-01-31T00:00:00Z"'),
    "pagination_limit": (_matches("-?[0-9]{1,18}"), "100"),
    _FILTER: (_matches(r".*\{\{.*\.key\b.*\}\}.*"), '"{{ .path }}{{ .key }}"'),
}
