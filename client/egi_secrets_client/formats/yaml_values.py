"""Reads and writes YAML without guessing types. Plain PyYAML reads 012345 as 5349, NO as false, and 12:30:45 as 45045."""

from __future__ import annotations

import re
from collections import deque
from collections.abc import Iterator, Mapping
from typing import Any

import yaml

from ..base.service import MAX_REQUEST
from ..base.values import Number, number

MAX_DEPTH = 100  # levels of lists and mappings
TAG_PREFIX = "tag:yaml.org,2002:"
INTEGER = re.compile("0|-?[1-9][0-9]*")
NUMBER = re.compile(r"-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?")  # JSON's number syntax
VALUE_AS_COMMENT = re.compile(r"[ \t]+#[^\s#]")
KEYWORD_VALUES = {  # of YAML 1.2, in which yes, no, on and off are text
    **{("bool", text): True for text in ("true", "True", "TRUE")},
    **{("bool", text): False for text in ("false", "False", "FALSE")},
    **{("null", text): None for text in ("null", "Null", "NULL", "~")},
}
TEXTS = ("str", "int", "float", "bool", "null", "timestamp", "value", "merge", "yaml")  # the types that PyYAML guesses
QUOTING_HINT = "Put the value in single quotes"
INVALID_MESSAGE = (
    "is not valid YAML. Use plain spaces, not tabs. Put a value in single quotes if it has `: `, or begins with a sign such "
    "as * ! @ or %"
)
LOST_QUOTES_MESSAGE = (
    "has the form {key:value}, so the value would become a key. The shell may have removed the double quotes of JSON. "
    "Put the whole JSON text in single quotes"
)


class YamlError(Exception):
    """The text is not YAML, or YAML would drop a part of a value."""

    def __init__(self, line: int, problem: str) -> None:
        super().__init__(f"line {line + 1} {problem}")


class _Loader(yaml.SafeLoader):
    """Builds the values from the events that have passed our checks, so that the text is parsed only once."""

    def __init__(self, text: str) -> None:
        super().__init__("")
        self._events = deque(_events_within_limits(text))
        _refuse_dropped_prefixes(text, self._events)

    def check_event(self, *choices: Any) -> bool:  # noqa: ANN401 - as in PyYAML
        """Return whether the next event has one of these types."""
        return isinstance(self._events[0], choices)

    def peek_event(self) -> yaml.Event:
        """Return the next event."""
        return self._events[0]

    def get_event(self) -> yaml.Event:
        """Remove and return the next event."""
        return self._events.popleft()

    def compose_mapping_node(self, anchor: Any) -> yaml.MappingNode:  # noqa: ANN401 - as in PyYAML
        """Check the keys as they were written, before merges add others."""
        node, seen = super().compose_mapping_node(anchor), set()
        for key, value in node.value:
            if not isinstance(key, yaml.ScalarNode):
                raise YamlError(key.start_mark.line, f"has a key that is not a string. {QUOTING_HINT}")
            if node.flow_style and not key.style and re.search("[:=]", key.value) and value.value == "" and not value.style:
                raise YamlError(key.start_mark.line, LOST_QUOTES_MESSAGE)
            if key.value in seen and key.tag != f"{TAG_PREFIX}merge":
                raise YamlError(key.start_mark.line, "has a key that appears twice. Remove one")
            if not key.style and key.value.startswith(("\u201c", "\u201e", "\u2018")):
                raise YamlError(key.start_mark.line, 'has typographic quotes. Replace them with "')
            seen.add(key.value)
        return node

    def construct_mapping(self, node: yaml.MappingNode, deep: bool = False) -> dict[Any, Any]:
        """Construct a mapping, keeping each key as the string that was written."""
        if node.id != "mapping":
            raise YamlError(node.start_mark.line, "has a tag that does not fit its value")
        self.flatten_mapping(node)  # resolves merge keys (`<<: *other`)
        return {key.value: self.construct_object(value, deep) for key, value in node.value}


def _construct_scalar(_: yaml.SafeLoader, node: Any) -> object:  # noqa: ANN401 - any node can have any tag
    """Construct a scalar. It becomes a number only if that round-trips exactly."""
    kind, text = node.tag.removeprefix(TAG_PREFIX), node.value
    if not isinstance(text, str):
        raise YamlError(node.start_mark.line, "has a tag that does not fit its value")
    if kind == "binary":  # keep it as base64, which is how `put -b` stores binary data
        return "".join(text.split())
    if kind in ("int", "float") and NUMBER.fullmatch(text):
        has_tag = bool(node.style)  # a quoted number has an explicit tag: `dump` writes 1e5 as !!float '1e5'
        if has_tag or INTEGER.fullmatch(text) or repr(float(text)) == text:
            return number(text)
    return KEYWORD_VALUES.get((kind, text), text)


