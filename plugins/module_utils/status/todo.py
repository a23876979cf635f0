"""A problem in the status, and the pages that say how to solve it."""

from __future__ import annotations

from dataclasses import dataclass

AUDIT = "docs/audit.md"
BACKUP = "docs/backup.md"
CEREMONY = "docs/key-ceremony.md"
DNS = "docs/dns.md"
DRIFT = "docs/runbooks/show-drift.md"
FAILOVER = "docs/failover.md"
GENERATE_ROOT = "docs/runbooks/generate-root.md"
INDEX = "docs/runbooks/index.md"
MIGRATION = "docs/migration.md"
RECOVER = "docs/runbooks/recover-quorum.md"
REHEARSE = "docs/runbooks/rehearse-restore.md"
REKEY = "docs/runbooks/rekey.md"
REPLACE = "docs/runbooks/replace-site.md"
ROTATE = "docs/runbooks/rotate-tls.md"
STAND_UP = "docs/runbooks/stand-up.md"
UNSEAL = "docs/runbooks/unseal.md"


@dataclass(frozen=True)
class Todo:
    """A problem, and the page that says how to solve it."""

    what: str
    runbook: str

    def __str__(self) -> str:
        return f"{self.what} See {self.runbook}."
