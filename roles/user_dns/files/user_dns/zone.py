"""Sends TSIG-signed updates (RFC 2136) and zone transfer requests to the primary, and checks the secondaries' serials."""

from __future__ import annotations

import time
from collections import defaultdict
from collections.abc import Iterable, Mapping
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
# A DNS message holds 64 kB. Beyond its first 16 kB, names are not compressed, and one host can then take 3 kB.
MAX_HOSTS = 20

_PRIMARY_TIMEOUT = 3.0  # seconds
_SECONDARIES_TIMEOUT = 2.0  # seconds, for all of them together
_FAILURES = (OSError, EOFError, dns.exception.DNSException)


def _record_keys(label: str) -> list[tuple[str, str]]:
    """Return the (name, type) pairs of all DNS records that a host can have."""
    return [(label, "A"), (label, "AAAA"), (f"*.{label}", "A"), (f"*.{label}", "AAAA"), (f"{CHALLENGE}.{label}", "TXT")]


def replace(zone: Zone, hosts: Mapping[str, Iterable[Record]]) -> None:
    """Replace all records of some hosts, in one update. `hosts` maps at most MAX_HOSTS labels to their new records."""
    update = dns.update.UpdateMessage(zone.name)
    for label, records in hosts.items():
        for name, kind in _record_keys(label):
            update.delete(name, kind)
        for name, kind, value, ttl in records:
            update.add(name, ttl, kind, value)
    _send(zone, update)


def is_in_use(zone: Zone, label: str) -> bool:
    """Return whether the zone has records at or below a name."""
    return _send(zone, dns.message.make_query(f"{label}.{zone.name}", "A")).rcode() != dns.rcode.NXDOMAIN


def lookup(zone: Zone, name: str, kind: str) -> str:
    """Return the first value of a record at the primary; empty if there is none."""
    answer = _send(zone, dns.message.make_query(f"{name}.{zone.name}", kind)).answer
    return str(answer[0][0]) if answer and answer[0].rdtype == dns.rdatatype.from_text(kind) else ""


def behind(zone: Zone) -> list[str]:
    """Wait until the secondaries have the primary's current serial. Return those that are still behind."""
    serial = _serial(_send(zone, dns.message.make_query(zone.name, "SOA")).answer)
    if serial is None:
        raise DnsError(f"The DNS server {zone.primary} does not have the zone {zone.name}.")
    waiting, deadline, pause = list(zone.secondaries), time.monotonic() + _SECONDARIES_TIMEOUT, 0.005
    while waiting and time.monotonic() < deadline:
        time.sleep(pause)
        waiting, pause = [server for server in waiting if not _has_serial(zone, server, serial)], min(2 * pause, 0.1)
    return waiting


def transfer(zone: Zone) -> dict[str, set[Record]]:
    """Return the records that the primary has for each host."""
    records: defaultdict[str, set[Record]] = defaultdict(set)
    try:
        for message in dns.query.xfr(zone.primary, zone.name, keyring=_key(zone), timeout=30):  # type: ignore[arg-type]
            for rrset in message.answer:
                name, kind = str(rrset.name).lower(), dns.rdatatype.to_text(rrset.rdtype)
                label = name.rpartition(".")[2]
                if name != "@" and (name, kind) in _record_keys(label):
                    records[label] |= {(name, kind, str(value).strip('"'), rrset.ttl) for value in rrset}
    except _FAILURES as error:
        raise DnsError(f"The DNS server {zone.primary} does not transfer {zone.name}: {_cause(error)}.") from None
    return dict(records)


def _key(zone: Zone) -> dns.tsig.Key:
    return dns.tsig.Key(zone.name, zone.key, dns.tsig.HMAC_SHA512)


def _send(zone: Zone, message: dns.message.Message) -> dns.message.Message:
    """Send a signed message to the primary."""
    message.use_tsig(_key(zone))
    try:
        response = dns.query.tcp(message, zone.primary, timeout=_PRIMARY_TIMEOUT)
    except _FAILURES as error:
        raise DnsError(f"A request to the primary DNS server of {zone.name} has failed: {_cause(error)}.") from None
    if response.rcode() not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
        raise DnsError(f"The primary DNS server of {zone.name} answers {dns.rcode.to_text(response.rcode())}.")
    return response


def _cause(error: Exception) -> str:
    """Return the cause of one of _FAILURES in words, without an error number."""
    if isinstance(error, EOFError):
        return "Connection closed"
    return str(getattr(error, "strerror", None) or error).rstrip(".")


def _has_serial(zone: Zone, secondary: str, serial: dns.serial.Serial) -> bool:
    with suppress(*_FAILURES):
        current = _serial(dns.query.udp(dns.message.make_query(zone.name, "SOA"), secondary, timeout=0.5).answer)
        return current is not None and bool(current >= serial)
    return False


def _serial(answer: list[dns.rrset.RRset]) -> dns.serial.Serial | None:
    return next((dns.serial.Serial(rrset[0].serial) for rrset in answer if rrset.rdtype == dns.rdatatype.SOA), None)
