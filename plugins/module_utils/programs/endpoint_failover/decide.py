"""Decides whether and where a name moves: pure functions that read no clock, file or network.

docs/failover.md#how-the-checkers-decide explains the rules.
The tests in tests/unit/module_utils/programs/endpoint_failover/simulation check them.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from typing import TypeVar

from ...common.quorum import is_majority
from .model import (
    CNAME_TO,
    NEVER,
    NO_RECORD,
    Action,
    Alarm,
    CompletedMove,
    Decision,
    DnsAnswer,
    Hold,
    Lease,
    NameMemory,
    Phase,
    Place,
    ProbeResult,
    ProbeStatus,
    Score,
    SiteStatus,
    UpdateReply,
    UpdateStatus,
    View,
    WatchedKey,
)
from .settings import Name, Rules

T = TypeVar("T")

# All times are in seconds. If the DynDNS server fails to update the primary DNS server, it locks the whole domain for 120 s
# (docs/dns.md). Wait slightly longer than that.
LOCK_WAIT = 125.0
# Retry slowly after a rejected update (wrong password, unknown host, abuse). An operator must fix the cause, and further
# requests make it worse.
REFUSED_WAIT = 900.0
# How long to delay an update while the primary DNS server is down, because the update would lock the domain. It is then sent
# anyway, since the primary may be unreachable only from this node.
PRIMARY_WAIT = 120.0
RETRY_WAIT_MIN, RETRY_WAIT_MAX = 2.0, 60.0
LOST_WAIT_MIN, LOST_WAIT_MAX = 5.0, 300.0
RATE_WINDOW = 600.0
# Stop after this many rejected or ineffective updates. nsupdate.info counts them, and can delete the record for abuse.
MAX_FUTILE_UPDATES = 8
# A checker sends no update in the last seconds of its lease, because the update could arrive after the lease has expired.
LEASE_MARGIN = 2.0
# The value of `NameMemory.trouble` when an operator has requested a move. Do not change it: it is stored in memory.json.
REQUESTED = "wish"
# The value of `NameMemory.trouble` when the name points to a site that is being drained for a booked downtime.
BOOKED = "booked"


@dataclass(frozen=True, slots=True)
class Situation:
    """Everything that a decision about one name depends on.

    Args:
        name: settings of the name.
        rules: intervals and thresholds.
        observer: site of this checker.
        sites: all sites.
        now: this host's monotonic clock, in seconds.
        cluster_now: the cluster's clock, seconds since the epoch, for holds.
        scores: probe history of each site, this check included.
        outcomes: results of this check; sites that were not probed are missing.
        place: where the name points, according to its DNS servers.
        memory: what this checker remembers about the name.
        views: reports of the other checkers.
        holds: sites on hold.
        lease: the name's lease; None if the cluster was not read in this check.
        account: fingerprint of the DynDNS account.
        requested_site: where an operator at this site wants to move the name; empty: nowhere.
        aliases: alias of the name → probe history of each site.
        booked: sites that must be drained now for a booked downtime.
    """

    name: Name
    rules: Rules
    observer: str
    sites: tuple[str, ...]
    now: float
    cluster_now: float
    scores: Mapping[str, Score]
    outcomes: Mapping[str, ProbeResult]
    place: Place
    memory: NameMemory
    views: Mapping[str, WatchedKey[View]] = field(default_factory=dict)
    holds: Mapping[str, Hold] = field(default_factory=dict)
    lease: WatchedKey[Lease] | None = None
    account: str = ""
    requested_site: str = ""
    aliases: Mapping[str, Mapping[str, Score]] = field(default_factory=dict)
    booked: Collection[str] = ()


def score(
    old: Mapping[str, Score], outcomes: Mapping[str, ProbeResult], rules: Rules, now: float, *, cluster_serves: bool = False
) -> dict[str, Score]:
    """Return each site's probe history, updated with the results of this check.

    If no site serves, the cluster is electing a leader, or this checker is disconnected. In that case, only site-local
    faults count, up to `fall - 2`. So a site is marked down only after it fails twice more while another site serves.

    Args:
        old: history of each site.
        outcomes: results of the sites that were probed.
        rules: `fall` and `rise`.
        now: monotonic time, in seconds.
        cluster_serves: a site served under another name in this check.
    """
    any_serves = cluster_serves or any(outcome.serves for outcome in outcomes.values())
    cut_off = all(outcome.kind is ProbeStatus.SITE_FAULT for outcome in outcomes.values())
    new = dict(old)
    for site, outcome in outcomes.items():
        before = old.get(site, Score())
        if outcome.serves:
            new[site] = _count_success(before, rules, now)
        elif any_serves:
            new[site] = _count_failure(before, before.fails + 1, outcome.why, rules, now)
        elif outcome.kind is ProbeStatus.SITE_FAULT and not cut_off:
            fails = max(before.fails, min(before.fails + 1, rules.fall - 2))
            new[site] = _count_failure(before, fails, outcome.why, rules, now)
        else:
            new[site] = replace(before, why=outcome.why)
    return new


def without_other_clusters(outcomes: Mapping[str, ProbeResult]) -> dict[str, ProbeResult]:
    """Return the results of test writes, in which a site fails if it rejects the token that another site has accepted.

    A rejection normally proves that a site reaches the active node. But this site has another active node, for example
    because somebody else has initialised its server.
    """
    accepted = any(outcome.kind is ProbeStatus.OK for outcome in outcomes.values())
    return {
        site: replace(outcome, kind=ProbeStatus.SITE_FAULT, why="it belongs to another cluster")
        if accepted and outcome.kind is ProbeStatus.FORBIDDEN
        else outcome
        for site, outcome in outcomes.items()
    }


def _count_success(before: Score, rules: Rules, now: float) -> Score:
    oks = before.oks + 1
    if oks >= rules.rise and before.serving is not True:
        return Score(oks=oks, serving=True, since=now)
    return Score(oks=oks, serving=before.serving, since=before.since, why=before.why)


def _count_failure(before: Score, fails: int, why: str, rules: Rules, now: float) -> Score:
    if fails >= rules.fall and before.serving is not False:
        return Score(fails=fails, serving=False, since=now, why=why)
    return replace(before, fails=fails, oks=0, why=why)


def reset_after_pause(scores: Mapping[str, Score]) -> dict[str, Score]:
    """Return the probe histories with their counters reset, because this checker has not run for a while."""
    return {site: replace(history, fails=0, oks=0, serving=None) for site, history in scores.items()}


def reset_after_outage(scores: Mapping[str, Score]) -> dict[str, Score]:
    """Return the probe histories after an outage of all sites: each site needs new successful probes to count as up."""
    return {site: replace(history, oks=0, serving=None) if history.serving else history for site, history in scores.items()}


def status_of(history: Score, rules: Rules) -> SiteStatus:
    """Return a site's status for this checker's report."""
    if history.fails >= rules.fall:
        return SiteStatus.DOWN
    if history.serving is True and history.fails == 0:
        return SiteStatus.UP
    return SiteStatus.UNCLEAR


def place_of(answers: tuple[DnsAnswer, ...], site_of: Mapping[str, str], primary: str) -> Place:
    """Return where a name points, according to the answers of its DNS servers.

    Args:
        answers: the answers of all servers.
        site_of: address → site.
        primary: name of the zone's primary; empty: it is hidden.
    """

    def place(answer: DnsAnswer) -> str:
        if answer.cname:
            return CNAME_TO + answer.cname
        if not answer.addresses:
            return NO_RECORD
        return ", ".join(site_of.get(address, address) for address in answer.addresses)

    return Place(
        primary=next((place(reply) for reply in answers if reply.server == primary and not reply.error), None),
        places=tuple(place(answer) for answer in answers if not answer.error),
        silent=tuple(answer.server for answer in answers if answer.error),
    )


def watch(old: WatchedKey[T] | None, value: T | None, version: int, now: float) -> WatchedKey[T]:
    """Return an updated `WatchedKey` after a KV entry was read, tracking when its version last changed.

    Reports and leases expire by this time, not by a timestamp in them, so the clocks of the nodes may differ.

    Args:
        old: the result of the previous reading; None: this is the first.
        value: its content.
        version: its version in the KV store; 0 if it does not exist.
        now: monotonic time just before it was read, in seconds.
    """
    if old is None:
        return WatchedKey(value, version, changed_after=NEVER, seen_since=now, read_at=now)
    if version == old.version:
        return replace(old, value=value, read_at=now)
    return WatchedKey(value, version, changed_after=old.read_at, seen_since=now, read_at=now)


def is_fresh(watched: WatchedKey[View], rules: Rules, now: float) -> bool:
    """Whether a checker has certainly written its report within `view_ttl`."""
    return watched.value is not None and now - watched.changed_after <= rules.view_ttl


def is_stale(watched: WatchedKey[View], rules: Rules, now: float) -> bool:
    """Whether a checker's report is missing, or is known to be at least `view_ttl` old."""
    if now - watched.read_at > rules.view_ttl:
        return False
    return watched.value is None or watched.read_at - watched.seen_since >= rules.view_ttl


