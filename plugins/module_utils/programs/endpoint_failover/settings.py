"""Reads and validates the settings: one JSON file."""

from __future__ import annotations

import dataclasses
import ipaddress
import itertools
import json
import math
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import parse_qs, urlsplit

from ...common import operations, shapes
from .errors import SettingsError

MAX_PORT = 65535

T = TypeVar("T")


@dataclass(frozen=True, slots=True)
class Rules:
    """Intervals, timeouts and thresholds. Times are in seconds.

    Args:
        interval: the time between checks of the sites to which a name points, and of sites that are down.
        idle_interval: the time between test writes through all sites, while there is no problem.
        retry: the time between checks while the state of a site is unclear.
        timeout: the time limit for each probe and each request to the cluster.
        fall: failures in a row after which a site is down.
        rise: successes in a row after which it is up again.
        view_ttl: a checker loses its vote if it has not written its report for this long.
        shared_interval: the time between reads of reports and holds, while there is no problem.
        lease_time: an unchanged lease expires after this time.
        dyndns_timeout: the time limit for an update.
        dns_timeout: the time limit for a DNS query.
        settle: how long DNS servers may disagree, because the zone transfer to the secondary takes time.
        verify: how long an update may take to reach all DNS servers.
        max_sends: the maximum number of updates of a name in ten minutes.
        run_for: longest time that one run lasts. Normally the next run, started by cron, ends it earlier.
        fence_after: checks in a row in which the active node cannot write before it is stopped.
        alarm_repeat: a lasting alarm is reported again after this time.
    """

    interval: float = 2.0
    idle_interval: float = 30.0
    retry: float = 0.75
    timeout: float = 1.0
    fall: int = 3
    rise: int = 3
    view_ttl: float = 12.0
    shared_interval: float = 30.0
    lease_time: float = 20.0
    dyndns_timeout: float = 6.0
    dns_timeout: float = 0.8
    settle: float = 15.0
    verify: float = 10.0
    max_sends: int = 10
    run_for: float = 180.0
    fence_after: int = 8
    alarm_repeat: float = 6 * 3600.0

    def problems(self) -> list[str]:
        """Return a message for each invalid or inconsistent value."""
        messages = [
            f"check.{rule.name} is {getattr(self, rule.name)}, and must be a number greater than 0."
            for rule in dataclasses.fields(self)
            if not 0 < getattr(self, rule.name) < math.inf
        ]
        if messages:
            return messages

        def at_least(name: str, minimum: float, because: str) -> None:
            value = getattr(self, name)
            if value < minimum:
                messages.append(f"check.{name} is {value:g}, and must be at least {minimum:g}: {because}.")

        at_least("interval", self.retry, "regular checks must not be more frequent than retries (check.retry)")
        at_least(
            "idle_interval",
            self.interval,
            "sites without a generic name must not be checked more often than those with one (check.interval)",
        )
        at_least("fall", 2, "a single failed probe may be only a lost packet")
        at_least(
            "view_ttl",
            self.interval + 3 * self.timeout,
            "if all probes time out, a check takes check.interval + 3 times check.timeout, and the checker's "
            "last report must stay valid that long",
        )
        at_least(
            "shared_interval", self.interval, "reports must not be read more often than they are written (check.interval)"
        )
        at_least(
            "lease_time",
            self.dyndns_timeout + 4 * self.timeout + 2,
            "to move a name takes up to check.dyndns_timeout + 4 times check.timeout, and 2 s are reserved",
        )
        at_least("verify", 2 * self.dns_timeout, "the DNS servers must be asked at least twice (check.dns_timeout)")
        at_least("settle", 5, "by default BIND notifies its secondary after 5 s (notify-delay)")
        at_least("run_for", 75, "cron starts the next run after a minute, sometimes later")
        if self.dns_timeout > self.timeout:
            messages.append(
                f"check.dns_timeout is {self.dns_timeout:g}, and must be at most check.timeout ({self.timeout:g}): "
                "a DNS server that does not answer must not delay the check of the sites."
            )
        return messages


@dataclass(frozen=True, slots=True)
class Site:
    """A site of the service.

    Args:
        address: the IPv4 address that a generic name gets when it points to this site.
        listeners: only for the checker's own site: address and port of each listener of its server. The checker connects
            there, because a node may not reach its own public address.
    """

    address: str
    listeners: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class DnsServer:
    """A DNS server of the zone. The checker asks it directly."""

    name: str
    address: str
    port: int = 53


@dataclass(frozen=True, slots=True)
class Dyndns:
    """The DynDNS server of a name, which is updated by the DynDNS2 protocol.

    Args:
        url: `https://…/nic/update`.
        host: the host's name at the service, which is also its user name.
        secret_file: file with the host secret. Only the checker's user can read it.
        address: IP address to connect to; empty: the address of the URL's host.
        ca_file: PEM file of the CA of its certificate; empty: the system's CAs.
    """

    url: str
    host: str
    secret_file: str
    address: str = ""
    ca_file: str = ""


