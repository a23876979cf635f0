"""Checks the settings of the roles monitoring and monitoring_server on the task's host.

No message shows a URL, because a URL can be a credential.
"""

import json
import re
from collections.abc import Mapping

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import muted_warnings

_HEARTBEAT_URL = r"https?://([\w.-]+|\[[0-9a-fA-F:]+\])(:[0-9]{1,5})?(/[!-~]*)?"
_SHARED_URLS = ("monitoring_heartbeat_service_url", "monitoring_heartbeat_warning_url")
# Variable → its minimum and maximum in seconds.
_INTERVALS = {
    "monitoring_interval": (1, 30),
    "monitoring_heartbeat_interval": (5, 3600),
    "monitoring_login_probe_interval": (5, 3600),
}


def check_metrics(task: Operation) -> Findings:
    """Check who may read the metrics, and the intervals of the jobs."""
    problems = [
        f"{name} is '{task.variable(name)}', but must be {low} to {high} seconds."
        for name, (low, high) in _INTERVALS.items()
        if not values.is_within(task.variable(name), low, high)
    ]
    clients = task.variable("monitoring_clients")
    if not isinstance(clients, list) or not all(values.is_ip_address(client, or_network=True) for client in clients):
        problems.append(f"monitoring_clients is {json.dumps(clients)}, but must be a list of IP addresses or networks.")
    return Findings(problems)


def check_heartbeats(task: Operation) -> Findings:
    """Check the URLs of the heartbeats, and their proxy."""
    by_node = task.variable("monitoring_heartbeat_urls")
    own = [str(url).strip() for url in by_node.values()] if isinstance(by_node, Mapping) else []
    shared = [url for name in _SHARED_URLS if (url := str(task.variable(name)).strip())]
    problems = []
    if not isinstance(by_node, Mapping) or not all(re.fullmatch(_HEARTBEAT_URL, url) for url in own):
        problems.append(
            "monitoring_heartbeat_urls must give a URL for each node, such as {vault-infn: 'https://hc-ping.com/…'}."
        )
    if len(set(own)) < len(own):
        problems.append("Two nodes have the same URL in monitoring_heartbeat_urls, so one would hide the other's failure.")
    if len({url for url in shared if re.fullmatch(_HEARTBEAT_URL, url) and url not in own}) < len(shared):
        problems.append(f"{' and '.join(_SHARED_URLS)} must be URLs that differ from all other heartbeat URLs.")
    if shared and not own:
        problems.append(f"{' and '.join(_SHARED_URLS)} also need monitoring_heartbeat_urls.")
    if not re.fullmatch("(http://[^/ ]+:[0-9]{1,5}/?)?", str(task.variable("monitoring_heartbeat_proxy")).strip()):
        problems.append("monitoring_heartbeat_proxy must be a URL with a port, such as http://proxy.example.org:3128.")
    return Findings(problems)


def check_mutes(task: Operation) -> Findings:
    """Check the muted warnings. This needs no defaults of the role."""
    if "monitoring_muted_warnings" not in task.variables or not (entries := task.variable("monitoring_muted_warnings")):
        return Findings()
    return Findings(muted_warnings.read(entries, task.variables["groups"], task.variables["hostvars"])[1])


def check_audit_host(task: Operation) -> Findings:
    """Check where the audit log is sent, and with which TLS files."""
    problems = []
    if not re.match("[A-Za-z0-9._-]*$", host := str(task.variable("monitoring_audit_host"))):
        problems.append(f"monitoring_audit_host is '{host}', but must be a host name without a port.")
    if not values.is_within(port := task.variable("monitoring_audit_port"), 1, 65535):
        problems.append(f"monitoring_audit_port is '{port}', but must be a port.")
    if not all(str(task.variable(f"monitoring_audit_{file}")).startswith("/") for file in ("ca", "certificate", "key")):
        problems.append(
            "monitoring_audit_ca, monitoring_audit_certificate and monitoring_audit_key must be absolute paths on the node."
        )
    return Findings(problems)


def check_prometheus(task: Operation) -> Findings:
    """Check the retention, and that the CA of the service can be read."""
    problems = []
    retention = task.variable("monitoring_server_retention")
    try:
        values.duration(retention, needs_unit=True)
    except ValueError:
        problems.append(f"monitoring_server_retention is '{retention}'. Set it to a duration, such as 90d.")
    try:
        task.variable("__monitoring_server_ca")
    except AnsibleError as error:
        problems.append(str(error))
    return Findings(problems)


def check_alertmanager(task: Operation) -> Findings:
    """Check where the alerts are sent."""
    problems = []
    if not re.match("(.+:[0-9]+)?$", smtp := str(task.variable("monitoring_server_smtp"))):
        problems.append(f"monitoring_server_smtp is '{smtp}'. Set it to a host with its port, such as localhost:25.")
    mail_to = task.variable("monitoring_server_mail_to")
    if not all(re.fullmatch("[^@ ]+@[^@ ]+", address) for address in values.mail_addresses(mail_to)):
        problems.append(
            f"monitoring_server_mail_to is {json.dumps(mail_to)}, which Alertmanager cannot send to. Write each address "
            "with its domain, and separate them with commas."
        )
    problems += [
        f"{name} must begin with https:// or http://."
        for name in ("monitoring_server_webhook", "monitoring_server_heartbeat_url", "monitoring_server_heartbeat_proxy")
        if not re.match("$|https?://[^/]", str(task.variable(name)))
    ]
    return Findings(problems)
