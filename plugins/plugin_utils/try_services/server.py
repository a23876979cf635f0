"""Runs an empty temporary server on the controller, and gives it the inventory's logins and policies.

It receives a real access token and the web client's secret. So it has no TCP listener, its socket is in a directory with
mode 0700, and its data is only in memory.
"""

import os
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from string import Template
from typing import Any

from ...module_utils.common import operations
from ...module_utils.common.backup_errors import ServerError
from ...module_utils.snapshots.temporary import TemporaryServer, temporary_server
from ..api.server import Server
from ..api.transport import Node, Secret
from ..api.unix_socket import SocketTransport
from ..reconcile import policies
from ..reconcile.apply import Run
from ..reconcile.declare import Declaration, Policy
from ..reconcile.objects import DeclaredObject

_NODE = Node("The temporary server", "https://temporary.invalid")  # the transport ignores this address
_TIMEOUT = 60.0  # seconds; a request can include the server's own requests to the identity provider
_CONCURRENCY = 8
_MOUNTS = ("secrets", operations.MOUNT)
_NETWORK_VARIABLES = ("HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "SSL_CERT_FILE", "SSL_CERT_DIR")


class _EmptyServer(TemporaryServer):
    """Unlike a restored copy, this server has no data of the real cluster, so it may make outgoing requests."""

    def _configuration(self) -> str:
        return f'disable_mlock = true\nstorage "inmem" {{}}\nlistener "unix" {{\n  address = "{self.socket}"\n}}\n'

    def _network_environment(self) -> dict[str, str]:
        return {name: value for name, value in os.environ.items() if name.upper() in _NETWORK_VARIABLES}


class ProbeApi:
    """The temporary server, as the login probe expects a node."""

    def __init__(self, server: TemporaryServer) -> None:
        self.node, self._server = _NODE.name, server

    def active_since(self) -> str:
        """Return a constant, because a server without a cluster is always active."""
        return "its start"

    def anonymous(
        self, method: str, path: str, body: Mapping[str, str] | None = None, *, timeout: float = 0.0
    ) -> tuple[int, dict[str, Any]]:
        """Send a request without a token. Return the status and the content of the response."""
        del timeout  # the probe stops waiting before _TIMEOUT
        status, content = self._server.exchange(method, path, body)
        if not status:
            raise ServerError(f"no response to {path}")
        return status, content


def only_logins(declaration: Declaration, auth_paths: Collection[str]) -> Declaration:
    """Return the declaration without other auth methods, without the inventory's own mounts, and without rate limits.

    Other auth methods could contact other systems with their real credentials. All policies are kept.
    """

    def is_kept(item: DeclaredObject) -> bool:
        if item.ident.kind == "mount":
            return item.ident.name in _MOUNTS
        return (item.ident.name if item.ident.kind == "auth" else item.ident.auth or item.content.get("auth")) in auth_paths

    omitted = {policies.accessor_variable(path) for path in declaration.auth_paths if path not in auth_paths}

    def without_omitted_accessors(policy: Policy) -> Policy:
        used = omitted.intersection(Template(declaration.templates[policy.file]).get_identifiers())
        return replace(policy, variables={**dict.fromkeys(used, "omitted"), **policy.variables})

    objects = list(filter(is_kept, declaration.objects))
    return replace(declaration, objects=objects, policies=list(map(without_omitted_accessors, declaration.policies)))


@dataclass(frozen=True)
class Configured:
    """A running temporary server, with a client that has its root token, and a client without a token."""

    process: TemporaryServer
    root: Server
    anonymous: Server


def configuration_run(root: Server, declaration: Declaration) -> Run:
    """Return the run that configures a temporary server."""
    return Run(root, declaration, Secret(""), access_only=False, test_login=False)


@contextmanager
def configured(binary: Path, declaration: Declaration) -> Iterator[Configured]:
    """Start a server, apply a declaration, and stop the server afterwards.

    Raises:
        ServerError: the server cannot be started.
        SecretsError: it has refused the declaration.
    """
    with temporary_server(binary, 0, kind=_EmptyServer) as temporary:
        keys = temporary.ask("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
        temporary.ask("PUT", "sys/unseal", {"key": keys["keys"][0]})
        temporary.wait_until_active()
        temporary.seconds = _TIMEOUT
        transport = SocketTransport(_NODE, temporary.socket, _TIMEOUT)
        root, anonymous = (Server(_NODE, "", _TIMEOUT, _CONCURRENCY, transport) for _ in range(2))
        root.act_with(Secret(keys["root_token"]))
        configuration_run(root, declaration).run(check_mode=False)
        yield Configured(temporary, root, anonymous)
