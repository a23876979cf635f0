"""Operations on hosts. Each change locks the host's row, and is saved only if the primary DNS server accepts it."""

from __future__ import annotations

import base64
import logging
import re
import secrets
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress

from django.contrib.auth.hashers import check_password
from django.contrib.auth.models import User
from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.crypto import salted_hmac
from nsupdate.main.models import Domain, Host

from . import rules, turns, zone
from .config import Zone, config
from .errors import DnsError, OwnHostError, RefusedError
from .logins import Account
from .models import Entry

log = logging.getLogger(__name__)

_MAX_CONCURRENT_REQUESTS = 8  # per user and process. A process has 16 threads
_MAX_CHALLENGES = 10
_CHALLENGE_VALUE_RE = re.compile(r"[A-Za-z0-9_-]{43}")  # RFC 8555, section 8.4


def entries() -> QuerySet[Entry]:
    """Return the hosts in the declared domains."""
    declared = Entry.objects.filter(host__domain__name__in=list(config().zones))
    return declared.select_related("host__domain", "host__created_by").order_by("host__domain__name", "host__name")


def find(fqdn: str) -> Entry | None:
    """Return a host, whoever owns it."""
    name, _, domain = rules.canonical(fqdn).partition(".")
    if not rules.LABEL.fullmatch(name) or domain not in config().zones:
        return None
    entry: Entry | None = entries().filter(host__name=name, host__domain__name=domain).first()
    return entry


@contextmanager
def locked(fqdn: str) -> Iterator[Entry | None]:
    """Lock a host's row in a transaction, and yield the host, or None if it does not exist.

    nsupdate.info saves whole rows, so without the lock it could overwrite a newly generated secret with the old one.
    """
    name, _, domain = rules.canonical(fqdn).partition(".")
    with transaction.atomic():
        rows = Host.objects.select_for_update(of=["self"]).filter(name=name, domain__name=domain)
        # rows.first() takes the lock. find() then queries again, to see changes by the previous lock holder.
        yield find(fqdn) if rules.LABEL.fullmatch(name) and domain in config().zones and rows.first() else None


@contextmanager
def all_locked(candidates: Sequence[Entry]) -> Iterator[list[Entry]]:
    """Lock several hosts as `locked` does, and yield those that still exist."""
    keys = [entry.host_id for entry in candidates]
    with transaction.atomic():
        list(Host.objects.select_for_update().filter(pk__in=keys).order_by("pk"))  # one order prevents deadlocks
        yield list(entries().filter(host__in=keys))


def owned(fqdn: str, account: Account, missing: RefusedError | None = None) -> AbstractContextManager[Entry]:
    """Lock a user's host for a change. Another user's host is treated as missing."""
    refusal = missing or RefusedError("You have no host with this name.", 404, "nohost")
    if "." not in rules.canonical(fqdn):  # with the code of a missing host, because programs compare it
        refusal = RefusedError("Write the host's full name, with its domain.", refusal.status, refusal.code or str(refusal))
    return _authorise_and_lock(fqdn, lambda entry: entry.host.created_by_id == account.user.pk, refusal)


def with_secret(fqdn: str, secret: str) -> AbstractContextManager[Entry]:
    """Lock a host for a change, if the secret is right."""

    def secret_matches(entry: Entry) -> bool:
        refuse_blocked(entry)  # check this first: blocking erases the secret, so the error would be misleading
        return bool(check_password(secret, entry.host.update_secret))

    return _authorise_and_lock(fqdn, secret_matches, RefusedError("The host's name or its secret is wrong.", 401, "badauth"))


@contextmanager
def _authorise_and_lock(fqdn: str, is_allowed: Callable[[Entry], bool], refusal: RefusedError) -> Iterator[Entry]:
    """Authorise a request, then lock and yield the host.

    In this order, unauthorised clients can neither hold the lock nor use up the owner's limit of concurrent requests.
    """
    unlocked = find(fqdn)
    if unlocked is None or not is_allowed(unlocked):
        raise refusal
    with turns.at_most(_MAX_CONCURRENT_REQUESTS, unlocked.host.created_by_id), locked(fqdn) as entry:
        if (
            entry is None
            or entry.pk != unlocked.pk
            or (entry.host.update_secret != unlocked.host.update_secret and not is_allowed(entry))
        ):
            raise refusal
        refuse_blocked(entry)
        yield entry


