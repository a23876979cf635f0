"""A problem in the status, the page that says how to solve it, and the alert that reports it."""

from __future__ import annotations

from dataclasses import dataclass

ACME = "docs/acme.md"
AUDIT = "docs/audit.md"
BACKUP = "docs/backup.md"
BLOCK = "docs/runbooks/block-user.md"
CEREMONY = "docs/key-ceremony.md"
DNS = "docs/dns.md"
DRIFT = "docs/runbooks/show-drift.md"
FAILOVER = "docs/failover.md"
GENERATE_ROOT = "docs/runbooks/generate-root.md"
INDEX = "docs/runbooks/index.md"
MIGRATION = "docs/migration.md"
MONITORING = "docs/monitoring.md"
RECOVER = "docs/runbooks/recover-quorum.md"
REHEARSE = "docs/runbooks/rehearse-restore.md"
REKEY = "docs/runbooks/rekey.md"
REPLACE = "docs/runbooks/replace-site.md"
ROTATE = "docs/runbooks/rotate-tls.md"
STAND_UP = "docs/runbooks/stand-up.md"
UNSEAL = "docs/runbooks/unseal.md"
USER_DNS = "docs/runbooks/user-dns.md"

NODE_PROBLEM = "SecretsNodeProblem"  # node_check.py gives monitoring the sentence itself
NO_ALERT = ""  # only a controller can see it: it is about SSH, sudo, the operator's login, or the inventory


@dataclass(frozen=True)
class Todo:
    """A problem.

    Attributes:
        what: what is wrong, and what to do.
        runbook: the page that says more.
        alert: the alert in files/alerts/secrets.yml that fires if the problem stays.
    """

    what: str
    runbook: str
    alert: str

    def __str__(self) -> str:
        return f"{self.what} See {self.runbook}."
