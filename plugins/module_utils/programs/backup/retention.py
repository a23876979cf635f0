"""Decides which backups a host keeps. It reads no clock and no file: ages come from the history, which it updates."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field

from ...common.clocks import DAY, HOUR
from ...node_api.settings import Settings
from .history import History, SenderSpace
from .storage import Stored

_MONTH = 365.25 * DAY / 12
_FAILED_BACKUPS_KEPT = 2  # failed backups to keep per sender, for troubleshooting
_WARNING_FRACTION = 0.6  # warn if a sender needs more than this fraction of its disk space
_FULL_FRACTION = 0.8  # prune above this fraction. The rest is for the next backup, which can be much larger than the last
_HEADROOM = 1.1  # pruning also aims to keep this multiple of the newest backup's size free
# Backups smaller than this fraction of the newest one are pruned only if pruning larger ones cannot free enough space.
_SMALL_FRACTION = 0.1
_NOTICE_PERIOD = DAY  # how long the low-space warning must last before an older backup is pruned early
# Minimum time between early deletions of older backups, so that a compromised member needs weeks to push them all out.
_PRUNE_INTERVAL = 6 * HOUR
_PRUNES_PER_BACKUP = 4  # early deletions allowed per new backup, so that pruning stops if backups stop arriving


@dataclass
class Decision:
    """What to do with the backups.

    Attributes:
        expired: backups to delete because their retention period has ended.
        thinned: backups to delete early, to free disk space.
        emptied: failed backups to truncate because disk space is low. Their error message is kept.
    """

    expired: list[Stored] = field(default_factory=list)
    thinned: list[Stored] = field(default_factory=list)
    emptied: list[Stored] = field(default_factory=list)


def decide(settings: Settings, history: History, backups: Sequence[Stored], spare: float) -> Decision:
    """Apply the retention schedule. Then prune each sender's own backups, if its next backup needs the space.

    Args:
        settings: the settings of this host.
        history: the history, which must include all of `backups`.
        backups: the backups, in the order of their arrival.
        spare: bytes that backups may still take on the filesystem; negative if it is too full.
    """
    kept = _kept_by_schedule(settings, history, backups)
    decision = Decision(expired=[backup for backup in backups if backup.name not in kept])
    by_sender: dict[str, list[Stored]] = {}
    for backup in backups:
        if backup.name in kept:
            by_sender.setdefault(backup.sender, []).append(backup)
    history.rooms = {sender: history.rooms.get(sender) or SenderSpace() for sender in by_sender}
    spare += sum(backup.size for backup in decision.expired)
    remaining = [backup for own in by_sender.values() for backup in own]
    for sender, own in by_sender.items():
        space = history.rooms[sender]
        space.used = sum(backup.size for backup in own)
        space.size = int(max(0, min(settings.limit, share(settings, remaining, sender, spare))))
        _free_space(settings, history, space, own, decision)
    return decision


def share(settings: Settings, backups: Sequence[Stored], sender: str, spare: float) -> float:
    """Return the bytes of the filesystem that one sender may use. Arguments: see `decide`.

    The space is divided equally among the members, regardless of their usage, so no sender can take another's space.
    """
    senders = {sender, *settings.audit_days.keys() - {settings.host}}
    return (spare + sum(backup.size for backup in backups if backup.sender in senders)) / len(senders)


def _kept_by_schedule(settings: Settings, history: History, backups: Sequence[Stored]) -> set[str]:
    """Return the names of the backups that are kept while there is enough disk space.

    For each hour, day and month, the newest verified backup of each sender is kept. So a backup cannot displace another
    sender's, and an unverified backup displaces none. Only periods with a verified backup count, so nothing expires if
    backups stop arriving.
    """
    verified = [(history.arrived[backup.name], backup) for backup in backups if backup.verified]
    kept = {backup.name for backup in backups if backup.verified is None}
    kept.update(backup.name for arrived, backup in verified if history.clock.seconds - arrived < DAY)
    schedule = {"hourly": (settings.hourly, HOUR), "daily": (settings.daily, DAY), "monthly": (settings.monthly, _MONTH)}
    for kind, (number, length) in schedule.items():
        newest = {(int(arrived // length), backup.sender): backup.name for arrived, backup in verified}
        # Include periods whose backups were pruned. Otherwise the oldest backup would never expire.
        periods = sorted({*history.periods.get(kind, ()), *(period for period, _ in newest)}, reverse=True)[:number]
        history.periods[kind] = periods
        kept.update(name for (period, _), name in newest.items() if periods and period >= periods[-1])
    kept.update(_last_before_restore(history, [backup for _, backup in verified]))
    failed = [backup for backup in backups if backup.verified is False]
    for sender in {backup.sender for backup in failed}:
        kept.update([backup.name for backup in failed if backup.sender == sender][-_FAILED_BACKUPS_KEPT:])
    return kept


def _last_before_restore(history: History, verified: Sequence[Stored]) -> set[str]:
    """Return each sender's newest backup from before the last restore. They are kept in case that restore was a mistake."""
    before = set(history.before_restore)
    last = {backup.sender: backup.name for backup in verified if backup.name in before}
    # A compromised host can invent a later restore. That must not end the protection of the backups before the real one.
    own = {backup.sender: backup.name for backup in verified if backup.received < history.own_restore}
    return {*last.values(), *own.values()}