@dataclass(frozen=True, slots=True)
class Name:
    """A generic name.

    Args:
        name: fully qualified, without a final dot.
        port: TCP port for users.
        candidates: sites that it can point to, preferred first.
        servers: DNS servers of its zone.
        dyndns: its DynDNS server.
        primary: name of the primary among the servers; empty: the primary is hidden.
    """

    name: str
    port: int
    candidates: tuple[str, ...]
    servers: tuple[DnsServer, ...]
    dyndns: Dyndns
    primary: str = ""


@dataclass(frozen=True, slots=True)
class Alias:
    """A CNAME of a generic name. Sites are probed for it, but it is never updated.

    Args:
        name: fully qualified, without a final dot.
        port: TCP port for users.
        alias_of: the generic name.
    """

    name: str
    port: int
    alias_of: str


@dataclass(frozen=True, slots=True)
class ClusterLogin:
    """This checker's login to the cluster.

    Args:
        role_id_file: file with the id of the AppRole.
        secret_id_file: file with the secret id. Only the checker's user can read it.
        mount: KV mount (version 2) that the checkers share.
        login: path of the AppRole auth method.
    """

    role_id_file: str
    secret_id_file: str
    mount: str = operations.MOUNT
    login: str = "approle"


@dataclass(frozen=True, slots=True)
class Settings:
    """All settings.

    Args:
        observer: site of this checker.
        sites: all members of the cluster.
        names: the generic names. Each is moved independently.
        cluster: login to the cluster.
        ca_file: PEM file of the CA of the nodes' certificates.
        state_dir: directory for state, token and lock.
        rules: intervals, timeouts and thresholds.
        fence_file: creating this file makes a privileged systemd unit stop this site's server; empty disables fencing.
        textfile: file for Prometheus metrics; empty: none.
        aliases: CNAMEs of the generic names.
    """

    observer: str
    sites: Mapping[str, Site]
    names: tuple[Name, ...]
    cluster: ClusterLogin
    ca_file: str
    state_dir: Path
    rules: Rules = field(default_factory=Rules, metadata={"key": "check"})
    fence_file: str = ""
    textfile: str = ""
    aliases: tuple[Alias, ...] = ()

    @property
    def probed(self) -> tuple[Name | Alias, ...]:
        """The names for which each site is probed: the generic names, then their aliases."""
        return (*self.names, *self.aliases)

    def aliases_of(self, name: str) -> tuple[str, ...]:
        """Return the aliases of a generic name."""
        return tuple(alias.name for alias in self.aliases if alias.alias_of == name)

    @property
    def others(self) -> tuple[str, ...]:
        """All sites except this checker's own."""
        return tuple(site for site in self.sites if site != self.observer)

    @property
    def site_of(self) -> dict[str, str]:
        """A mapping from each site's IP address to its name."""
        return {site.address: name for name, site in self.sites.items()}

    def name(self, name: str) -> Name:
        """Return the settings of a generic name."""
        return next(candidate for candidate in self.names if candidate.name == name)


def load(path: Path) -> Settings:
    """Read the settings.

    Args:
        path: the JSON file.

    Raises:
        SettingsError: it cannot be read, or is not valid. The message has all problems.
    """
    try:
        content = json.loads(path.read_text(encoding="utf-8"))
    except PermissionError:
        raise SettingsError(
            f"The settings {path} cannot be read by this user. Run this command as root, or as the checker's user with "
            "sudo -u endpoint-failover."
        ) from None
    except (OSError, ValueError) as error:
        raise SettingsError(f"The settings {path} cannot be read ({error}). Run egi.secrets.deploy.failover.") from None
    return parse(content)


def parse(content: object) -> Settings:
    """Return the settings from a JSON object.

    Raises:
        SettingsError: they are not valid.
    """
    settings = _read(Settings, content)
    messages = problems(settings)
    if messages:
        raise SettingsError("\n".join(messages))
    return settings


def parse_name(content: Mapping[str, Any]) -> Name:
    """Return one entry of `names`. Unlike `parse`, this does not need the addresses of the sites.

    Raises:
        SettingsError: it is not valid.
    """
    name = _read(Name, content)
    if messages := _name_problems(name, name.candidates):
        raise SettingsError("\n".join(messages))
    return name


