"""Builds the service status from the task results that show_status.yml has collected."""

import dataclasses
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.errors import BundleError
from ansible_collections.egi.secrets.plugins.module_utils.health.checks import keys
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.backups import NOT_STORED
from ansible_collections.egi.secrets.plugins.module_utils.health.facts import Difference, ServiceFacts
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Finding
from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import report_in
from ansible_collections.egi.secrets.plugins.module_utils.node.deployed import Recipients, key_digest
from ansible_collections.egi.secrets.plugins.module_utils.node.updates import HostUpdates
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import declared_operators
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import is_left_out, one_line, read_error
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import generic_names
from ansible_collections.egi.secrets.plugins.plugin_utils.failover.moves import checker_reports
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import pgp, stored_numbers
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import Status, status_of


def backup_reports(hosts: Iterable[HostVars]) -> dict[str, Any]:
    """Return what `secrets-backup status` printed on each host that was reached; None if it printed nothing."""
    results = {host["inventory_hostname"]: host.get("backup_status") or {} for host in hosts}
    return {host: report_in(result) if result["rc"] == 0 else None for host, result in results.items() if "rc" in result}


def movable_names(host: HostVars) -> list[generic_names.Entry]:
    """Return the generic names that the checker of a node moves."""
    try:
        url = str(host.get("endpoint_failover_dyndns_url") or "")
    except AnsibleError:  # it is set, but refers to hostvars, which cannot be read from here
        url = "any"
    return generic_names.movable_names(host.get("endpoint_failover_names"), url)


def _recipients(hosts: list[HostVars]) -> Recipients | None:
    """Return the backup recipients in the inventory; None if their PGP keys cannot be read. `hosts[0]` must be a node."""
    try:
        operators = {
            key_digest(Path(operator["pgp_key_file"]).expanduser().read_text(encoding="utf-8")): str(operator["name"])
            for operator in hosts[0]["vault_cluster_operators"]
        }
    except AnsibleError, LookupError, OSError, TypeError, ValueError:  # the status must work with a broken inventory
        return None
    return Recipients(operators=operators, hosts=[host["inventory_hostname"] for host in hosts]) if operators else None


def _share_holders(host: HostVars) -> dict[str, list[str]]:
    """Return operator → the fingerprints in their key file, according to a node's inventory; empty if that is unknown."""
    try:
        files = declared_operators.by_name(host.get("vault_cluster_operators"), "pgp_key_file")
        return {name: pgp.fingerprints_in(str(Path(file).expanduser())) for name, file in files.items()}
    except AnsibleError, RuntimeError:  # the status must work with a broken inventory
        return {}


def _parts(host: HostVars) -> dict[str, Any]:
    """Return the sections of a host's status report. If the playbook used read-state.yml, only `member` is available."""
    member = host.get("vault_cluster_member") or {}
    return ({"member": member} if "bundle" in member else {}) | dict(host.get("vault_server_report", {}).get("parts", {}))


def _seal_configs(hosts: Iterable[HostVars]) -> dict[str, tuple[int, int]]:
    """Return the threshold and the number of shares that the active node and sealed nodes report."""
    servers = {host["vault_node_id"]: (host.get("vault_server_state") or {}).get("server") or {} for host in hosts}
    return {
        name: (seal.get("t", 0), seal.get("n", 0))
        for name, server in servers.items()
        if (seal := server.get("seal")) and (seal.get("sealed") or (server.get("leader") or {}).get("is_self"))
    }


def _backup_host_findings(backups: Iterable[HostVars]) -> list[Finding]:
    """Return a finding for each backup host that is not a node and could not be read."""
    return [
        NOT_STORED.found(f"{host['inventory_hostname']} stores backups, but could not be read: {why}.")
        for host in backups
        if "vault" not in host.get("group_names", ["vault"]) and (why := read_error(host).get("why"))
    ]


def _clock_facts(hosts: Iterable[HostVars]) -> dict[str, Any]:
    """Return the fields of `ServiceFacts` about clocks, from the hosts' reports."""
    responses = {host["vault_node_id"]: host.get("vault_server_report", {}).get("api", {}) for host in hosts}
    offsets = {name: response["clock"] for name, response in responses.items() if "clock" in response}
    errors = [responses[host["vault_node_id"]].get("error") for host in hosts if host.get("vault_server_state")]
    return {
        "clocks": {name: (float(offset), float(error)) for name, (offset, error) in offsets.items()},
        "clocks_error": str(next(filter(None, errors), "")),
    }


def _lock_error(result: Mapping[str, Any]) -> str:
    """Return the error from reading the lock; empty if the read succeeded, or was skipped for lack of credentials."""
    if not result or result.get("messages"):
        return ""
    return " ".join(str(result.get("msg") or "no reason given").split())


