"""Completes the status of an inventory that has no automatic failover, or no backups outside the nodes."""

import socket
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.notifications import is_set
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.service_status import movable_names
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars
from ansible_collections.egi.secrets.plugins.plugin_utils.status.names import UNKNOWN, served_without_checkers
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import Status

_NO_OFF_SITE_COPY = (
    "Only the nodes store backups. Add an off-site host to the group backup, or set backup_copy_to. See docs/backup.md."
)


def added_to(status: Status, nodes: Sequence[HostVars], backups: Sequence[HostVars]) -> Status:
    """Return the status with a note for each of the two. Without checkers, the controller resolves the generic names.

    Args:
        status: the status of the service.
        nodes: variables of the hosts of the group vault.
        backups: variables of the hosts of the group backup.
    """
    notes, served = [], status.served
    if not any(map(movable_names, nodes)):
        places = _places(nodes)
        served = served_without_checkers(places, status.nodes)
        where = "".join(f" {name} is at {' and '.join(sites)}." for name, sites in places.items())
        notes.append(f"There is no automatic failover.{where} If a site fails, change DNS yourself. See docs/dns.md.")
    members = {host["inventory_hostname"] for host in nodes}
    is_copied = any(is_set(host, "backup_copy_to") for host in nodes)
    if not is_copied and all(host["inventory_hostname"] in members for host in backups):
        notes.append(_NO_OFF_SITE_COPY)
    return replace(status, served=served, notes=[*status.notes, *notes])


def _places(nodes: Sequence[HostVars]) -> dict[str, list[str]]:
    """Return generic name → the sites that it points to, and its addresses that belong to no site."""
    sites, places = {}, {}
    for host in nodes:
        with suppress(AnsibleError):  # by default, the address is looked up in DNS
            sites[str(host.get("endpoint_address"))] = str(host["site_name"])
    entries = (entry for host in nodes for entry in host.get("endpoint_failover_names") or ())
    for name in dict.fromkeys(entry["name"] for entry in entries if not entry.get("alias_of")):
        try:
            addresses = {str(each[4][0]) for each in socket.getaddrinfo(str(name), None, socket.AF_INET)}
            places[name] = [sites.get(address, address) for address in sorted(addresses)]
        except OSError, UnicodeError:
            places[name] = [UNKNOWN]
    return places
