"""Reads .env files. Nothing is expanded, and a line that a shell and a dotenv library would read differently is refused."""

from __future__ import annotations

import re
from typing import NamedTuple

APOSTROPHE = r"""'(?:"'"|\\')'"""  # the two shell idioms for an apostrophe inside a single-quoted string
SINGLE_QUOTED_PATTERN = rf"[^']*(?:{APOSTROPHE}[^']*)*"
DOUBLE_QUOTED_PATTERN = r'[^"\\]*(?:\\.[^"\\]*)*'
# Matches the output of `get -f env`, with optional comment lines.
OUTPUT_RE = re.compile(rf"""(?:(?:\w+='{SINGLE_QUOTED_PATTERN}'|\w+="{DOUBLE_QUOTED_PATTERN}"|#[^\r\n]*|)\n)+""")
# Matches one entry: KEY=VALUE, a comment, or a blank line. Apart from APOSTROPHE, this is the syntax on which dotenv
# libraries and Docker Compose agree.
ENTRY_RE = re.compile(
    rf"""[ \t]*(?:(?P<export>export[ \t]+)?(?P<key>[\w.-]+)[ \t]*=
          (?:[ \t]*(?:'(?P<single>{SINGLE_QUOTED_PATTERN})'|"(?P<double>{DOUBLE_QUOTED_PATTERN})")[ \t]*(?:\#[^\n]*)?
          |(?![ \t]*['"])(?P<plain>[^\n]*))
        |\#[^\n]*|)(?:\n|\Z)""",
    re.VERBOSE | re.DOTALL,
)
ESCAPES = {"n": "\n", "r": "\r", "t": "\t", '"': '"', "\\": "\\", "$": "$"}
WINDOWS_PATH = r"[A-Za-z]:\\|\\\\"
SHELL_ESCAPE = r"""\\([\\$`"' !#&;|<>()*?]|$)"""  # not \t or \., which are common in EGI\tom and in regular expressions
ENCODED_LENGTH = 22  # of 16 bytes in base64, without the padding
# A full line of openssl (64 characters) or of base64 and base32 (76), but not a hexadecimal key.
WRAPPED_LINE = r"(.*[^A-Za-z0-9+/])?(?![0-9A-Fa-f]+$)([A-Za-z0-9+/]{64}|[A-Za-z0-9+/]{76})"


class FormatError(Exception):
    """A file has an error. The message gives the position or the key, but no value."""


class Entry(NamedTuple):
    """An assignment. `variables` has each NAME of a ${NAME} that other readers would expand."""

    line: int
    key: str
    value: str
    variables: tuple[str, ...]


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
    return len(key) >= ENCODED_LENGTH and (not re.search("[_.-]", key) or changes > len(key) / 9)


def with_linux_line_ends(text: str) -> str:
    """Convert the line ends, except in the output of `get -f env`, where a quoted carriage return is part of the value."""
    return text if OUTPUT_RE.fullmatch(text) else re.sub("\r\n?", "\n", text)


def parse(text: str) -> dict[str, Entry]:
    """Return the last entry of each key. Raises FormatError."""
    entries: dict[str, Entry] = {}
    position, line, previous = 0, 1, ""
    while position < len(text):
        if not (match := ENTRY_RE.match(text, position)):
            raise FormatError(f"line {line} is not KEY=VALUE, or its quotes do not enclose the whole value")
        value, expanded, plain = "", "", ""
        if match["double"] is not None:
            value = re.sub(r"\\(.)", lambda escape: ESCAPES.get(escape[1], escape[0]), match["double"])
            expanded = re.sub(r"\\.", " ", match["double"])
        elif match["single"] is not None:
            value = re.sub(APOSTROPHE, "'", match["single"])
        elif match["key"]:
            value = expanded = plain = re.split("[ \t]#", match["plain"])[0].strip(" \t")
            if problem := _why_ambiguous(match, value, previous):
                raise FormatError(f"line {line} {problem}")
        if key := match["key"]:
            entries[key] = Entry(line, key, value, tuple(re.findall(r"\$\{(\w+)[-:?+}]", expanded)))
        position, line, previous = match.end(), line + match[0].count("\n"), plain
    return entries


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
            "has a backslash that a shell would remove. Write the exact value in single quotes, without continuing the line"
        )
    return ""
