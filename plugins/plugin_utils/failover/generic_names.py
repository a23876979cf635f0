"""Validates the generic names in the inventory (endpoint_names), and selects those that the failover checkers move."""

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import NotRequired, TypedDict

_HOST_NAME_RE = re.compile(r"[a-z0-9_-]+(\.[a-z0-9_-]+)*\.?", re.IGNORECASE)
_FAILOVER_ONLY_FIELDS = ("candidates", "dyndns_host", "dyndns_url", "dns_servers", "dns_primary")


class DnsServer(TypedDict):
    """An entry of endpoint_failover_dns_servers."""

    name: str
    address: str
    port: NotRequired[int]


class Entry(TypedDict):
    """An entry of endpoint_names. The argument spec of the role endpoint_failover documents its keys."""

    name: str
    alias_of: NotRequired[str]
    candidates: NotRequired[list[str]]
    dyndns_host: NotRequired[str]
    dyndns_url: NotRequired[str]
    dns_servers: NotRequired[list[DnsServer]]
    dns_primary: NotRequired[str]


def movable_names(names: Iterable[Entry] | None, dyndns_url: str | None) -> list[Entry]:
    """Return the generic names that the checkers move: all except aliases, or none if no DynDNS service is configured.

    Args:
        names: entries of endpoint_names.
        dyndns_url: endpoint_failover_dyndns_url. A name can have its own.
    """
    own = [entry for entry in names or () if not entry.get("alias_of")]
    return own if dyndns_url or any(entry.get("dyndns_url") for entry in own) else []


def aliases(names: Iterable[Entry] | None) -> dict[str, str]:
    """Return alias → its generic name."""
    return {entry["name"]: entry["alias_of"] for entry in names or () if entry.get("alias_of")}


def name_problems(names: Sequence[Entry]) -> list[str]:
    """Return a message for each invalid entry of endpoint_names. These checks apply even without a DynDNS service."""
    host_names = [str(entry.get("name") or "") for entry in names]
    messages = [
        f"endpoint_names has the name '{name}'. Write a host name, such as vault.example.org."
        for name in host_names
        if not _HOST_NAME_RE.fullmatch(name)
    ]
    messages += [
        f"endpoint_names has {name} more than once. Declare each name once."
        for name in sorted(set(host_names))
        if host_names.count(name) > 1
    ]
    targets = [name for name, entry in zip(host_names, names, strict=True) if not entry.get("alias_of")]
    for name, entry in zip(host_names, names, strict=True):
        if not entry.get("alias_of"):
            continue
        if entry["alias_of"] not in targets:
            messages.append(
                f"alias_of of {name} is '{entry['alias_of']}'. Set it to a name in endpoint_names that is not an alias "
                f"({', '.join(targets) or 'there is none'})."
            )
        if unused := [key for key in _FAILOVER_ONLY_FIELDS if entry.get(key)]:
            messages.append(f"{name} is an alias, which is never moved. Remove its {', '.join(unused)} in endpoint_names.")
    return messages


def candidate_problems(names: Iterable[Entry], sites: Sequence[str]) -> list[str]:
    """Return a message for each name whose candidates are not a subset of the sites."""
    return [
        f"candidates of {entry.get('name')} are {listed}, and must be some of the sites {', '.join(sorted(sites))}, without "
        "duplicates. Correct them in endpoint_names, or set site_name for each host."
        for entry in names
        if isinstance(entry, Mapping) and "candidates" in entry and not entry.get("alias_of")
        for listed in [[str(site) for site in entry["candidates"] or ()]]
        if not listed or len(set(listed) & set(sites)) < len(listed)
    ]
