"""Records the work that must follow a change, so that the next run does it if this one fails or is killed.

A record is written before the change, and deleted after that work. Its content has no meaning. The time of its last write
is its stamp, which tells it from a record that another run writes in the meantime.
"""

from dataclasses import dataclass, field

from ...module_utils.common.operations import LEDGER
from ...module_utils.errors import SecretsError
from ..api.server import Server

REVOCATION = "revoke-operators"  # of the tokens of removed operators
BACKUP = "backup-owed"  # see backups.is_needed_after
UNRECORDED = "unrecorded"  # a stamp that no record has


def read(server: Server, work: str) -> str:
    """Return the stamp of a record, or an empty string if the work is not owed."""
    found = server.read(LEDGER.data(work))
    return str(found["metadata"]["created_time"]) if found else ""


def record(server: Server, work: str) -> str:
    """Record that the work is owed, and return the stamp."""
    return str(server.write(LEDGER.data(work), {"data": {"pending": True}})["data"]["created_time"])


def clear(server: Server, work: str, stamp: str) -> None:
    """Delete a record, unless another run has written it since."""
    if read(server, work) == stamp:
        server.delete(LEDGER.metadata(work))


@dataclass
class Backup:
    """The backup that a playbook takes at its end.

    Attributes:
        stamp: that of its record; empty if no backup is owed.
        warnings: messages for the operator.
    """

    stamp: str = ""
    warnings: list[str] = field(default_factory=list)

    def record(self, server: Server) -> None:
        """Record that the backup is owed. A failure is only a warning, because it must not delay a revocation."""
        try:
            self.stamp = record(server, BACKUP)
        except SecretsError as error:
            self.stamp = self.stamp or UNRECORDED
            self.warnings = [
                f"WARNING: the service has not recorded that it needs a backup. {error} If this run ends without one, run "
                "egi.secrets.operate.take_backup."
            ]