_Loader.yaml_constructors = {
    **{tag: yaml.SafeLoader.yaml_constructors[tag] for tag in (f"{TAG_PREFIX}map", f"{TAG_PREFIX}seq", None)},
    **{TAG_PREFIX + kind: _construct_scalar for kind in (*TEXTS, "binary")},
}


def _events_within_limits(text: str) -> Iterator[yaml.Event]:
    """Parse the text, and stop as soon as it is nested too deeply, or its aliases make it too large."""
    size = 0  # about the bytes in JSON
    sizes: dict[str | None, int] = {}  # by anchor
    opened: list[tuple[str | None, int]] = []  # the anchor of each open list or mapping, and the size at its start
    # Not libyaml: it drops a tab at the end of a value, and refuses a block that begins with one.
    for event in yaml.parse(text, yaml.SafeLoader):
        if isinstance(event, yaml.AliasEvent):
            size += sizes.get(event.anchor, 0)
        elif isinstance(event, yaml.ScalarEvent):
            sizes[event.anchor] = len(event.value) + 2
            size += sizes[event.anchor]
        elif isinstance(event, yaml.CollectionStartEvent):
            opened.append((event.anchor, size))
            sizes[event.anchor] = MAX_REQUEST  # a value that contains itself has no end
            size += 2
        elif isinstance(event, yaml.CollectionEndEvent):
            anchor, start = opened.pop()
            sizes[anchor] = size - start
        line = event.start_mark.line if event.start_mark else 0
        if len(opened) > MAX_DEPTH:
            raise YamlError(line, f"is nested too deeply. The limit is {MAX_DEPTH} levels")
        if size > MAX_REQUEST:
            raise YamlError(line, "makes the secret too large. It is limited to 1 MiB, with all aliases expanded")
        yield event


def _refuse_dropped_prefixes(text: str, events: deque[yaml.Event]) -> None:
    """Refuse values whose beginning YAML would drop silently: `&word`, `! word` and `#word`."""
    used = {event.anchor for event in events if isinstance(event, yaml.AliasEvent)}
    for event in events:
        if isinstance(event, yaml.ScalarEvent) and event.start_mark and event.end_mark:
            is_comment = not event.value and not event.style and VALUE_AS_COMMENT.match(text, event.end_mark.index)
            if is_comment or event.tag == "!" or (event.anchor and event.anchor not in used):
                raise YamlError(event.start_mark.line, f"has a value that begins with #, & or !. {QUOTING_HINT}")


def load(text: str) -> object:
    """Return the content of a YAML text, with the types of `values.from_json`. Raises YamlError."""
    try:
        return yaml.load(text, _Loader)  # noqa: S506 - a SafeLoader
    except yaml.MarkedYAMLError as error:  # use our own message, because PyYAML's would quote secret values
        mark = error.problem_mark or error.context_mark
        raise YamlError(mark.line if mark else 0, INVALID_MESSAGE) from None
    except yaml.reader.ReaderError as error:
        raise YamlError(text.count("\n", 0, error.position), "has a control character") from None
    except (ValueError, OverflowError):
        raise YamlError(0, f"or a later one has an invalid escape sequence. {QUOTING_HINT}") from None


class _Dumper(yaml.SafeDumper):
    def represent_number(self, value: Number) -> yaml.ScalarNode:
        """Write a number exactly as it is stored. Add a tag and quotes if `load` would otherwise read it as a string."""
        text = value.decode()
        if INTEGER.fullmatch(text):
            return self.represent_scalar(f"{TAG_PREFIX}int", text)
        return self.represent_scalar(f"{TAG_PREFIX}float", text, None if repr(float(text)) == text else "'")

    def represent_mapping(self, tag: str, mapping: Any, flow_style: bool | None = None) -> yaml.MappingNode:  # noqa: ANN401
        """Quote each key that contains `=`, so that `put -` does not take its line for KEY=VALUE."""
        node = super().represent_mapping(tag, mapping, flow_style)
        for key, _ in node.value:
            key.style = "'" if "=" in key.value else key.style
        return node

    def ignore_aliases(self, data: object) -> bool:
        """Repeat equal values instead of writing YAML aliases."""
        return True


_Dumper.add_representer(Number, _Dumper.represent_number)


def dump(values: Mapping[str, object]) -> str:
    """Return values as YAML, preserving the order of the keys."""
    return yaml.dump(values, Dumper=_Dumper, sort_keys=False)
