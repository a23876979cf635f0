"""The firewall table of connection_limit, in a separate network namespace."""

import subprocess
import sys
from pathlib import Path

import pytest
from jinja2 import Environment

from testkit.paths import ROOT
from testkit.system_programs import need, need_user_namespaces

TEMPLATE = ROOT / "roles/connection_limit/templates/limit.nft.j2"
LIMIT = 10
CONNECT = """
import contextlib, socket, subprocess, sys
table, server, *clients = sys.argv[1:]
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
for address in {server, *clients}:
    if ":" in address:
        subprocess.run(["ip", "address", "add", address, "dev", "lo", "nodad"], check=True)
subprocess.run(["nft", "--file", table], check=True)
family = socket.AF_INET6 if ":" in server else socket.AF_INET
listener, held = socket.create_server((server, 5300), family=family, backlog=100), []
with contextlib.suppress(OSError):
    for number in range(30):
        held.append(socket.create_connection((server, 5300), 5, (clients[number % len(clients)], 0)))
print(len(held))
"""


@pytest.mark.parametrize(
    ("server", "clients", "connections"),
    [
        ("127.0.0.1", ["127.0.0.2"], LIMIT),
        ("127.0.0.1", ["127.0.0.3"], 30),  # exempt, like a checker
        ("2001:db8::1", ["2001:db8::2", "2001:db8::3"], LIMIT),  # addresses in one /64 count as one client
    ],
)
def test_one_client_cannot_use_all_connections(tmp_path: Path, server: str, clients: list[str], connections: int) -> None:
    table = tmp_path / "limit.nft"
    variables = {"service": "dns", "port": 5300, "exempt": ["127.0.0.3"], "connections": LIMIT}
    template = Environment(trim_blocks=True).from_string(TEMPLATE.read_text())  # noqa: S701  # no HTML
    table.write_text(template.render({f"connection_limit_{name}": value for name, value in variables.items()}))
    need("nft")
    need("ip")
    need_user_namespaces()
    apart = ["unshare", "--user", "--map-root-user", "--net", sys.executable, "-c", CONNECT]
    result = subprocess.run([*apart, table, server, *clients], capture_output=True, text=True, check=False)
    assert result.stdout.strip() == str(connections), result.stderr
