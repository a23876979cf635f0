"""Where the demo keeps its files."""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
STATE = ROOT / ".demo"
LOCK = STATE / "lock"
LOG = STATE / "demo.log"
USAGE = STATE / "usage.txt"  # exists while the demo is ready
PORTS = STATE / "ports"  # lists the ports of the servers and of the mock Check-in
ENV = STATE / "env"
HOME = STATE / "home"  # the clients' home directory, for their settings and cached tokens
