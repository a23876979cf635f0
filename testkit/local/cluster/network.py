"""Relays the connections to the cluster ports of test servers, so that a test can cut one server off in both directions."""

import select
import socket
import socketserver
from contextlib import ExitStack, suppress
from pathlib import Path

from testkit.local.servers import LOOPBACK, Server
from testkit.tls_services import serving


class Network(ExitStack):
    """A network that can be partitioned: servers named in `cut` are disconnected. Create it before the servers start."""

    def __init__(self, servers: list[Server]) -> None:
        super().__init__()
        self.servers = servers
        self.cut: set[str] = set()
        for server in servers:
            port = self.enter_context(serving(_Relay(self, server))).server_address[1]
            file = server.directory / "server.hcl"
            file.write_text(file.read_text().replace(f"//{LOOPBACK}:{server.cluster_port}", f"//{LOOPBACK}:{port}"))

    def sender(self, port: int) -> str:
        """Return the server that has connected from a port. All servers have the same address."""
        rows = [line.split() for line in Path("/proc/net/tcp").read_text().splitlines()]
        sockets = {f"socket:[{row[9]}]" for row in rows if row[1].endswith(f":{port:04X}")}
        for server in self.servers:
            for descriptor in Path(f"/proc/{server.process.pid}/fd").glob("*"):
                with suppress(OSError):
                    if str(descriptor.readlink()) in sockets:
                        return server.name
        raise ConnectionError("the sender has closed the connection")


class _Relay(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, network: Network, target: Server) -> None:
        super().__init__((LOOPBACK, 0), socketserver.BaseRequestHandler)
        self.network, self.target = network, target

    def finish_request(self, request, client_address) -> None:
        if self.target.name in self.network.cut:
            return
        with suppress(OSError), socket.create_connection((LOOPBACK, self.target.cluster_port)) as onward:
            ends, other = {self.target.name, self.network.sender(client_address[1])}, {onward: request, request: onward}
            for end in other:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while (data := (ready := select.select(list(other), [], [])[0][0]).recv(65536)) and not ends & self.network.cut:
                other[ready].sendall(data)
