"""Finds the newest release of the server, by the order of versions. A faulty release counts as the one to use in its place.

GitHub's "latest" release is the one that the maintainers mark, which can be a back-port to an older line. So the list of
the last releases is read instead.

Source: https://docs.github.com/en/rest/releases/releases#list-releases
"""

import gzip
import json
import re
import urllib.request
import zlib
from collections.abc import Iterator, Sequence

from ...module_utils.common.http_client import FAILURES
from ...module_utils.node.version import numbers
from .faulty_releases import FAULTY, usable_release

_TIMEOUT = 3  # seconds. Short, because operators wait for the status during an incident.
_LATEST_RELEASE_URL_RE = re.compile(r"(https://api\.github\.com/repos/[^/]+/[^/]+/releases)/latest/?")


class UnknownError(Exception):
    """The newest release cannot be read from the URL."""


def release_list_url(url: str) -> str:
    """Convert GitHub's latest-release URL to the URL of the release list. Other URLs are returned unchanged."""
    found = _LATEST_RELEASE_URL_RE.fullmatch(url)
    return f"{found[1]}?per_page=10" if found else url


def newest(url: str, product: str) -> str:
    """Return the highest version at a URL, such as 2.7.3. The response is one release or a list; pre-releases do not count.

    Raises:
        UnknownError: there is no response, or it has no release.
    """
    try:
        request = urllib.request.Request(release_list_url(url), headers={"Accept-Encoding": "gzip"})  # noqa: S310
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
    return max((usable_release(tag.removeprefix("v"), product) for tag in tags), key=numbers)


def newer_release_pattern(version: str, product: str) -> str:
    """Return a regular expression that matches newer release tags, because the blackbox exporter cannot compare versions."""
    ours = numbers(version)
    omitted = [numbers(faulty) for faulty, fault in FAULTY[product].items() if numbers(fault.use) <= ours]
    return '"tag_name": *"v?(' + "|".join(r"\.".join(form) for form in _above(ours, omitted)) + ')"'


def _above(lowest: Sequence[int], omitted: Sequence[Sequence[int]]) -> Iterator[list[str]]:
    """Yield patterns for the numbers of the versions above `lowest`, except `omitted`. The exporter has no lookahead."""
    first, *rest = lowest
    highest = max([first, *(each[0] for each in omitted)])
    yield [f"({_greater_than_pattern(str(highest))})", *[r"\d+"] * len(rest)]
    for number in range(max(first, 0), highest + 1):
        inner = [each[1:] for each in omitted if each[0] == number]
        if number > first and not inner:
            yield [str(number), *[r"\d+"] * len(rest)]
        elif rest:
            yield from ([str(number), *form] for form in _above(rest if number == first else [-1] * len(rest), inner))


def _greater_than_pattern(number: str) -> str:
    """Return a regular expression that matches the integers that are greater than `number`."""
    same_length = [
        f"{number[:at]}[{int(digit) + 1}-9]" + r"\d" * (len(number) - at - 1)
        for at, digit in enumerate(number)
        if digit != "9"
    ]
    return "|".join([*same_length, r"\d" * len(number) + r"\d+"])