def _drift_check_result(hosts: list[HostVars]) -> Mapping[str, Any]:
    """Return the result of the drift check.

    A task that fails early, for example on an invalid variable, registers no result, so its error is in a separate variable.
    """
    failures = [host["vault_cluster_compare_error"] for host in hosts if host.get("vault_cluster_compare_error")]
    if failures:
        return {"failed": True, "msg": failures[0]}
    return next((host["vault_config_outcome"] for host in hosts if "vault_config_outcome" in host), {})


def _configuration(result: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the result of the drift check to `ServiceFacts` fields; empty if the check did not run."""
    if not result or result.get("skipped"):
        return {}
    if result.get("failed"):
        return {"drift_error": one_line(str(result.get("msg") or "no reason given"))}
    changes = [Difference(step["action"], step["id"]) for step in result["plan"]]
    details = {name: result.get(name, ()) for name in ("not_compared", "grants", "blocked", "open_blocks")}
    return {"drift": changes, "foreign": result["foreign"], **details}


def _configured_by(hosts: list[HostVars]) -> str | None:
    """Return the release that last configured the service, as the active node reports it; None if that was not read."""
    responses = [host.get("vault_server_report", {}).get("api", {}) for host in hosts]
    return next((str(response["configured_by"]) for response in responses if "configured_by" in response), None)


def _inventory_facts(hosts: list[HostVars]) -> dict[str, Any]:
    """Convert the result of the module applied_inventory to `ServiceFacts` fields."""
    name = "vault_config_applied_inventory"
    result: Mapping[str, Any] = next((host[name] for host in hosts if name in host), {})
    return {
        "inventory": result.get("summary") or None,
        "outdated_checkout": result["message"] if result.get("outdated") else "",
    }


def service_status(
    hosts: Iterable[HostVars],
    lock: Mapping[str, Any] | None = None,
    backups: Iterable[HostVars] = (),
    others: Iterable[HostVars] = (),
) -> Status:
    """Return the status of the core service. part_reports.py covers the optional components.

    Args:
        hosts: variables of the hosts, with the parts of read-report.yml. Reports of checkers are expected
            if they have endpoint_failover_names and a DynDNS service.
        lock: the lock in the active node's report; None if there was no login.
        backups: variables of the hosts that store backups, with their reports.
        others: variables of all hosts that are not nodes.
    """
    nodes, backups, copies, problems = list(hosts), list(backups), {}, []
    for host in nodes:
        node, content = host["vault_node_id"], host.get("vault_cluster_member", {}).get("bundle", "")
        try:
            if keys.bundle_in(content):  # skip invalid JSON, which a health check already reports
                copies[node] = bundles.parse(content, f"on {node}")
        except BundleError as error:
            problems.append(str(error))
    try:
        bundle = bundles.reconcile(copies) if copies else None
    except BundleError as error:
        problems.append(str(error))
        bundle = next(iter(copies.values()))
    findings = [*map(keys.DIFFER.found, problems), *_backup_host_findings(backups)]
    findings += (
        [keys.OLD_THRESHOLD.found(problem) for problem in stored_numbers.problems(bundle, _seal_configs(nodes))]
        if bundle
        else []
    )
    states = [
        {
            "node_id": host["vault_node_id"],
            "site": host["site_name"],
            "state": host.get("vault_server_state"),
            "api_role": host.get("vault_server_report", {}).get("api", {}).get("role", ""),
            "unreachable_ports": host.get("vault_server_report", {}).get("api", {}).get("unreachable_ports", []),
            "address_error": one_line(host.get("vault_server_firewall_error") or ""),
        }
        | read_error(host)
        for host in nodes
    ]
    simulations = {host["vault_node_id"]: host.get("rolling_restart_updates", {}) for host in nodes}
    facts = ServiceFacts(
        parts={host["vault_node_id"]: _parts(host) for host in nodes}
        | {host["inventory_hostname"]: _parts(host) for host in others},
        checkers=checker_reports(nodes),
        backups=backup_reports(backups),
        recipients=_recipients([*nodes, *backups]),
        lock=next(iter((lock or {}).get("messages") or []), None),
        lock_error=_lock_error(lock or {}),
        names=sorted({entry["name"] for host in nodes for entry in movable_names(host)}),
        aliases=generic_names.aliases(entry for host in nodes for entry in host.get("endpoint_failover_names") or []),
        updates={
            name: HostUpdates.from_simulation(result["stdout_lines"]) if result["rc"] == 0 else None
            for name, result in simulations.items()
            if "rc" in result
        },
        configured_by=_configured_by(nodes),
        **_configuration(_drift_check_result(nodes)),
        **_inventory_facts(nodes),
        **_clock_facts(nodes),
    )
    if bundle:
        findings += keys.spare_share(bundle.threshold, bundle.keys.shares_of_operators)
    if bundle and (declared := _share_holders(nodes[0])):
        findings += keys.former_holders(bundle.keys.operator_keys, declared, outdated_checkout=bool(facts.outdated_checkout))
    status = status_of(states, bundle.root_token if bundle else None, findings, facts)
    left_out = [host["inventory_hostname"] for host in backups if is_left_out(host)]
    return dataclasses.replace(status, not_checked=status.not_checked + left_out)
