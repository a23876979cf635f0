"""The calls of the server's HTTP API that the key ceremony needs.

There is one `Api` for each node. Requests are never retried: sys/init returns the shares only once, submitting a share is
not idempotent, and a health check must report a failure.

Source of the calls: https://openbao.org/api-docs/system/ (the same in HashiCorp Vault).
"""

import ssl
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from ...module_utils.errors import NodeError, RefusedError, SecretsError, TlsError, UnreachableError, install_advice
from ...module_utils.products import product_of
from .transport import HandshakeError, Node, NoResponseError, Response, Secret, TimedOutError, Transport, original_error

try:
    from hvac.api import SystemBackend
except ImportError as missing:
    raise ImportError(f"{missing}. {install_advice()}") from missing

# Seconds. sys/init bootstraps Raft first (measured: 2 s). The timeout is generous, because a lost response loses the shares.
INIT_TIMEOUT = 60.0

_HTTP_OK = 200
_HTTP_REDIRECT = 300


@dataclass(frozen=True)
class SealStatus:
    """Response of sys/seal-status, and of sys/unseal.

    Args:
        initialized: whether it is initialised. False also for a node that has not joined its cluster yet.
        sealed: whether it is sealed.
        threshold: number of shares that unseal it. 0: not initialised.
        shares: number of shares that exist. 0: not initialised.
        progress: number of shares in the current unseal attempt.
        nonce: nonce of that attempt. Empty: there is none.
        cluster_id: id of the cluster. Empty for a sealed node.
        version: version of the server.
    """

    initialized: bool
    sealed: bool
    threshold: int
    shares: int
    progress: int
    nonce: str
    cluster_id: str
    version: str


@dataclass(frozen=True)
class Health:
    """Response of sys/health.

    Args:
        role: active, standby, sealed or uninitialised.
        second: the server's time in whole seconds since the epoch, rounded down.
        cluster_id: id of the cluster. Empty for a sealed node.
        product: title of the server's product.
    """

    role: str
    second: int
    cluster_id: str
    product: str = ""


@dataclass(frozen=True)
class InitResponse:
    """Response of sys/init: PGP messages in base64, in the order of the keys in the request."""

    shares: list[str]
    root_token: str