def is_held(site: str, holds: Mapping[str, Hold], cluster_now: float) -> bool:
    """Whether a site is on hold now."""
    hold = holds.get(site)
    return hold is not None and hold.is_active(cluster_now)


def is_down(s: Situation, site: str) -> bool:
    """Whether a majority of the active checkers reports a site as down.

    A checker whose state is still unknown counts towards the total, but does not vote. Otherwise the first checker to start
    would be a majority by itself. A checker with a stale report is not counted.
    """
    down = status_of(s.scores.get(site, Score()), s.rules) is SiteStatus.DOWN
    votes, counted = int(down), 1
    for watched in s.views.values():
        if is_stale(watched, s.rules, s.now):
            continue
        counted += 1
        if watched.value is not None and is_fresh(watched, s.rules, s.now):
            votes += watched.value.status(s.name.name, site) is SiteStatus.DOWN
    return is_majority(votes, counted)


def is_eligible(s: Situation, site: str) -> bool:
    """Whether a name may move to a site: it is up, passed this check, is not held, and no majority reports it down."""
    outcome = s.outcomes.get(site)
    return (
        outcome is not None
        and outcome.serves
        and s.scores.get(site, Score()).serving is True
        and not is_held(site, s.holds, s.cluster_now)
        and not is_down(s, site)
    )