def _free_space(settings: Settings, history: History, space: SenderSpace, own: Sequence[Stored], decision: Decision) -> None:
    """Update a sender's low-space warning, and select backups to prune if that makes room for its next backup."""
    verified, now = [backup for backup in own if backup.verified], history.clock.seconds
    newest = verified[-1].size if verified else 0
    space.needed = max(space.used, int(newest * _estimate_backups_kept(settings)))
    target = min(_FULL_FRACTION * space.size, space.size - _HEADROOM * newest)
    if space.needed <= _WARNING_FRACTION * space.size and space.used <= target:
        space.low_since = space.thinned = None
    elif space.low_since is None:
        space.low_since = now
    if verified and verified[-1].name != space.newest:
        space.newest, space.credit = verified[-1].name, _PRUNES_PER_BACKUP
    if space.used > target:
        failed = [backup for backup in own if backup.verified is False and backup.size]
        decision.emptied += failed
        space.used -= sum(backup.size for backup in failed)
    # Backups without a result count towards the sender's limit, but no verified backup is pruned to make up for them.
    unverified = sum(backup.size for backup in own if backup.verified is None)
    space.used -= unverified
    # Only a new backup renews the pruning allowance (`credit`). So if the next backup would not fit, ignore the allowance.
    stuck = space.used + newest > space.size and own[0].sender in settings.audit_days
    if not verified or space.used <= target:
        space.credit = 0
    elif space.credit or stuck:
        recent = history.arrived[verified[-1].name] - DAY
        for backup in _select_backups_to_prune(history, space, verified, target):
            if history.arrived[backup.name] < recent:
                space.thinned, space.credit = now, max(0, space.credit - 1)
            decision.thinned.append(backup)
            space.used -= backup.size
        if space.used <= target:
            space.credit = 0
    space.used += unverified


def _select_backups_to_prune(
    history: History, space: SenderSpace, verified: Sequence[Stored], target: float
) -> list[Stored]:
    """Return the backups to delete now, so that a sender uses at most `target` bytes. At most one is older than a day."""
    prunable, fits = _prunable_backups(history, space, verified), space.size - verified[-1].size
    lowest_usage = space.used - sum(stored.size for stored in prunable)
    if lowest_usage > fits:  # the next backup would not fit even after pruning everything allowed
        return []
    excess = space.used - (target if lowest_usage <= target else fits)
    large = [stored for stored in prunable if stored.size >= _SMALL_FRACTION * verified[-1].size]
    if sum(stored.size for stored in large) >= excess:
        prunable = large
    now, recent = history.clock.seconds, history.arrived[verified[-1].name] - DAY
    announced = space.low_since is not None and now - space.low_since >= _NOTICE_PERIOD
    may_be_old = announced and (space.thinned is None or now - space.thinned >= _PRUNE_INTERVAL)
    remaining, chosen = list(verified), []
    while excess > 0:
        allowed = {stored.name for stored in prunable if may_be_old or history.arrived[stored.name] >= recent}
        if (backup := _least_needed_backup(history, remaining, allowed)) is None:
            break
        may_be_old &= history.arrived[backup.name] >= recent
        remaining.remove(backup)
        chosen.append(backup)
        excess -= backup.size
    for backup in chosen[::-1]:  # a small backup stays if the larger ones have freed enough
        if excess + backup.size <= 0:
            chosen.remove(backup)
            excess += backup.size
    return chosen


def _prunable_backups(history: History, space: SenderSpace, verified: Sequence[Stored]) -> list[Stored]:
    """Return the backups that may be deleted early: never the newest, or the last one from before a restore.

    The oldest is also protected, so that a flood of new data cannot push it out, unless it is so large that it blocks the
    next backup.
    """
    oldest, newest = verified[0], verified[-1]
    protected = {newest.name, *_last_before_restore(history, verified)}
    needed = sum(backup.size for backup in verified if backup.name in protected) + _HEADROOM * newest.size
    if needed + oldest.size <= space.size or oldest.size < (1 - _FULL_FRACTION) * space.size:
        protected.add(oldest.name)
    return [backup for backup in verified if backup.name not in protected]


def _least_needed_backup(history: History, verified: Sequence[Stored], allowed: Collection[str]) -> Stored | None:
    """Return the best backup in `allowed` to delete: the one that leaves the smallest time gap, relative to age and size.

    As a result, backups that arrived in quick succession are pruned first.
    """
    arrived = [history.arrived[backup.name] for backup in verified]

    def loss(position: int) -> float:
        if position == 0:
            return float("inf")
        gap, age = arrived[position + 1] - arrived[position - 1], arrived[-1] - arrived[position]
        return gap / (age + HOUR) / max(1, verified[position].size)

    possible = [position for position, backup in enumerate(verified) if backup.name in allowed]
    return verified[min(possible, key=loss)] if possible else None


def _estimate_backups_kept(settings: Settings) -> float:
    """Estimate how many backups per sender the retention schedule keeps."""
    between = settings.interval * max(1, len(settings.audit_days))  # the members take turns
    return max(DAY / between, settings.hourly * HOUR / max(between, HOUR)) + settings.daily + settings.monthly
