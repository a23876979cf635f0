"""Parses the addresses in a /nic/ request. An invalid address is refused, never replaced by the caller's."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress

from . import rules
from .errors import RefusedError

Parameters = Mapping[str, Sequence[str]]

_WORDS = {"myip": ("ipv4", "ipv6"), "ip": ("ipv4", "ipv6"), "myipv6": ("ipv6",)}  # parameter → its families


def read(parameters: Parameters, action: str, caller: str, agent: str = "") -> list[str]:
    """Return one address, or one of each family.

    Args:
        parameters: all values of each parameter.
        action: register, update or delete.
        caller: the address from which the request comes.
        agent: its User-Agent.
    """
    sent = [(word, part.strip()) for word in _WORDS for value in parameters.get(word, ()) for part in value.split(",")]
    found = list(dict.fromkeys(_address(word, text, action) for word, text in sent if text))
    if len({rules.family(each) for each in found}) < len(found):
        raise RefusedError(f"A host has one IPv4 and one IPv6 address, but the request has {', '.join(found)}.")
    if found:
        return found
    _refuse_other_words(parameters)
    caller = rules.address(caller)
    if rules.family(caller) == "ipv6":
        return [_address("myipv6", f"{caller}/128", action)]
    if {word for word, _ in sent} == {"myipv6"}:
        raise RefusedError("myipv6 is empty, and the request does not come from an IPv6 address.")
    if sent and agent.startswith("ddclient/3.10."):  # with `usev6` alone, it sends an empty myip
        raise RefusedError("ddclient has sent no address. Check its setting use=, which version 3.10 needs for IPv6 too.")
    return [caller]


def _address(word: str, text: str, action: str) -> str:
    """Return an address without the prefix length that routers add."""
    try:
        network = ipaddress.ip_interface(text).network
    except ValueError:
        raise RefusedError(f"Invalid IP address: {text}") from None
    address = rules.address(text.partition("/")[0])
    if rules.family(address) not in _WORDS[word]:
        raise RefusedError(f"{word} has {text}, which is not an IPv6 address.")
    if action == "delete":  # only its family counts
        return address
    parsed = ipaddress.ip_address(address)
    if parsed.packed[8:] == bytes(8) and not parsed.is_multicast:  # nsupdate.info deletes the record for such an update
        if action == "update" and "/" in text and network.num_addresses == 1 and not parsed.is_unspecified:
            raise RefusedError(f"{address} looks like a router's prefix. Set this address in the web UI.")
        if action == "update":
            return address
        if network.num_addresses > 1:
            raise RefusedError(f"{text} is a network. Send the address of the host.")
    return rules.host_address(address)


def _refuse_other_words(parameters: Parameters) -> None:
    """Refuse an address in a parameter of another service, such as `ipv6`."""
    for word in sorted(parameters.keys() - {"comment", "hostname"}):
        for text in re.findall(r"[\w.:/-]+", " ".join([word, *parameters[word]])):
            with suppress(ValueError):
                raise RefusedError(f"The parameter {word} is not known. Write myip={ipaddress.ip_address(text)}.")
