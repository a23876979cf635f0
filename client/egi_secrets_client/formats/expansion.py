"""Expands the variables, such as ${NAME}, in the entries of .env files.

Only the text of a file is searched for variables and references. So whoever can write a secret cannot make a command read
another secret or variable.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from ..base.messages import ProblemError, UsageError, first_few, inform, quoted_names
from .env_files import Entry, FormatError, Variable
from .variables import LIKE_REFERENCE, NOT_A_REFERENCE, REFERENCE, Wanted, filled, parse_reference

MAX_EXPANDED = 1 << 20  # bytes that variables can insert in total. Forty lines that double a value would fill any memory
KEEP_TEXT = "To keep the text as it is, put the value in single quotes"


class Value(NamedTuple):
    """The value of a variable.

    Attributes:
        text: the value.
        is_stored: a secret has affected it.
        references: those that it needs.
        parts: the other variables from which it was built, also indirectly.
        from_shell: the inherited variables that have affected it.
        file: the number of the file that has set it, if any.
    """

    text: str
    is_stored: bool = False
    references: frozenset[Wanted] = frozenset()
    parts: frozenset[Part] = frozenset()
    from_shell: frozenset[str] = frozenset()
    file: int | None = None


class Part(NamedTuple):
    """A variable that `entry` of the file number `file` has used, also indirectly, and what it has inserted.

    `origin` is the number of the file that had set the variable, or else of the one that has inserted it.
    """

    file: int
    entry: Entry
    variable: Variable
    origin: int
    text: str
    references: frozenset[Wanted]


class Document(NamedTuple):
    """The values in a file for `put`. `built_from` has the names and values that a .env file has inserted into a key."""

    values: Mapping[str, object]
    built_from: Mapping[str, Collection[tuple[str, str]]] = {}


class _Scope:
    """The variables of earlier entries, and the `outside` ones. `others` are names that exist but are not expanded.

    With `is_unread`, stored values are empty only because the secrets have not been read yet.
    """

    def __init__(self, outside: Mapping[str, Value], others: Collection[str], *, is_unread: bool = False) -> None:
        self.entries: dict[str, Value] = {}
        self._outside, self._others, self._is_unread, self._size = outside, others, is_unread, 0

    def find(self, name: str) -> Value | None:
        return self.entries.get(name) or self._outside.get(name)

    def values_in(self, entry: Entry, unset: Value | None = None) -> list[Value]:
        """Return the value of each variable in an entry. `unset` replaces one that has neither a value nor a default."""
        for name in entry.without_braces:
            if name != "_" and (self.find(name) or name in self._others):
                advice = f"${{{name}}}" if self.find(name) else "the full value"
                raise entry.error(f"${name} is not expanded. Write {advice}. {KEEP_TEXT}")
        values = []
        for name, default, demand in entry.variables:
            value = self.find(name) or (unset if default is None else Value(""))
            if demand is not None and not (value and (value.text or (value.is_stored and self._is_unread))):
                raise entry.error(f"{name} is empty or not set" + f": {demand}" * bool(demand))
            if not value:
                raise entry.error(f"{name} is not set. Set it, or write ${{{name}:-DEFAULT}}. {KEEP_TEXT}")
            values.append(value._replace(text=value.text or default or ""))
            self._size += len(values[-1].text.encode(errors="replace"))
            if self._size > MAX_EXPANDED:
                raise entry.error("The variables expand to more than 1 MiB. Use fewer or shorter ones")
        return values


def for_storing(entries: Sequence[Entry], other_keys: Collection[str], *, force: bool) -> Document:
    """Return the values for `put` and `patch`, which must not depend on this machine. Raises FormatError."""
    scope = _Scope({}, {*os.environ, *other_keys})
    built_from: dict[str, set[tuple[str, str]]] = {}
    for entry in entries:
        for name, *_ in entry.variables:
            if not (value := scope.find(name)) or value.is_stored:
                problem = f"{name} is a reference" if value else f"No earlier line defines {name}"
                raise entry.error(
                    f"{problem}, and a stored value is never expanded. Write the full value, or keep this line in a file "
                    f"for `run --env-file`. {KEEP_TEXT}"
                )
        text = filled(entry.text, (value.text for value in scope.values_in(entry)))
        used = {each for name, *_ in entry.variables for each in ((name, scope.entries[name].text), *built_from[name])}
        built_from[entry.key] = {each for each in used if each[0] != entry.key}
        scope.entries[entry.key] = Value(text, is_stored=bool(re.fullmatch(REFERENCE, entry.text)))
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
    """The names and entries of the files of --env-file, and the environment that the command inherits.

    They are expanded twice: with empty stored values to find the references, and again when the secrets have been read.
    """

    def __init__(self, files: Sequence[tuple[str, Sequence[Entry]]], inherited: Mapping[str, str]) -> None:
        self._files = files
        # `run` encodes the results as UTF-8. An inherited value must keep its bytes in any locale.
        self._inherited = {
            name: Value(os.fsencode(text).decode(errors="surrogateescape"), from_shell=frozenset([name]))
            for name, text in inherited.items()
        }

    def references(self, arguments: Sequence[Wanted] = (), *, runs_elsewhere: bool = False) -> list[Wanted]:
        """Return the references that must be read. One that a later entry overrides may not be needed.

        If the command `runs_elsewhere`, only the variables in references must be set here.
        """
        names = dict.fromkeys((argument.name for argument in arguments), "")
        # A whole secret may define any variable.
        unread_key = Value("", is_stored=True) if "" in names or runs_elsewhere else None
        return sorted({each for value in self._expand(names, None, unread_key).values() for each in value.references})

    def from_shell(self) -> list[str]:
        """Return the inherited variables that affect the result."""
        return sorted({name for value in self._expand({}, None, None).values() for name in value.from_shell})

    def expanded(
        self, arguments: Mapping[str, str], stored: Mapping[Wanted, str], fixed: Collection[str] = ()
    ) -> dict[str, str]:
        """Return the variables of the files, given those of the arguments and the value of each reference.

        The files must not change the variables of arguments that are in `fixed`.
        """
        texts = {name: value.text for name, value in self._expand(arguments, stored, None).items()}
        if both := [name for name, text in texts.items() if name in fixed and arguments[name] != text]:
            raise ProblemError(f"Both a secret and the file of --env-file set {both[0]}. Remove one")
        return texts

    def _expand(
        self, arguments: Mapping[str, str], stored: Mapping[Wanted, str] | None, unset: Value | None
    ) -> dict[str, Value]:
        outside = self._inherited | {name: Value(text, is_stored=True) for name, text in arguments.items()}
        scope, problems = _Scope(outside, os.environ, is_unread=stored is None), []
        for number, (source, entries) in enumerate(self._files):
            for entry in entries:
                # Without arguments, no secret can define the variables of a reference.
                fallback = unset if arguments or not re.fullmatch(REFERENCE, entry.text) else None
                try:
                    scope.entries[entry.key] = _built(entry, number, scope.values_in(entry, fallback), stored or {})
                except FormatError as error:
                    problems.append(f"{source}: {error}")
                    scope.entries[entry.key] = Value("?")  # so that the entries which use it report only their own errors
        if problems := problems or [*self._outdated(scope.entries)]:
            raise ProblemError(f"{first_few(problems)}. Nothing was started")
        return scope.entries

    def _outdated(self, values: Mapping[str, Value]) -> Iterator[str]:
        """Yield a problem for each final value that was built from a variable which a later file changes."""
        last = {entry.key: (number, entry) for number, (_, entries) in enumerate(self._files) for entry in entries}
        for key, final in last.items():
            parts = sorted(values[key].parts, key=lambda part: part.variable.name)
            for file, entry, (name, default, _), origin, *inserted in parts:
                number, change = last.get(name, (origin, entry))
                if number <= origin or (number, change.line) < (file, entry.line):  # a line in between gets the problem
                    continue
                if inserted != [values[name].text or default or "", values[name].references]:
                    later = self._files[number][0]
                    remedy = "Move this line" if number == file else f"Repeat this line in {later},"
                    rest = ", followed by the lines that extend it" * (final != (file, entry))
                    problem = f"It is built from {name}, which {later} changes. {remedy} below line {change.line}{rest}"
                    yield f"{self._files[file][0]}: {entry.error(problem)}"


def _built(entry: Entry, file: int, values: Sequence[Value], stored: Mapping[Wanted, str]) -> Value:
    """Return the value of an entry, given those of its variables."""
    used = set()
    for variable, each in zip(entry.variables, values):
        used.add(Part(file, entry, variable, file if each.file is None else each.file, each.text, each.references))
        # If this line extends its own variable, the earlier line is the one to repeat.
        used |= {part if variable.name == entry.key else part._replace(file=file, entry=entry) for part in each.parts}
    parts = frozenset(part for part in used if part.variable.name != entry.key)
    value = Value("", parts=parts, from_shell=frozenset().union(*(each.from_shell for each in values)), file=file)
    if wanted := _reference_in(entry, values):
        return value._replace(text=stored.get(wanted, ""), is_stored=True, references=frozenset([wanted]))
    return value._replace(
        text=filled(entry.text, (each.text for each in values)),
        is_stored=any(each.is_stored for each in values),
        references=frozenset().union(*(each.references for each in values)),
    )


def _reference_in(entry: Entry, values: Sequence[Value]) -> Wanted | None:
    if not re.fullmatch(REFERENCE, entry.text):
        texts = [entry.text, *(each.default or "" for each in entry.variables)]
        if not entry.is_single_quoted and any(re.search(LIKE_REFERENCE, text) for text in texts):
            raise entry.error(
                f"{NOT_A_REFERENCE}. To insert one, give it a line of its own, and write ${{NAME}}. {KEEP_TEXT}"
            )
        return None
    for (name, *_), value in zip(entry.variables, values):
        if value.is_stored:
            raise entry.error(
                f"A stored value cannot be part of a reference, nor can an unset one. Set {name} to plain text, or "
                "in your shell"
            )
        if not value.text:
            raise entry.error(f"{name} is empty, so the reference could select another secret. Set it")
    try:
        return parse_reference(entry.key, entry.text, (value.text for value in values))
    except UsageError as error:
        if entry.is_single_quoted:
            return None
        raise entry.error(str(error)) from None