def _served_aliases(s: Situation, site: str) -> set[str]:
    """Return the name's aliases that the site serves, according to this checker's probes."""
    return {alias for alias, scores in s.aliases.items() if status_of(scores.get(site, Score()), s.rules) is SiteStatus.UP}


def _failed_aliases(s: Situation, site: str) -> list[str]:
    """Return the name's aliases that the site does not serve, according to a majority of the checkers."""
    return [
        alias
        for alias, scores in s.aliases.items()
        if is_down(replace(s, name=replace(s.name, name=alias), scores=scores), site)
    ]


def decide(s: Situation) -> Decision:  # noqa: PLR0911  # one return per state
    """Decide on the next step for a name.

    Args:
        s: everything that the decision depends on.

    Returns:
        The next step. After TAKE_LEASE, SEND_UPDATE and RELEASE_LEASE, the caller updates the memory with the result
        (`after_lease`, `after_send`), reads DNS and the cluster again, and calls this function again.
    """
    memory = s.memory
    if memory.lease and s.lease is not None and s.lease.version != memory.lease:
        memory = replace(memory, lease=0)  # another checker has taken the lease
        s = replace(s, memory=memory)
    if not s.place.places:
        alarm = Alarm(
            f"dns {s.name.name}", f"No DNS server of {s.name.name} answers. Its address is unknown, so it is not moved."
        )
        return Decision(Action.WAIT, "no DNS server answers", memory, alarms=(alarm,))
    if s.place.cname:
        return _refuse_cname(s)
    if memory.target and s.place.agreed == memory.target:
        return _finish_move(s)
    if memory.sent_at is not None:
        return _wait_for_dns(s)

    if s.place.agreed is not None:
        memory = replace(memory, uneven_since=None, futile=memory.futile if memory.uneven_since is None else 0)
    elif memory.uneven_since is None:
        memory = replace(memory, uneven_since=s.now)
    trouble, why = _reason_to_move(s)
    if trouble != memory.trouble:
        memory = replace(memory, trouble=trouble, trouble_since=s.now)
    s = replace(s, memory=memory)
    alarms = _dns_alarms(s)
    if trouble:
        return _move(s, why, alarms)
    if memory.lease:
        return _release(s, "no longer needed", alarms)
    # Reset the count of ineffective updates only if the site is known to be up. After this checker was suspended, the reason
    # to move also disappears briefly, and that must not restart the updates.
    all_up = all(status_of(s.scores.get(place, Score()), s.rules) is SiteStatus.UP for place in s.place.places)
    return Decision(Action.STAY, "", replace(memory, target="", futile=0 if all_up else memory.futile), alarms=alarms)


