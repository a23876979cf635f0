"""Parses the IP addresses of requests and forms. An invalid address is an error, with no fallback to the client's IP."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress

from . import rules
from .errors import RefusedError

Parameters = Mapping[str, Sequence[str]]

_ADDRESS_PARAMETERS = {"myip": ("ipv4", "ipv6"), "ip": ("ipv4", "ipv6"), "myipv6": ("ipv6",)}  # name → address families
_POINT_TO_POINT = 2  # addresses in a /31 or a /127. Both belong to hosts (RFC 3021, RFC 6164)


def read(parameters: Parameters, action: str, caller: str, agent: str = "") -> list[str]:
    """Return the requested IP addresses: at most one IPv4 and one IPv6. The default is the client's own address.

    Args:
        parameters: all values of each parameter.
        action: register, update or delete.
        caller: the address from which the request comes.
        agent: its User-Agent.
    """
    sent = [
        (parameter, part.strip())
        for parameter in _ADDRESS_PARAMETERS
        for value in parameters.get(parameter, ())
        for part in value.split(",")
    ]
    addresses = list(dict.fromkeys(_address(parameter, text, action) for parameter, text in sent if text))
    if len({rules.family(address) for address in addresses}) < len(addresses):
        raise RefusedError(f"A host has one IPv4 and one IPv6 address, but the request has {', '.join(addresses)}.")
    if addresses:
        return addresses
    _refuse_unknown_parameters(parameters)
    caller = rules.address(caller)
    if rules.family(caller) == "ipv6":
        return [_address("myipv6", f"{caller}/128", action)]
    if {parameter for parameter, _ in sent} == {"myipv6"}:
        raise RefusedError("myipv6 is empty, and the request does not come from an IPv6 address.")
    if sent and agent.startswith("ddclient/3.10."):  # this version sends an empty myip if only `usev6` is configured
        raise RefusedError("ddclient has sent no address. Check its setting use=, which version 3.10 needs for IPv6 too.")
    return [caller]


def from_form(text: str) -> str:
    """Return the address in a field of the web UI, without its prefix length; empty if the field is."""
    return text and _host_address(text)


def _host_address(text: str) -> str:
    """Return an address without its prefix length. Refuse a network and its broadcast address."""
    address, network = _split(text)
    parsed = ipaddress.ip_address(rules.host_address(address))
    if "/" in text and network.num_addresses <= _POINT_TO_POINT:
        return address
    if _is_router_prefix(address) or ("/" in text and parsed == network.network_address):
        raise RefusedError(f"{text} is a network. Give the address of the host.")
    if "/" in text and rules.family(address) == "ipv4" and parsed == network.broadcast_address:
        raise RefusedError(f"{text} is a broadcast address. Give the address of the host.")
    return address


def _is_router_prefix(address: str) -> bool:
    """Return whether the last 64 bits of an IPv6 address are zero."""
    parsed = ipaddress.ip_address(address)
    return parsed.packed[8:] == bytes(8) and not parsed.is_multicast


def _split(text: str) -> tuple[str, ipaddress.IPv4Network | ipaddress.IPv6Network]:
    """Return an address without the prefix length that routers and `ip address` add, and its network."""
    try:
        network = ipaddress.ip_interface(text).network
    except ValueError:
        raise rules.invalid_address(text) from None
    return rules.address(text.partition("/")[0]), network


def _address(parameter: str, text: str, action: str) -> str:
    """Return the address in a parameter of a /nic/ request."""
    address, network = _split(text)
    if rules.family(address) not in _ADDRESS_PARAMETERS[parameter]:
        raise RefusedError(f"{parameter} has {text}, which is not an IPv6 address.")
    if action == "delete":  # only the address family matters
        return address
    # nsupdate.info treats an update to a router's prefix as a request to delete the record.
    if action == "update" and _is_router_prefix(address):
        if "/" in text and network.num_addresses == 1 and address != "::":
            raise RefusedError(f"{address} looks like a router's prefix. Set it in the web UI, as {address}/128.")
        return address
    return _host_address(text)


def _refuse_unknown_parameters(parameters: Parameters) -> None:
    """Refuse an IP address in an unsupported parameter, such as `ipv6`, which other DynDNS providers use."""
    for parameter in sorted(parameters.keys() - {"comment", "hostname"}):
        for text in re.findall(r"[\w.:/-]+", " ".join([parameter, *parameters[parameter]])):
            with suppress(ValueError):
                raise RefusedError(f"The parameter {parameter} is not known. Write myip={ipaddress.ip_address(text)}.")