def refuse_blocked(entry: Entry) -> None:
    """Refuse a host that operators have blocked."""
    if entry.blocked:
        raise RefusedError(f"The operators have blocked {entry.fqdn}.", 403, "abuse")


def register(
    account: Account, name: str, domain: str, *, addresses: Sequence[str], wildcard: bool, comment: str, seed: str = ""
) -> tuple[Entry, str]:
    """Register a name, and return the host and its secret.

    `addresses` may contain one IPv4 and one IPv6 address. A second call with the same `seed` (see `new_secret`) returns the
    same host and secret, and sets only the addresses that are still missing.
    """
    dns_zone = _usable_zone(account, name, domain)
    rules.check_name(name, dns_zone.name, config().reserved_names)
    rules.check_comment(comment)
    by_family = {rules.family(address): address for address in map(rules.host_address, addresses)}
    try:
        with turns.at_most(_MAX_CONCURRENT_REQUESTS, account.user.pk):
            in_dns = zone.is_in_use(dns_zone, name)
    except DnsError as error:
        raise DnsError(error.problem, "The name is not registered. Try again later.") from None
    # Commit the database row before updating DNS. Otherwise a crash could leave a DNS record without an owner, whose name
    # nobody could register.
    with transaction.atomic():
        # Lock the user's row, so that concurrent requests cannot exceed their host limit.
        User.objects.select_for_update(no_key=True).get(pk=account.user.pk)
        row = locked_domain(dns_zone)
        entry = find(f"{name}.{dns_zone.name}")
        if entry and entry.host.created_by_id == account.user.pk and (secret := secret_from(entry, seed)):
            by_family = {family: address for family, address in by_family.items() if not getattr(entry, family)}
        else:
            _check_can_register(account, name, dns_zone, in_dns=in_dns)
            host = Host.objects.create(name=name, domain=row, comment=comment, created_by=account.user)
            entry = Entry.objects.create(host=host, shape=rules.shape(name), wildcard=wildcard)
            secret = new_secret(entry, seed)
            transaction.on_commit(lambda: log.info("%s is registered by %s", host, account.user.username))
    if by_family:
        try:
            with owned(entry.fqdn, account) as entry:
                set_addresses(entry, **by_family)
                for family in by_family:
                    entry.host.poke(family, True)
        except RefusedError as error:
            problem = error.problem if isinstance(error, DnsError) else str(error)
            text = f"{problem} {entry.fqdn} is registered without an address. Set it, and create a new secret."
            raise OwnHostError(entry.fqdn, text, error.status, error.code) from None
    return entry, secret


def _usable_zone(account: Account, name: str, domain: str) -> Zone:
    usable = {key: dns_zone for key, dns_zone in config().zones.items() if dns_zone.is_open_to(account.entitlements)}
    if rules.canonical(domain) in usable:
        return usable[rules.canonical(domain)]
    if not usable:
        text = "All domains are for the members of VOs, and you are in none of them."
    elif not domain:
        text = f"The name has no domain. Write the full name, such as {name}.{next(iter(usable))}."
    else:
        text = f"The domain {domain} does not exist, or is only for the members of a VO. You can use {', '.join(usable)}."
    raise RefusedError(text, code="nxdomain")


def locked_domain(dns_zone: Zone) -> Domain:
    """Lock and return the row of a domain. Nobody else can register a name there until the transaction ends."""
    owner, _ = User.objects.get_or_create(username="inventory", defaults={"is_active": False})
    Domain.objects.get_or_create(name=dns_zone.name, defaults={"nameserver_ip": dns_zone.primary, "created_by": owner})
    return Domain.objects.select_for_update(no_key=True).get(name=dns_zone.name)


