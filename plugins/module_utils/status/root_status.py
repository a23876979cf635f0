"""Reports for show-status: an attempt to make a root token from shares, and a root token that is still valid."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..node.pages import GENERATE_ROOT
from ..node.root_record import DISCARD, PLAYBOOK, format_time, newest
from ..programs.common.report import Todo


def todo(records: Iterable[str], attempts: Sequence[Mapping[str, Any]], now: float) -> list[Todo]:
    """Return what needs doing, one problem for each cause.

    Args:
        records: the records on the nodes, as JSON.
        attempts: answer of each node to sys/generate-root/attempt.
        now: present time in seconds since the epoch.
    """
    record = newest(records)
    nonces = {str(attempt.get("nonce")) for attempt in attempts if attempt.get("started")}
    tokens, unfinished = [], []
    if record is not None and record.has_valid_token(now):
        tokens.append(
            f"{record.operator} has a root token until {format_time(record.expires)} (accessor {record.accessor}). When it "
            f"is no longer needed, {record.operator} must revoke it with {DISCARD}."
        )
    elif record is not None and record.message:
        unfinished.append(
            f"A root token for {record.operator} was made, but not handed over. It never expires. {record.operator} must "
            f"run {PLAYBOOK} to get it, or {DISCARD} to revoke it."
        )
    elif record is not None and record.needs_shares:
        unfinished.append(
            f"An attempt to make a root token for {record.operator} is in progress since {format_time(record.since)}. "
            f"Continue it with {PLAYBOOK} -e operator={record.operator}, or cancel it with {DISCARD}."
        )
    if unknown := nonces - ({record.nonce, *record.earlier} if record is not None else set()):
        unfinished.append(
            f"An unknown attempt to make a root token is in progress ({', '.join(sorted(unknown))}). An interrupted run can "
            "cause this, or the active node still has it from the last time that it was active. Otherwise somebody else "
            "started it, which is harmless without a threshold of shares. Do not submit a share to it. Cancel it with "
            f"{DISCARD}."
        )
    return [
        *(Todo(each, GENERATE_ROOT, "SecretsRootTokenUsed") for each in tokens),
        *(Todo(each, GENERATE_ROOT, "SecretsCeremonyOpen") for each in unfinished),
    ]
