"""Schedules test updates, which set a name's current address again to verify that its DynDNS account works.

Pure functions. Test updates are rare, because a DynDNS server counts redundant updates as client errors. But nsupdate.info
can disable a host that gets no update for a year. The result is stored in the name's lease, so only one checker sends each.
"""

from __future__ import annotations

from dataclasses import replace

from .decide import LOCK_WAIT
from .model import Alarm, Lease, Phase, Trial, UpdateReply, UpdateStatus, WatchedKey
from .settings import Rules

# All times are in seconds.
DAY = 86400.0
TEST_UPDATE_INTERVAL = 28 * DAY
FIRST_WAIT = 300.0  # retry delay after the first failure. Each further failure quadruples it, up to a day
MAX_CLOCK_SKEW = 3600.0  # a timestamp more than this far in the future is assumed to come from a wrong clock

WHY = "trial update"  # `Lease.why` for a test update. Do not change it: other releases compare this text
ALARM = "dyndns"  # first word of the keys of alarms about the DynDNS service


def of(lease: Lease | None) -> Trial:
    """Return the result of the last DynDNS update recorded in a lease. A completed move counts as an accepted update."""
    if lease is None:
        return Trial()
    return lease.trial or (Trial(lease.at, lease.at) if lease.phase is Phase.DONE else Trial())


def with_last_result(new: Lease, old: Lease | None) -> Lease:
    """Copy the last DynDNS update result from the old lease to the new one, unless a completed move supersedes it."""
    return new if new.phase is Phase.DONE or of(old) == Trial() else replace(new, trial=of(old))


def is_due(last: Trial, cluster_now: float) -> bool:
    """Whether it is time for a test update."""
    return not -MAX_CLOCK_SKEW < cluster_now - last.tried < (last.wait or TEST_UPDATE_INTERVAL)


def is_free(lease: WatchedKey[Lease], rules: Rules, now: float) -> bool:
    """Whether the lease is free: no checker is moving the name, and no earlier update can still be in flight."""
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
    # Block moves for a while if the test update got no response, because it may still arrive and undo a move.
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
