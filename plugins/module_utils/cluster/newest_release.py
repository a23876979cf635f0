"""Finds the newest release of the server, by the order of versions.

GitHub's "latest" release is the one that the maintainers mark, which can be a back-port to an older line. So the list of
the last releases is read instead.

Source: https://docs.github.com/en/rest/releases/releases#list-releases
"""

from __future__ import annotations

import gzip
import json
import re
import urllib.request
import zlib

from ..common.http_client import FAILURES
from ..node.version import numbers

_TIMEOUT = 3  # seconds. Short, because operators wait for the status during an incident.
_LATEST_RELEASE_URL_RE = re.compile(r"(https://api\.github\.com/repos/[^/]+/[^/]+/releases)/latest/?")


class UnknownError(Exception):
    """The newest release cannot be read from the URL."""


def list_url(url: str) -> str:
    """Convert GitHub's latest-release URL to the URL of the release list. Other URLs are returned unchanged."""
    found = _LATEST_RELEASE_URL_RE.fullmatch(url)
    return f"{found[1]}?per_page=10" if found else url


def newest(url: str) -> str:
    """Return the highest version at a URL, such as 2.7.3. The response is one release or a list; pre-releases do not count.

    Raises:
        UnknownError: there is no response, or it has no release.
    """
    try:
        request = urllib.request.Request(list_url(url), headers={"Accept-Encoding": "gzip"})  # noqa: S310
        with urllib.request.urlopen(request, timeout=_TIMEOUT) as response:  # noqa: S310 - the inventory may name a file
            content = json.load(gzip.open(response) if response.headers["Content-Encoding"] == "gzip" else response)  # noqa: SIM115
        tags = [
            each["tag_name"]
            for each in (content if isinstance(content, list) else [content])
            if re.fullmatch(r"v?\d+\.\d+\.\d+", each["tag_name"]) and not each.get("prerelease")
        ]
    except (*FAILURES, EOFError, zlib.error, KeyError, TypeError) as error:
        raise UnknownError(f"Cannot read the newest release from vault_newest_release_url: {error}.") from None
    if not tags:
        raise UnknownError("Cannot read the newest release from vault_newest_release_url: the response has no version.")
    return ".".join(map(str, max(map(numbers, tags))))


def newer_pattern(version: str) -> str:
    """Return a regular expression that matches newer release tags, because the blackbox exporter cannot compare versions."""
    parts = [str(each) for each in numbers(version)]
    forms = [[*parts[:at], f"({_greater_than_pattern(parts[at])})", *[r"\d+"] * (2 - at)] for at in range(len(parts))]
    return '"tag_name": *"v?(' + "|".join(r"\.".join(form) for form in forms) + ')"'


def _greater_than_pattern(number: str) -> str:
    """Return a regular expression that matches the integers that are greater than `number`."""
    same_length = [
        f"{number[:at]}[{int(digit) + 1}-9]" + r"\d" * (len(number) - at - 1)
        for at, digit in enumerate(number)
        if digit != "9"
    ]
    return "|".join([*same_length, r"\d" * len(number) + r"\d+"])
