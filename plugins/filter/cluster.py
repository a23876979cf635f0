"""Filters that turn the reports of the hosts in the group vault into what modules and operators need."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils import members
from ansible_collections.egi.secrets.plugins.module_utils.backup.errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.members import Member

HostVars = Mapping[str, Any]


def node_bundles(hosts: Iterable[HostVars]) -> list[dict[str, str]]:
    """Return each host's copy of the unseal bundle, as read by read-member-state.yml of vault_cluster.

    Args:
        hosts: variables of the hosts.

    Returns:
        `node` and `content` of each; the content is empty if the host has no copy.
    """
    return [
        {"node": host["vault_node_id"], "content": host.get("vault_cluster_member", {}).get("bundle", "")} for host in hosts
    ]


def member_problems(hosts: Iterable[HostVars], expected: Sequence[str]) -> list[str]:
    """Return how the hosts differ from one cluster of the expected members. See members.member_problems.

    Args:
        hosts: variables of the hosts, with the result of read-member-state.yml.
        expected: Raft node ids in the inventory.
    """
    found = [Member.from_node_state(host["vault_node_id"], host.get("vault_cluster_member")) for host in hosts]
    return members.member_problems(found, expected)


def disks_of_members(hosts: Iterable[HostVars]) -> list[dict[str, Any]]:
    """Return for each host whether its disk holds Raft data; null if the host was not reached.

    Args:
        hosts: variables of the hosts, with vault_server_state.
    """
    states = {host["vault_node_id"]: host.get("vault_server_state") or {} for host in hosts}
    return [{"name": node, "has_data": state.get("has_raft_data")} for node, state in states.items()]


def members_without_data(hosts: Iterable[HostVars]) -> list[str]:
    """Return the Raft node ids of members whose disk is empty. See members.members_without_data.

    Args:
        hosts: variables of the hosts, with vault_server_state.
    """
    states = {host["vault_node_id"]: host.get("vault_server_state") or {} for host in hosts}
    empty = [name for name, state in states.items() if state.get("has_raft_data") is False]
    return members.members_without_data([Member.from_node_state(name, state) for name, state in states.items()], empty)


def unlisted_members(hosts: Iterable[HostVars]) -> list[str]:
    """Return the running members of Raft that are not in the inventory. See members.unlisted_members.

    Args:
        hosts: variables of all hosts in the group vault, with vault_server_state.
    """
    known = list(hosts)
    # A host without a running server cannot be the active node, so it is left out.
    found = [
        Member.from_node_state(host["vault_node_id"], host.get("vault_server_state"))
        for host in known
        if (host.get("vault_server_state") or {}).get("running", True)
    ]
    return members.unlisted_members(found, {host["vault_node_id"]: host["vault_api_address"] for host in known})


def active_host(hosts: Iterable[HostVars]) -> str:
    """Return the inventory name of the active node, as read by read-member-state.yml; empty if no such host was reached."""
    for host in hosts:
        if Member.from_node_state(host["vault_node_id"], host.get("vault_cluster_member")).active:
            return str(host["inventory_hostname"])
    return ""


def root_records(hosts: Iterable[HostVars]) -> list[str]:
    """Return the hosts' records of generate-root, as read by read-member-state.yml."""
    texts = [str((host.get("vault_cluster_member", {}).get("root") or {}).get("record") or "") for host in hosts]
    return [text for text in texts if text]


def backup_reports(hosts: Iterable[HostVars]) -> dict[str, Any]:
    """Return what `secrets-backup status` printed on each host that was reached; None if it printed nothing."""
    results = {host["inventory_hostname"]: host.get("backup_status") or {} for host in hosts}
    return {
        host: json.loads(result["stdout"]) if result["rc"] == 0 else None
        for host, result in results.items()
        if "rc" in result
    }


def backup_to_open(hosts: Iterable[HostVars], folder: str, before: str) -> dict[str, Any]:
    """Return the backup that the operators open with their shares. See status_backups.to_open.

    Args:
        hosts: variables of the hosts, with the result of read-status.yml of the role backup.
        folder: whose secrets they want back; empty: they only rehearse a restore.
        before: time of the backup in UTC; empty: the newest.

    Returns:
        What to_open returns, and `problem`: why there is none, or empty.
    """
    # Imported here, because each task that uses any filter loads this file.
    from ansible_collections.egi.secrets.plugins.module_utils.status_backups import to_open  # noqa: PLC0415

    try:
        return to_open(backup_reports(hosts), folder, before) | {"problem": ""}
    except BackupError as error:
        return {"problem": f"{error}. Nothing was changed."}


class FilterModule:
    """Filters about the cluster."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "active_host": active_host,
            "backup_to_open": backup_to_open,
            "disks_of_members": disks_of_members,
            "node_bundles": node_bundles,
            "root_records": root_records,
            "members_without_data": members_without_data,
            "unlisted_members": unlisted_members,
            "member_problems": member_problems,
        }
