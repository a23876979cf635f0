"""Keeps the arrival times and the retention state of this host's backups, in history.json in the backup directory.

The date in a backup's name is wrong if the clock was wrong. So order and age come from `clocks.Elapsed`.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ...common import files, json_files
from ...common.clocks import Elapsed
from ...node.backup_dates import is_future

FILE = "history.json"
FORMAT = 1


@dataclass
class SenderSpace:
    """The disk space for the backups of one sender. Sizes are in bytes, times are those of `History.clock`.

    Attributes:
        newest: name of its newest verified backup.
        credit: how many older backups may still be pruned early, until the next backup arrives.
        size: the space available to the sender, given its limit and the free disk space.
        used: the space that its backups use.
        needed: the space that a full set of hourly, daily and monthly backups would use.
        low_since: when the low-space warning began; None while there is enough space.
        thinned: when an older backup was last pruned to free space; None: not during this warning.
    """

    newest: str = ""
    credit: int = 0
    size: int = 0
    used: int = 0
    needed: int = 0
    low_since: float | None = None
    thinned: float | None = None


@dataclass
class History:
    """The history of the backups on a host.

    Attributes:
        clock: a monotonic clock that starts at the date of the first run.
        arrived: name of each backup → when it arrived, by `clock`.
        periods: `hourly`, `daily` and `monthly` → the last periods that have had a verified backup.
        restored: date of the last restore of the cluster, in seconds since the epoch; 0 without one.
        before_restore: names of the backups that arrived before it.
        rooms: the disk space of each sender.
        raft_key: digest of Raft's TLS key in the newest backup; empty if it is not known.
        raft_key_seen: when the first and the last backup with that key were verified, by `clock`.
        own_restore: if only another host has reported `restored`, the date of the last restore that a playbook has recorded
            on this host; otherwise 0. It is not stored.
    """

    clock: Elapsed
    arrived: dict[str, float] = field(default_factory=dict)
    periods: dict[str, list[int]] = field(default_factory=dict)
    restored: float = 0.0
    before_restore: list[str] = field(default_factory=list)
    rooms: dict[str, SenderSpace] = field(default_factory=dict)
    raft_key: str = ""
    raft_key_seen: list[float] = field(default_factory=lambda: [0.0, 0.0])
    own_restore: float = 0.0

    @classmethod
    def begin(cls, received: Mapping[str, int], now: float, uptime: float, restored: float) -> History:
        """Create the initial history of a host. It trusts the backups' dates. Arguments: see `advance`."""
        before = [name for name, date in received.items() if date < restored]
        return cls(Elapsed(max([now, *received.values()]), uptime), dict(received), {}, restored, before)

    def advance(self, received: Mapping[str, int], now: float, uptime: float, restored: float) -> None:
        """Advance the history's clock, and record the backups that have arrived since the last run.

        Args:
            received: name of each backup on this host → its date.
            now: this host's clock, in seconds since the epoch.
            uptime: `time.monotonic()`.
            restored: date of the last restore.
        """
        last_run, self.clock = self.clock.seconds, self.clock.advanced(uptime)
        if restored != self.restored:
            self.restored = restored
            self.before_restore = [name for name, date in received.items() if name in self.arrived or date < restored]
        self.arrived = {
            name: self.arrived.get(name) or max(last_run, self.clock.seconds - max(0, now - date))
            for name, date in received.items()
        }

    def note_unrecorded(self, received: Mapping[str, int], now: float, uptime: float) -> None:
        """Add the older backups that the history lacks. Call this before `advance`, and leave out the new backups.

        An operator has copied them here, or they arrived while the history was unreadable. Their dates give their ages.
        Otherwise they would all count as backups of this hour, of which only one is kept.
        """
        unrecorded = {name: date for name, date in received.items() if name not in self.arrived}
        last = max(received.keys() & self.arrived.keys(), key=lambda name: self.arrived[name], default=None)
        if last and any(received[last] < date <= now for date in unrecorded.values()):  # the history's clock has paused
            self.clock = Elapsed(max(self.clock.seconds, self.arrived[last] + now - received[last]), uptime)
        self.arrived |= {name: self.clock.seconds - max(0, now - date) for name, date in unrecorded.items()}
        self.before_restore += [name for name, date in unrecorded.items() if date < self.restored]

    def note_missed_restore(self, received: Mapping[str, int], now: float, restored: float) -> None:
        """Record a restore that this host has missed. Backups may have arrived since then, so their dates decide."""
        self.restored = restored
        self.before_restore = [name for name, date in received.items() if date < restored or is_future(date, now)]

    def note_raft_key(self, digest: str) -> None:
        """Record the digest of the Raft TLS key in a backup that was just verified. `digest` is empty if it is unknown."""
        first = self.raft_key_seen[0] if digest and digest == self.raft_key else self.clock.seconds
        self.raft_key, self.raft_key_seen = digest, [first, self.clock.seconds]


def senders_low_on_space(history: History | None, members: Collection[str]) -> dict[str, SenderSpace]:
    """Return the senders whose disk space is low. Former members are omitted, because they send no more backups."""
    rooms = history.rooms if history else {}
    return {sender: room for sender, room in rooms.items() if sender in members and room.low_since is not None}


def raft_key_age(history: History | None, members: Collection[str]) -> float:
    """Return for how many seconds the Raft TLS key in the backups has not changed; 0 for a single node, which needs none."""
    return history.raft_key_seen[1] - history.raft_key_seen[0] if history and len(members) > 1 else 0.0


def load(storage: Path) -> History | None:
    """Return the history in the directory for backups; None only if there is none yet.

    Raises:
        DamagedError: it is damaged, or of a newer format.
        OSError: it cannot be read.
    """
    if not (content := files.read_json(storage / FILE, format=int)):
        return None
    if content.pop("format") != FORMAT:
        raise files.DamagedError(f"{storage / FILE} is from a newer release")
    try:
        rooms = {sender: SenderSpace(**fields) for sender, fields in content.pop("rooms").items()}
        clock = Elapsed(**content.pop("clock"))
        return History(**content, clock=clock, rooms=rooms)
    except (KeyError, TypeError, AttributeError):
        raise files.DamagedError(f"{storage / FILE} is damaged") from None


def read(storage: Path) -> History | None:
    """Return the history for a report; None if `load` finds none, or fails."""
    try:
        return load(storage)
    except (OSError, files.DamagedError):
        return None


def write(storage: Path, history: History) -> None:
    """Write the history file, replacing the old one."""
    content = {name: value for name, value in asdict(history).items() if name != "own_restore"}
    json_files.write(storage / FILE, {"format": FORMAT, **content})
