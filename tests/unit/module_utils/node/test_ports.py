"""Finding the process that listens on a port. The tests use real sockets, or a simulated /proc for an unknown owner."""

import os
import socket
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.ports import connected, listening, taken

LISTEN = "import socket, sys; s = socket.create_server(('127.0.0.1', 0)); print(s.getsockname()[1], flush=True); input()"


@pytest.fixture
def other_process() -> Iterator[tuple[int, int]]:
    """Pid and port of another process that listens."""
    command = [sys.executable, "-c", LISTEN]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None
        yield process.pid, int(process.stdout.readline())
        process.kill()


def test_another_process_on_the_port_is_reported_with_command_and_pid(other_process: tuple[int, int]) -> None:
    pid, port = other_process
    held = listening("[::]", [port])
    holder = held[str(port)]
    assert holder is not None
    assert holder["pid"] == pid
    assert str(holder["command"]).startswith("python")
    assert taken(held, {"pid": os.getpid()}) == {str(port): f"{holder['command']} (pid {pid})"}
    assert taken(held, None) == {str(port): f"{holder['command']} (pid {pid})"}
    assert taken(held, {"pid": pid}) == {}


def test_a_port_has_an_owner_until_its_listener_is_closed() -> None:
    with socket.create_server(("127.0.0.1", 0)) as own:
        port = own.getsockname()[1]
        holder = listening("127.0.0.1", [port])[str(port)]
        assert holder is not None
        assert holder["pid"] == os.getpid()
    assert listening("127.0.0.1", [port]) == {str(port): None}


def test_a_client_socket_does_not_count_as_a_listener() -> None:
    with (
        socket.create_server(("127.0.0.1", 0)) as server,
        socket.create_connection(server.getsockname()) as client,
    ):
        port = client.getsockname()[1]
        assert listening("[::]", [port]) == {str(port): None}


@pytest.mark.parametrize(
    ("bound", "server", "conflict"),
    [
        ("127.0.0.1", "[::]", True),
        ("127.0.0.1", "0.0.0.0", True),  # noqa: S104 - nothing is bound
        ("127.0.0.1", "127.0.0.1", True),
        ("127.0.0.1", "127.0.0.2", False),
        ("127.0.0.1", "[::1]", False),
        ("127.0.0.1", "vault.example", True),
        ("0.0.0.0", "127.0.0.1", True),  # noqa: S104 - on loopback of a test
        ("::", "127.0.0.1", True),
        ("::1", "0.0.0.0", False),  # noqa: S104 - nothing is bound
        ("::1", "[::]", True),
        ("::1", "::1", True),
        ("::ffff:127.0.0.1", "127.0.0.1", True),
        ("::ffff:127.0.0.1", "::1", False),
    ],
)
def test_address_conflicts_follow_the_kernels_bind_rules(bound: str, server: str, conflict: bool) -> None:
    with socket.socket(socket.AF_INET6 if ":" in bound else socket.AF_INET) as other:
        if bound.startswith("::ffff:"):
            other.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        try:
            other.bind((bound, 0))
        except OSError:
            pytest.skip(f"this machine has no {bound}")
        other.listen()
        port = other.getsockname()[1]
        assert (listening(server, [port])[str(port)] is not None) is conflict


def test_a_socket_with_an_unknown_owner_is_reported(tmp_path: Path) -> None:
    (tmp_path / "net").mkdir()
    line = "   0: 0100007F:2009 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4242 1 0 100 0 0 10 0"
    (tmp_path / "net/tcp").write_text(f"  sl  local_address rem_address   st\n{line}\n")
    held = listening("[::]", [8201], tmp_path)
    assert held == {"8201": {"pid": None, "command": None}}
    assert taken(held, {"pid": 7}) == {}, "it can be the server's own socket"


def test_both_ends_of_a_connection_to_a_port_are_found(other_process: tuple[int, int]) -> None:
    _, port = other_process
    assert connected(port) == []
    with socket.create_connection(("127.0.0.1", port), source_address=("127.0.0.7", 0)):
        assert connected(port) == ["127.0.0.1", "127.0.0.7"]
