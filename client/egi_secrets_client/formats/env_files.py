"""Reads .env files. A line that a shell and a dotenv library would read differently is refused."""

from __future__ import annotations

import re
from typing import NamedTuple

from ..base.messages import shortened
from .variables import HOLE, KEY, NAME

APOSTROPHE = r"""'(?:"'"|\\')'"""  # the two shell idioms for an apostrophe inside a single-quoted string
SINGLE_QUOTED_PATTERN = rf"[^']*(?:{APOSTROPHE}[^']*)*"
DOUBLE_QUOTED_PATTERN = r'[^"\\]*(?:\\.[^"\\]*)*'
# Matches the output of `get -f env`, with optional comment lines.
OUTPUT_RE = re.compile(rf"""(?:(?:\w+='{SINGLE_QUOTED_PATTERN}'|\w+="{DOUBLE_QUOTED_PATTERN}"|#[^\r\n]*|)\n)+""")
# Matches one entry: KEY=VALUE, a comment, or a blank line. Apart from APOSTROPHE, this is the syntax on which dotenv
# libraries and Docker Compose agree.
ENTRY_RE = re.compile(
    rf"""[ \t]*(?:(?P<export>export[ \t]+)?(?P<key>{KEY})[ \t]*=
          (?:[ \t]*(?:'(?P<single>{SINGLE_QUOTED_PATTERN})'|"(?P<double>{DOUBLE_QUOTED_PATTERN})")[ \t]*(?:\#[^\n]*)?
          |(?![ \t]*['"])(?P<plain>[^\n]*))
        |\#[^\n]*|)(?:\n|\Z)""",
    re.VERBOSE | re.DOTALL,
)
ESCAPES = {"n": "\n", "r": "\r", "t": "\t", '"': '"', "\\": "\\", "$": "$"}
VARIABLE = (
    rf"\$\{{(?P<name>{NAME})(?::-(?P<default>[^}}]*)|:\?(?P<demand>[^}}]*))?\}}|(?P<other_form>\$?\$\{{)"
    rf"|\$(?P<without_braces>{NAME})"
)
DOUBLED_DOLLAR = (
    "Programs disagree about $${. For the text ${NAME}, put the value in single quotes. For a dollar sign before a "
    'variable, write "\\$${NAME}" with the double quotes'
)
OTHER_FORM = (
    "Write a variable as ${NAME}, ${NAME:-DEFAULT} or ${NAME:?MESSAGE}, with the colon, and with plain text as the default. "
    "Only if this is no variable, put the value in single quotes"
)
WINDOWS_PATH = r"[A-Za-z]:\\|\\\\"
SHELL_ESCAPE = r"""\\([\\$`"' !#&;|<>()*?:=]|$)"""  # not \t or \., which are common in EGI\tom and in regular expressions
ENCODED_LENGTH = 22  # of 16 bytes in base64, without the padding
# A full line of openssl (64 characters) or of base64 and base32 (76), but not a hexadecimal key.
WRAPPED_LINE = r"(.*[^A-Za-z0-9+/])?(?![0-9A-Fa-f]+$)([A-Za-z0-9+/]{64}|[A-Za-z0-9+/]{76})"


class FormatError(Exception):
    """A file has an error. The message gives the position or the key, but no value."""


class Variable(NamedTuple):
    """${NAME}, ${NAME:-default} or ${NAME:?demand}. `demand` is the message for a value that is missing or empty."""

    name: str
    default: str | None = None
    demand: str | None = None


class Entry(NamedTuple):
    """An assignment.

    `text` has a HOLE for each of `variables`. `without_braces` has the name of each $NAME, which stays in the text.
    """

    line: int
    key: str
    text: str = ""
    variables: tuple[Variable, ...] = ()
    without_braces: tuple[str, ...] = ()
    is_single_quoted: bool = False

    def error(self, problem: str) -> FormatError:
        """Return an error that names this entry."""
        return FormatError(f"line {self.line}, key {shortened(self.key)}: {problem}")


