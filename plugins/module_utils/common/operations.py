"""The names of the records in the KV mount `operations`.

They are a stored format, and the policies in files/policies/ and files/access-matrix.yml name them too.
"""

from __future__ import annotations

from dataclasses import dataclass

MOUNT = "operations"


@dataclass(frozen=True)
class Key:
    """A record, or a folder of records. For a record in a folder, give its name to a method."""

    path: str

    def in_mount(self, *name: str) -> str:
        """Return the path below the mount."""
        return "/".join((self.path, *name))

    def data(self, *name: str) -> str:
        """Return the API path at which it is read and written."""
        return f"{MOUNT}/data/{self.in_mount(*name)}"

    def metadata(self, *name: str) -> str:
        """Return the API path at which it is listed, or deleted with all its versions."""
        return f"{MOUNT}/metadata/{self.in_mount(*name)}"


LOCK = Key("lock/run")  # the lease of the playbook that is running
INVENTORY = Key("lock/inventory")  # the inventory that was applied last
OPERATORS = Key("lock/operators")  # the current and the removed operators

LEDGER = Key("ledger")  # folder: the managed objects of each kind, and the work that must follow a change
MIGRATION = Key("ledger/migration")  # the access that remains from the old Vault
USERS_PATH_EXPECTED = Key("ledger/users-path")  # what the login check expects

USERS_PATH_RESULT = Key("health/users-path")  # what the login check has found
REVISIONS = Key("health/revisions")  # what is deployed on the nodes
HEARTBEATS = Key("health/nodes")  # folder: the health of each node
TAKEOVER = Key("takeover/standbys")  # the standbys that cannot become active
BUDGETS = Key("budgets")  # folder: the state of the quota job

HOLDS = Key("holds")  # folder: the hold of each site
BOOKINGS = Key("bookings/all")  # the booked downtimes of all sites
VIEWS = Key("failover/views")  # folder: the report of each checker
LEASES = Key("failover/lease")  # folder: which checker may move each generic name
