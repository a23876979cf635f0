"""Checks of the results of the actions connect and platform. Run them with `run_once`."""

from collections.abc import Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.node import version
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.play_hosts import PlayHosts
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings

_OLDEST_UPGRADE = "1.7.0"
_FIRST_INSTALLATION = "No reachable node belongs to a cluster, and a first installation needs every member."


def check_reachable(task: Operation) -> Findings:
    """Refuse a run that needs every host of the play. The option `note` says why it does."""
    refusal = PlayHosts.read(task.variables).refusal()
    return Findings([refusal] if refusal else [], stops=True)


def check_commands(task: Operation) -> Findings:
    """Refuse a host that SSH reaches, but that cannot run a command."""
    if hosts := ", ".join(PlayHosts.read(task.variables).without_commands):
        return Findings([f"No command can be run on {hosts}. Correct the error above. Nothing was changed."], stops=True)
    return Findings()


def check_first_installation(task: Operation) -> Findings:
    """Refuse a new cluster while a member is down, because that member may have the data of another one."""
    hosts = PlayHosts.read(task.variables)
    if set(hosts.down).isdisjoint(task.variables["groups"].get("vault", ())):
        return Findings()
    nodes = _platforms(task, "vault")
    if any(platform.get("has_bundle") for platform in nodes.values()):
        return Findings()
    # An error, for example of sudo, must not look like a missing cluster.
    errors = [
        f"Cannot tell whether {name} belongs to a cluster. {platform.get('msg', '')} Nothing was changed."
        for name, platform in nodes.items()
        if "has_bundle" not in platform
    ]
    return Findings(errors or [hosts.refusal(_FIRST_INSTALLATION)], stops=True)


def check_upgrade(task: Operation) -> Findings:
    """Refuse a service that is too old for this release.

    This reads the hosts, not the cluster's data: a restored backup has the version of its time, and needs a deployment.
    """
    versions = {name: platform.get("installed_by") for name, platform in _platforms(task, "vault", "dns", "dyndns").items()}
    oldest = version.numbers(_OLDEST_UPGRADE)
    too_old = [f"{name} with {found}" for name, found in versions.items() if found and version.numbers(found) < oldest]
    if not too_old or version.VERSION in versions.values():  # after the upgrade, a host that returns late must catch up
        return Findings()
    limit = "If another host has this release already, add it to --limit. " if "ansible_limit" in task.variables else ""
    problem = (
        f"A release before {_OLDEST_UPGRADE} has deployed {', '.join(too_old)}. Upgrade to {_OLDEST_UPGRADE} first: install "
        "the commit e3b25105, and run its egi.secrets.site with a login until the status does not report ProgramsDiffer. "
        f"See docs/upgrading.md. {limit}Nothing was changed."
    )
    return Findings([problem])


def _platforms(task: Operation, *groups: str) -> dict[str, Mapping[str, Any]]:
    """Return the result of `platform` for each host of these groups that is still in the play."""
    names = {name for group in groups for name in task.variables["groups"].get(group, ())}
    hosts = [name for name in task.variables["ansible_play_hosts"] if name in names]
    return {name: task.variables["hostvars"][name].get("__reachability_platform", {}) for name in hosts}
