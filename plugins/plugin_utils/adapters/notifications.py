"""Checks that the inventory configures notifications. This does not need the ansible-vault password."""

from collections.abc import Mapping, Sequence

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars

_DOCS_HINT = "See docs/monitoring.md."


def warnings(groups: Mapping[str, Sequence[str]], hostvars: Mapping[str, HostVars]) -> list[str]:
    """Return a warning for each kind of problem that would cause no notification."""
    nodes, monitors = groups.get("vault", ()), groups.get("monitoring", ())
    no_heartbeat = [node for node in nodes if not has_heartbeat(node, hostvars[node])]
    if monitors:
        return [
            warning
            for name in monitors
            if (warning := _monitoring_host_warning(name, hostvars[name], all_nodes_call=not no_heartbeat))
        ]
    if not no_heartbeat or any(is_set(hostvars[node], "monitoring_clients") for node in nodes):
        return []
    if len(no_heartbeat) < len(nodes):
        return [
            f"Nobody is notified if {' or '.join(no_heartbeat)} fails. Add it to monitoring_heartbeat_urls. {_DOCS_HINT}"
        ]
    return [f"No notifications are configured. Set monitoring_heartbeat_urls, or add a monitoring host. {_DOCS_HINT}"]


def has_heartbeat(name: str, host: HostVars) -> bool:
    """Return whether the inventory has a heartbeat URL for a node."""
    try:
        return name in (host.get("monitoring_heartbeat_urls") or {})
    except AnsibleError:  # the URLs are encrypted with ansible-vault
        return True


def _monitoring_host_warning(name: str, host: HostVars, *, all_nodes_call: bool) -> str:
    mail, webhook = (is_set(host, f"monitoring_server_{setting}") for setting in ("mail_to", "webhook"))
    if not mail and not webhook:
        what = f"Nobody gets the alerts of {name}. Set monitoring_server_mail_to or monitoring_server_webhook."
    elif not webhook and not is_set(host, "monitoring_server_smtp"):
        what = (
            f"Nobody gets the alerts of {name} unless it runs a mail server, and no role installs one. Set "
            "monitoring_server_smtp: to localhost:25 if it has one."
        )
    elif not all_nodes_call and not is_set(host, "monitoring_server_heartbeat_url"):
        what = f"Nobody is notified if {name} fails. Set monitoring_server_heartbeat_url."
    else:
        return ""
    return f"{what} {_DOCS_HINT}"


def is_set(host: HostVars, name: str) -> bool:
    """Return whether a host has a variable that is not empty."""
    try:
        return bool(host.get(name))
    except AnsibleError:  # the value is encrypted with ansible-vault
        return True
