"""The settings that the role `storage_limits` writes, and the reports of its two jobs."""

from __future__ import annotations

import json
import shutil
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common import json_files
from ..common.backup_errors import BackupError
from ..common.file_types import exists

FILE = "limits.json"  # beside the settings of the backups
MB = 1_000_000


@dataclass(frozen=True)
class Limits:
    """The limits of a node. Sizes are in bytes.

    Attributes:
        node: its Raft node id.
        interval: seconds between two runs.
        person: quota of a user.
        vo: quota of a VO.
        exceptions: other quotas, by folder: `users/<subject>` or `vos/<name>`.
        hourly: hourly limit on a user's writes to one folder.
        reserve: free space below which the writes of all users are blocked. At most a third of the filesystem.
        largest: size of the largest request that the server accepts.
        audit: limit of all audit files together.
        audit_days: how long audit files are kept.
        audit_file: the audit file that the server currently writes.
        data_dir: Raft's data directory.
        socket: the server's Unix socket.
        state: the state directory, with a subdirectory for each job: `budgets` and `audit-limit`.
        metrics: the node exporter's directory, with the same two subdirectories.
    """

    node: str
    interval: int
    person: int
    vo: int
    exceptions: Mapping[str, int]
    hourly: int
    reserve: int
    largest: int
    audit: int
    audit_days: int
    audit_file: Path
    data_dir: Path
    socket: Path
    state: Path
    metrics: Path

    def default(self, folder: str) -> int:
        """Return the default quota for a folder, which applies unless `exceptions` overrides it."""
        return self.vo if folder.startswith("vos/") else self.person

    def report_file(self, job: str) -> Path:
        """Return the file in which a job keeps the result of its last run."""
        return self.state / job / "report.json"


def load(directory: Path) -> Limits:
    """Read the settings.

    Raises:
        BackupError: the file is missing or invalid.
    """
    try:
        values = json.loads((directory / FILE).read_text())
        paths = {name: Path(values[name]) for name in ("audit_file", "data_dir", "socket", "state", "metrics")}
        with suppress(OSError):  # the jobs report a missing directory
            values["reserve"] = min(values["reserve"], shutil.disk_usage(paths["data_dir"]).total // 3)
        return Limits(**values | paths)
    except (OSError, ValueError, TypeError, KeyError) as error:
        raise BackupError(f"{directory / FILE} cannot be used ({error}): run egi.secrets.deploy.backup") from None


def reports(directory: Path) -> dict[str, dict[str, Any]]:
    """Return the report of each job, for the status. A host that only stores backups has none."""
    if not exists(directory / FILE):
        return {}
    limits, never_run = load(directory), {"checked": (directory / FILE).stat().st_mtime}
    return {job: never_run | json_files.read(limits.report_file(job)) for job in ("budgets", "audit-limit")}


def free(path: Path) -> int:
    """Return the bytes that the server can still write to the filesystem of a path."""
    return shutil.disk_usage(path).free
