"""Validates the settings of the Dynamic DNS for users: docs/runbooks/user-dns.md.

The role's argument spec has already checked that the required settings exist. It accepts a string for a list and a number
for a string, but does not convert the variables, so these types are checked here.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils import values

_DNS_NAME_RE = re.compile("([a-z0-9]([a-z0-9-]*[a-z0-9])?[.])+[a-z][a-z0-9-]*$")
_TSIG_KEY_RE = re.compile("([A-Za-z0-9+/]{4}){10,}([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$")  # base64 of 30 bytes or more


def user_dns_problems(settings: Mapping[str, Any]) -> list[str]:
    """Return a message for each mistake.

    Args:
        settings: as in roles/user_dns/tasks/preflight.yml.
    """
    if wrong_types := list(_type_problems(settings)):
        return wrong_types
    names = [str(domain["name"]) for domain in settings["domains"]]
    found = list(_host_problems(settings["host"], settings["groups_of_host"], len(settings["hosts"])))
    for name, domain in zip(names, settings["domains"], strict=True):
        found += _name_problems(name, names, settings["service_names"])
        found += _domain_problems(name, domain, settings["update_keys"].get(name, ""))
    return [*found, *_list_problems(settings, names), *_remote_problems(settings), *_limit_problems(settings)]


def _type_problems(settings: Mapping[str, Any]) -> Iterator[str]:
    """Yield a message for each setting that has the wrong type. The other checks rely on the types."""
    domains = settings["domains"]
    if not isinstance(domains, list) or not all(isinstance(domain, Mapping) for domain in domains):
        yield "user_dns_domains must be a list of entries with name, primary and secondaries."
    if not isinstance(settings["update_keys"], Mapping):
        yield "user_dns_update_keys must be a dictionary with a key for each domain."
    for name in ("blocked_hosts", "reserved_names"):
        if not isinstance(settings[name], list | str):
            yield f"user_dns_{name} must be a list."
    for name in ("acme_eab_kid", "acme_eab_key", "copy_to", "rclone_config"):
        if not isinstance(settings[name], str):
            yield f"user_dns_{name} must be a string. Put it in quotes."


def _host_problems(host: str, groups: list[str], count: int) -> Iterator[str]:
    if count > 1:
        yield f"The group user_dns has {count} hosts, but must have one: each would have a database of its own."
    for group in groups:
        if group in ("vault", "dns", "dyndns"):
            yield (
                f"{host} is in the groups user_dns and {group}. Give user_dns a host of its own, so that users cannot "
                "slow failover."
            )


def _name_problems(name: str, domain_names: list[str], service_names: list[str]) -> Iterator[str]:
    if not _DNS_NAME_RE.match(name):
        yield f"The domain '{name}' must be a DNS name in lower case, without a final dot."
    for service_name in service_names:
        if _is_within(service_name, name):
            yield f"The domain {name} contains {service_name}, a name of this service. Give users a domain of their own."
    if sum(_is_within(other, name) for other in domain_names) > 1:
        yield f"The domain {name} is listed twice in user_dns_domains, or contains another one."


def _domain_problems(name: str, domain: Mapping[str, Any], update_key: object) -> Iterator[str]:
    if not _TSIG_KEY_RE.match(str(update_key)):
        yield f"user_dns_update_keys needs a key for {name}. Create one with `head -c 32 /dev/urandom | base64`."
    primary, secondaries = domain["primary"], domain["secondaries"]
    if not _has_entries(secondaries) or not all(values.is_ip_address(server) for server in [primary, *secondaries]):
        yield f"The domain {name} needs an IP address as primary, and a list of at least one as secondaries."
    if "entitlements" in domain and not _has_entries(domain["entitlements"]):
        yield f"The entitlements of {name} must be a list of at least one. Leave them out to open the domain to everybody."
    if not _is_within(name, registered := domain.get("registered_domain", name)):
        yield f"registered_domain of {name} is '{registered or ''}', but must be that name or a domain above it."
    try:
        if values.integer(domain.get("expire_days", 0)) < 0:
            yield f"expire_days of {name} must not be negative."
    except ValueError as error:
        yield f"expire_days of {name} {error}"


def _list_problems(settings: Mapping[str, Any], domain_names: list[str]) -> Iterator[str]:
    for name in ("client_ids", "audiences", "blocked_hosts", "blocked_users"):
        if isinstance(settings[name], str):
            yield f"user_dns_{name} is a string, but must be a list."
    if not isinstance(settings["blocked_hosts"], str):
        for host in settings["blocked_hosts"]:
            if str(host).lower().strip(". ").partition(".")[2] not in domain_names:
                yield f"user_dns_blocked_hosts has {host}, which is not the full name of a host in user_dns_domains."
    for name in settings["reserved_names"]:
        if "." in str(name):
            yield f"user_dns_reserved_names has {name}. Write only the part before the domain."


def _remote_problems(settings: Mapping[str, Any]) -> Iterator[str]:
    """Yield the mistakes in the settings for Check-in, the CA and the storage of dumps."""
    issuer, directory = str(settings["issuer"]), str(settings["acme_directory"])
    if not re.match("https://.*[^/]$", issuer) or not re.match("https://|$", directory):
        yield "user_dns_issuer and user_dns_acme_directory must begin with https://, and the issuer has no final slash."
    if bool(settings["acme_eab_kid"]) != bool(settings["acme_eab_key"]):
        yield "Set both user_dns_acme_eab_kid and user_dns_acme_eab_key, or none."
    remote, colon, _ = settings["copy_to"].partition(":")
    if not colon or f"[{remote}]" not in settings["rclone_config"]:
        yield (
            f"user_dns_copy_to is '{settings['copy_to']}', but must be <remote>:<folder>, with a section [<remote>] in "
            "user_dns_rclone_config."
        )


def _limit_problems(settings: Mapping[str, Any]) -> Iterator[str]:
    if settings["certificates_per_domain"] < 0:
        yield "user_dns_certificates_per_domain must not be negative. 0 is no limit."
    if min(settings["ttl"], settings["hosts_per_user"], settings["certificates_per_week"]) < 1:
        yield "user_dns_ttl, user_dns_hosts_per_user and user_dns_certificates_per_week must be at least 1."


def _is_within(name: str, domain: str) -> bool:
    return f".{name}".endswith(f".{domain}")


def _has_entries(value: object) -> bool:
    return isinstance(value, list) and len(value) > 0