def _refuse_cname(s: Situation) -> Decision:
    """Raise an alarm instead of updating a CNAME. DNS would ignore the update, though the DynDNS server reports success."""
    name, target = s.name.name, s.place.cname
    alarm = Alarm(
        f"cname {name}",
        f"{name} is a CNAME to {target} in DNS, so no update can move it, and none is sent. Declare it with alias_of in "
        "endpoint_names and run egi.secrets.site, or have the CNAME replaced by an A record.",
    )
    idle = replace(s.memory, trouble="", sent_at=None)
    return _postpone(replace(s, memory=idle), f"it is a CNAME to {target}", (alarm,))


def _finish_move(s: Situation) -> Decision:
    memory, version = s.memory, s.memory.lease
    if not memory.lease and memory.tries > 0:
        if s.lease is None:
            return Decision(Action.READ_CLUSTER, f"the delayed update to {memory.target} has now reached DNS", memory)
        last = s.lease.value
        if last is not None and (last.holder, last.phase, last.target) == (s.observer, Phase.FAILED, memory.target):
            # No other checker has taken the lease since, so this checker's "failed" update has taken effect after all.
            version = s.lease.version
    # Report the move only if this checker held the lease and sent an update. Otherwise another checker made it.
    has_sent = memory.sent_at is not None or memory.tries > 0
    move = CompletedMove(memory.source, memory.target, memory.why, s.cluster_now) if version and has_sent else None
    cleared = NameMemory(lease=memory.lease, sends=memory.sends, last=move or memory.last)
    if not version:
        return Decision(Action.STAY, "", cleared, completed=move)
    done = Lease(s.observer, Phase.DONE, memory.source, memory.target, memory.why, at=s.cluster_now)
    return Decision(Action.RELEASE_LEASE, "completed", cleared, lease=done, cas=version, completed=move)


def _dns_alarms(s: Situation) -> tuple[Alarm, ...]:
    alarms = [
        Alarm(f"dns {s.name.name} {server}", f"DNS server {server} does not respond for {s.name.name}.")
        for server in s.place.silent
    ]
    since = s.memory.uneven_since
    if since is not None and s.now - since >= s.rules.settle:
        alarms.append(
            Alarm(
                f"dns {s.name.name} differ",
                f"The DNS servers of {s.name.name} still differ after {s.rules.settle:g} s ({'; '.join(s.place.places)}). "
                "Check the transfers from the primary to the secondary.",
            )
        )
    return tuple(alarms)