class Api:
    """The API of one node. Not thread-safe.

    Args:
        node: the node.
        ca_file: PEM file with the CA of the node's certificate.
        timeout: seconds to wait for the connection, and for each response.

    Raises:
        PemError: `ca_file` cannot be read.
    """

    def __init__(self, node: Node, ca_file: str, timeout: float) -> None:
        self.node = node
        self.timeout = timeout
        self.ca_file = ca_file
        self._transport = Transport(node, ca_file, timeout)
        self._sys = SystemBackend(self._transport)

    def seal_status(self) -> SealStatus:
        """Return whether the node is initialised and sealed (GET sys/seal-status)."""
        return _seal_status(self._request_json(self._sys.read_seal_status, "return its seal status"))

    def health(self) -> Health:
        """Return the node's role and time (GET sys/health)."""
        response = self._call(lambda: self._sys.read_health_status(method="GET"))
        body = self._object(response)
        if "server_time_utc" not in body:
            raise self._refused(response, "return its health")
        if not body.get("initialized"):
            role = "uninitialised"
        elif body.get("sealed"):
            role = "sealed"
        else:
            role = "standby" if body.get("standby") else "active"
        product = product_of(str(body.get("version") or ""), has_vault_field="enterprise" in body)
        return Health(role, int(body["server_time_utc"]), str(body.get("cluster_id") or ""), product.title)

    def raft_index(self) -> int:
        """Return the last Raft index that this node has applied to its disk (GET sys/leader), or 0 if it returns none."""
        response = self._request_json(self._sys.read_leader_status, "return its Raft index")
        return int(response.get("raft_applied_index") or 0)

    def leader_address(self) -> str:
        """Return the API address of the active node that this node follows (GET sys/leader); empty if it knows none."""
        return str(self._request_json(self._sys.read_leader_status, "name the active node").get("leader_address") or "")

    def initialise(self, share_keys: list[str], threshold: int, root_token_key: str) -> InitResponse:
        """Initialise the cluster on this node (PUT sys/init). The server returns the shares only once.

        Args:
            share_keys: for each share, the PGP public key that encrypts it, binary in base64.
            threshold: number of shares that unseal a node.
            root_token_key: the same for the first root token.

        Returns:
            The encrypted shares in the order of `share_keys`, and the encrypted token.

        Raises:
            NodeError: the node refused, or its response was lost.
        """
        body = {
            "secret_shares": len(share_keys),
            "secret_threshold": threshold,
            "pgp_keys": share_keys,
            "root_token_pgp_key": root_token_key,
        }
        # Send the request directly, because hvac's own method has no timeout parameter.
        response = self._request_json(
            lambda: self._transport.send("PUT", "sys/init", json=body, timeout=INIT_TIMEOUT), "initialise"
        )
        shares, token = response.get("keys_base64"), response.get("root_token")
        if not isinstance(shares, list) or len(shares) != len(share_keys) or not isinstance(token, str):
            raise NodeError(
                self.node.name,
                f"{self.node.name} is initialised, but its response does not contain one message for each share: the keys "
                "are lost. The node has no data yet: stop its server, empty its Raft directory, start it, and run this "
                "again.",
            )
        return InitResponse(shares=[str(share) for share in shares], root_token=token)

    def submit_share(self, share: Secret, timeout: float) -> SealStatus:
        """Send one share (PUT sys/unseal).

        Args:
            share: the share in clear text.
            timeout: seconds to wait. A joining node responds to the last share only after it has joined.

        Raises:
            RefusedError: the share, or the complete set of shares, is not this cluster's key. The server has then removed
                all shares of the attempt.
            UnreachableError: no response in time.
        """
        return _seal_status(
            self._request_json(
                lambda: self._transport.send("PUT", "sys/unseal", json={"key": share.reveal()}, timeout=timeout),
                "accept a share",
            )
        )

    def reset_unseal(self) -> SealStatus:
        """Remove all shares of the current unseal attempt (PUT sys/unseal, reset)."""
        response = self._request_json(lambda: self._sys.submit_unseal_key(reset=True), "reset its unseal attempt")
        return _seal_status(response)

    def is_joining(self) -> bool:
        """Return whether the node has yet to receive the cluster's data.

        The seal status cannot tell, because a node reports itself as initialised once it has a join challenge. So this sends
        a join request without a leader address (POST sys/storage/raft/join), which changes nothing: a node with data
        responds that it has joined, and any other node returns an error. Never add a leader address: see keys/unseal.py.
        """
        try:
            self._request_json(
                lambda: self._transport.send("POST", "sys/storage/raft/join", json={"retry": False}),
                "report whether it has joined",
            )
        except RefusedError as error:
            if "failed to join raft cluster" not in " ".join(error.reasons):
                raise
            return True
        return False

    def token_policies(self, token: Secret) -> list[str] | None:
        """Return the policies of `token`, or None if the token is not valid."""
        data = self.token(token)
        return None if data is None else [str(policy) for policy in data.get("policies") or []]

    def token(self, token: Secret) -> Mapping[str, Any] | None:
        """Return the properties of `token` (GET auth/token/lookup-self), or None if the token is not valid."""
        response = self._call(lambda: self._transport.send("GET", "auth/token/lookup-self", token))
        if response.status_code == 403:  # noqa: PLR2004
            return None
        data: Mapping[str, Any] = self._json_or_raise(response, "look up the token").get("data", {})
        return data

    def revoke_token(self, token: Secret) -> None:
        """Revoke `token` and its children (PUT auth/token/revoke-self)."""
        self._request_json(
            lambda: self._transport.send("PUT", "auth/token/revoke-self", token),
            "revoke the token",
        )

    def _request_json(self, call: Callable[[], Response], action: str) -> Mapping[str, Any]:
        return self._json_or_raise(self._call(call), action)

    def _json_or_raise(self, response: Response, action: str) -> Mapping[str, Any]:
        if not _HTTP_OK <= response.status_code < _HTTP_REDIRECT:
            raise self._refused(response, action)
        return self._object(response)

    def _call(self, call: Callable[[], Response]) -> Response:
        name, url = self.node.name, self.node.url
        at = f" at {self.node.connect_address}" if self.node.connect_address else ""
        try:
            return call()
        except HandshakeError as error:
            raise TlsError(name, _tls_message(self.node, self.ca_file, error)) from None
        except TimedOutError:
            raise UnreachableError(
                name,
                f"{name} ({url}{at}) did not respond in time. Check that its server is running and that the controller can "
                f"reach port {self.node.port}.",
            ) from None
        except NoResponseError as error:
            raise UnreachableError(
                name,
                f"{name} ({url}{at}) cannot be reached ({_cause(error)}). Start its server (systemctl status on the host), "
                f"and check its name, address and firewall for port {self.node.port}.",
            ) from None

    def _object(self, response: Response) -> Mapping[str, Any]:
        if not response.content:
            return {}
        try:
            body = response.json()
        except ValueError:
            body = None
        if not isinstance(body, dict):
            raise NodeError(
                self.node.name,
                f"{self.node.name} ({self.node.url}) returned HTTP {response.status_code} without a JSON object, so it is "
                "not an OpenBao or Vault server. Correct vault_api_address or vault_connect_address.",
            )
        return body

    def _refused(self, response: Response, action: str) -> RefusedError:
        reasons = [str(reason) for reason in self._object(response).get("errors") or []]
        reason = "; ".join(reasons) or "no reason given"
        return RefusedError(
            self.node.name,
            response.status_code,
            reasons,
            f"{self.node.name} did not {action}: HTTP {response.status_code}, {reason}.",
        )


