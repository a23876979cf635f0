"""Applies user blocks and host expiry to the database, then syncs the DNS zones with it. This can rebuild an empty zone."""

from __future__ import annotations

import datetime
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypeVar

from django.contrib.auth.hashers import is_password_usable, make_password
from django.contrib.auth.models import User
from django.core.management import call_command
from django.db import transaction
from django.db.models import Q
from django.db.models.functions import Lower
from django.utils import timezone

from . import blocks, clock, hosts, rules, zone
from .config import STATE, Zone, config
from .errors import DnsError
from .markers import touched
from .models import Entry

RESTORED = STATE / "restored"  # exists after a restore, while the database is older than the zones
_CHALLENGE_MAX_AGE_SECONDS = 3600

Item = TypeVar("Item")


@dataclass
class Report:
    """Messages about what was changed, what an operator should know, and what failed."""

    changed: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)


def repair(*, remove_unknown: bool = False) -> Report:
    """Repair all zones. One that fails does not stop the others."""
    report, restored = Report(), touched(RESTORED) is not None
    if restored:
        Entry.objects.update(used=timezone.now())  # the dump lacks recent updates, so restart the expiry period
    steady = clock.steady_for()
    report.notes += _reset_future_dates()
    report.changed += end_access()
    report.notes += _settings_mismatch_notes()
    _expire_challenges()
    call_command("clearsessions")
    for dns_zone in config().zones.values():
        try:
            if steady >= dns_zone.expire_days * 86400:
                report.changed += _expire(dns_zone)
            else:
                report.notes.append(
                    f"This host's clock has jumped, or the host was off. No name of {dns_zone.name} expires until the clock "
                    f"has run for {dns_zone.expire_days} days."
                )
            _repair_zone(dns_zone, report, restored=restored, remove_unknown=remove_unknown)
        except DnsError as error:
            report.errors.append(error.problem)
    if not report.errors:
        if restored:
            RESTORED.unlink()
        (STATE / "repaired").touch()
    return report


def end_access() -> Iterator[str]:
    """Revoke the secrets, addresses and sessions of blocked users and hosts, and yield a message for each host.

    This is permanent, so that unblocking an account does not give an attacker their access back.
    """
    subjects = {each.lower() for each in (*config().blocked_users, *blocks.for_every_spelling(), *blocks.by_spelling())}
    similar = User.objects.annotate(subject=Lower("username")).filter(subject__in=subjects)
    users = [user for user in similar if blocks.is_blocked(user.username)]
    for user in users:
        user.set_unusable_password()  # this changes the password hash, which invalidates the user's sessions
        user.save()
    labels = [fqdn.partition(".")[0] for fqdn in config().blocked_hosts]
    named = Q(host__name__in=labels) | Q(host__created_by__in=users)
    for candidate in hosts.entries().filter(named):
        with hosts.locked(candidate.fqdn) as entry:
            if entry is None or not entry.blocked:
                continue
            if not hosts.records(entry) and not is_password_usable(entry.host.update_secret):
                continue
            old_addresses = " ".join(filter(None, (entry.ipv4, entry.ipv6))) or "none"
            entry.ipv4, entry.ipv6, entry.challenges, entry.host.update_secret = "", "", {}, make_password(None)
            entry.host.save()
            entry.save()
        yield f"{candidate.fqdn} is blocked. Its secret is revoked, and its addresses ({old_addresses}) are removed."


def _settings_mismatch_notes() -> Iterator[str]:
    for name in config().blocked_hosts:
        if not hosts.find(name):
            yield f"The blocked host {name} is not registered. Nobody can register it."
    for subject in config().blocked_users:
        similar = User.objects.filter(username__iexact=subject)
        if all(blocks.key(user.username) != blocks.key(subject) for user in similar):
            yield f"The blocked user {subject} has never logged in here."
    others = Entry.objects.exclude(host__domain__name__in=list(config().zones))
    for domain in others.values_list("host__domain__name", flat=True).distinct():
        yield f"{domain} is not in user_dns_domains. Its hosts and records are kept, but users cannot see or change them."


