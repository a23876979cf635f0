"""The controller's only transport to a node: HTTPS through hvac. It sends a request once, and follows no redirect.

`Node.connect_address` replaces the address that the node's name resolves to, as `curl --resolve` does; TLS is still verified
against the name in the URL. The environment is ignored (`REQUESTS_CA_BUNDLE`, proxies, `VAULT_*`), so that it cannot change
where a share or token is sent.

Two layers use it: api.py for the calls that must not be repeated, and server.py, which repeats requests.
"""

import ssl
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, ClassVar
from urllib.parse import urlsplit

from ...module_utils.common.http_client import api_path
from ...module_utils.errors import RefusedError, SecretsError, install_advice
from ...module_utils.node.pem import certificates_in

try:
    import requests
    from hvac.adapters import RawAdapter
    from requests.adapters import HTTPAdapter
except ImportError as missing:
    raise ImportError(f"{missing}. {install_advice()}") from missing

Response = requests.Response
NoResponseError = requests.RequestException
HandshakeError = requests.exceptions.SSLError  # subclass of NoResponseError
TimedOutError = requests.Timeout  # subclass of NoResponseError
ConnectTimedOutError = requests.ConnectTimeout  # subclass of TimedOutError

LOST_TIMEOUT = 1.0  # connect timeout in seconds for a node whose host SSH could not reach


class Secret:
    """A secret value. Its representation, and so logs and tracebacks, do not show it."""

    __slots__ = ("_value",)
    watchers: ClassVar[set[Callable[[str], None]]] = set()  # each gets every new value, to hide it in the output

    def __init__(self, value: str) -> None:
        self._value = value
        for watcher in self.watchers:
            watcher(value)

    def reveal(self) -> str:
        """Return the value in clear text."""
        return self._value

    def __repr__(self) -> str:
        return "Secret(...)"


@dataclass(frozen=True)
class Node:
    """A member of the cluster, from the inventory.

    Args:
        name: name of the node.
        url: address of the API, `https://<fqdn>:<port>`. The certificate must contain this name.
        connect_address: IP address to connect to. Empty: the address that the name resolves to.
        lost: SSH has not reached its host in this run. Its API is still asked, but a connection gets only `LOST_TIMEOUT`.
    """

    name: str
    url: str
    connect_address: str = ""
    lost: bool = False

    def __post_init__(self) -> None:
        parts = urlsplit(self.url)
        if parts.scheme != "https" or not parts.hostname:
            raise SecretsError(
                f"The URL of node {self.name} is {self.url!r}, not https://<fqdn>:<port>. Shares and tokens are sent over "
                "verified TLS only. Correct vault_api_address."
            )

    @property
    def host(self) -> str:
        """The DNS name in the URL."""
        return urlsplit(self.url).hostname or ""

    @property
    def port(self) -> int:
        """The TCP port in the URL. Default: 443."""
        return urlsplit(self.url).port or 443

    @property
    def connect_url(self) -> str:
        """The API's URL with the address to connect to."""
        return f"https://{_bracketed(self.connect_address or self.host)}:{self.port}"


class Transport(RawAdapter):  # type: ignore[misc]  # hvac has no types
    """The connections to one node. Threads can share it. It is an adapter of hvac, so hvac's API classes can use it.

    Args:
        node: the node.
        ca_file: PEM file with the CA of the node's certificate.
        timeout: seconds to wait for the connection, and for each response.
        connections: number that threads can use at the same time, and that stay open.

    Raises:
        PemError: `ca_file` cannot be read.
    """

    def __init__(self, node: Node, ca_file: str, timeout: float, connections: int = 1) -> None:
        self.node = node
        self.ca = certificates_in(ca_file, "vault_cluster_ca_file")
        session = requests.Session()
        session.trust_env = False
        session.mount("https://", _VerifiedHttps(node, self.ca, connections))
        limits = (min(timeout, LOST_TIMEOUT), timeout) if node.lost else timeout
        super().__init__(node.url, timeout=limits, allow_redirects=False, session=session, ignore_exceptions=True)

    @staticmethod
    def urljoin(address: str, path: str) -> str:
        """Join an address and a path. Unlike hvac, keep a trailing slash, because it affects which policy rule matches."""
        return address.rstrip("/") + path

    def send(self, method: str, path: str, token: Secret | None = None, **options: object) -> Response:
        """Send one request, and return the response, whatever its status.

        Args:
            method: an HTTP method, or LIST.
            path: below /v1/, not quoted.
            token: token for this request.
            options: as in the package requests: `json`, `stream`, and `timeout` in seconds. hvac adds `wrap_ttl`.

        Raises:
            RefusedError: the token cannot be sent.
            NoResponseError: the node did not respond.
        """
        headers = {"X-Vault-Token": token.reveal()} if token else {}
        try:
            response: Response = self.request(method, api_path(path), headers, **options)
        except requests.exceptions.InvalidHeader, UnicodeError:  # replace the exception, which would leak the token
            raise RefusedError(
                self.node.name,
                0,
                ["not a token"],
                f"The token for {self.node.name} contains a character that is not allowed in tokens, such as a line break. "
                "Set VAULT_TOKEN to the token as it was printed.",
            ) from None
        return response


class _VerifiedHttps(HTTPAdapter):
    """Trusts only the given CAs. Connects to `connect_address`, but uses the URL's name for TLS and the Host header."""

    def __init__(self, node: Node, ca: str, connections: int) -> None:
        self._node = node
        self._context = ssl.create_default_context(cadata=ca)
        super().__init__(pool_connections=1, pool_maxsize=connections)

    def init_poolmanager(self, connections: int, maxsize: int, block: bool = False, **pool_kwargs: Any) -> None:  # noqa: ANN401  # passed through
        super().init_poolmanager(
            connections,
            maxsize,
            block,
            ssl_context=self._context,
            server_hostname=self._node.host,
            **pool_kwargs,
        )

    def cert_verify(self, conn: Any, url: str, verify: object, cert: object) -> None:  # noqa: ANN401
        """Require a valid certificate. Unlike the base class, do not add the CAs of the Python package certifi."""
        conn.cert_reqs = "CERT_REQUIRED"

    def send(self, request: requests.PreparedRequest, *args: Any, **kwargs: Any) -> requests.Response:  # noqa: ANN401
        parts = urlsplit(request.url or "")
        request.headers["Host"] = parts.netloc
        request.url = parts._replace(netloc=urlsplit(self._node.connect_url).netloc).geturl()
        return super().send(request, *args, **kwargs)


def _bracketed(host: str) -> str:
    return f"[{host}]" if ":" in host else host


def original_error(error: BaseException) -> BaseException:
    """Return the original exception, which requests and urllib3 wrap several times."""
    seen: set[int] = set()
    while id(error) not in seen:
        seen.add(id(error))
        inner = getattr(error, "reason", None)
        if not isinstance(inner, BaseException):
            inner = next((cause for cause in error.args if isinstance(cause, BaseException)), None)
        inner = inner or error.__cause__ or error.__context__
        if inner is None:
            break
        error = inner
    return error
