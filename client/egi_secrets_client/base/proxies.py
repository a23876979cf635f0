"""Reads the user's HTTP proxy settings. Python always connects to a proxy over plain HTTP, even for an https:// URL."""

from __future__ import annotations

import base64
import os
import re
import sys
from functools import cache
from urllib.parse import unquote, urlsplit

from .messages import warn


class ProxyError(OSError):
    """A request was not sent, because the proxy cannot be used."""


class Proxy:
    """The proxy at `url`, which is the value of the environment variable `variable`.

    Attributes:
        address: its host and port, without the credentials.
        headers: the headers with the credentials.
        problem: why nothing may be sent to it. Empty if it can be used.
    """

    def __init__(self, variable: str, url: str) -> None:
        scheme, rest = url.split("://", 1) if re.match(r"[\w+.-]+://", url) else ("http", url)
        credentials, _, location = rest.rpartition("@")  # not urlsplit, which misparses passwords that contain / or #
        self.address, self.problem = location.partition("/")[0], ""
        self.headers: dict[str, str] = {}
        if re.match("[^:]+:.", credentials):
            self.headers["Proxy-Authorization"] = f"Basic {base64.b64encode(unquote(credentials).encode()).decode()}"
        unsupported = f"{variable} has the scheme {scheme}://, but only http:// proxies are supported"
        if not re.fullmatch(r"([\w.-]+|\[[\w:.%]+\])(:[0-9]{0,5})?", self.address):
            self.address, self.problem = "", f"{variable} is not a valid URL. Use the form http://HOST:PORT"
        elif scheme.lower() == "https" and not self.headers:  # users often write https:// for a plain HTTP proxy
            warn(f"{unsupported}. Trying http://{self.address}")
        elif scheme.lower() != "http":
            self.problem = f"{unsupported}. Nothing was sent to {self.address}. Change {variable}, or set no_proxy"


_parsed_proxy = cache(Proxy)  # so that a command warns only once


def proxy_for(url: str) -> Proxy | None:
    """Return the proxy that the user's settings select for a URL."""
    if sys.platform == "linux" and not any(name.lower().endswith("_proxy") for name in os.environ):
        return None  # return early to avoid the slow import below
    import urllib.request

    target = urlsplit(url)
    proxy = urllib.request.getproxies().get(target.scheme)
    if not proxy or urllib.request.proxy_bypass(target.netloc):
        return None
    return _parsed_proxy(f"{target.scheme}_proxy", proxy.strip())
