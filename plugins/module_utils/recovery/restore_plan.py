"""Decides whether restore_cluster begins a restore, continues one, or must leave the nodes' data alone."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..errors import SecretsError
from ..node.members import Member
from ..node.restore_marker import Marker


@dataclass(frozen=True)
class RestorePlan:
    """What a run has to do.

    Attributes:
        restore_data: restore the snapshot on the first node.
        write_keys: write the backup's unseal bundle. False once the restored data was unsealed, which proves its keys.
    """

    restore_data: bool
    write_keys: bool


def plan(states: Mapping[str, Mapping[str, Any]], first: str, backup: Path) -> RestorePlan:
    """Return what is left to do.

    Args:
        states: host → result of the module node_state, of all members.
        first: the host that gets the snapshot.
        backup: its file on the controller.

    Raises:
        SecretsError: a host has data that is not from an unfinished restore of this backup.
    """
    with_data = [name for name, state in states.items() if state["has_raft_data"]]
    joined = [name for name in with_data if name != first]
    marker: Marker | None = states[first]["restore"] if first in with_data else None
    sealed = Member.from_node_state(first, states[first]).sealed
    # Before it gets the snapshot, the server is unsealed with a single temporary share.
    shares = ((states[first]["server"] or {}).get("seal") or {}).get("n", 0)
    used = bool(joined) or (not sealed and shares > 1)
    if not with_data or (marker and not marker["has_snapshot"] and not used):
        return RestorePlan(restore_data=True, write_keys=True)
    advice = "If it is the cluster's newest data, do not use a backup: run egi.secrets.operate.recover_quorum."
    if marker:
        # A marker that names no backup applies only until all nodes have joined.
        incomplete = not joined or len(with_data) < len(states)
        if marker["backup"] == checksum_of(backup) if marker["backup"] else incomplete:
            return RestorePlan(restore_data=False, write_keys=sealed and not joined)
        advice = (
            f"It was restored from {'another' if marker['backup'] else 'an unknown'} backup. To keep that data, finish that "
            "restore with egi.secrets.operate.unseal and egi.secrets.site."
        )
    raise SecretsError(
        f"{with_data[0]} has Raft data, which a restore would replace. {advice} Otherwise, on {', '.join(with_data)}, stop "
        "the server and empty its data directory (vault_server_data_dir). Nothing was changed."
    )


def checksum_of(backup: Path) -> str:
    """Return the SHA-256 with which a marker names its backup.

    Raises:
        SecretsError: the file cannot be read.
    """
    try:
        with backup.open("rb") as file:
            return hashlib.file_digest(file, "sha256").hexdigest()
    except OSError as error:
        raise SecretsError(f"{backup} cannot be read ({error.strerror}). Correct -e backup. Nothing was changed.") from None