def connect(nodes: Iterable[Node], ca_file: str, timeout: float) -> list[Api]:
    """Return an `Api` for each node. Sends nothing yet.

    Raises:
        SecretsError: the list is empty or has a name or address twice, or the CA file cannot be read.
    """
    apis = [Api(node, ca_file, timeout) for node in nodes]
    if not apis:
        raise SecretsError("The list of nodes is empty. Add the members of the cluster to the inventory group `vault`.")
    for attribute in ("name", "connect_url"):
        values = [getattr(api.node, attribute) for api in apis]
        twice = sorted({value for value in values if values.count(value) > 1})
        if twice:
            raise SecretsError(
                f"Several nodes have the {attribute} {twice[0]}. Each member of group `vault` needs its own name and "
                "address (vault_api_address, vault_connect_address)."
            )
    return apis


def in_parallel[Item, Result](items: list[Item], call: Callable[[Item], Result]) -> list[Result | SecretsError]:
    """Run `call` on all items in parallel, and return the results in order. A SecretsError is returned, not raised."""

    def guarded(item: Item) -> Result | SecretsError:
        try:
            return call(item)
        except SecretsError as error:
            return error

    if not items:
        return []
    # All threads must have ended when this returns: initialise.py blocks signals in the main thread only.
    with ThreadPoolExecutor(max_workers=len(items)) as pool:
        return list(pool.map(guarded, items))


def _seal_status(body: Mapping[str, Any]) -> SealStatus:
    return SealStatus(
        initialized=bool(body.get("initialized")),
        sealed=bool(body.get("sealed")),
        threshold=int(body.get("t") or 0),
        shares=int(body.get("n") or 0),
        progress=int(body.get("progress") or 0),
        nonce=str(body.get("nonce") or ""),
        cluster_id=str(body.get("cluster_id") or ""),
        version=str(body.get("version") or ""),
    )


def _tls_message(node: Node, ca_file: str, error: BaseException) -> str:
    cause = original_error(error)
    reason = cause.verify_message if isinstance(cause, ssl.SSLCertVerificationError) else _cause(error)
    return (
        f"{node.name} ({node.url}): TLS failed ({reason.rstrip('.')}). The certificate must be valid now, contain the name "
        f"{node.host}, and be signed by a CA in {ca_file} (vault_cluster_ca_file)."
    )


def _cause(error: BaseException) -> str:
    cause = original_error(error)
    text = (cause.strerror if isinstance(cause, OSError) else None) or str(cause)
    return text.rsplit(": ", 1)[-1] or type(cause).__name__
