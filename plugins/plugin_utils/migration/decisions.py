"""What the role migration decides from the files that it has read on the hosts."""

import base64
import json
from collections.abc import Iterable, Mapping
from typing import Any

from ...module_utils.errors import MigrationError

Result = Mapping[str, Any]  # of the module slurp

# returning: a rollback has begun. serving: users may have written. The last is copy: the data can be deleted.
_PRECEDENCE = ("returning", "serving")


def record(reads: Mapping[str, Result | None]) -> dict[str, Any]:
    """Return the state.json that counts. The nodes differ if a run was killed while it wrote that file.

    Args:
        reads: each host of the play → its result of reading the file. A host that is down, skipped or new has no `content`.

    Raises:
        MigrationError: no task has read the file on a host.
    """
    records: list[dict[str, Any]] = []
    for host, read in reads.items():
        if read is None:
            raise MigrationError(f"No task has read the state of the migration on {host}. This is a bug in the playbook.")
        if read.get("content"):
            records.append(json.loads(base64.b64decode(read["content"])))
    preferred = [each for state in _PRECEDENCE for each in records if each["state"] == state]
    return next(iter(preferred + records), {"state": "none"})


def scripts_with_secrets(reads: Iterable[Result], secrets: Mapping[str, str | None]) -> list[str]:
    """Return the paths of the scripts on an old host that could move a name back.

    Args:
        reads: results of reading the scripts, each with the path as its `item`.
        secrets: name → its host secret in the inventory, which may be empty.
    """
    wanted = list(filter(None, (str(secret or "").strip().encode() for secret in secrets.values())))
    return [read["item"] for read in reads if any(secret in base64.b64decode(read["content"]) for secret in wanted)]
