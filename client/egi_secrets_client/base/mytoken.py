"""Gets access tokens from a mytoken server."""

from __future__ import annotations

import http.client
import json

from .credentials import clean
from .messages import ProblemError, warn
from .proxies import ProxyError, proxy_for
from .service import CA_VARIABLES, tls_context
from .settings import DEFAULT_SETTINGS

MYTOKEN_ROTATED_WARNING = (
    "The mytoken server has rotated your mytoken, so it will not work again. This command does not store the new one. "
    "Create a mytoken without rotation, or let the mytoken client get the access token for OIDC_ACCESS_TOKEN"
)


def exchange_mytoken(server: str, mytoken: str) -> str:
    """Return an access token for a mytoken. See https://mytoken-docs.data.kit.edu, "Access Token Endpoint"."""
    import urllib.request

    body = json.dumps({"grant_type": "mytoken", "mytoken": mytoken}).encode()
    if not server.lower().startswith(("https://", "http://")):
        raise ProblemError(f"The URL of the mytoken server is not valid. Example: {DEFAULT_SETTINGS['mytoken_server']}")
    url, headers = f"{server.rstrip('/')}/api/v0/token/access", {"Content-Type": "application/json"}
    through = ""
    try:
        if proxy := proxy_for(url):
            if proxy.problem:
                raise ProxyError(proxy.problem)
            through = f" through the proxy {proxy.address}"
        request = urllib.request.Request(url, body, headers)  # noqa: S310 - the scheme was checked
        with urllib.request.urlopen(request, timeout=30, context=tls_context(CA_VARIABLES[2:])) as response:  # noqa: S310
            content = dict(json.load(response))
        if content.get("token_update"):
            warn(MYTOKEN_ROTATED_WARNING)
        if access_token := clean(content["access_token"]):
            return access_token
    except OSError as error:
        raise ProblemError(f"{server} returned no access token{through}: {getattr(error, 'reason', error)}") from None
    except (http.client.HTTPException, ValueError, KeyError, TypeError):
        pass
    raise ProblemError(f"{server} did not return a valid mytoken response. Check FEDCLOUD_MYTOKEN_SERVER")
