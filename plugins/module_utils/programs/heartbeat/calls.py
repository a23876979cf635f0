"""The requests to the receiver of the heartbeats.

Sources: https://healthchecks.io/docs/http_api/, and server/routers/api-router.js of Uptime Kuma.
"""

from __future__ import annotations

import re
import urllib.request
from urllib.parse import parse_qsl, urlencode, urlsplit

from ...common import http_client

KUMA_DOWN_DELAY = 600  # s, enough for a reboot. Uptime Kuma accepts a reason only with `down`, which notifies at once
_TIMEOUT = 10.0  # s
_ACCEPTED = range(200, 300)
_METHOD_REFUSED = (403, 404, 405, 501)
_UNKNOWN_CHECK = b"OK (not found)"  # Healthchecks sends this with status 200
_HEALTHCHECKS = re.compile(r"(hc-ping\.com|.*/ping)/([0-9a-f-]{36}|[\w-]{22}/[\w-]+)/?")


def call(url: str, proxy: str = "") -> str:
    """Send a heartbeat. Return why it was not accepted, without the secret part of the URL; empty if it was.

    Healthchecks gets a POST, because a check that accepts only POST ignores a GET but responds with HTTP 200. Other
    receivers may accept only GET, even if their URLs look the same.
    """
    if _is_healthchecks(url):
        status, error = _request(url, proxy, b"")
        if status not in _METHOD_REFUSED:
            return error
    return _request(url, proxy)[1]


def _request(url: str, proxy: str, body: bytes | None = None) -> tuple[int, str]:
    """Return the HTTP status or 0, and the error. A redirect could lead to a login page, and counts as a refusal."""
    host, opener = urlsplit(url).hostname, urllib.request.OpenerDirector()
    opener.add_handler(urllib.request.ProxyHandler({"http": proxy, "https": proxy} if proxy else {}))
    opener.add_handler(urllib.request.HTTPSHandler() if url.startswith("https:") else urllib.request.HTTPHandler())
    opener.addheaders = [("User-Agent", "secrets-heartbeat")]
    try:
        with opener.open(url, body, _TIMEOUT) as response:
            status, start = response.status, response.read(len(_UNKNOWN_CHECK))
    except OSError as error:
        return 0, f"{host} does not respond{' through the proxy' if proxy else ''}: {getattr(error, 'reason', error)}"
    except http_client.FAILURES as error:  # their messages can contain the secret URL
        return 0, f"the request to {host} has failed: {type(error).__name__}"
    if status not in _ACCEPTED:
        return status, f"{host} responds with HTTP {status}"
    return status, f"{host} does not know this URL" if start == _UNKNOWN_CHECK else ""


def log_reason(url: str, reason: str, proxy: str = "") -> None:
    """Log at Healthchecks why a heartbeat is withheld. Skip other receivers, which could count this as a heartbeat."""
    if _is_healthchecks(url):
        # Unlike /fail, this keeps the operator's grace time. The notification shows the body of the last request.
        parts = urlsplit(url)
        _request(parts._replace(path=f"{parts.path.rstrip('/')}/log").geturl(), proxy, reason.encode())


def report_down(url: str, reason: str, proxy: str = "") -> str:
    """Send Uptime Kuma the reason, and return the error. Do it only once, because each `down` counts towards a reminder."""
    parts = urlsplit(url)
    query = dict(parse_qsl(parts.query))
    if "/api/push/" not in parts.path or query.get("status") != "up":
        return ""
    return _request(parts._replace(query=urlencode(query | {"status": "down", "msg": reason})).geturl(), proxy)[1]


def _is_healthchecks(url: str) -> bool:
    parts = urlsplit(url)
    return bool(_HEALTHCHECKS.fullmatch(parts.netloc + parts.path))
