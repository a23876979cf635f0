"""Filters for the variables and reports of hosts. Each task that uses a filter loads this file: import little."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils import products
from ansible_collections.egi.secrets.plugins.module_utils.failover import moves
from ansible_collections.egi.secrets.plugins.module_utils.node import members
from ansible_collections.egi.secrets.plugins.module_utils.node.members import Member

HostVars = Mapping[str, Any]

_WEB_CALLBACK = "/ui/vault/auth/oidc/oidc/callback"
_CLI_CALLBACK = "http://localhost:8250/oidc/callback"  # of `bao login -method=oidc`
_HTTPS = 443


def raft_members(hosts: Iterable[HostVars]) -> dict[str, list[str]]:
    """Return the members of Raft that are `unlisted` in the inventory, and those `without_data` on their disk.

    Args:
        hosts: variables of all hosts in the group vault. Those that were reached have vault_server_state.
    """
    nodes = {host["vault_node_id"]: host for host in hosts}
    states = {name: host.get("vault_server_state") or {} for name, host in nodes.items()}
    found = [Member.from_node_state(name, state) for name, state in states.items()]
    reached = [member for member in found if states[member.name]]
    may_be_active = [member for member in found if states[member.name].get("running", True)]
    addresses = {name: host["vault_api_address"] for name, host in nodes.items()}
    empty = [name for name, state in states.items() if state.get("has_raft_data") is False]
    return {
        "unlisted": members.unlisted_members(may_be_active, addresses),
        "without_data": members.members_without_data(reached, empty),
    }


def disks_of_members(hosts: Iterable[HostVars]) -> list[dict[str, Any]]:
    """Return for each host whether its disk holds Raft data; null if the host was not reached.

    Args:
        hosts: variables of the hosts, with vault_server_state.
    """
    states = {host["vault_node_id"]: host.get("vault_server_state") or {} for host in hosts}
    return [{"name": node, "has_data": state.get("has_raft_data")} for node, state in states.items()]


def root_records(hosts: Iterable[HostVars]) -> list[str]:
    """Return the hosts' records of generate-root, as read by read-member-state.yml."""
    texts = [str((host.get("vault_cluster_member", {}).get("root") or {}).get("record") or "") for host in hosts]
    return [text for text in texts if text]


def checker_report(result: Mapping[str, Any]) -> dict[str, Any]:
    """Return the checker's report from a task result; empty if there is none."""
    return dict(moves.report_in(result) or {})


def tls_listeners(hosts: Iterable[HostVars]) -> list[dict[str, object]]:
    """Return the option `listeners` of the module tls_listeners, with all names that users connect to."""
    return [
        {
            "node": host["inventory_hostname"],
            "address": host["vault_connect_address"] or host["vault_node_fqdn"],
            "port": port,
            "names": [host["vault_node_fqdn"], *host["vault_generic_names"]],
        }
        for host in hosts
        for port in [host["vault_api_port"], *host.get("vault_server_extra_ports", [])]
    ]


def web_redirect_uris(hosts: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the redirect URIs of the web page: one for each name and port of the servers.

    Browsers send host names in lower case and leave out port 443, and the server compares the whole URI.

    Args:
        hosts: variables of the nodes.
    """
    found = [_CLI_CALLBACK]
    for host in hosts:
        for port in (host["vault_api_port"], *host.get("vault_server_extra_ports", [])):
            suffix = "" if int(port) == _HTTPS else f":{port}"
            names = (host["vault_node_fqdn"], *host["vault_generic_names"])
            found += [f"https://{name.lower()}{suffix}{_WEB_CALLBACK}" for name in names]
    return list(dict.fromkeys(found))


class FilterModule:
    """Filters for hosts."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "checker_report": checker_report,
            "disks_of_members": disks_of_members,
            "product_profile": products.profile,
            "raft_members": raft_members,
            "root_records": root_records,
            "tls_listeners": tls_listeners,
            "web_redirect_uris": web_redirect_uris,
        }
