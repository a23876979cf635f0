"""Asks a DNS server of the zone directly for the addresses of a name, so that no cache is involved."""

from __future__ import annotations

import time

import dns.exception
import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rdatatype

from .model import DnsAnswer
from .settings import DnsServer

_VALID_RCODES = (dns.rcode.NOERROR, dns.rcode.NXDOMAIN)


def lookup(name: str, server: DnsServer, timeout: float, host: str = "") -> DnsAnswer:  # noqa: PLR0911
    """Return the addresses of a name from one DNS server, by UDP, or by TCP if the answer is truncated.

    Args:
        name: the fully qualified name.
        server: the DNS server.
        timeout: the time limit for all queries together, in seconds.
        host: the name's host at the DynDNS server, if it differs. Only a CNAME to this host is followed.
    """
    deadline = time.monotonic() + timeout
    try:
        query = dns.message.make_query(name, dns.rdatatype.A, flags=0)  # no recursion: only authoritative data
        try:
            response = dns.query.udp(
                query, server.address, timeout, server.port, ignore_unexpected=True, raise_on_truncation=True
            )
        except dns.message.Truncated:
            response = dns.query.tcp(query, server.address, max(0.0, deadline - time.monotonic()), server.port)
        if response.rcode() not in _VALID_RCODES:
            return DnsAnswer(server.name, error=dns.rcode.to_text(response.rcode()))
        if not isinstance(response, dns.message.QueryMessage) or not response.flags & dns.flags.AA:
            return DnsAnswer(server.name, error="not authoritative for the zone")
        chain = response.resolve_chaining()
    except dns.exception.Timeout:
        return DnsAnswer(server.name, error="no answer in time")
    except (OSError, ValueError, dns.exception.DNSException) as error:
        reason = getattr(error, "strerror", None) or type(error).__name__
        return DnsAnswer(server.name, error=str(reason).lower())
    target = chain.canonical_name.to_text(omit_final_dot=True).lower() if chain.cnames else ""
    if target not in ("", host):
        return DnsAnswer(server.name, cname=target)
    if chain.answer is None:  # a server does not follow a CNAME into another zone
        return lookup(host, server, max(0.0, deadline - time.monotonic())) if target else DnsAnswer(server.name)
    return DnsAnswer(server.name, tuple(sorted(record.address for record in chain.answer)), ttl=chain.minimum_ttl)
