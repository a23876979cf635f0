"""Validates the variables of the members in the inventory."""

import ipaddress
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from urllib.parse import urlsplit

from ...module_utils.products import PRODUCTS, UnknownProductError, product_named
from ...module_utils.values import is_plain_path

_LABEL = r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"
_FQDN_RE = re.compile(rf"{_LABEL}(\.{_LABEL})+", re.IGNORECASE)
_VERSION = re.compile(r"\d+\.\d+\.\d+([-+.][0-9A-Za-z.+-]+)?")
_STRING_VARIABLES = (
    "site_name",
    "vault_node_id",
    "vault_node_fqdn",
    "vault_api_address",
    "vault_cluster_address",
    "vault_product",
)
_UNIQUE_VARIABLES = ("vault_node_id", "vault_node_fqdn", "vault_api_address", "vault_cluster_address")
_SHARED = ("vault_product", "vault_version", "vault_cluster_name", "vault_generic_names")


def problems(members: Mapping[str, Mapping[str, object]], *, with_addresses: bool = True) -> list[str]:
    """Return a message for each mistake in the variables of the group `vault`.

    Args:
        members: variables of each member, by its name in the inventory.
        with_addresses: also check vault_peer_addresses, which may need DNS.
    """
    releases = dict.fromkeys(
        (str(each.get("vault_product") or ""), str(each.get("vault_version", ""))) for each in members.values()
    )
    return [
        *(message for host, variables in members.items() for message in _host_problems(host, variables)),
        *(
            each
            for host in members
            if with_addresses
            for each in _peer_problems(host, members[host].get("vault_peer_addresses"))
        ),
        *(message for release in releases for message in _release_problems(*release)),
        *_duplicate_value_problems(members),
        *_differing_value_problems(members),
        *extra_name_problems(members),
    ]


def audit_problems(members: Mapping[str, Mapping[str, object]], default: object) -> list[str]:
    """Return a message if `vault_server_audit_devices` is not the same on all members.

    With different options, a standby that becomes active fails to set up its audit devices, and no node becomes active.

    Args:
        members: variables of each member, by its name in the inventory.
        default: value for members without the variable.
    """
    devices = {host: variables.get("vault_server_audit_devices", default) for host, variables in members.items()}
    usual = {name: product.paths["log_dir"] for name, product in PRODUCTS.items()}
    # Also compare the log directories, because the default audit device writes its file there.
    log_dirs = {
        host: variables.get("vault_server_log_dir", usual.get(str(variables.get("vault_product"))))
        for host, variables in members.items()
        if "vault_server_audit_devices" not in variables
    }
    for name, values in (("vault_server_audit_devices", devices), ("vault_server_log_dir", log_dirs)):
        first = next(iter(values), "")
        if differing := [host for host, value in values.items() if value != values[first]]:
            return [
                f"{name} is different on {first} and {', '.join(differing)}. Set it once, in group_vars: "
                "with different audit devices, a standby cannot become active."
            ]
    return []


def template_problems(members: Mapping[str, Mapping[str, object]]) -> Iterator[str]:
    """Yield a message for each value that systemd, logrotate or the server would not read as it is meant."""
    for host, variables in members.items():
        for name in ("vault_server_data_dir", "vault_server_log_dir"):
            if name in variables and not is_plain_path(variables[name]):
                yield f"{host}: {name} is '{variables[name]}'. Use an absolute path without spaces or special characters."
        if not re.fullmatch("[0-9]+[kKMG]?", size := str(variables.get("vault_server_audit_max_size", 0))):
            yield f"{host}: vault_server_audit_max_size is '{size}', which logrotate refuses. Write it like 500M or 1G."
        if not re.fullmatch(r"\[.+\]|[^:]*", address := str(variables.get("vault_server_listen_address", ""))):
            yield f"{host}: vault_server_listen_address is '{address}'. Write no port, and an IPv6 address in brackets."


