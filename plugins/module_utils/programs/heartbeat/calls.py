"""Sends heartbeats and failure reasons to a monitoring service (the receiver), such as Healthchecks or Uptime Kuma.

Sources: https://healthchecks.io/docs/http_api/, and server/routers/api-router.js of Uptime Kuma.
"""

from __future__ import annotations

import re
import urllib.request
from urllib.parse import parse_qsl, urlencode, urlsplit

from ...common import http_client

# Seconds to wait before sending Uptime Kuma a failure reason. It accepts one only with the status `down`, which notifies at
# once, so allow time for a reboot.
KUMA_DOWN_DELAY = 600
_TIMEOUT = 10.0  # seconds
_ACCEPTED = range(200, 300)
_METHOD_REJECTED_STATUSES = (403, 404, 405, 501)
_UNKNOWN_CHECK_RESPONSE = b"OK (not found)"  # Healthchecks sends this with status 200
_HEALTHCHECKS_URL_RE = re.compile(r"(hc-ping\.com|.*/ping)/([0-9a-f-]{36}|[\w-]{22}/[\w-]+)/?")


def call(url: str, proxy: str = "") -> str:
    """Send a heartbeat. Return an error message that omits the secret part of the URL; empty on success.

    Use POST for Healthchecks, because a POST-only check there silently ignores a GET. Fall back to GET if POST is rejected,
    because other services with similar URLs may accept only GET.
    """
    if _is_healthchecks(url):
        status, error = _request(url, proxy, b"")
        if status not in _METHOD_REJECTED_STATUSES:
            return error
    return _request(url, proxy)[1]


def _request(url: str, proxy: str, body: bytes | None = None) -> tuple[int, str]:
    """Send a request, and return the HTTP status (0 without a response) and an error message.

    A redirect counts as an error, because it could lead to a login page.
    """
    host, opener = urlsplit(url).hostname, urllib.request.OpenerDirector()
    opener.add_handler(urllib.request.ProxyHandler({"http": proxy, "https": proxy} if proxy else {}))
    opener.add_handler(urllib.request.HTTPSHandler() if url.startswith("https:") else urllib.request.HTTPHandler())
    opener.addheaders = [("User-Agent", "secrets-heartbeat")]
    try:
        with opener.open(url, body, _TIMEOUT) as response:
            status, start = response.status, response.read(len(_UNKNOWN_CHECK_RESPONSE))
    except OSError as error:
        return 0, f"{host} does not respond{' through the proxy' if proxy else ''}: {getattr(error, 'reason', error)}"
    except http_client.FAILURES as error:  # report only the type, because the message can contain the secret URL
        return 0, f"the request to {host} has failed: {type(error).__name__}"
    if status not in _ACCEPTED:
        return status, f"{host} responds with HTTP {status}"
    return status, f"{host} does not know this URL" if start == _UNKNOWN_CHECK_RESPONSE else ""


def log_reason(url: str, reason: str, proxy: str = "") -> None:
    """Log at Healthchecks why a heartbeat is withheld. Skip other receivers, which could count this as a heartbeat."""
    if _is_healthchecks(url):
        # Use /log, because /fail would notify before the grace time ends. The notification shows the last request's body.
        parts = urlsplit(url)
        _request(parts._replace(path=f"{parts.path.rstrip('/')}/log").geturl(), proxy, reason.encode())


def report_down(url: str, reason: str, proxy: str = "") -> str:
    """Send Uptime Kuma the status `down` with a reason. Return an error message; empty on success.

    Call this only once per outage, because Uptime Kuma counts each `down` towards sending a reminder.
    """
    parts = urlsplit(url)
    query = dict(parse_qsl(parts.query))
    if "/api/push/" not in parts.path or query.get("status") != "up":
        return ""
    return _request(parts._replace(query=urlencode(query | {"status": "down", "msg": reason})).geturl(), proxy)[1]


def _is_healthchecks(url: str) -> bool:
    parts = urlsplit(url)
    return bool(_HEALTHCHECKS_URL_RE.fullmatch(parts.netloc + parts.path))
