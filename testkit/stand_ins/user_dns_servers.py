"""The servers around the Dynamic DNS for users. A test can make each of them fail."""

import http.server
import os
import socketserver
import subprocess
import tempfile
import threading
from contextlib import contextmanager, suppress

import dns.message
import dns.name
import dns.query
import dns.rcode
import dns.rdatatype
import dns.rrset
import dns.tsig
import dns.update

from testkit.system_programs import need, need_user_namespaces
from testkit.tls_services import context_of, serving


class Postgresql:
    """A PostgreSQL server with the database `dyndns`. It listens on a socket in `directory`."""

    def __init__(self, directory):
        self.directory = directory
        self._path, self._user = f"{need('initdb').parent}:/usr/bin:/bin", []
        if os.geteuid() == 0:  # PostgreSQL refuses root, and another user may be unable to read the checkout
            need_user_namespaces()
            self._user = ["unshare", "--map-user=nobody"]

    def run(self, script):
        environment = {"PATH": self._path, "PGHOST": self.directory, "PGDATA": "data", "PGUSER": "dyndns"}
        return subprocess.check_output([*self._user, "bash", "-ec", script], cwd=self.directory, env=environment, text=True)

    def start(self):
        self.run("""pg_ctl start -l log -o "-F -k $PGHOST -h ''" """)

    def stop(self):
        self.run("pg_ctl stop -m fast")


@contextmanager
def postgresql():
    with tempfile.TemporaryDirectory(dir="/tmp") as directory:  # short, for the socket
        server = Postgresql(directory)
        server.run("initdb --no-sync -U dyndns -A trust -E UTF8")
        server.start()
        try:
            server.run("createdb dyndns")
            yield server
        finally:
            server.stop()


class Primary(socketserver.TCPServer):
    """A mock primary DNS server of one zone, for signed queries and updates (RFC 2136) over TCP."""

    def __init__(self, zone, key):
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.zone, self.key = zone, dns.tsig.Key(zone, key, dns.tsig.HMAC_SHA512)
        self.records = {(zone, "SOA"): "ns. hostmaster. 1 60 60 60 60"}  # (name, type) → value
        self.updates = 0
        self._fault = ""

    @contextmanager
    def failing(self, fault):
        """`down` closes each connection unread. `mute` applies updates, and closes without an answer.

        `late` applies updates, and lets the client time out.
        """
        self._fault = fault
        try:
            yield
        finally:
            self._fault = ""

    def finish_request(self, request, client_address):
        if self._fault == "down":
            return
        message, _ = dns.query.receive_tcp(request, keyring=self.key)
        response = dns.message.make_response(message)
        if isinstance(message, dns.update.UpdateMessage):
            self._apply(message)
            if self._fault == "late":
                request.recv(1)  # returns when the client closes the connection
            if self._fault:
                return
        else:
            name, kind = self._key_of(message.question[0])
            if (name, kind) in self.records:
                response.answer.append(dns.rrset.from_text(f"{name}.", 60, "IN", kind, self.records[name, kind]))
            elif not any(f".{each}".endswith(f".{name}") for each, _ in self.records):
                response.set_rcode(dns.rcode.NXDOMAIN)
        dns.query.send_tcp(request, response)

    def _apply(self, message):
        self.updates += 1
        for rrset in message.update:
            if rrset.deleting:
                self.records.pop(self._key_of(rrset), None)
            else:
                self.records[self._key_of(rrset)] = str(rrset[0])

    @staticmethod
    def _key_of(rrset):
        return rrset.name.to_text(omit_final_dot=True), dns.rdatatype.to_text(rrset.rdtype)


class SlowLink:
    """Holds the response to one form until the browser has sent the form again."""

    PROCESSED = "/first-form-is-processed"  # a request for this path returns when the app has processed the first form

    def __init__(self):
        self.processed, self.repeated = threading.Event(), threading.Event()

    def pass_response(self):
        if self.processed.is_set():
            self.repeated.set()
        self.processed.set()
        self.repeated.wait(120)


@contextmanager
def front(app, authority, name, port):
    """Serve the app over TLS, in the place of nginx. Set `slow_link` of the result to delay a response."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.do_GET()

        def do_GET(self):
            if self.path == SlowLink.PROCESSED:
                server.slow_link.processed.wait(120)
            body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
            response = app.ask(self.path, self.command, dict(self.headers), data=body)
            if server.slow_link and self.command == "POST":
                server.slow_link.pass_response()
            with suppress(OSError):  # a second click closes the connection of the first one
                self.send_response_only(response.status_code)
                for header, value in response.raw.headers.items():
                    self.send_header(header, value)
                self.end_headers()
                self.wfile.write(response.content)

    server = http.server.ThreadingHTTPServer(("127.0.0.1", port), Handler)
    server.slow_link = None
    server.socket = context_of(authority, name).wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    with serving(server):
        yield server