def _host_problems(host: str, variables: Mapping[str, object]) -> Iterator[str]:
    for name in _STRING_VARIABLES:
        if not isinstance(variables.get(name), str) or not variables[name]:
            yield f"{host} has no {name}. Set it in host_vars/{host}.yml or group_vars."
    fqdn = variables.get("vault_node_fqdn")
    if isinstance(fqdn, str) and fqdn and not _FQDN_RE.fullmatch(fqdn):
        yield f"{host}: vault_node_fqdn {fqdn!r} is not a fully qualified DNS name."
    for name, port in (("vault_api_address", "vault_api_port"), ("vault_cluster_address", "vault_cluster_port")):
        yield from _address_problems(host, name, variables.get(name), variables.get(port))
    extra, cluster = variables.get("vault_server_extra_ports"), variables.get("vault_cluster_port")
    # Each extra listener also opens the next port on loopback, as an unused cluster port.
    if isinstance(extra, list) and isinstance(cluster, int) and cluster - 1 in extra:
        yield (
            f"{host}: with port {cluster - 1} in vault_server_extra_ports, the server also uses port {cluster}, but that is "
            "its vault_cluster_port. Change one of them."
        )


def _release_problems(name: str, version: str) -> Iterator[str]:
    complete = bool(_VERSION.fullmatch(version))
    if not complete:
        yield f"vault_version {version!r} is not a full version, such as 2.7.2."
    if not name:  # reported by _host_problems
        return
    try:
        product = product_named(name)
    except UnknownProductError as error:
        yield str(error)
        return
    if complete and product.too_old(version):
        oldest = ".".join(map(str, product.oldest))
        yield f"vault_version {version!r} is too old. Use {product.title} {oldest} or later."


def _address_problems(host: str, name: str, address: object, port: object) -> Iterator[str]:
    if not isinstance(address, str) or not address:
        return
    try:
        parts = urlsplit(address)
        valid = parts.scheme == "https" and bool(parts.hostname) and parts.port == int(str(port))
    except ValueError:
        valid = False
    if not valid:
        yield f"{host}: {name} is {address!r}, but must be https://<name>:{port}."


def _peer_problems(host: str, addresses: object) -> Iterator[str]:
    if not isinstance(addresses, Sequence) or isinstance(addresses, str) or not addresses:
        yield f"{host}: vault_peer_addresses is empty. List the IP addresses of its Raft traffic."
        return
    for address in addresses:
        try:
            ipaddress.ip_address(str(address))
        except ValueError:
            yield f"{host}: {address!r} in vault_peer_addresses is not an IP address. The firewall does not accept names."


def _duplicate_value_problems(members: Mapping[str, Mapping[str, object]]) -> Iterator[str]:
    for name in _UNIQUE_VARIABLES:
        count = Counter(str(variables[name]) for variables in members.values() if variables.get(name))
        for value, times in count.items():
            if times > 1:
                hosts = ", ".join(host for host, variables in members.items() if variables.get(name) == value)
                yield f"{name} is {value!r} on {hosts}. Each member needs a different one."


def _differing_value_problems(members: Mapping[str, Mapping[str, object]]) -> Iterator[str]:
    for name in _SHARED:
        values = {host: variables.get(name) for host, variables in members.items()}
        first = next(iter(values), "")
        differing = [host for host, value in values.items() if value != values[first]]
        if differing:
            yield f"{name} is different on {first} and {', '.join(differing)}. Set it once, in group_vars."


def extra_name_problems(members: Mapping[str, Mapping[str, object]]) -> Iterator[str]:
    """Refuse invalid extra names, and those that are in use. With a peer's name, a node could impersonate that peer."""
    uses = {}
    for host, variables in members.items():
        uses[str(variables.get("vault_node_fqdn")).lower()] = f"the own name of {host}"
        if isinstance(generic := variables.get("vault_generic_names"), Sequence):
            uses |= {str(name).lower(): "a generic name" for name in generic}
    for host, variables in members.items():
        names = variables.get("vault_node_extra_names") or ()
        if not isinstance(names, Sequence) or isinstance(names, str):
            yield f"{host}: vault_node_extra_names must be a list of DNS names."
            continue
        for name in map(str, names):
            start = f"{host}: {name!r} in vault_node_extra_names"
            if not _FQDN_RE.fullmatch(name) or name.rpartition(".")[2].isdecimal():
                yield f"{start} is not a fully qualified DNS name. Write the name without https://, a port or a final dot."
            elif use := uses.get(name.lower()):
                yield f"{start} is already {use}. Remove it. An extra name belongs to one node, so set it in host_vars."
            else:
                uses[name.lower()] = f"an extra name of {host}"
