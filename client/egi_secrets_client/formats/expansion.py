"""Expands ${NAME} and ${NAME:-default} in the entries of .env files.

Only the text of a file is searched for variables and references. So whoever can write a secret cannot make a command read
another secret or variable.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from ..base.messages import ProblemError, UsageError, inform, quoted_names
from .env_files import Entry, FormatError
from .variables import LIKE_REFERENCE, NOT_A_REFERENCE, REFERENCE, Wanted, filled, parse_reference

MAX_EXPANDED = 1 << 20  # bytes that variables can insert in total. Forty lines that double a value would fill any memory
KEEP_TEXT = "To keep the text as it is, put the value in single quotes"


class Value(NamedTuple):
    """The value of a variable. `is_stored` if a secret has affected it. `references` has those that it needs."""

    text: str
    is_stored: bool = False
    references: frozenset[Wanted] = frozenset()


class Document(NamedTuple):
    """The values in a file for `put`. `built_from` has the other keys whose values a .env file has inserted into a key."""

    values: Mapping[str, object]
    built_from: Mapping[str, Collection[str]] = {}


class _Scope:
    """The variables of earlier entries, and the `outside` ones. `others` are names that exist but are not expanded."""

    def __init__(self, outside: Mapping[str, Value], others: Collection[str]) -> None:
        self.entries: dict[str, Value] = {}
        self._outside, self._others, self._size = outside, others, 0

    def find(self, name: str) -> Value | None:
        return self.entries.get(name) or self._outside.get(name)

    def values_in(self, entry: Entry, unset: Value | None = None) -> list[Value]:
        """Return the value of each variable in an entry. `unset` replaces one that has neither a value nor a default."""
        for name in entry.without_braces:
            if name != "_" and (self.find(name) or name in self._others):
                advice = f"${{{name}}}" if self.find(name) else "the full value"
                raise entry.error(f"${name} is not expanded. Write {advice}. {KEEP_TEXT}")
        values = []
        for name, default in entry.variables:
            if not (value := self.find(name) or (unset if default is None else Value(""))):
                raise entry.error(f"{name} is not set. Set it, or write ${{{name}:-DEFAULT}}. {KEEP_TEXT}")
            values.append(value._replace(text=value.text or default or ""))
            self._size += len(values[-1].text.encode(errors="replace"))
            if self._size > MAX_EXPANDED:
                raise entry.error("The variables expand to more than 1 MiB. Use fewer or shorter ones")
        return values


def for_storing(entries: Sequence[Entry], other_keys: Collection[str], *, force: bool) -> Document:
    """Return the values for `put` and `patch`, which must not depend on this machine. Raises FormatError."""
    scope = _Scope({}, {*os.environ, *other_keys})
    built_from: dict[str, set[str]] = {}
    for entry in entries:
        for name, _ in entry.variables:
            if not (value := scope.find(name)) or value.is_stored:
                problem = f"{name} is a reference" if value else f"No earlier line defines {name}"
                raise entry.error(
                    f"{problem}, and a stored value is never expanded. Write the full value, or keep this line in a file "
                    f"for `run --env-file`. {KEEP_TEXT}"
                )
        text = filled(entry.text, (value.text for value in scope.values_in(entry)))
        scope.entries[entry.key] = Value(text, is_stored=bool(re.fullmatch(REFERENCE, entry.text)))
        built_from[entry.key] = {each for name, _ in entry.variables for each in (name, *built_from[name])} - {entry.key}
    last = {entry.key: entry for entry in entries}
    for key, entry in last.items():
        if not force and re.fullmatch(REFERENCE, scope.entries[key].text):
            raise entry.error(
                "The value is a reference, and its text would replace the secret. This file is for `run --env-file`, so "
                "give only the values to store. To store the text, add --force"
            )
    if keys := [key for key, entry in last.items() if entry.variables]:
        inform(f"Expanded the variables in {quoted_names(keys)}")
    return Document({key: value.text for key, value in scope.entries.items()}, built_from)


class EnvFiles:
    """The names and entries of the files of `run --env-file`, and the environment that the command inherits.

    They are expanded twice: with empty stored values to find the references, and again when the secrets have been read.
    """

    def __init__(self, files: Sequence[tuple[str, Sequence[Entry]]], inherited: Mapping[str, str]) -> None:
        self._files = files
        # `run` encodes the results as UTF-8. An inherited value must keep its bytes in any locale.
        self._inherited = {
            name: Value(os.fsencode(text).decode(errors="surrogateescape")) for name, text in inherited.items()
        }

    def references(self, arguments: Sequence[Wanted]) -> list[Wanted]:
        """Return the references that must be read. One that a later entry overrides may not be needed."""
        names = dict.fromkeys((argument.name for argument in arguments), "")
        unread_key = Value("", is_stored=True) if "" in names else None  # a whole secret may define any variable
        return sorted({each for value in self._expand(names, {}, unread_key).values() for each in value.references})

    def expanded(self, arguments: Mapping[str, str], stored: Mapping[Wanted, str]) -> dict[str, str]:
        """Return the variables of the files, given those of the arguments and the value of each reference."""
        texts = {name: value.text for name, value in self._expand(arguments, stored, None).items()}
        if both := [name for name, text in texts.items() if arguments.get(name, text) != text]:
            raise ProblemError(f"Both a secret and the file of --env-file set {both[0]}. Remove one")
        return texts

    def _expand(self, arguments: Mapping[str, str], stored: Mapping[Wanted, str], unset: Value | None) -> dict[str, Value]:
        scope = _Scope(self._inherited | {name: Value(text, is_stored=True) for name, text in arguments.items()}, os.environ)
        for source, entries in self._files:
            try:
                for entry in entries:
                    values = scope.values_in(entry, unset)
                    if wanted := _reference_in(entry, values):
                        value = Value(stored.get(wanted, ""), is_stored=True, references=frozenset([wanted]))
                    else:
                        value = Value(
                            filled(entry.text, (each.text for each in values)),
                            any(each.is_stored for each in values),
                            frozenset().union(*(each.references for each in values)),
                        )
                    scope.entries[entry.key] = value
            except FormatError as error:
                raise ProblemError(f"{source}: {error}. Nothing was started") from None
        return scope.entries


def _reference_in(entry: Entry, values: Sequence[Value]) -> Wanted | None:
    if not re.fullmatch(REFERENCE, entry.text):
        texts = [entry.text, *(default or "" for _, default in entry.variables)]
        if not entry.is_single_quoted and any(re.search(LIKE_REFERENCE, text) for text in texts):
            raise entry.error(f"{NOT_A_REFERENCE}. {KEEP_TEXT}")
        return None
    for (name, _), value in zip(entry.variables, values):
        if value.is_stored:
            raise entry.error(f"A stored value cannot be part of a reference. Set {name} to plain text, or in your shell")
        if not value.text:
            raise entry.error(f"{name} is empty, so the reference could select another secret. Set it")
    try:
        return parse_reference(entry.key, entry.text, (value.text for value in values))
    except UsageError as error:
        if entry.is_single_quoted:
            return None
        raise entry.error(str(error)) from None
