"""Filters for files/inventory-defaults.yml."""

import ipaddress
import socket
from collections.abc import Callable, Iterable, Mapping

from ansible.errors import AnsibleFilterError

DOCUMENTATION = """
name: defaults
short_description: Internal. Compute the defaults of an inventory
description:
  - Internal to this collection. It can change in any release.
"""


def ipv4_addresses(name: str, variable: str = "vault_node_ipv4") -> list[str]:
    """Resolve a node's name to a sorted list of IPv4 addresses. On failure, the error suggests setting `variable`.

    Raises:
        AnsibleFilterError: the name has no address that other hosts could use, so firewall rules would be incomplete.
    """
    advice = f"Correct its DNS record, or set the list {variable} in the inventory."
    try:
        found = socket.getaddrinfo(str(name), None, socket.AF_INET, socket.SOCK_STREAM)
    except (OSError, UnicodeError) as error:
        raise AnsibleFilterError(f"The controller finds no IPv4 address of {name} ({error}). {advice}") from None
    addresses = sorted({ipaddress.IPv4Address(each[4][0]) for each in found})
    if any(address.is_loopback for address in addresses):  # happens if the controller is the node itself
        raise AnsibleFilterError(f"On the controller, {name} is a loopback address (see /etc/hosts). {advice}")
    return [str(address) for address in addresses]


def addresses_of(host: str) -> list[str]:
    """Resolve an `ansible_host` value to a list of addresses. An IP address is returned as the only element."""
    try:
        return [str(ipaddress.ip_address(host))]
    except ValueError:
        return ipv4_addresses(host, "monitoring_clients")


def share_holders(operators: Iterable[Mapping[str, str]], directory: str) -> list[dict[str, object]]:
    """Return vault_cluster_operators with one share for each operator.

    Args:
        operators: vault_config_operators.
        directory: where their public keys are, as <name>.asc.
    """
    return [{"name": each["name"], "pgp_key_file": f"{directory}/{each['name']}.asc", "shares": 1} for each in operators]


class FilterModule:
    """Filters for defaults."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"addresses_of": addresses_of, "ipv4_addresses": ipv4_addresses, "share_holders": share_holders}
