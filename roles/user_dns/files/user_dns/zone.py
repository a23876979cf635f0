"""Talks to the DNS servers: updates (RFC 2136) and transfers with TSIG at the primary, and serials at the secondaries."""

from __future__ import annotations

import time
from collections import defaultdict
from collections.abc import Iterable
from contextlib import suppress

import dns.exception
import dns.message
import dns.query
import dns.rcode
import dns.rdatatype
import dns.rrset
import dns.serial
import dns.tsig
import dns.update

from .config import Zone
from .errors import DnsError

CHALLENGE = "_acme-challenge"
Record = tuple[str, str, str, int]  # name without the zone, type, value, TTL

_TIMEOUT = 3.0  # s for the primary
_PATIENCE = 2.0  # s for all secondaries
_FAILURES = (OSError, EOFError, dns.exception.DNSException)


def _places(label: str) -> list[tuple[str, str]]:
    """Return the names and types that belong to a host."""
    return [(label, "A"), (label, "AAAA"), (f"*.{label}", "A"), (f"*.{label}", "AAAA"), (f"{CHALLENGE}.{label}", "TXT")]


def replace(zone: Zone, label: str, records: Iterable[Record]) -> None:
    """Replace all records of a host, in one update."""
    update = dns.update.UpdateMessage(zone.name)
    for name, kind in _places(label):
        update.delete(name, kind)
    for name, kind, value, ttl in records:
        update.add(name, ttl, kind, value)
    _ask(zone, update)


def is_in_use(zone: Zone, label: str) -> bool:
    """Return whether the zone has records at or below a name."""
    return _ask(zone, dns.message.make_query(f"{label}.{zone.name}", "A")).rcode() != dns.rcode.NXDOMAIN


def lookup(zone: Zone, name: str, kind: str) -> str:
    """Return the first value of a record at the primary; empty if there is none."""
    answer = _ask(zone, dns.message.make_query(f"{name}.{zone.name}", kind)).answer
    return str(answer[0][0]) if answer and answer[0].rdtype == dns.rdatatype.from_text(kind) else ""


def behind(zone: Zone) -> list[str]:
    """Wait until the secondaries have all that the primary has now. Return those that do not."""
    serial = _serial(_ask(zone, dns.message.make_query(zone.name, "SOA")).answer)
    if serial is None:
        raise DnsError(f"The DNS server {zone.primary} does not have the zone {zone.name}.")
    waiting, end, pause = list(zone.secondaries), time.monotonic() + _PATIENCE, 0.005
    while waiting and time.monotonic() < end:
        time.sleep(pause)
        waiting, pause = [each for each in waiting if not _has(zone, each, serial)], min(2 * pause, 0.1)
    return waiting


def transfer(zone: Zone) -> dict[str, set[Record]]:
    """Return the records that the primary has for each host."""
    found: defaultdict[str, set[Record]] = defaultdict(set)
    try:
        for message in dns.query.xfr(zone.primary, zone.name, keyring=_key(zone), timeout=30):  # type: ignore[arg-type]
            for each in message.answer:
                name, kind = str(each.name).lower(), dns.rdatatype.to_text(each.rdtype)
                label = name.rpartition(".")[2]
                if name != "@" and (name, kind) in _places(label):
                    found[label] |= {(name, kind, str(value).strip('"'), each.ttl) for value in each}
    except _FAILURES as error:
        raise DnsError(f"The DNS server {zone.primary} does not transfer {zone.name}: {error}") from None
    return dict(found)


def _key(zone: Zone) -> dns.tsig.Key:
    return dns.tsig.Key(zone.name, zone.key, dns.tsig.HMAC_SHA512)


def _ask(zone: Zone, message: dns.message.Message) -> dns.message.Message:
    """Send a signed message to the primary."""
    message.use_tsig(_key(zone))
    try:
        answer = dns.query.tcp(message, zone.primary, timeout=_TIMEOUT)
    except _FAILURES as error:
        raise DnsError(f"The primary DNS server of {zone.name} fails: {str(error).rstrip('.')}.") from None
    if answer.rcode() not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
        raise DnsError(f"The primary DNS server of {zone.name} answers {dns.rcode.to_text(answer.rcode())}.")
    return answer


def _has(zone: Zone, secondary: str, serial: dns.serial.Serial) -> bool:
    with suppress(*_FAILURES):
        found = _serial(dns.query.udp(dns.message.make_query(zone.name, "SOA"), secondary, timeout=0.5).answer)
        return found is not None and bool(found >= serial)
    return False


def _serial(answer: list[dns.rrset.RRset]) -> dns.serial.Serial | None:
    return next((dns.serial.Serial(each[0].serial) for each in answer if each.rdtype == dns.rdatatype.SOA), None)
