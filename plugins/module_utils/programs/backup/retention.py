"""Decides which backups a host keeps. It reads no clock and no file: ages come from the history, which it updates."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field

from ...backup_base.settings import Settings
from ...common.clocks import DAY, HOUR
from .history import History, Room
from .storage import Stored

_MONTH = 365.25 * DAY / 12
_FAILED_KEPT = 2  # for each sender, to find out what was wrong
_WARNING = 0.6  # of a sender's disk space
_FULL = 0.8  # of it. The rest is for the next backup, which can be much larger than the last
_NEXT = 1.1  # times the newest backup stay free, if that is more
_SMALL = 0.1  # of the newest backup. Smaller ones are pruned only if the others cannot free enough
_NOTICE = DAY  # of warning, before an older backup is pruned to free space
_PAUSE = 6 * HOUR  # between two such removals, so that a stolen member needs weeks to push out its history
_CREDIT = 4  # such removals for each new backup. So they end while none arrives


@dataclass
class Decision:
    """What to do with the backups.

    Attributes:
        expired: remove them, their retention period has ended.
        thinned: remove them early, to free disk space.
        emptied: they have failed their verification, and disk space is low. Only the reason is kept.
    """

    expired: list[Stored] = field(default_factory=list)
    thinned: list[Stored] = field(default_factory=list)
    emptied: list[Stored] = field(default_factory=list)


def decide(settings: Settings, history: History, backups: Sequence[Stored], spare: float) -> Decision:
    """Apply the schedule. Then free disk space for the next backup of each sender, among its own backups.

    Args:
        settings: of this host.
        history: with all of `backups`.
        backups: in the order of their arrival.
        spare: bytes that backups may still take on the filesystem; negative if it is too full.
    """
    kept = _scheduled(settings, history, backups)
    decision = Decision(expired=[each for each in backups if each.name not in kept])
    by_sender: dict[str, list[Stored]] = {}
    for each in backups:
        if each.name in kept:
            by_sender.setdefault(each.sender, []).append(each)
    history.rooms = {sender: history.rooms.get(sender) or Room() for sender in by_sender}
    spare += sum(each.size for each in decision.expired)
    remaining = [each for own in by_sender.values() for each in own]
    for sender, own in by_sender.items():
        room = history.rooms[sender]
        room.used = sum(each.size for each in own)
        room.size = int(max(0, min(settings.limit, share(settings, remaining, sender, spare))))
        _make_room(settings, history, room, own, decision)
    return decision


def share(settings: Settings, backups: Sequence[Stored], sender: str, spare: float) -> float:
    """Return the bytes of the filesystem that one sender may use. Arguments: see `decide`.

    All members get the same share, whatever each has stored. So no sender can take the space of another.
    """
    senders = {sender, *settings.audit_days.keys() - {settings.host}}
    return (spare + sum(each.size for each in backups if each.sender in senders)) / len(senders)


def _scheduled(settings: Settings, history: History, backups: Sequence[Stored]) -> set[str]:
    """Return the names of the backups that are kept while there is enough disk space.

    Each sender keeps its newest one of a period. So it cannot push out those of others, and unverified ones push out none.
    Only periods with a verified backup count, so nothing expires while none arrives.
    """
    good = [(history.arrived[each.name], each) for each in backups if each.verified]
    kept = {each.name for each in backups if each.verified is None}
    kept.update(each.name for arrived, each in good if history.clock.seconds - arrived < DAY)
    schedule = {"hourly": (settings.hourly, HOUR), "daily": (settings.daily, DAY), "monthly": (settings.monthly, _MONTH)}
    for kind, (number, length) in schedule.items():
        newest = {(int(arrived // length), each.sender): each.name for arrived, each in good}
        # Include periods whose backups were pruned. Otherwise the oldest backup would never expire.
        periods = sorted({*history.periods.get(kind, ()), *(period for period, _ in newest)}, reverse=True)[:number]
        history.periods[kind] = periods
        kept.update(name for (period, _), name in newest.items() if periods and period >= periods[-1])
    kept.update(_last_before_restore(history, [each for _, each in good]))
    failed = [each for each in backups if each.verified is False]
    for sender in {each.sender for each in failed}:
        kept.update([each.name for each in failed if each.sender == sender][-_FAILED_KEPT:])
    return kept


def _last_before_restore(history: History, good: Sequence[Stored]) -> set[str]:
    """Return each sender's newest backup from before the last restore. The wrong one may have been restored."""
    before = set(history.before_restore)
    return set({each.sender: each.name for each in good if each.name in before}.values())


