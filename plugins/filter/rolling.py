"""Filters of the rolling restart. The decisions are in module_utils."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.operate import planned, rolling
from ansible_collections.egi.secrets.plugins.module_utils.operate.rolling import HostUpdates
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named

HostVars = Mapping[str, Any]


def _nodes(hosts: Iterable[HostVars], report: Mapping[str, Any] | None = None) -> list[rolling.Node]:
    """Return the members, with what they run and what they should run.

    Args:
        hosts: variables of the hosts, with vault_server_state.
        report: report of a checker, which says where the generic names are; None if there are no names.
    """
    found = []
    for host in hosts:
        state = host["vault_server_state"]
        server = state["server"] or {}
        found.append(
            rolling.Node(
                name=host["inventory_hostname"],
                running=state["versions"]["running"],
                wanted=str(host["vault_version"]),
                pending=(*state["restart_pending"], *_host_updates(host)),
                active=bool((server.get("leader") or {}).get("is_self")),
                names=tuple(planned.at_site(report, host["site_name"])) if report else (),
                free_space={path: each["free_percent"] for path, each in state["filesystems"].items() if each},
            )
        )
    return found


def _host_updates(host: HostVars) -> tuple[str, ...]:
    """Return why update-hosts.yml must update and reboot a host. Other playbooks do not look for updates."""
    updates = HostUpdates.from_simulation(host.get("rolling_restart_updates", {}).get("stdout_lines", []))
    packages = f"updates of Debian packages: {updates.packages}"
    return ((packages,) if updates.packages else ()) + (("the last updates need a reboot",) if updates.reboot else ())


def rolling_problems(hosts: Iterable[HostVars], product: str, min_free: float | str) -> list[str]:
    """Return why the rolling restart may not begin. See rolling.version_problems and rolling.disk_problems.

    `min_free` is text if it was given on the command line.
    """
    nodes = _nodes(hosts)
    return rolling.version_problems(product_named(product), nodes) + rolling.disk_problems(nodes, float(min_free))


def rolling_version_problems(hosts: Iterable[HostVars], product: str) -> list[str]:
    """Return why hosts cannot run the version in the inventory. See rolling.version_problems."""
    return rolling.version_problems(product_named(product), _nodes(hosts))


def rolling_plan(hosts: Iterable[HostVars], report: Mapping[str, Any] | None = None) -> dict[str, Any]:
    """Return the `order` of the restarts, its `description`, and the `newest` running version. Arguments: see `_nodes`."""
    nodes = _nodes(hosts, report)
    return {"order": rolling.order(nodes), "description": rolling.plan(nodes), "newest": rolling.newest(nodes)}


def holds_of_others(holds: Mapping[str, Mapping[str, Any]], holder: str, sites: Collection[str]) -> list[str]:
    """Return a sentence for each site that somebody else holds.

    Args:
        holds: `holds` in the result of the module site_hold.
        holder: value of `by` in our own holds.
        sites: sites in the inventory. The hold of a removed site is ignored.
    """
    return [
        f"{site} is held by {hold['by'] or 'somebody'} ({hold['why'] or 'no reason given'})."
        for site, hold in holds.items()
        if site in sites and hold["by"] != holder
    ]


class FilterModule:
    """Filters of the rolling restart."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "rolling_problems": rolling_problems,
            "rolling_version_problems": rolling_version_problems,
            "rolling_plan": rolling_plan,
            "rolling_moves": planned.destinations,
            "holds_of_others": holds_of_others,
        }
