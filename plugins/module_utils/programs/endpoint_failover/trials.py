"""Decides when a name gets a test update: one to its current address, which shows that the DynDNS account works.

Pure functions. A DynDNS server counts such updates as faults of the client, so they are rare. nsupdate.info can also disable
a host that gets none for a year. The result is stored in the name's lease, so all checkers together send one.
"""

from __future__ import annotations

from dataclasses import replace

from .decide import LOCK_WAIT
from .model import Alarm, Lease, Phase, Trial, UpdateReply, UpdateStatus, WatchedKey
from .settings import Rules

# All times are in seconds.
DAY = 86400.0
PERIOD = 28 * DAY
FIRST_WAIT = 300.0  # after the first failure. Each further failure quadruples the wait, up to a day
SKEW = 3600.0  # a time that is further in the future was written with a wrong clock

WHY = "trial update"  # `why` of a lease that records no move. Checkers of other releases compare this text
ALARM = "dyndns"  # first word of the keys of alarms about the DynDNS service


def of(lease: Lease | None) -> Trial:
    """Return what a lease records about the last update. A completed move counts as an accepted one."""
    if lease is None:
        return Trial()
    return lease.trial or (Trial(lease.at, lease.at) if lease.phase is Phase.DONE else Trial())


def with_last_result(new: Lease, old: Lease | None) -> Lease:
    """Return the new lease with the old lease's last update result, unless the move is completed."""
    return new if new.phase is Phase.DONE or of(old) == Trial() else replace(new, trial=of(old))


def is_due(last: Trial, cluster_now: float) -> bool:
    """Whether it is time for a test update."""
    return not -SKEW < cluster_now - last.tried < (last.wait or PERIOD)


def is_free(lease: WatchedKey[Lease], rules: Rules, now: float) -> bool:
    """Whether no checker moves the name, and no earlier update can still arrive."""
    unchanged, value = now - lease.seen_since, lease.value
    if value is None:
        return not lease.version or unchanged >= rules.lease_time
    return unchanged >= max(value.lock, 0.0 if value.phase is Phase.DONE else rules.lease_time)


def lease_during_test(old: Lease | None, observer: str, site: str, cluster_now: float) -> Lease:
    """Return the lease that blocks all moves during a test update. The test counts as failed until it has ended."""
    last = of(old)
    pending = replace(last, tried=cluster_now, wait=min(DAY, 4 * last.wait) or FIRST_WAIT)
    return Lease(observer, Phase.MOVING, "", site, WHY, at=cluster_now, trial=pending)


def lease_after_test(old: Lease | None, taken: Lease, reply: UpdateReply | None, rules: Rules) -> Lease:
    """Return the lease after a test update: the lease of the last move, with the test's result added.

    Args:
        old: the lease before the test.
        taken: the lease that `lease_during_test` returned.
        reply: response of the DynDNS server; None: nothing was sent.
        rules: the checker's rules, for `lease_time`.
    """
    restored, pending = old if old and old.phase is not Phase.MOVING else replace(taken, phase=Phase.DONE), of(taken)
    if reply is None:
        return replace(restored, lock=0.0, trial=of(old))
    if reply.status in (UpdateStatus.SENT, UpdateStatus.UNCHANGED):
        return replace(restored, lock=0.0, trial=Trial(pending.tried, pending.tried))
    # An update without a response may still arrive, and would undo a move.
    lock = {UpdateStatus.LOCKED: LOCK_WAIT, UpdateStatus.RETRY: rules.lease_time}.get(reply.status, 0.0)
    wait = DAY if reply.status is UpdateStatus.REFUSED else pending.wait
    return replace(restored, lock=lock, trial=replace(pending, wait=wait, error=reply.text))


def alarms(name: str, last: Trial) -> list[Alarm]:
    """Return an alarm if the update was refused, or has failed twice."""
    if not last.error or last.wait <= FIRST_WAIT:
        return []
    text = (
        f"{name} cannot be moved when its site fails. A test update failed: {last.error}. Correct that, then run "
        "egi.secrets.deploy.failover, which tries again."
    )
    return [Alarm(f"{ALARM} update {name}", text)]
