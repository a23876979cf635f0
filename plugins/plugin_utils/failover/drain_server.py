"""Collects the input for drain.py: node states, holds and checker reports from the cluster, and addresses from DNS."""

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime

from ...module_utils.common import operations
from ...module_utils.errors import install_advice
from ...module_utils.programs.endpoint_failover.model import CNAME_TO
from ..api.api import Api
from ..api.nodes import NodeState
from ..api.server import Server
from ..cluster import standbys
from ..cluster.health import AUTOPILOT, AutopilotState
from . import holds
from .drain import Name, Service, Site
from .generic_names import DnsServer, Entry

try:
    import dns.exception
    import dns.flags
    import dns.message
    import dns.query
    import dns.rcode
    import dns.rdatatype
except ImportError as missing:
    raise ImportError(f"{missing}. {install_advice()}") from missing

FRESH = 20.0  # seconds. Older reports are ignored, unless the checkers have a longer `view_ttl`.
DNS_TIMEOUT = 2.0  # seconds


@dataclass(frozen=True)
class Location:
    """The Raft node id of a site's node, and its address in DNS."""

    node: str
    address: str | None


@dataclass(frozen=True)
class Layout:
    """The sites and the generic names, as the inventory declares them.

    Attributes:
        sites: by their names.
        generic_names: the entries of endpoint_failover_names that failover can move.
        aliases: alias → generic name.
        dns_servers: for the names that have none of their own.
        view_ttl: seconds for which the checkers use a report.
    """

    sites: Mapping[str, Location]
    generic_names: Sequence[Entry]
    aliases: Mapping[str, str]
    dns_servers: Sequence[DnsServer]
    view_ttl: float


def read_service(
    layout: Layout,
    apis: list[Api],
    states: Sequence[NodeState],
    server: Server,
    hosts: Sequence[standbys.HostFacts] = (),
) -> Service:
    """Return the state of the service.

    Args:
        layout: what the inventory declares.
        apis: APIs of all members.
        states: their current states.
        server: API of the active node, logged in as an operator.
        hosts: see `standbys.read`.

    Raises:
        RefusedError, UnreachableError: the active node did not answer a request.
    """
    names = {name["name"]: _read_name(layout, server, name) for name in layout.generic_names}
    now = next(api for api in apis if api.node == server.node).health().second
    oldest = now - max(FRESH, layout.view_ttl)
    roles, held = {state.name: state.role for state in states}, holds.active(server, now)
    sites = {
        site: Site(location.node, roles[location.node], site in held, *_read_report(server, site, oldest))
        for site, location in layout.sites.items()
    }
    found = standbys.read(server, apis, states, hosts)
    raft = AutopilotState.from_response(server.read(AUTOPILOT) or {}).with_indexes(found.indexes)
    return Service(sites, names, raft, now, [*found.unsealed, *found.unreachable])


def _read_report(server: Server, site: str, oldest: float) -> tuple[dict[str, dict[str, str]] | None, bool]:
    """Return a failover checker's report, and whether that checker supports booked downtimes.

    The report is None if it is missing, unreadable, or from before `oldest` (seconds since the epoch).
    """
    key = server.read(operations.VIEWS.data(site)) or {}
    with suppress(KeyError, TypeError, ValueError):
        if datetime.fromisoformat(key["metadata"]["created_time"]).timestamp() >= oldest:
            return dict(json.loads(key["data"]["names"])), bool(key["data"].get("bookings"))
    return None, False


def _read_name(layout: Layout, server: Server, declared: Entry) -> Name:
    servers, host = declared.get("dns_servers") or layout.dns_servers, declared.get("dyndns_host") or ""
    records = {each["name"]: _lookup(declared["name"], each, host) for each in servers}
    site_of = {location.address: site for site, location in layout.sites.items()}
    answers = {
        dns_server: None if found is None else [site_of.get(address, address) for address in found]
        for dns_server, found in records.items()
    }
    ttl = max((ttl for found in records.values() if found for ttl in found.values()), default=0)
    # A checker records a move in the name's lease before it updates DNS. So read the lease last, to be sure that it covers
    # any move that DNS has shown.
    lease = server.read(operations.LEASES.data(declared["name"])) or {}
    aliases = [alias for alias, name in layout.aliases.items() if name == declared["name"]]
    return Name(declared.get("candidates") or list(layout.sites), answers, ttl, lease.get("data") or {}, aliases)


def _lookup(name: str, dns_server: DnsServer, host: str = "") -> dict[str, int] | None:
    """Query one DNS server for a name. Return address → TTL in seconds, or None if there is no authoritative answer.

    Tries UDP and then TCP, because some networks block one of them. A CNAME is followed only if it points to `host`, the
    name that DynDNS updates. Any other CNAME target is returned in place of an address.
    """
    query = dns.message.make_query(name, "A", flags=0)
    for send in (dns.query.udp, dns.query.tcp):
        with suppress(OSError, EOFError, ValueError, dns.exception.DNSException):
            response = send(query, dns_server["address"], DNS_TIMEOUT, int(dns_server.get("port", 53)))
            complete = response.flags & (dns.flags.AA | dns.flags.TC) == dns.flags.AA
            if complete and response.rcode() in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
                cnames = [rrset for rrset in response.answer if rrset.rdtype == dns.rdatatype.CNAME]
                if cnames:
                    target = str(cnames[-1][0]).rstrip(".").lower()
                    return _lookup(host, dns_server) if target == host else {CNAME_TO + target: 0}
                addresses = [rrset for rrset in response.answer if rrset.rdtype == dns.rdatatype.A]
                return {str(record): rrset.ttl for rrset in addresses for record in rrset}
    return None
