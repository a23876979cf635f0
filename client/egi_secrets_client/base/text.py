"""Turns the content of a user's file into text."""

from __future__ import annotations

import codecs

MAX_LINE = 4095  # bytes; a Linux terminal drops the rest of a line


def decode(data: bytes | bytearray, errors: str = "strict") -> str:
    """Decode UTF-8, or UTF-16 with the byte order mark that PowerShell and Notepad write. Raises UnicodeError."""
    return data.decode("utf-16" if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8-sig", errors)
