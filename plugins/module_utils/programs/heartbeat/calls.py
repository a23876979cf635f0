"""The requests to the receiver of the heartbeats.

Sources: https://healthchecks.io/docs/http_api/, and server/routers/api-router.js of Uptime Kuma.
"""

from __future__ import annotations

import re
import urllib.request
from urllib.parse import parse_qsl, urlencode, urlsplit

from ...common import http_client

KUMA_PATIENCE = 600  # s. Uptime Kuma takes a reason only with `down`, which it reports at once: a reboot must fit in
_TIMEOUT = 10.0  # s
_ACCEPTED = range(200, 300)
_UNKNOWN_CHECK = b"OK (not found)"  # Healthchecks sends this with status 200
_HEALTHCHECKS = re.compile(r"(hc-ping\.com|.*/ping)/([0-9a-f-]{36}|[\w-]{22}/[\w-]+)/?")


def call(url: str, proxy: str = "", body: bytes | None = None) -> str:
    """Call a URL. Return why it was not accepted, without the secret part of the URL; empty if it was.

    A redirect could lead to a login page, and counts as a refusal.
    """
    host, opener = urlsplit(url).hostname, urllib.request.OpenerDirector()
    opener.add_handler(urllib.request.ProxyHandler({"http": proxy, "https": proxy} if proxy else {}))
    opener.add_handler(urllib.request.HTTPSHandler() if url.startswith("https:") else urllib.request.HTTPHandler())
    opener.addheaders = [("User-Agent", "secrets-heartbeat")]
    try:
        with opener.open(url, body, _TIMEOUT) as answer:
            status, start = answer.status, answer.read(len(_UNKNOWN_CHECK))
    except OSError as error:
        return f"{host} does not answer{' through the proxy' if proxy else ''}: {getattr(error, 'reason', error)}"
    except http_client.FAILURES as error:  # their messages can have the URL
        return f"the request to {host} has failed: {type(error).__name__}"
    if status not in _ACCEPTED:
        return f"{host} answers with HTTP {status}"
    return f"{host} does not know this URL" if start == _UNKNOWN_CHECK else ""


def explain(url: str, reason: str, silent_for: float, proxy: str = "") -> None:
    """Tell the receiver why a URL has been silent for so many seconds. If that fails, the silence still raises the alarm.

    An unknown receiver gets nothing, because it could take any request for a heartbeat.
    """
    parts = urlsplit(url)
    query = dict(parse_qsl(parts.query))
    if _HEALTHCHECKS.fullmatch(parts.netloc + parts.path):
        # Unlike /fail, this keeps the operator's grace time. The notification shows the body of the last request.
        call(parts._replace(path=f"{parts.path.rstrip('/')}/log").geturl(), proxy, reason.encode())
    elif "/api/push/" in parts.path and query.get("status") == "up" and silent_for >= KUMA_PATIENCE:
        call(parts._replace(query=urlencode(query | {"status": "down", "msg": reason})).geturl(), proxy)
