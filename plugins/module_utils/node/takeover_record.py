"""A shared KV entry that lists the standbys that cannot become active, for reasons that the server's API does not show.

Playbooks and all nodes write it, always with check-and-set.
"""

from __future__ import annotations

import json
import time
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any

from ..common import files, operations
from .takeover import Standby

PATH = operations.TAKEOVER.data()
COPY = Path("/var/lib/secrets-users-path/takeover.json")  # on each node; programs/users_path/standby.py writes it
COPY_VALID = 900  # maximum age of that copy in seconds; the job runs every minute
AUDIT_VALID = 600.0  # seconds for which a standby's report of a changed audit device is valid


@dataclass(frozen=True)
class Position:
    """A point in the cluster's history: a Raft index, and the term of the encryption key. 0 means unknown."""

    index: int = 0
    term: int = 0

    def includes(self, rotation: Position) -> bool:
        """Return whether this position is at or after a key rotation, by either the Raft index or the key term."""
        return self.index >= rotation.index or self.term >= rotation.term


@dataclass(frozen=True)
class ChangedAudit:
    """An audit device that differs on a standby, and when the standby reported it, in seconds since the epoch."""

    device: str
    time: float


@dataclass(frozen=True)
class Record:
    """The standbys that have missed a key rotation, or have a different audit device.

    Attributes:
        missed: node → the last rotation that it has missed.
        audit: audit device of the active node → SHA-256 of its settings.
        changed_audit: standby → its device that differs from `audit`.
        rotated: the term of the key that the last recorded rotation has added; 0 if there was none.
        version: the KV version of the stored record; 0 if there is none.
    """

    missed: Mapping[str, Position] = field(default_factory=dict)
    audit: Mapping[str, str] = field(default_factory=dict)
    changed_audit: Mapping[str, ChangedAudit] = field(default_factory=dict)
    rotated: int = 0
    version: int = field(default=0, compare=False)

    @classmethod
    def from_response(cls, data: Mapping[str, Any] | None) -> Record:
        """Parse the `data` of the server's response. If the record does not exist, pass None to get an empty one."""
        content, metadata = ((data or {}).get(part) or {} for part in ("data", "metadata"))
        return replace(cls.from_text(str(content.get("record"))), version=int(metadata.get("version") or 0))

    @classmethod
    def from_text(cls, text: str) -> Record:
        """Parse the result of `text`. A damaged record counts as empty, so that the next writer replaces it."""
        try:
            data = json.loads(text)
            return cls(
                {node: Position(int(entry["index"]), int(entry["term"])) for node, entry in data["missed"].items()},
                dict(data["audit"]),
                {node: ChangedAudit(entry["device"], float(entry["time"])) for node, entry in data["changed_audit"].items()},
                int(data.get("rotated", 0)),
            )
        except (AttributeError, KeyError, TypeError, ValueError):
            return cls()

    def text(self) -> str:
        """Serialise the record as one string. This keeps audit entries small, because they have a hash of each value."""
        return json.dumps({name: value for name, value in asdict(self).items() if name != "version"})

    def request_body(self) -> dict[str, object]:
        """Return the body of a check-and-set write, which fails if the record has changed since it was read."""
        return {"options": {"cas": self.version}, "data": {"record": self.text()}}

    @property
    def nodes(self) -> list[str]:
        """The nodes that have an entry in the record."""
        return sorted({*self.missed, *self.changed_audit})

    def without(self, *nodes: str) -> Record:
        """Return the record with the entries of these nodes removed."""
        return replace(
            self,
            missed={node: position for node, position in self.missed.items() if node not in nodes},
            changed_audit={node: change for node, change in self.changed_audit.items() if node not in nodes},
        )

    def standby(self, node: str, now: float) -> Standby:
        """Return what the record says about a standby. `now` is in seconds since the epoch."""
        changed = self.changed_audit.get(node)
        device = changed.device if changed and abs(now - changed.time) < AUDIT_VALID else ""
        return Standby(node, missed_rotation=node in self.missed, changed_audit=device)


def local_copy() -> Record:
    """Return this node's copy of the record, for messages only: it is empty if the copy is unreadable or outdated."""
    try:
        copy = files.read_json(COPY, record=str, time=float)
    except (OSError, files.DamagedError):
        return Record()
    return Record.from_text(copy["record"]) if copy and abs(time.time() - copy["time"]) < COPY_VALID else Record()
