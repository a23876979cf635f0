"""Decides with which phase restore_cluster begins, or that it must leave the nodes' data alone."""

import hashlib
from collections.abc import Mapping
from enum import StrEnum
from pathlib import Path
from typing import Any

from ...module_utils.errors import SecretsError
from ...module_utils.node.members import Member
from ...module_utils.node.restore_marker import Marker


class Phase(StrEnum):
    """The phases of a restore, in their order. A run does one of them, and all later ones."""

    LOAD = "load"  # load the snapshot on the first node
    KEYS = "keys"  # write the backup's unseal bundle. It can be corrected until the first unseal
    FINISH = "finish"  # move the generic names, unseal the nodes, and update the hosts that store backups


def next_phase(states: Mapping[str, Mapping[str, Any]], first: str, backup: str) -> Phase:
    """Return the first phase that is left to do. Pure function.

    Args:
        states: host → result of the module node_state, of all members.
        first: the host that gets the snapshot.
        backup: SHA-256 of the backup file.

    Raises:
        SecretsError: a host has data that is not from an unfinished restore of this backup.
    """
    with_data = [name for name, state in states.items() if state["has_raft_data"]]
    if not with_data:
        return Phase.LOAD
    marker: Marker | None = states[first]["restore"] if first in with_data else None
    # Before it gets the snapshot, the server is unsealed with a single temporary share.
    shares = ((states[first]["server"] or {}).get("seal") or {}).get("n", 0)
    temporary = marker is not None and not marker["has_snapshot"] and shares <= 1
    was_unsealed = with_data != [first] or not (temporary or Member.from_node_state(first, states[first]).sealed)
    if marker is None or marker["abandoned"] or (marker["run_ended"] and was_unsealed):
        advice = "If it is the cluster's newest data, do not use a backup: run egi.secrets.operate.recover_quorum."
        raise _has_data_error(with_data, advice)
    finish = "To keep that data, finish that restore with egi.secrets.operate.unseal and egi.secrets.site."
    # Without a record, the data can just as well be the old data that operators have put back.
    if not marker["id"]:
        raise _has_data_error(with_data, f"It may be from a restore whose record is missing or damaged. {finish}")
    if not marker["has_snapshot"] and not was_unsealed:
        return Phase.LOAD
    if marker["backup"] != backup:
        raise _has_data_error(with_data, f"It was restored from another backup. {finish}")
    return Phase.FINISH if was_unsealed else Phase.KEYS


def _has_data_error(hosts: list[str], advice: str) -> SecretsError:
    return SecretsError(
        f"{hosts[0]} has Raft data, which a restore would replace. {advice} Otherwise move the data aside on "
        f"{', '.join(hosts)}: see docs/runbooks/damaged-node.md#move-the-data-aside. Nothing was changed."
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