def _place_problem(s: Situation, place: str) -> tuple[str, str]:
    """Return (kind, message) if the name should not point to `place`, its target in DNS; otherwise two empty strings."""
    if place == NO_RECORD:
        return "no record", "it has no address record"
    if place not in s.sites:
        return "foreign", f"{place} is not the address of a site"
    if place not in s.name.candidates:
        return "no candidate", f"{place} is not a candidate"
    if is_held(place, s.holds, s.cluster_now):
        hold = s.holds[place]
        return "held", f"{place} is held" + (f" by {hold.by}" if hold.by else "") + (f" ({hold.why})" if hold.why else "")
    if is_down(s, place):
        return "down", f"{place} is down: {s.scores.get(place, Score()).why or 'reported by the other checkers'}"
    return (BOOKED, f"{place} has a booked downtime") if place in s.booked else _alias_problem(s, place)


def _alias_problem(s: Situation, place: str) -> tuple[str, str]:
    """Return (kind, message) if a site fails for an alias and another site serves all aliases; otherwise empty strings."""
    failed = _failed_aliases(s, place)
    if failed and any(is_eligible(s, site) and _served_aliases(s, site) == set(s.aliases) for site in s.name.candidates):
        return "alias", f"{place} does not serve the alias {', '.join(failed)}"
    return "", ""


def _reason_to_move(s: Situation) -> tuple[str, str]:
    """Return (kind, message) if the name must move to another site; otherwise two empty strings."""
    faults = {place: _place_problem(s, place) for place in s.place.places}
    if s.place.agreed is None:
        bad = [fault for fault in faults.values() if fault[0]]
        # If the primary DNS server already has a good address, an update would not help: the secondary has to catch up.
        if not bad or (s.place.primary is not None and not faults[s.place.primary][0]):
            return "", ""
        return "uneven", f"the DNS servers differ ({'; '.join(s.place.places)}), and {bad[0][1]}"
    fault = faults[s.place.agreed]
    return fault if fault[0] else _requested_move(s)


def _requested_move(s: Situation) -> tuple[str, str]:
    if s.requested_site and s.place.agreed not in (None, s.requested_site):
        return REQUESTED, f"an operator requested {s.requested_site}"
    return "", ""


def _delay_before_move(s: Situation) -> float:
    """Return how long a reason to move must have lasted before the name moves, in seconds."""
    if s.memory.trouble == "uneven":
        return s.rules.settle
    if s.memory.trouble in ("down", "held", BOOKED, REQUESTED):
        return 0.0  # no extra delay; a site counts as "down" only after `fall` failed checks anyway
    return (s.rules.fall - 1) * s.rules.retry


def _move(s: Situation, why: str, alarms: tuple[Alarm, ...]) -> Decision:
    """Return the next step of a move, or why it must wait."""
    name, target = s.name.name, _target(s)
    if s.now - s.memory.trouble_since < _delay_before_move(s):
        return _postpone(s, f"{why}, but the waiting time before a move has not passed yet", alarms)
    if not target:
        obstacle = f"{why}, but all possible target sites are down or in maintenance"
        nowhere = Alarm(f"nowhere {name}", f"{name} cannot be moved: {obstacle}.")
        return _postpone(s, obstacle, (*alarms, nowhere))
    if s.lease is None:
        return Decision(Action.READ_CLUSTER, why, s.memory, alarms=alarms)
    obstacle = _obstacle(s)
    if obstacle:
        stuck = Alarm(f"stuck {name}", f"{name} cannot be moved although {why}: {obstacle}.")
        return _postpone(s, obstacle, (*alarms, stuck))
    return _next_step(s, target, why, s.lease, alarms)


def _postpone(s: Situation, why: str, alarms: tuple[Alarm, ...]) -> Decision:
    """Return a decision to postpone the move, releasing the lease first if this checker holds it."""
    if s.memory.lease and s.lease is not None:
        return _release(s, why, alarms)
    return Decision(Action.WAIT, why, s.memory, alarms=alarms)