def _check_can_register(account: Account, name: str, dns_zone: Zone, *, in_dns: bool) -> None:
    fqdn, limit = f"{name}.{dns_zone.name}", config().hosts_per_user
    existing = find(fqdn)
    if existing and existing.host.created_by_id == account.user.pk:
        text = f"{fqdn} is already yours, so this request has changed nothing. If you lack its secret, create a new secret."
        raise OwnHostError(fqdn, text, 400, "formerr")
    if in_dns or existing or fqdn in config().blocked_hosts:
        raise RefusedError(f"{fqdn} is taken. Choose another name.", code="formerr")
    lookalikes = entries().filter(shape=rules.shape(name), host__domain__name=dns_zone.name)
    if lookalikes.exclude(host__created_by=account.user).exists():
        raise RefusedError(f"{fqdn} looks like the name of another user's host. Choose another name.", code="formerr")
    if entries().filter(host__created_by=account.user).count() >= limit:
        raise RefusedError(f"You have {limit} hosts, which is the limit. Delete one first.", code="formerr")


def new_secret(entry: Entry, seed: str = "") -> str:
    """Replace the secret of a host, and return it. Only its hash is stored.

    The secret is random, or derived from `seed`: an unpredictable text that only the sender of the request has.
    """
    return str(entry.host.generate_secret(_derive_secret(entry, seed or secrets.token_hex())))


def secret_from(entry: Entry, seed: str) -> str:
    """Return the current secret of a host if it was derived from this seed; otherwise an empty string."""
    candidate = _derive_secret(entry, seed)
    return candidate if seed and check_password(candidate, entry.host.update_secret) else ""


def _derive_secret(entry: Entry, seed: str) -> str:
    # With the primary key, a name that is deleted and registered again never gets its old secret.
    digest = salted_hmac("user_dns.host-secret", f"{entry.pk} {seed}", algorithm="sha256").digest()
    return base64.b32encode(digest[:20]).decode().lower()


def set_addresses(entry: Entry, **addresses: str) -> None:
    """Set `ipv4`, `ipv6` or both. An empty one is removed."""
    for family, address in addresses.items():
        setattr(entry, family, address)
    entry.used = timezone.now()
    publish(entry)
    log.info("%s has the addresses: %s", entry.fqdn, " ".join(filter(None, (entry.ipv4, entry.ipv6))) or "none")


def set_challenge(entry: Entry, value: str, *, present: bool) -> None:
    """Add or remove one TXT value of DNS-01. If there are too many, the oldest is removed."""
    if not _CHALLENGE_VALUE_RE.fullmatch(value):
        raise RefusedError("value must be that of a DNS-01 challenge: 43 characters of base64url.")
    others = sorted((added, challenge) for challenge, added in entry.challenges.items() if challenge != value)
    kept = [*others, (time.time(), value)] if present else others
    entry.challenges = {challenge: added for added, challenge in kept[-_MAX_CHALLENGES:]}
    publish(entry)


def delete(entry: Entry) -> None:
    """Delete a host with its records and its certificate."""
    try:
        zone.replace(entry.zone, {entry.host.name: []})
    except DnsError as error:
        # If only the primary's answer was lost, the records are missing until the next run of repair.py.
        advice = "The host is not deleted, but its name may not resolve for ten minutes. Try again later."
        raise DnsError(error.problem, advice) from None
    transaction.on_commit(lambda: _check_secondaries(entry))
    log.info("%s of %s is deleted", entry.fqdn, entry.host.created_by.username)
    Host.objects.filter(pk=entry.pk).delete()


def records(entry: Entry) -> set[zone.Record]:
    """Return the records that DNS must have for a host."""
    label, ttl = entry.host.name, config().ttl
    names = (label, f"*.{label}") if entry.wildcard else (label,)
    address_records = {
        (name, kind, value, ttl) for name in names for kind, value in (("A", entry.ipv4), ("AAAA", entry.ipv6)) if value
    }
    return address_records | {(f"{zone.CHALLENGE}.{label}", "TXT", value, ttl) for value in entry.challenges}


def publish(entry: Entry) -> None:
    """Write the records of a locked host to DNS, and save it."""
    zone.replace(entry.zone, {entry.host.name: records(entry)})
    entry.save()
    transaction.on_commit(lambda: _check_secondaries(entry))


def _check_secondaries(entry: Entry) -> None:
    """Wait for the secondaries. A lagging one is only logged, because it gets the change when it recovers."""
    behind = entry.zone.secondaries
    with suppress(DnsError):  # do not fail the request: the primary has already accepted the change
        behind = zone.behind(entry.zone)
    if behind:
        log.warning("The change of %s has not arrived at %s", entry.fqdn, ", ".join(behind))
