import socket
import ssl
import threading
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import listeners
from ansible_collections.egi.secrets.plugins.module_utils.node.listeners import Listener
from testkit.authority import Authority
from testkit.tls_services import context_of


@pytest.fixture
def authority(tmp_path: Path) -> Authority:
    return Authority(tmp_path)


class Unresponsive:
    """A listener that does not respond to one of its connections, the one with the number `silent_at`."""

    def __init__(self, context: ssl.SSLContext, silent_at: int) -> None:
        self._context = context
        self._left = silent_at
        self._held: list[socket.socket] = []
        self._socket = socket.create_server(("127.0.0.1", 0))
        self.port = int(self._socket.getsockname()[1])
        self._thread = threading.Thread(target=self._serve)
        self._thread.start()

    def _serve(self) -> None:
        while True:
            try:
                connection, _ = self._socket.accept()
            except OSError:
                return
            self._left -= 1
            if self._left:
                with suppress(OSError), self._context.wrap_socket(connection, server_side=True) as secured:
                    secured.recv(1)
            else:
                self._held.append(connection)

    def close(self) -> None:
        self._socket.shutdown(socket.SHUT_RDWR)
        self._socket.close()
        self._thread.join()
        for connection in self._held:
            connection.close()


@pytest.fixture(params=[2, 4], ids=["check of the CA", "check of the name"])
def silent(authority: Authority, monkeypatch: pytest.MonkeyPatch, request: pytest.FixtureRequest) -> Iterator[Unresponsive]:
    monkeypatch.setattr(listeners, "TIMEOUT", 0.3)
    server = Unresponsive(context_of(authority, "vault-infn"), silent_at=request.param)
    yield server
    server.close()


def test_timeout_is_not_a_refused_certificate(silent: Unresponsive, authority: Authority) -> None:
    where = Listener("vault-infn", "127.0.0.1", silent.port, ("vault-infn",))

    state = listeners.check(where, authority.ca_file.read_text())

    assert state.certificate is None
    assert "timed out" in state.errors[""]
    assert "does not respond" in " ".join(listeners.problems(state))
