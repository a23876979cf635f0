"""Where the demo keeps its files."""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
STATE = ROOT / ".demo"
LOCK = STATE / "lock"
LOG = STATE / "demo.log"
USAGE = STATE / "usage.txt"  # exists while the demo is ready
PORTS = STATE / "ports"  # of the servers and of the stand-in for Check-in
ENV = STATE / "env"
HOME = STATE / "home"  # of the clients, for their settings and logins
