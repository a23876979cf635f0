"""Recognises a server that lacks the cluster's current encryption key.

A server loads the keyring when it is unsealed. After a rotation, the active node offers the new key to the standbys for two
minutes (vault/rotate.go and vault/ha.go of OpenBao). A standby that misses this shows no symptom until the next election. If
another node wins, the standby cannot read who is active. If it wins itself, it seals itself.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence

SEALED_ITSELF = "it has sealed itself because it lacked the encryption key, and would crash ten minutes after an unseal"
_UPGRADES_FAILED = "error performing key upgrades"
# Anchored to the start of the line, because any client can inject text into log messages about failed TLS handshakes.
FAILED_ELECTION = (
    rf"^(\S+ \[ERROR\] +core: {_UPGRADES_FAILED}: "
    rf'|\{{"@level":"error","@message":"{_UPGRADES_FAILED}","@module":"core",)'  # with log_format = "json"
    "(?!.*context canceled)"
)
_TERM = re.compile(r"no decryption key available for term (\d+)")


def term_in(errors: object) -> int:
    """Return the term (version) of the encryption key that the errors of sys/leader report as missing; 0 if none."""
    return int(found[1]) if (found := _TERM.search(str(errors))) else 0


def has_sealed_itself(invocation: str, runner: Callable[[Sequence[str]], str]) -> bool:
    """Return whether the server sealed itself in this systemd invocation, after being elected without the current key."""
    query = ["journalctl", "--quiet", "--output=cat", f"--grep={FAILED_ELECTION}", "_TRANSPORT=stdout"]
    return bool(invocation and re.search(FAILED_ELECTION, runner([*query, f"_SYSTEMD_INVOCATION_ID={invocation}"])))