def _target(s: Situation) -> str:
    """Return the site to move to; empty if there is none. It must serve every alias that the current site serves."""
    needed = {alias for place in s.place.places if not is_down(s, place) for alias in _served_aliases(s, place)}
    eligible = [site for site in s.name.candidates if is_eligible(s, site) and needed <= _served_aliases(s, site)]
    # As a last resort, use a site that has a booked downtime but still works.
    urgent = _place_problem(s, s.place.primary or s.place.places[0])[0] not in ("", BOOKED, "alias")
    eligible = [site for site in eligible if site not in s.booked] or (eligible if urgent else [])
    if s.memory.trouble == REQUESTED or s.requested_site in eligible:
        return s.requested_site if s.requested_site in eligible else ""
    # If the DNS servers disagree, prefer a site to which one of them already points.
    return min(eligible, key=lambda site: (-len(_served_aliases(s, site)), site not in s.place.places), default="")


def _wait_for_dns(s: Situation) -> Decision:
    """Wait for a sent update to appear in DNS. Wait even if it is no longer needed, because it can still take effect."""
    memory = s.memory
    if memory.sent_at is not None and s.now - memory.sent_at < s.rules.verify:
        return Decision(Action.WAIT, f"DNS does not have the update to {memory.target} yet", memory)
    tries = memory.tries + 1
    lost = replace(
        memory,
        sent_at=None,
        tries=tries,
        not_before=s.now + _back_off(tries, LOST_WAIT_MIN, LOST_WAIT_MAX),
        wait=f"the DynDNS server accepted the update to {memory.target}, but the DNS servers do not have it",
        lock=0.0,
        blocked=s.account,
        futile=memory.futile + 1,
    )
    if lost.lease:
        return _release(replace(s, memory=lost), lost.wait, ())
    return Decision(Action.WAIT, lost.wait, lost)


def _obstacle(s: Situation) -> str:
    """Return why no update may be sent now; empty if it may."""
    memory = s.memory
    if memory.futile >= MAX_FUTILE_UPDATES and memory.blocked == s.account and not s.requested_site:
        return (
            f"{memory.wait}. After {memory.futile} updates without effect, no more are sent. Correct the cause, then run "
            "egi.secrets.operate.move_endpoint"
        )
    if s.now < memory.not_before and not (memory.blocked and memory.blocked != s.account):
        return memory.wait
    if s.name.primary in s.place.silent and s.now - memory.trouble_since < PRIMARY_WAIT:
        return "the primary DNS server does not answer, so an update would lock the domain at the DynDNS server"
    lease = s.lease
    if lease is not None and lease.value is not None and lease.value.lock > s.now - lease.seen_since:
        return (
            "a test update got no response, and may still take effect"
            if lease.value.trial is not None and lease.value.lock == s.rules.lease_time
            else f"the DynDNS server told the checker at {lease.value.holder} that the domain is locked"
        )
    if sum(s.now - sent < RATE_WINDOW for sent in memory.sends) >= s.rules.max_sends:
        limit = f"{s.rules.max_sends} updates were tried within {RATE_WINDOW / 60:g} minutes, so the next one must wait"
        return f"{memory.wait.rstrip('.')}. {limit}" if memory.wait else limit
    return ""


def _next_step(s: Situation, target: str, why: str, lease: WatchedKey[Lease], alarms: tuple[Alarm, ...]) -> Decision:
    memory = s.memory
    has_lease = memory.lease != 0 and memory.target == target
    in_time = s.now - memory.leased_at < s.rules.lease_time - s.rules.dyndns_timeout - LEASE_MARGIN
    if has_lease and in_time:
        return Decision(Action.SEND_UPDATE, why, memory, target=target, alarms=alarms)
    value = lease.value
    unreadable = value is None and lease.version > 0  # a checker of another release may be moving the name
    if unreadable and s.now < lease.seen_since + s.rules.lease_time:
        return Decision(Action.WAIT, "its lease cannot be read, and has not expired", memory, alarms=alarms)
    if (
        value is not None
        and value.phase is Phase.MOVING
        and value.holder != s.observer
        and s.now - lease.seen_since < s.rules.lease_time
    ):
        return Decision(Action.WAIT, f"the checker at {value.holder} is moving it to {value.target}", memory, alarms=alarms)
    source = s.place.primary or s.place.places[0]
    new = Lease(s.observer, Phase.MOVING, source, target, why, at=s.cluster_now)
    return Decision(Action.TAKE_LEASE, why, memory, target=target, lease=new, cas=lease.version, alarms=alarms)


