"""An authenticated client for the active node. It sends requests in parallel, and retries on elections and rate limits."""

import json
import re
import ssl
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from http import HTTPStatus
from types import TracebackType
from typing import Any, BinaryIO, Self

from ...module_utils.common import snapshot_download
from ...module_utils.errors import IncompleteListError, RefusedError, UnreachableError, shortened
from ...module_utils.raft import NO_ACTIVE_NODE, TAKEOVER
from ..waiting import Wait, reporting
from .transport import (
    ConnectTimedOutError,
    Node,
    NoResponseError,
    Response,
    Secret,
    TimedOutError,
    Transport,
    original_error,
)

RATE_LIMIT_PATIENCE = 30.0  # seconds to keep retrying; the users' rate limits also apply to the controller
TOO_MANY = 429
FORBIDDEN = 403
NOT_FOUND = 404
METHOD_NOT_ALLOWED = 405
SERVER_ERROR = 500
_OK = range(200, 300)
_REDIRECT_STATUSES = range(300, 400)
_READS = ("GET", "LIST")
_PAUSE = 0.5
_CHUNK = 1 << 20
_SLOW_ADVICE = " If the node is only busy, add -e vault_cluster_request_timeout=60."
# These lists have an entry for each user or token. The server builds and audits a whole list before it responds.
_ACCESSORS = "auth/token/accessors"
_LONG_LISTS = ("identity/entity/id", "identity/entity-alias/id", _ACCESSORS)
_LONG_LIST_TIMEOUT = 300.0  # seconds
# At its max_request_duration, the server ends a list of accessors or entities with HTTP 200 and one of these warnings.
_CUT_OFF_RE = re.compile("context canceled|context deadline exceeded|partial response due to timeout")