def _make_room(settings: Settings, history: History, room: Room, own: Sequence[Stored], decision: Decision) -> None:
    """Warn of a sender whose disk space gets low, and prune its backups if that makes space for its next one."""
    good, now = [each for each in own if each.verified], history.clock.seconds
    newest = good[-1].size if good else 0
    room.needed = max(room.used, int(newest * _number_kept(settings)))
    target = min(_FULL * room.size, room.size - _NEXT * newest)
    if room.needed <= _WARNING * room.size and room.used <= target:
        room.low_since = room.thinned = None
    elif room.low_since is None:
        room.low_since = now
    if good and good[-1].name != room.newest:
        room.newest, room.credit = good[-1].name, _CREDIT
    if room.used > target:
        failed = [each for each in own if each.verified is False and each.size]
        decision.emptied += failed
        room.used -= sum(each.size for each in failed)
    # A member whose next backup would be refused cannot earn credit.
    stuck = room.used + newest > room.size and own[0].sender in settings.audit_days
    if not good or room.used <= target:
        room.credit = 0
    elif room.credit or stuck:
        recent = history.arrived[good[-1].name] - DAY
        for each in _to_prune(history, room, good, target):
            if history.arrived[each.name] < recent:
                room.thinned, room.credit = now, max(0, room.credit - 1)
            decision.thinned.append(each)
            room.used -= each.size
        if room.used <= target:
            room.credit = 0


def _to_prune(history: History, room: Room, good: Sequence[Stored], target: float) -> list[Stored]:
    """Return the backups to delete now, so that a sender uses at most `target` bytes. At most one is older than a day."""
    possible, fits = _prunable(history, room, good), room.size - good[-1].size
    least = room.used - sum(each.size for each in possible)
    if least > fits:  # no deletion lets the next backup fit
        return []
    excess = room.used - (target if least <= target else fits)
    large = [each for each in possible if each.size >= _SMALL * good[-1].size]
    if sum(each.size for each in large) >= excess:
        possible = large
    now, recent = history.clock.seconds, history.arrived[good[-1].name] - DAY
    announced = room.low_since is not None and now - room.low_since >= _NOTICE
    may_be_old = announced and (room.thinned is None or now - room.thinned >= _PAUSE)
    left, chosen = list(good), []
    while excess > 0:
        allowed = {each.name for each in possible if may_be_old or history.arrived[each.name] >= recent}
        if (backup := _least_needed(history, left, allowed)) is None:
            break
        may_be_old &= history.arrived[backup.name] >= recent
        left.remove(backup)
        chosen.append(backup)
        excess -= backup.size
    for backup in chosen[::-1]:  # a small backup stays if the larger ones have freed enough
        if excess + backup.size <= 0:
            chosen.remove(backup)
            excess += backup.size
    return chosen


def _prunable(history: History, room: Room, good: Sequence[Stored]) -> list[Stored]:
    """Return the backups that may be deleted early. The newest stays, and so does the last before a restore.

    The oldest stays too, unless it is so large that it blocks the next backup. So a flood cannot delete a small one.
    """
    oldest, newest = good[0], good[-1]
    stays = {newest.name, *_last_before_restore(history, good)}
    needed = sum(each.size for each in good if each.name in stays) + _NEXT * newest.size
    if needed + oldest.size <= room.size or oldest.size < (1 - _FULL) * room.size:
        stays.add(oldest.name)
    return [each for each in good if each.name not in stays]


def _least_needed(history: History, good: Sequence[Stored], allowed: Collection[str]) -> Stored | None:
    """Return the allowed backup that leaves the smallest gap for its age and size. So a flood is pruned first."""
    arrived = [history.arrived[each.name] for each in good]

    def loss(position: int) -> float:
        if position == 0:
            return float("inf")
        gap, age = arrived[position + 1] - arrived[position - 1], arrived[-1] - arrived[position]
        return gap / (age + HOUR) / max(1, good[position].size)

    possible = [position for position, each in enumerate(good) if each.name in allowed]
    return good[min(possible, key=loss)] if possible else None


def _number_kept(settings: Settings) -> float:
    """Return about how many backups of one sender the schedule keeps."""
    between = settings.interval * max(1, len(settings.audit_days))  # each member has its turn
    return max(DAY / between, settings.hourly * HOUR / max(between, HOUR)) + settings.daily + settings.monthly