def _release(s: Situation, why: str, alarms: tuple[Alarm, ...]) -> Decision:
    """Return a decision to abandon the move and release the lease."""
    memory = s.memory
    lease = Lease(s.observer, Phase.FAILED, memory.source, memory.target, why, lock=memory.lock, at=s.cluster_now)
    return Decision(Action.RELEASE_LEASE, why, memory, lease=lease, cas=memory.lease, alarms=alarms)


def after_lease(memory: NameMemory, lease: Lease, version: int, asked_at: float) -> NameMemory:
    """Return the name's state, updated with the result of a lease request.

    Args:
        memory: the name's previous state.
        lease: the requested lease.
        version: its new version; 0 if this checker did not get it, or does not know.
        asked_at: monotonic time just before the request was sent, in seconds.
    """
    if not version:
        return replace(memory, lease=0)
    return replace(
        memory, lease=version, leased_at=asked_at, target=lease.target, source=lease.source, why=lease.why, sent_at=None
    )


def after_send(memory: NameMemory, reply: UpdateReply, now: float, account: str) -> NameMemory:
    """Return the name's state, updated with the DynDNS server's response to an update.

    Args:
        memory: the name's previous state.
        reply: response of the DynDNS server.
        now: monotonic time, in seconds.
        account: fingerprint of the account that was used.
    """
    sends = (*(sent for sent in memory.sends if now - sent < RATE_WINDOW), now)
    futile = memory.futile if memory.blocked in ("", account) else 0
    memory = replace(memory, sends=sends, lock=0.0, blocked="", futile=futile)
    tries = memory.tries + 1
    match reply.status:
        case UpdateStatus.SENT | UpdateStatus.UNCHANGED:
            return replace(memory, sent_at=now, wait="", not_before=NEVER)
        case UpdateStatus.LOCKED:
            return replace(memory, sent_at=None, tries=tries, not_before=now + LOCK_WAIT, wait=reply.text, lock=LOCK_WAIT)
        case UpdateStatus.REFUSED:
            refused = replace(memory, blocked=account, futile=futile + 1)
            return replace(refused, sent_at=None, tries=tries, not_before=now + REFUSED_WAIT, wait=reply.text)
        case UpdateStatus.RETRY:
            back_off = _back_off(tries, RETRY_WAIT_MIN, RETRY_WAIT_MAX)
            return replace(memory, sent_at=None, tries=tries, not_before=now + back_off, wait=reply.text)


def after_retry_request(memory: NameMemory) -> NameMemory:
    """Return the name's state with one immediate retry allowed, as an operator requested. A domain lock still applies."""
    return replace(memory, not_before=NEVER, futile=min(memory.futile, MAX_FUTILE_UPDATES - 1)) if memory.blocked else memory


def after_lock(memory: NameMemory, reply: UpdateReply, now: float) -> NameMemory:
    """Return the name's state with updates delayed, because another name's failed update has locked the domain.

    Args:
        memory: the name's previous state.
        reply: response of the DynDNS server.
        now: monotonic time, in seconds.
    """
    return replace(memory, not_before=max(memory.not_before, now + LOCK_WAIT), wait=reply.text)


def _back_off(tries: int, minimum: float, maximum: float) -> float:
    """Return the exponential backoff in seconds after `tries` consecutive failures, from `minimum` up to `maximum`."""
    return min(maximum, minimum * 2.0 ** min(tries - 1, 16))
