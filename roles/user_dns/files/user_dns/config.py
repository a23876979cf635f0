"""The settings from the inventory. meta/argument_specs.yml of the role describes them."""

from __future__ import annotations

import json
from collections.abc import Collection
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

FILE = Path("/etc/dyndns/settings.json")
STATE = Path("/var/lib/dyndns")  # has empty marker files, whose modification time shows when something last happened


@dataclass(frozen=True)
class Zone:
    """A domain in which users register names. `key` is the secret of its TSIG key, which is named after the domain."""

    name: str
    primary: str
    secondaries: list[str]
    key: str = field(repr=False)
    entitlements: list[str] = field(default_factory=list)
    comment: str = ""
    expire_days: int = 0
    registered_domain: str = ""

    @property
    def counted_domain(self) -> str:
        """The registered domain to which the CA applies its rate limit for this zone."""
        return self.registered_domain or ".".join(self.name.split(".")[-2:])

    def is_open_to(self, entitlements: Collection[str]) -> bool:
        """Return whether a user with these entitlements may register names."""
        return not self.entitlements or any(entitlement in entitlements for entitlement in self.entitlements)


@dataclass(frozen=True, repr=False)  # no repr, because some fields are secret
class Config:
    """The values of the `user_dns_*` inventory variables."""

    name: str
    url: str
    zones: dict[str, Zone]
    ttl: int
    issuer: str
    claim: str
    client_ids: list[str]
    audiences: list[str]
    web_client_id: str
    web_client_secret: str
    hosts_per_user: int
    reserved_names: list[str]
    blocked_hosts: list[str]
    blocked_users: list[str]
    acme_directory: str
    acme_email: str
    acme_eab_kid: str
    acme_eab_key: str
    certificates_per_week: int
    certificates_per_domain: int = 0
    case_sensitive_subjects: bool | None = None  # None: as in the cluster


@cache
def config() -> Config:
    """Read the settings."""
    values = json.loads(FILE.read_text(encoding="utf-8"))
    keys, domains = values.pop("update_keys"), values.pop("domains")
    zones = {
        domain["name"]: Zone(**domain | {"expire_days": int(domain.get("expire_days", 0))}, key=keys[domain["name"]])
        for domain in domains
    }
    return Config(zones=zones, **values)