def _expire_challenges() -> None:
    cutoff = time.time() - _CHALLENGE_MAX_AGE_SECONDS
    for candidate in hosts.entries().exclude(challenges={}):
        with hosts.locked(candidate.fqdn) as entry:
            if entry is not None:
                entry.challenges = {value: added for value, added in entry.challenges.items() if added > cutoff}
                entry.save()


def _reset_future_dates() -> Iterator[str]:
    """Reset future update timestamps to the current time, because they would delay the expiry of their hosts."""
    now = timezone.now()
    if number := Entry.objects.filter(used__gt=now + datetime.timedelta(seconds=clock.JUMP)).update(used=now):
        yield f"The last update of {number} hosts had a date in the future. It is treated as today's."


def _expire(dns_zone: Zone) -> Iterator[str]:
    if not dns_zone.expire_days:
        return
    cutoff = timezone.now() - datetime.timedelta(days=dns_zone.expire_days)
    for candidate in hosts.entries().filter(host__domain__name=dns_zone.name, used__lt=cutoff):
        with hosts.locked(candidate.fqdn) as entry:
            if entry is None or entry.used >= cutoff or entry.blocked:
                continue
            hosts.delete(entry)
        yield f"{candidate.fqdn} had no update for {dns_zone.expire_days} days, and is deleted."


def _repair_zone(dns_zone: Zone, report: Report, *, restored: bool, remove_unknown: bool) -> None:
    in_dns = zone.transfer(dns_zone)
    known = list(hosts.entries().filter(host__domain__name=dns_zone.name).defer("certificate"))
    differing = [entry for entry in known if in_dns.get(entry.host.name, set()) != hosts.records(entry)]
    for candidates in _batches(differing):
        report.changed += _write_again(dns_zone, candidates, in_dns, restored=restored)
    unknown = sorted(in_dns.keys() - {entry.host.name for entry in known} - {*rules.RESERVED, *config().reserved_names})
    blocked = [label for label in unknown if f"{label}.{dns_zone.name}" in config().blocked_hosts]
    for labels in _batches(unknown if remove_unknown else blocked):
        with transaction.atomic():
            hosts.locked_domain(dns_zone)
            if ownerless := [label for label in labels if not hosts.find(f"{label}.{dns_zone.name}")]:
                zone.replace(dns_zone, dict.fromkeys(ownerless, ()))
                report.changed += [f"The records of {label}.{dns_zone.name} are removed." for label in ownerless]
    if not remove_unknown and (kept := [label for label in unknown if label not in blocked]):
        report.notes.append(
            f"{dns_zone.name} has {len(kept)} names without an owner: {', '.join(kept[:10])}. Nobody can register them. "
            "If the database is complete, run `user-dns repair --remove-unknown`."
        )


def _batches(items: Sequence[Item]) -> Iterator[Sequence[Item]]:
    return (items[start : start + zone.MAX_HOSTS] for start in range(0, len(items), zone.MAX_HOSTS))


def _write_again(
    dns_zone: Zone, candidates: Sequence[Entry], in_dns: Mapping[str, set[zone.Record]], *, restored: bool
) -> list[str]:
    """Write the records of some hosts in one update, and return a message for each."""
    messages, records = [], {}
    with hosts.all_locked(candidates) as entries:  # read again: their owners may have changed them meanwhile
        for entry in entries:
            live_records = in_dns.get(entry.host.name, set())
            if live_records == hosts.records(entry):
                continue
            if restored and live_records and not entry.blocked:
                _copy_addresses_from_dns(entry)
                messages.append(f"{entry.fqdn} keeps its newer addresses from DNS. Its owner is restored from the dump.")
            else:
                messages.append(f"The records of {entry.fqdn} are {'written again' if hosts.records(entry) else 'removed'}.")
            records[entry.host.name] = hosts.records(entry)
        if records:
            zone.replace(dns_zone, records)
    return messages


def _copy_addresses_from_dns(entry: Entry) -> None:
    """After a database restore, copy a host's newer addresses from DNS, because DynDNS clients would not resend them."""
    label = entry.host.name
    entry.ipv4, entry.ipv6 = (zone.lookup(entry.zone, label, kind) for kind in ("A", "AAAA"))
    if entry.ipv4 or entry.ipv6:
        entry.wildcard = bool(zone.lookup(entry.zone, f"*.{label}", "A" if entry.ipv4 else "AAAA"))
    entry.save()
