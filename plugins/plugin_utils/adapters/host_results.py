"""Reads the task results of hosts, and determines why a host's status could not be collected."""

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars

_SSH = "ssh: "  # in Ansible's error message, the reason follows this text


def results_of(hosts: Iterable[HostVars], variable: str) -> dict[str, Mapping[str, Any] | None]:
    """Return inventory name → the result that a task has registered in `variable`, or None if no task has."""
    return {host["inventory_hostname"]: host.get(variable) for host in hosts}


def is_left_out(host: HostVars) -> bool:
    """Return whether --limit has excluded a host that is not a node."""
    return "vault" not in host.get("group_names", ["vault"]) and "vault_server_report" not in host


def read_error(host: HostVars) -> dict[str, str]:
    """Return why a host's status is unavailable, as the fields `missing` and `why` for `status_of`; empty on success."""
    results = [host[variable] for variable in ("vault_server_state_result", "vault_cluster_member") if host.get(variable)]
    for result in results:
        if result.get("unreachable"):
            return {"missing": "unreachable", "why": one_line(str(result.get("msg") or "").rpartition(_SSH)[2])}
    if "vault_cluster_read_error" in host:
        return {"missing": "failed", "why": one_line(str(host["vault_cluster_read_error"]))}
    return {} if results else {"missing": "not asked"}


def failure_of(result: Mapping[str, Any]) -> str:
    """Return why a task has failed. If its module did not start, only the end of its output has the cause."""
    printed = (str(result.get(stream) or "").strip() for stream in ("module_stdout", "module_stderr"))
    return " ".join(text.splitlines()[-1] for text in printed if text) or str(result.get("msg") or "no reason given")


def one_line(text: str) -> str:
    """Return an error message on one line, without its full stop."""
    return " ".join(text.split()).rstrip(".")
