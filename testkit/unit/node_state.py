"""The state of a node as the role vault_server reads it."""

from typing import Any

BINARY = "/opt/openbao/2.7.2/bao"
CA, CERTIFICATE, KEY, OTHER = ({"sha256": name} for name in ("ca", "new", "key", "old"))
STATE: Any = {  # a node that needs no change
    "unit": {"active": "active"},
    "running": True,
    "starts_at_boot": True,
    "daemon_reload_pending": False,
    "started_files_known": True,
    "has_raft_data": True,
    "damage": None,
    "process": {"exe": BINARY, "exe_deleted": False},
    "versions": {"installed": ["2.7.2"], "current": "2.7.2", "running": "2.7.2"},
    "reload_pending": [],
    "restart_pending": [],
    "tls": {"served": CERTIFICATE, "error": None, "renewal": None},
    "tls_files": [CA, CERTIFICATE, KEY],
}