def problems(settings: Settings) -> list[str]:
    """Return a message for each invalid or inconsistent value."""
    messages = settings.rules.problems()
    if settings.observer not in settings.sites:
        messages.append(
            f"observer is {settings.observer!r}, and must be one of the sites {', '.join(sorted(settings.sites))}."
        )
    if not settings.names:
        messages.append("names is empty. Declare a generic name, or remove the checker.")
    for name, site in settings.sites.items():
        if not _is_ipv4(site.address):
            messages.append(f"sites.{name}.address is {site.address!r}, and must be an IPv4 address for an A record.")
        messages.extend(
            f"sites.{name}.listeners has {listener!r}, and must have addresses with a port, such as [::]:8200."
            for listener in site.listeners
            if not listener.rpartition(":")[2].isdecimal()
        )
    if len(settings.site_of) < len(settings.sites):
        messages.append(
            "Two sites have the same address. Each needs its own, otherwise DNS does not show at which site a name is."
        )
    names = [name.name for name in settings.probed]
    if len(set(names)) < len(names):
        messages.append(f"names has duplicates ({', '.join(names)}). Declare each generic name once.")
    for generic_name in settings.names:
        messages.extend(_name_problems(generic_name, settings.sites))
    messages.extend(
        f"The alias {alias.name} needs a TCP port (it has {alias.port}) and a generic name (it has {alias.alias_of!r})."
        for alias in settings.aliases
        if not 0 < alias.port <= MAX_PORT or alias.alias_of not in {name.name for name in settings.names}
    )
    messages.extend(
        f"{one.name} and {other.name} are the same host at the DynDNS server, but have different candidates. The checkers "
        f"would move it back and forth. Declare one with alias_of."
        for one, other in itertools.combinations(settings.names, 2)
        if (one.dyndns.url, one.dyndns.host) == (other.dyndns.url, other.dyndns.host)
        and set(one.candidates) != set(other.candidates)
    )
    return messages


def _name_problems(name: Name, sites: Collection[str]) -> list[str]:
    messages = [
        f"The generic name {spelled!r} must be written {plain!r}, as on the DynDNS server."
        for spelled in sorted({name.name, name.dyndns.host})
        if spelled != (plain := spelled.lower().rstrip("."))
    ]
    unknown = [site for site in name.candidates if site not in sites]
    if unknown or not name.candidates or len(set(name.candidates)) < len(name.candidates):
        messages.append(
            f"candidates of {name.name} are {list(name.candidates)}, and must be some of the sites "
            f"{', '.join(sorted(sites))}, without duplicates."
        )
    if not 0 < name.port <= MAX_PORT:
        messages.append(f"port of {name.name} is {name.port}, and must be a TCP port (1 to {MAX_PORT}).")
    if not name.servers:
        messages.append(
            f"servers of {name.name} is empty. Declare the DNS servers of its zone: the checkers ask them where the name is."
        )
    if len({server.name for server in name.servers}) < len(name.servers):
        messages.append(f"servers of {name.name} has duplicates. Each DNS server needs its own name.")
    messages.extend(
        f"servers of {name.name}: {server.name} is {server.address}, port {server.port}, and must be an IP address with "
        f"a port (1 to {MAX_PORT}), because the checkers do not use a resolver."
        for server in name.servers
        if not (_is_ip(server.address) and 0 < server.port <= MAX_PORT)
    )
    if name.primary and name.primary not in {server.name for server in name.servers}:
        messages.append(
            f"primary of {name.name} is {name.primary!r}, and must be the name of one of its servers, or empty "
            "if the primary is hidden."
        )
    if not _is_https(name.dyndns.url):
        messages.append(
            f"dyndns.url of {name.name} is {_without_password(name.dyndns.url)!r}, and must be "
            "https://<host>/nic/update. The host secret must not be in the URL, and is only sent over verified TLS."
        )
    elif own := {"hostname", "myip"} & set(parse_qs(urlsplit(name.dyndns.url).query, keep_blank_values=True)):
        messages.append(
            f"dyndns.url of {name.name} sets {' and '.join(sorted(own))}, which the checker adds to each update. Remove "
            "that from the URL. For another host name, set dyndns_host."
        )
    elif not all("!" <= character <= "~" and character != "#" for character in name.dyndns.url):
        messages.append(
            f"dyndns.url of {name.name} has a space, a # or a character that is not ASCII, which a request cannot contain. "
            "Encode it, for example a space as %20."
        )
    return messages


def _read(shape: type[T], content: object) -> T:
    try:
        return shapes.parse(shape, content)
    except shapes.ShapeError as error:
        raise SettingsError(str(error)) from None


def _is_ipv4(text: str) -> bool:
    return _is_ip(text) and ipaddress.ip_address(text).version == 4  # noqa: PLR2004


def _is_ip(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def _is_https(text: str) -> bool:
    try:
        url = urlsplit(text)
        return url.scheme == "https" and bool(url.hostname) and not url.username and url.port != 0
    except ValueError:
        return False


def _without_password(url: str) -> str:
    """Return a URL without user name and password, and without its query, which can contain a token."""
    before, at, after = url.rpartition("@")
    return (f"{before.partition('//')[0]}//…@{after}" if at else url).partition("?")[0]