class Server:
    """The API of a node with one token. Threads can share it.

    Args:
        node: the active node.
        ca_file: PEM file with the CA of the node's certificate.
        timeout: seconds to connect, and seconds to wait for each response.
        concurrency: number of parallel requests of `each`.
        transport: replaces HTTPS to the node.
    """

    def __init__(
        self, node: Node, ca_file: str, timeout: float, concurrency: int, transport: Transport | None = None
    ) -> None:
        self.node = node
        self.concurrency = concurrency
        self._token: Secret | None = None
        self._ca_file = ca_file
        self._timeout = timeout
        self._transport = transport or Transport(node, ca_file, timeout, concurrency)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self._transport.close()

    def act_with(self, token: Secret) -> None:
        """Use this token for all further requests."""
        self._token = token

    def move_to(self, node: Node) -> None:
        """Send all further requests to another member of the cluster, with the same token."""
        self._transport.close()
        self.node, self._transport = node, Transport(node, self._ca_file, self._timeout, self.concurrency)

    def read(self, path: str) -> dict[str, Any] | None:
        """Return the `data` of an object, or None if it does not exist (GET)."""
        response = self.request("GET", path, missing_ok=True)
        return None if response is None else response.get("data") or {}

    def names(self, path: str) -> list[str]:
        """Return the names below a path (LIST)."""
        response = self.request("LIST", path, missing_ok=True)
        return [str(name) for name in ((response or {}).get("data") or {}).get("keys") or []]

    def fields(self, path: str) -> set[str]:
        """Return the parameters that an API path accepts, according to its help text (`bao path-help`). May be empty."""
        response = self._send("GET", path, self._token, params={"help": "1"})
        return set(re.findall(r"^ {4}(\w+) \(.+\)$", str(_object(response.content).get("help", "")), re.MULTILINE))

    def parameters(self, path: str) -> dict[str, Any]:
        """Return the OpenAPI description of each parameter that an API path accepts. This needs no permission for the path.

        Raises:
            RefusedError: the server did not describe the path.
        """
        response = self._send("GET", path, self._token, params={"help": "1"})
        schemas = _object(response.content).get("openapi", {}).get("components", {}).get("schemas", {})
        if not (requests := [schema for name, schema in schemas.items() if name.endswith("Request")]):
            raise self._refusal("GET", f"{path}?help=1", response.status_code, response.content)
        return {name: described for schema in requests for name, described in schema["properties"].items()}

    def write(self, path: str, body: Mapping[str, Any]) -> dict[str, Any]:
        """Write an object, and return the response (POST)."""
        return self.request("POST", path, body) or {}

    def delete(self, path: str) -> None:
        """Delete an object if it exists (DELETE)."""
        self.request("DELETE", path, missing_ok=True)

    def request(
        self,
        method: str,
        path: str,
        body: Mapping[str, Any] | None = None,
        *,
        missing_ok: bool = False,
        token: Secret | None = None,
        timeout: float = 0.0,
        wrap_ttl: str = "",
    ) -> dict[str, Any] | None:
        """Make one request.

        Args:
            method: GET, LIST, POST or DELETE.
            path: below /v1/, not quoted.
            body: content to send as JSON.
            missing_ok: return None instead of an error for the status 404, and for 405 after LIST.
            token: token for this request only.
            timeout: seconds to wait for the response to a request that takes longer than others.
            wrap_ttl: asks for a wrapped response with this lifetime, such as 10m.

        Returns:
            The JSON object of the response, empty if there is none.

        Raises:
            RefusedError: the server responded with an error, or its response to a read is empty or damaged.
            IncompleteListError: it sent only a part of a list.
            UnreachableError: it did not respond.
        """
        if method == "LIST" and path in _LONG_LISTS and not timeout:
            with reporting(lambda: f"{self.node.name} is listing {path}."):
                return self.request(method, path, missing_ok=missing_ok, token=token, timeout=_LONG_LIST_TIMEOUT)
        options = {"timeout": self._longer_timeouts(timeout)} if timeout else {}
        limit, election = Wait(RATE_LIMIT_PATIENCE), Wait(TAKEOVER)
        while True:
            response = self._send(method, path, token or self._token, json=body, wrap_ttl=wrap_ttl, **options)
            status, text = response.status_code, response.content
            if status == TOO_MANY:
                finished = limit.is_over(f"{self.node.name} limits the rate of requests.")
            else:
                finished = not _is_no_leader_response(status, text) or election.is_over(NO_ACTIVE_NODE)
            if finished:
                break
            time.sleep(_PAUSE)
        content = _object(text)
        if method == "LIST" and _is_cut_off(path, status, content):
            raise IncompleteListError(
                self.node.name,
                f"{self.node.name} sent only a part of the list {shortened(path)}, because the server ends a request after "
                "90 s. Run this again when the node has less load. See docs/measurements.md#capacity.",
            )
        if status in _OK:
            if not content and status == HTTPStatus.OK and method in _READS:  # callers would take it for "nothing there"
                message = f"{self.node.name} sent an empty or damaged response to {method} {shortened(path)}."
                raise RefusedError(self.node.name, status, ["empty or damaged response"], f"{message} Run this again.")
            return content
        if missing_ok and (status == NOT_FOUND or (method == "LIST" and status == METHOD_NOT_ALLOWED)):
            return None
        raise self._refusal(method, path, status, text)

    def _longer_timeouts(self, response: float) -> tuple[float, float]:
        """Return the seconds to wait for a connection, and for a slow response."""
        return self._timeout, max(self._timeout, response)

    def _send(self, method: str, path: str, token: Secret | None, **options: object) -> Response:
        """Send a request. Retry a read once if it breaks or is slow. Never retry a write, which may have succeeded."""
        may_repeat = method in _READS
        while True:
            try:
                return self._transport.send(method, path, token, **options)
            except NoResponseError as error:
                timed_out = isinstance(error, TimedOutError)
                # A second wait would not help with a node that is down, or with a request that has its own long timeout.
                is_slow = timed_out and not isinstance(error, ConnectTimedOutError) and "timeout" not in options
                if not may_repeat or (timed_out and not is_slow):
                    raise self._unreachable(method, path, error, _SLOW_ADVICE if is_slow else "") from None
                may_repeat = False

    def _refusal(self, method: str, path: str, status: int, text: bytes) -> RefusedError:
        reasons = [" ".join(str(reason).split()).rstrip(".") for reason in _object(text).get("errors") or []]
        # Truncate the path, also inside the server's error text, because users can choose very long secret names.
        path, why = shortened(path), " ".join(map(shortened, "; ".join(reasons).replace(path, shortened(path)).split()))
        message = f"{self.node.name} refused {method} {path}: HTTP {status}, {why or 'without a reason'}."
        error = RefusedError(self.node.name, status, reasons, message)
        if not error.redirected:
            return error
        message = (
            f"{self.node.name} did not process {method} {path} because another node became active (HTTP {status}). Run this "
            "again."
        )
        return RefusedError(self.node.name, status, reasons, message)

    def _unreachable(self, method: str, path: str, error: Exception, advice: str = "") -> UnreachableError:
        original = original_error(error)
        cause = f"TLS: {original}" if isinstance(original, ssl.SSLError) else type(original).__name__
        return UnreachableError(
            self.node.name,
            f"{self.node.name} ({self.node.url}) did not respond to {method} {shortened(path)} ({cause}). Check the cluster "
            f"with egi.secrets.operate.show_status, then run this again.{advice}",
        )

    def ask_leader(self, timeout: float) -> tuple[int, bytes]:
        """Request `sys/leader` once, as `snapshot_download.Watch` expects it."""
        try:
            response = self._transport.send("GET", "sys/leader", timeout=timeout)
        except TimedOutError:
            raise TimeoutError from None
        return response.status_code, response.content

    def download(self, path: str, target: BinaryIO, attach: Callable[[int], None] = lambda _: None) -> None:
        """Write the response for a path to a file, in chunks (GET). For a snapshot of our cluster, use snapshot.py.

        Args:
            path: below /v1/, not quoted.
            target: file that is open for writing.
            attach: gets the file descriptor of the connection when the response begins.

        Raises:
            RefusedError: the server responded with an error.
            UnreachableError: it did not respond, or the response is incomplete.
        """
        timeout, received = self._longer_timeouts(snapshot_download.TIMEOUT), 0
        try:
            with (
                reporting(lambda: f"{self.node.name} has sent {received / 1e6:.0f} MB of {path}."),
                self._transport.send("GET", path, self._token, timeout=timeout, stream=True) as response,
            ):
                if response.status_code not in _OK:
                    raise self._refusal("GET", path, response.status_code, response.content)
                attach(response.raw.fileno())
                for chunk in response.iter_content(_CHUNK):
                    received += target.write(chunk)
        except NoResponseError as error:
            raise self._unreachable("GET", path, error) from None

    def each[Item, Result](self, items: Sequence[Item], call: Callable[[Item], Result]) -> list[Result]:
        """Call `call` with each item in parallel, and return the results in order.

        Raises:
            SecretsError: the first error of a call. Running calls have ended by then, and no other call was started.
        """
        if len(items) < 2:  # noqa: PLR2004 - no threads needed
            return [call(item) for item in items]
        results: list[Result] = []
        with (
            reporting(lambda: f"{self.node.name} has processed {len(results)} of {len(items)} entries."),
            ThreadPoolExecutor(self.concurrency) as pool,
        ):
            futures = [pool.submit(call, item) for item in items]
            try:
                results.extend(future.result() for future in futures)
            except BaseException:
                pool.shutdown(cancel_futures=True)
                raise
        return results

    def try_each[Item, Result](
        self, items: Sequence[Item], call: Callable[[Item], Result]
    ) -> tuple[list[Result], dict[Item, RefusedError]]:
        """Do the same as `each`, but continue if the server refuses an item. Use it for entries that users control.

        Returns:
            The results of the calls that succeeded, and the error of each other item.

        Raises:
            SecretsError: the node does not respond, is sealed or not active, or limits the rate. That concerns all items.
        """
        refused: dict[Item, RefusedError] = {}

        def attempt(item: Item) -> list[Result]:
            try:
                return [call(item)]
            except RefusedError as error:
                if error.redirected or error.status == TOO_MANY or error.status > SERVER_ERROR:
                    raise
                refused[item] = error
                return []

        return [result for results in self.each(items, attempt) for result in results], refused


def _is_no_leader_response(status: int, text: bytes) -> bool:
    """Return whether a response means that a standby could not forward the request to an active node."""
    return status in _REDIRECT_STATUSES or (status == SERVER_ERROR and b"active cluster node not found" in text)


def _is_cut_off(path: str, status: int, content: Mapping[str, Any]) -> bool:
    """Return whether the server ended a LIST request before it had collected all entries."""
    # If it has no entry yet, it responds with 404 and drops the warnings. But our own token always has an accessor.
    if status == NOT_FOUND and path == _ACCESSORS:
        return True
    return any(_CUT_OFF_RE.search(str(warning)) for warning in content.get("warnings") or ())


def _object(text: bytes) -> dict[str, Any]:
    try:
        body = json.loads(text) if text else {}
    except ValueError:
        body = {}
    return body if isinstance(body, dict) else {}
