"""Sends each request for the secret management service once, to a working address: its name, or one of its nodes.

docs/failover.md has the rules. This is for fedcloudclient, which uses requests. Our commands have their own transport.
"""

from __future__ import annotations

import os
import queue
import re
import threading
import time
from contextlib import suppress
from http import HTTPStatus
from typing import Any
from urllib.parse import urlsplit

import requests
from requests.adapters import BaseAdapter, HTTPAdapter
from urllib3.exceptions import MaxRetryError

HEAD_START = 0.5  # seconds in which only the last working address is tried
PATIENCE = 15  # seconds to find a working address; longer than an election
TIMEOUT = 30  # seconds, for requests without a timeout of their own, such as those for lockers


class Nodes(HTTPAdapter):
    """The transport for the address of the service.

    Args:
        url: that address, without a path, in lower case.
        nodes: addresses of its nodes. They must have a certificate for the name in `url`.
        error: class of the client's errors.
    """

    def __init__(self, url: str, nodes: list[str], error: type[Exception]) -> None:
        super().__init__()
        self.url, self.error = url, error
        self.addresses = [url, *nodes]  # the last working address is first

    def build_connection_pool_key_attributes(self, *arguments: Any, **options: Any) -> Any:  # noqa: ANN401
        """Verify each certificate for the name of the service, also through a proxy."""
        host, pool = super().build_connection_pool_key_attributes(*arguments, **options)
        return host, {**pool, "server_hostname": urlsplit(self.url).hostname}

    def close(self) -> None:
        """Keep the connections, because all sessions share them."""

    def send(self, request: requests.PreparedRequest, **options: Any) -> requests.Response:  # type: ignore[override]  # noqa: ANN401
        """Send a request once, and return the response. `options`: time limit, CAs and proxies of the session."""
        if len(self.addresses) > 1:
            self.choose_address(options)
        moved = request.copy()
        moved.url = self.addresses[0] + request.path_url
        try:
            response = super().send(moved, **{**options, "timeout": options.get("timeout") or TIMEOUT})
            # A standby also redirects a request that it has forwarded, if it got no response.
            if not response.is_redirect:
                _ = response.content
                return response
            problem = "the active node did not respond"
        except requests.RequestException as error:
            if error.args and isinstance(error.args[0], MaxRetryError):  # the connection failed, so nothing was sent
                raise self.error(f"{self.addresses[0]}: {error}") from None
            problem = str(error)
        raise self.error(f"{self.addresses[0]}: {problem}. The request may have been carried out, and was not sent again")

    def ping(self, address: str, options: dict[str, Any], responses: queue.Queue[tuple[str, int | Exception]]) -> None:
        """Send a request without a token, which only the active node can refuse. Nothing steps down: that needs PUT."""
        try:
            request = requests.Request("GET", f"{address}/v1/sys/step-down").prepare()
            response = super().send(request, **{**options, "timeout": PATIENCE})
            _ = response.content  # then the next request can use the connection
            responses.put((address, response.status_code))
        except (OSError, ValueError) as error:
            responses.put((address, error))

    def choose_address(self, options: dict[str, Any]) -> None:
        """Move a working address to the front. Ping the last working one first, then all each second."""
        responses: queue.Queue[tuple[str, int | Exception]] = queue.Queue()
        results: dict[str, int | Exception] = {}
        for targets, seconds in [(self.addresses[:1], HEAD_START), *[(self.addresses, 1.0)] * PATIENCE]:
            for address in targets:  # no ping waits for another: a resolver, a host or a forwarded request can hang
                threading.Thread(target=self.ping, args=(address, options, responses), daemon=True).start()
            deadline = time.monotonic() + seconds
            with suppress(queue.Empty):
                while True:
                    responder, result = responses.get(timeout=max(0, deadline - time.monotonic()))
                    if isinstance(result, int) and HTTPStatus.BAD_REQUEST <= result < HTTPStatus.INTERNAL_SERVER_ERROR:
                        self.addresses.sort(key=responder.__ne__)
                        return
                    results[responder] = result
            if results.keys() == set(self.addresses) and not any(isinstance(outcome, int) for outcome in results.values()):
                break  # no server is reachable, so waiting for an election is pointless
        details = "; ".join(f"{url}: {results.get(url, 'no response')}" for url in self.addresses)
        raise self.error(f"{self.url}: no node is available ({details})")


def use(endpoint: str, error: type[Exception]) -> None:
    """Make all sessions of requests send once, and try the nodes if EGI_SECRETS_NODES names them for this endpoint.

    Args:
        endpoint: address of the service in the client's settings.
        error: class of the client's errors.
    """
    value, url = os.environ.get("EGI_SECRETS_NODES", "").strip().lower(), endpoint.rstrip("/").lower()
    url_pattern = "https://[a-z0-9.-]+(:[0-9]{1,5})?"
    valid = not value or re.fullmatch(f"{url_pattern}={url_pattern}(,{url_pattern})*", value)
    service, _, nodes = value.partition("=")
    if not re.fullmatch(url_pattern, url):
        return
    adapter = Nodes(url, nodes.split(",") if service == url else [], error)
    original, prefix = requests.Session.get_adapter, f"{url}/"

    def get_adapter(self: requests.Session, url: str) -> BaseAdapter:
        if not url.lower().startswith(prefix):
            return original(self, url)
        if not valid:  # only here, so that the client's commands for other services work
            raise error("EGI_SECRETS_NODES is not valid. Use the form https://NAME:8200=https://NODE:8200,https://…")
        return adapter

    requests.Session.get_adapter = get_adapter  # type: ignore[method-assign]