def is_encoded_value(key: str, value: str, previous: str) -> bool:
    """Return whether an unquoted KEY=VALUE is probably base64 or base32, whose padding was taken for the equals sign.

    The secret would then become a key, which is neither encrypted nor hidden in the audit log. `previous` is the unquoted
    value directly before it, which it may continue.
    """
    if value:
        return not value.strip("=")
    if re.fullmatch(WRAPPED_LINE, previous) and re.fullmatch("([A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{3}", key):
        return True
    # URL-safe base64 has separators as a name does, but many changes of case or to digits that begin no word.
    changes = len(re.findall("(?=[a-z][A-Z](?![a-z]{2})|[A-Z]{2}[a-z]|[a-z][0-9]|[0-9][a-z])", key))
    is_url_safe = len(f"{key}=") % 4 == 0 and changes > len(key) / 9
    return len(key) >= ENCODED_LENGTH and (not re.search("[_.-]", key) or is_url_safe)


def with_linux_line_ends(text: str) -> str:
    """Convert the line ends, except in the output of `get -f env`, where a quoted carriage return is part of the value."""
    return text if OUTPUT_RE.fullmatch(text) else re.sub("\r\n?", "\n", text)


def parse(text: str) -> list[Entry]:
    """Return the entries of a text that has no zero byte. Raises FormatError."""
    entries = []
    position, line, previous = 0, 1, ""
    while position < len(text):
        if not (match := ENTRY_RE.match(text, position)):
            raise FormatError(f"line {line} is not KEY=VALUE, or its quotes do not enclose the whole value")
        entry, plain = Entry(line, match["key"]), ""
        if match["double"] is not None:
            entries.append(_with_value(entry, match["double"], rf"{VARIABLE}|\\."))
        elif match["single"] is not None:
            entries.append(entry._replace(text=re.sub(APOSTROPHE, "'", match["single"]), is_single_quoted=True))
        elif match["key"]:
            plain = re.split("[ \t]#", match["plain"])[0].strip(" \t")
            if problem := _why_ambiguous(match, plain, previous):
                raise FormatError(f"line {line} {problem}")
            entries.append(_with_value(entry, plain, VARIABLE))
        position, line, previous = match.end(), line + match[0].count("\n"), plain
    return entries


def _with_value(entry: Entry, value: str, pattern: str) -> Entry:
    """Add a value to an entry. `pattern` matches the variables and the escapes in it."""
    variables: list[Variable] = []
    without_braces: list[str] = []

    def replace(match: re.Match[str]) -> str:
        if match["other_form"] or "${" in (match["demand"] or ""):
            raise entry.error(DOUBLED_DOLLAR if match[0] == "$${" else OTHER_FORM)
        if match["name"]:
            default = match["default"] and re.sub(pattern, replace, match["default"])
            variables.append(Variable(match["name"], default, match["demand"]))
            return HOLE
        if match["without_braces"]:
            without_braces.append(match["without_braces"])
            return match[0]
        return ESCAPES.get(match[0][1], match[0])

    text = re.sub(pattern, replace, value)
    return entry._replace(text=text, variables=tuple(variables), without_braces=tuple(without_braces))


def _why_ambiguous(match: re.Match[str], value: str, previous: str) -> str:
    """Return what is wrong with an entry whose value has no quotes, or an empty string."""
    if is_encoded_value(match["key"], value, previous):
        return (
            "looks like an encoded value, or the end of one, and not like KEY=VALUE. Write the whole value on one line, "
            "after its key. To store the input as one value, write KEY=- or KEY=@FILE. If the line is right, put its "
            "value in quotes, as in KEY=''"
        )
    if re.match(r"[ \t]*(`.*`|[\u201c\u201e\u2018].*[\u201c\u201d\u2019])[ \t]*(#|$)", match["plain"]):
        return "has a value in backticks or typographic quotes. Put it in single quotes"
    if match["export"] and re.search(r"[ \t]\w+=", re.split("[ \t]#", match["plain"])[0]):
        return "exports several variables. Write each on its own line, or put the value in single quotes"
    if not re.match(WINDOWS_PATH, value) and re.search(SHELL_ESCAPE, value):
        return (
            "has a backslash that a shell would remove. Write the exact value in single quotes, without continuing the "
            "line. To store a file of another format as one value, write KEY=@FILE"
        )
    return ""
