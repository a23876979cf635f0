"""Adds client-side failover to fedcloudclient, as a transport adapter for the requests library.

Each request is sent at most once, to the generic name or to a working node. See docs/client.md#client-side-failover.
The commands in egi_secrets_client have their own implementation.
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

HEAD_START = 0.5  # seconds to wait for the last working address before also trying the others
PATIENCE = 15  # timeout in seconds for finding a working address; long enough for a leader election
TIMEOUT = 30  # seconds, for requests without a timeout of their own, such as those for lockers
# Only the active node can reject a GET of this path. It is harmless: it has no token, and a real step-down requires PUT.
PING = "/v1/sys/step-down"


class Nodes(HTTPAdapter):
    """A transport adapter that routes requests for the service to a working address.

    Args:
        url: the service's URL, without a path, in lower case.
        nodes: addresses of its nodes. They must have a certificate for the name in `url`.
        error: the exception class to raise.
    """

    def __init__(self, url: str, nodes: list[str], error: type[Exception]) -> None:
        super().__init__()
        self.url, self.error = url, error
        self.addresses = [url, *nodes]  # the last working address is first

    def build_connection_pool_key_attributes(self, *arguments: Any, **options: Any) -> Any:  # noqa: ANN401
        """Verify each node's certificate against the service's host name, even when a proxy is used."""
        host, pool = super().build_connection_pool_key_attributes(*arguments, **options)
        return host, {**pool, "server_hostname": urlsplit(self.url).hostname}

    def close(self) -> None:
        """Do nothing: the connections must stay open, because all sessions share them."""

    def send(self, request: requests.PreparedRequest, **options: Any) -> requests.Response:  # type: ignore[override]  # noqa: ANN401
        """Send a request without retries, and return the response. `options` has the session's timeout, CAs and proxies."""
        if len(self.addresses) > 1:
            self.choose_address(options)
        moved = request.copy()
        moved.url = self.addresses[0] + request.path_url
        try:
            response = super().send(moved, **{**options, "timeout": options.get("timeout") or TIMEOUT})
            # A standby redirects if it forwarded the request but got no response, so the request may have taken effect.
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
        """Test whether an address can reach the active node, and put the result into `responses`."""
        try:
            request = requests.Request("GET", address + PING).prepare()
            response = super().send(request, **{**options, "timeout": PATIENCE})
            _ = response.content  # consume the body, so that the connection can be reused
            responses.put((address, response.status_code))
        except (OSError, ValueError) as error:
            responses.put((address, error))

    def choose_address(self, options: dict[str, Any]) -> None:
        """Move a working address to the front of the list.

        Ping the last working address first, then all addresses once per second.
        """
        responses: queue.Queue[tuple[str, int | Exception]] = queue.Queue()
        results: dict[str, int | Exception] = {}
        for targets, seconds in [(self.addresses[:1], HEAD_START), *[(self.addresses, 1.0)] * PATIENCE]:
            for address in targets:  # in parallel, because a resolver, a host or a forwarded request can hang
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
    """Install the `Nodes` adapter for `endpoint` in every requests session, with the nodes from EGI_SECRETS_NODES.

    Args:
        endpoint: address of the service in the client's settings.
        error: the exception class to raise.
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
        if not valid:  # raise only now, so that an invalid value does not break requests to other services
            raise error("EGI_SECRETS_NODES is not valid. Use the form https://NAME:8200=https://NODE:8200,https://…")
        return adapter

    requests.Session.get_adapter = get_adapter  # type: ignore[method-assign]
