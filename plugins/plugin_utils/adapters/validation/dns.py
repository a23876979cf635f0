"""Checks the settings of the roles dns_server and dyndns_server. A message never contains a key or a secret."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import NotRequired, TypedDict

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings

_TSIG_KEY = re.compile(r"[A-Za-z0-9+/]{43}=")
_LABEL = r"[a-z0-9]([a-z0-9-]*[a-z0-9])?"


class Zone(TypedDict):
    """An entry of dns_server_zones."""

    name: str
    names: NotRequired[list[str]]


class Domain(TypedDict):
    """An entry of dyndns_server_domains."""

    name: str
    hosts: list[str]


def check_zones(task: Operation) -> Findings:
    """Check that there is one primary, and that each zone is declared once, with a key and only its own names."""
    kinds = [host["dns_server_kind"] for host in task.hosts(task.variables["groups"]["dns"])]
    return Findings([*_zone_problems(kinds, task.variable("dns_server_zones"), task.variable("dns_server_update_keys"))])


def check_keys(task: Operation) -> Findings:
    """Check the format of the TSIG keys."""
    keys = [*task.variable("dns_server_update_keys").items(), ("transfer", task.variable("dns_server_transfer_key"))]
    return Findings(
        [
            f"The TSIG key {name} is not 32 bytes in base64: it has {len(_text(key))} characters. Create one with "
            "`head -c 32 /dev/urandom | base64`, and encrypt it with ansible-vault."
            for name, key in keys
            if not _TSIG_KEY.fullmatch(_text(key))
        ]
    )


def check_user_zones(task: Operation) -> Findings:
    """Check that the key of a zone for users can change neither a generic name nor another zone."""
    update_keys = {name: _text(key) for name, key in task.variable("dns_server_update_keys").items()}
    keys = [*update_keys.values(), _text(task.variable("dns_server_transfer_key"))]
    generic = [entry["name"] for entry in task.variable("endpoint_names")] if "endpoint_names" in task.variables else []
    zones: list[Zone] = task.variable("__dns_server_user_zones")
    return Findings(
        [
            f"{zone['name']} has for_users. So it must contain no generic name, and its update key must differ from all "
            "other keys. Correct dns_server_zones or dns_server_update_keys."
            for zone in zones
            if zone.get("names")
            or any(name.endswith(f".{zone['name']}") for name in generic)
            or (zone["name"] in update_keys and keys.count(update_keys[zone["name"]]) > 1)
        ]
    )


def check_dyndns(task: Operation) -> Findings:
    """Check that each domain of the DynDNS server has a key, and that each host has a valid name and a secret."""
    domains: list[Domain] = task.variable("dyndns_server_domains")
    hosts = {host for domain in domains for host in domain["hosts"]} - set(task.variable("__dyndns_server_aliases"))
    needed = [("update_keys", "key", {domain["name"] for domain in domains}), ("secrets", "secret", hosts)]
    problems = []
    for variable, kind, names in needed:
        declared = task.variable(f"dyndns_server_{variable}")
        if lacking := sorted(name for name in names if not declared.get(name)):
            problems.append(
                f"dyndns_server_{variable} has no {kind} for {', '.join(lacking)}. Add it, encrypted with ansible-vault."
            )
    problems += [
        f"dyndns_server_domains has the host {host} in the domain {domain['name']}. nsupdate.info only supports hosts with "
        "one label before the domain, in lower case. Correct the name."
        for domain in domains
        for host in domain["hosts"]
        if not re.fullmatch(rf"{_LABEL}\.{re.escape(domain['name'])}", host)
    ]
    return Findings(problems)


def _zone_problems(kinds: Sequence[str], zones: Sequence[Zone], update_keys: Mapping[str, object]) -> Iterator[str]:
    if kinds.count("primary") != 1:
        yield f"Exactly one host must be the primary (dns_server_kind is {', '.join(kinds)}). Correct the group dns."
    names = [zone["name"] for zone in zones]
    for name in dict.fromkeys(names):
        if names.count(name) > 1:
            yield f"dns_server_zones has the zone {name} more than once. Merge these entries."
        if name not in update_keys:
            yield f"dns_server_update_keys has no key for {name}. Add it, encrypted with ansible-vault."
    for zone in zones:
        for name in zone.get("names") or ():
            if not name.endswith(f".{zone['name']}"):
                yield f"{name} is not in the zone {zone['name']}. Correct dns_server_zones."


def _text(key: object) -> str:
    return str(key).strip()
