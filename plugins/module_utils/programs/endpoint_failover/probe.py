"""Probes whether a site serves users: its certificate must be valid for the generic name, and a write must commit.

A standby that has lost the active node still passes health checks and serves stale reads. Only a request that it must
forward reveals the fault. So a probe either writes this checker's report, or pings the active node, which creates no audit
entry. Each probe opens a new connection, because a reused one would not show the certificate that the next user gets.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from ssl import SSLContext

from .errors import UnreachableError
from .https import Connection, Response
from .model import ProbeResult, ProbeStatus
from .settings import Alias, Name, Site

# Seconds allowed for reading the role of a node after a failed write.
HEALTH_TIMEOUT = 0.5
OK = range(200, 300)
FORBIDDEN, NOT_FOUND, WRONG_METHOD = 403, 404, 405
ROLES = {200: "active", 429: "standby", 472: "standby", 473: "standby", 501: "uninitialised", 503: "sealed"}


@dataclass(frozen=True, slots=True)
class ProbeRequest:
    """The request of a probe.

    Args:
        path: the URL-quoted path.
        headers: the request headers, including the token.
        body: JSON.
        method: the HTTP method.
    """

    path: str
    headers: Mapping[str, str]
    body: bytes
    method: str = "PUT"


# This path makes a good ping: standbys always forward it, even if they serve reads, and the active node rejects a GET with
# 405 without writing an audit entry. No node steps down, because that needs PUT and an operator's token.
PING = ProbeRequest("/v1/sys/step-down", {}, b"", "GET")


@dataclass(frozen=True, slots=True)
class SiteProbe:
    """Result of probing a site for all generic names.

    Args:
        outcomes: name → result.
        answer: response to the write; None if there was none.
    """

    outcomes: Mapping[str, ProbeResult]
    answer: Response | None = None


def probe(site: Site, names: Sequence[Name | Alias], write: ProbeRequest, context: SSLContext, timeout: float) -> SiteProbe:
    """Probe one site: it must have a valid certificate for each generic name, and commit one write.

    Args:
        site: the site.
        names: the generic names and their aliases.
        write: the test write, or PING.
        context: TLS context with the trusted CAs.
        timeout: the time limit in seconds. Reading the node's role after a failed write takes additional time.

    Returns:
        A result for each name, and the response to the write. Results differ if the certificate or the port is wrong for
        some of the names.
    """
    began = time.monotonic()
    with ThreadPoolExecutor(len(names)) as pool:
        responses = list(
            pool.map(lambda target: _request(site, target, context, timeout, write if target is names[0] else None), names)
        )
    # If the certificate or port is wrong for the first name, send the write with another name, whose users may be
    # unaffected.
    writer = next((index for index, response in enumerate(responses) if _was_connected(response)), 0)
    if writer:
        seconds_left = max(timeout - (time.monotonic() - began), HEALTH_TIMEOUT)
        responses[writer] = _request(site, names[writer], context, seconds_left, write)
    written = responses[writer]
    if write is PING and isinstance(written, Response) and written.status in (WRONG_METHOD, FORBIDDEN, NOT_FOUND):
        verdict = ProbeResult(ProbeStatus.OK)
    else:
        verdict = _write_result(written, lambda: node_role(site, names[writer], context))
    verdict = replace(verdict, ms=round((time.monotonic() - began) * 1000, 1))
    outcomes = {
        name.name: verdict if index == writer else _result_without_write(verdict, response)
        for index, (name, response) in enumerate(zip(names, responses, strict=True))
    }
    return SiteProbe(outcomes, written if isinstance(written, Response) else None)


def _request(
    site: Site, name: Name | Alias, context: SSLContext, timeout: float, write: ProbeRequest | None
) -> Response | UnreachableError:
    """Send the test write, or read the node's health. Return the response, or why there is none."""
    try:
        connection = Connection(site.address, name.port, name.name, context, timeout, listeners=site.listeners)
        if write is None:
            return connection.request("GET", "/v1/sys/health", {})
        return connection.request(write.method, write.path, write.headers, write.body)
    except UnreachableError as error:
        return error


def _was_connected(response: Response | UnreachableError) -> bool:
    """Whether the TLS connection was established and verified, even if no response followed."""
    return isinstance(response, Response) or response.stage == "answer"


def _write_result(response: Response | UnreachableError, role: Callable[[], str]) -> ProbeResult:
    """Convert the response to the test write into a probe result."""
    if isinstance(response, UnreachableError):
        node = role() if response.stage == "answer" else ""
        if node:
            return ProbeResult(ProbeStatus.WRITE_FAILED, "a write was not answered", node)
        return ProbeResult(ProbeStatus.SITE_FAULT, _reason(response))
    if response.status in OK:
        return ProbeResult(ProbeStatus.OK)
    if response.status in (FORBIDDEN, NOT_FOUND):
        return ProbeResult(ProbeStatus.FORBIDDEN, f"HTTP {response.status}")
    node = role()
    if node in ("sealed", "uninitialised"):
        return ProbeResult(ProbeStatus.SITE_FAULT, node, node)
    reason = f"a write was refused: HTTP {response.status}" + (f", {response.errors}" if response.errors else "")
    return ProbeResult(ProbeStatus.WRITE_FAILED, reason[:200], node)


def _result_without_write(verdict: ProbeResult, response: Response | UnreachableError) -> ProbeResult:
    """Return the probe result for a name that was not used for the write: its connection error, or the write's result."""
    if isinstance(response, UnreachableError) and (response.stage != "answer" or verdict.serves):
        return ProbeResult(ProbeStatus.SITE_FAULT, _reason(response))
    return verdict


def node_role(site: Site, name: Name | Alias, context: SSLContext) -> str:
    """Return the node's role, such as active or standby, from sys/health; empty if it does not respond."""
    response = _request(site, name, context, HEALTH_TIMEOUT, None)
    return ROLES.get(response.status, "") if isinstance(response, Response) else ""


def _reason(error: UnreachableError) -> str:
    return f"TLS: {error.why}" if error.stage == "tls" else error.why
