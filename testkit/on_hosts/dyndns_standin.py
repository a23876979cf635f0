"""A mock DynDNS server. It sends a given response to each request, and writes the same access log as the real one.

Usage: dyndns_standin.py RESPONSE CERTIFICATE KEY. RESPONSE is a file with JSON {"status": …, "body": …}, read for each
request. Standard library only.
"""

import http.server
import json
import ssl
import sys
import time
from pathlib import Path


class StandIn(http.server.BaseHTTPRequestHandler):
    """Handles one connection."""

    timeout = 10

    def do_GET(self) -> None:
        """Send the response from the file RESPONSE, and log the request."""
        began = time.monotonic()
        response = json.loads(Path(sys.argv[1]).read_text(encoding="utf-8"))
        body = response["body"].encode()
        self.send_response(response["status"])
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
        took = (time.monotonic() - began) * 1000
        agent = self.headers.get("User-Agent", "-")
        line = f'{self.client_address[0]} "{self.requestline}" {response["status"]} {len(body)} {took:.0f}ms "{agent}"'
        print(line, flush=True)

    def log_message(self, *_: object) -> None:
        """Log nothing else."""


class Server(http.server.ThreadingHTTPServer):
    """Serves each connection in its own thread."""

    daemon_threads = True
    context: ssl.SSLContext

    def finish_request(self, request: object, client_address: object) -> None:
        """Do the TLS handshake in the thread of the connection, so that a slow client does not block others."""
        request.settimeout(StandIn.timeout)  # type: ignore[attr-defined]
        super().finish_request(self.context.wrap_socket(request, server_side=True), client_address)  # type: ignore[arg-type]

    def handle_error(self, *_: object) -> None:
        """Do not log closed connections."""


def main() -> None:
    server = Server(("0.0.0.0", 443), StandIn)  # noqa: S104  # in place of a server that listens there too
    server.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    server.context.load_cert_chain(sys.argv[2], sys.argv[3])
    server.serve_forever()


if __name__ == "__main__":
    main()
