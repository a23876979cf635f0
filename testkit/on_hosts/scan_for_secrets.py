"""Search the files and the journal of a host for known secrets. Needs only Python's standard library.

Reads a JSON object from standard input: `secrets`, in base64; `places`, directories; `since`, seconds since the epoch: older
files are not read; `journal`, whether to search the journal. Prints a JSON list of [number of the secret, path], never a
secret.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import re
import subprocess
import sys
import zlib

# Finds any token of the server, in variables, URLs, messages, and in JSON, where a line break is `\\n`. A short token must
# have a digit, as 69 of 70 random ones have. Otherwise s.getOwnPropertyDescriptor would match. BEFORE is a separate
# expression, because a search that begins with it is five times slower.
TOKEN = re.compile(rb"[sbr]\.(?=[A-Za-z]*[0-9])[A-Za-z0-9]{24}(?![A-Za-z0-9])|(?:b|hv[sbr])\.[A-Za-z0-9_-]{60}")
BEFORE = re.compile(rb"(?:^|[^A-Za-z0-9_-]|\\[nrt])(?:hv)?$")
ANY_TOKEN = -1  # reported in place of a secret's index when the text matches TOKEN
GZIP_MEMBER, GZIP = b"\x1f\x8b\x08", 31  # gzip's magic bytes (RFC 1952), and zlib's `wbits` value for gzip
JOURNAL = "journal"


def content(path: str) -> bytes:
    """Return the content of a file. For a .gz file, add the decompressed content."""
    with open(path, "rb") as file:  # noqa: PTH123  # no mmap: if the file is truncated meanwhile, the program would crash
        text = file.read()
    return text + b"\n" + decompressed(text) if path.endswith(".gz") else text


def decompressed(text: bytes) -> bytes:
    """Return the content of all gzip members in a text, also of damaged ones as far as possible."""
    found, start = b"", text.find(GZIP_MEMBER)
    while start >= 0:
        plain, length = _member(text[start:])
        found += plain
        start = text.find(GZIP_MEMBER, start + length)
    return found


def _member(text: bytes) -> tuple[bytes, int]:
    """Return the content of the gzip member at the start of a text, and the offset to search for the next one."""
    stream = zlib.decompressobj(GZIP)
    try:
        found = stream.decompress(text)
    except zlib.error:  # decompress again byte by byte, to get the part before the damage
        return _until_damage(text) + b"\n", len(GZIP_MEMBER)
    return found, len(text) - len(stream.unused_data) if stream.eof else len(GZIP_MEMBER)


def _until_damage(text: bytes) -> bytes:
    stream, found = zlib.decompressobj(GZIP), bytearray()
    with contextlib.suppress(zlib.error):
        for place in range(len(text)):
            found += stream.decompress(text[place : place + 1])
    return bytes(found)


def search(text: bytes, secrets: list[bytes]) -> list[int]:
    """Return the indexes of the secrets found in `text`, plus ANY_TOKEN if it contains anything like a token."""
    found = [number for number, secret in enumerate(secrets) if text.find(secret) >= 0]
    return found + ([ANY_TOKEN] if has_token(text) else [])


def has_token(text: bytes) -> bool:
    """Return whether a text contains a token."""
    return any(BEFORE.search(text[max(each.start() - 4, 0) : each.start()]) for each in TOKEN.finditer(text))


def files(places: list[str], since: float, apart: tuple[str, ...] = ()) -> list[str]:
    """Return the non-empty regular files below `places` that changed after `since`.

    Directories whose paths start with a prefix in `apart` are skipped.
    """
    found = []
    for place in places:
        for folder, below, names in os.walk(place):
            below[:] = [name for name in below if not os.path.join(folder, name).startswith(apart)]  # noqa: PTH118
            for name in names:
                path = os.path.join(folder, name)  # noqa: PTH118  # a path can contain any bytes
                with contextlib.suppress(OSError):
                    stat = os.lstat(path)
                    if stat.st_ctime >= since and stat.st_size and (stat.st_mode & 0o170000) == 0o100000:
                        found.append(path)
    return found


def scan(places: list[str], secrets: list[bytes], since: float, apart: tuple[str, ...] = ()) -> list[tuple[int, str]]:
    """Return (index of the secret, path) for each secret found in a file."""
    found = []
    for path in files(places, since, apart):
        with contextlib.suppress(OSError):  # the file may have been deleted
            found += [(number, path) for number in search(content(path), secrets)]
    return found


def scan_journal(secrets: list[bytes], since: float) -> list[tuple[int, str]]:
    """Return the secrets in all fields of the journal.

    Raises:
        OSError, CalledProcessError: the journal cannot be read.
    """
    subprocess.run(["journalctl", "--sync"], capture_output=True, check=False)
    done = subprocess.run(
        ["journalctl", "--no-pager", "--all", "--output=export", f"--since=@{int(since)}"], capture_output=True, check=True
    )
    return [(number, JOURNAL) for number in search(done.stdout, secrets)]


def main() -> None:
    """Search this host."""
    request = json.load(sys.stdin)
    secrets = [base64.b64decode(each) for each in request["secrets"]]
    found = scan(request["places"], secrets, request["since"])
    if request["journal"]:
        found += scan_journal(secrets, request["since"])
    json.dump(found, sys.stdout)


if __name__ == "__main__":
    main()
