"""Checks the settings of the failover checkers, and their first reports. For the role endpoint_failover."""

import json
import re
from concurrent.futures import ThreadPoolExecutor

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import cname_problem
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.decide import place_of
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.dns_lookup import lookup
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.errors import SettingsError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import parse
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.failover.first_check import judge_first_check

_MAIL_TO = "endpoint_failover_mail_to"
_CRON_ADDRESS = re.compile(r"[A-Za-z0-9][A-Za-z0-9@%+=/._-]*")  # with another character, Debian's cron sends no mail at all
_SOURCES = (
    "These settings come from endpoint_names, site_name, endpoint_failover_dns_servers, endpoint_failover_check and the "
    "other variables endpoint_failover_*."
)


def check_secrets(task: Operation) -> Findings:
    """Check that each generic name that can move has a host secret."""
    secrets = task.variable("endpoint_failover_secrets")
    missing = sorted(
        entry["name"] for entry in task.variable("__endpoint_failover_movable") if not secrets.get(entry["name"])
    )
    problem = (
        f"endpoint_secrets has no secret for {', '.join(missing)}. Set the host secret from the DynDNS service for each "
        "generic name, encrypted with ansible-vault. Without a DynDNS service, remove endpoint_failover_dyndns_url."
    )
    return Findings([problem] if missing else [], stops=True)


def check_mail(task: Operation) -> Findings:
    """Check that cron accepts the mail addresses of each host."""
    declared = [task.variable(_MAIL_TO), *(host.get(_MAIL_TO) for host in task.hosts(task.variable("ansible_play_hosts")))]
    return Findings(
        [
            f"{_MAIL_TO} is {json.dumps(value)}, which cron refuses. Separate the addresses with commas, and use only "
            "letters, digits and @%+=/._- in them."
            for value in declared
            if not all(map(_CRON_ADDRESS.fullmatch, values.mail_addresses(value)))
        ]
    )


def check_ca_files(task: Operation) -> Findings:
    """Check that the CA files of the cluster and of the DynDNS server can be read."""
    try:
        task.variable("__endpoint_failover_ca_files")
    except AnsibleError as error:
        return Findings([str(error)])
    return Findings()


def check_addresses(task: Operation) -> Findings:
    """Check that no site has a loopback address. A controller that is a node can resolve its own name to 127.0.1.1."""
    hosts = [host["inventory_hostname"] for host in task.hosts() if str(host["endpoint_address"]).startswith("127.")]
    problem = (
        f"endpoint_address of {', '.join(hosts)} is a loopback address, which the checkers would write to DNS. Set it to "
        "the address that users connect to."
    )
    return Findings([problem] if hosts else [], stops=True)


def check_settings(task: Operation) -> Findings:
    """Check the content of a checker's settings file."""
    try:
        parse(task.variable("__endpoint_failover_settings"))
    except SettingsError as error:
        return Findings([*str(error).splitlines(), _SOURCES], stops=True)
    return Findings()


def check_records(task: Operation) -> Findings:
    """Report generic names that are CNAMEs. Needs valid settings. Unreachable DNS servers are ignored."""
    if task.variables["groups"].get("dns"):  # the role dns_server corrects the records on our own servers
        return Findings()
    checker = parse(task.variable("__endpoint_failover_settings"))
    with ThreadPoolExecutor() as pool:
        asked = {
            name: [
                pool.submit(lookup, name.name, server, checker.rules.dns_timeout, name.dyndns.host)
                for server in name.servers
            ]
            for name in checker.names
        }
    places = {
        name.name: place_of(tuple(answer.result() for answer in answers), {}, name.primary)
        for name, answers in asked.items()
    }
    return Findings([cname_problem(name, place.cname) for name, place in places.items() if place.cname])


def check_running(task: Operation) -> Findings:
    """Check that the checker on the task's host has made a check."""
    status = task.variable("__endpoint_failover_first_status")
    if judge_first_check(status)["made"]:
        return Findings()
    error = status.get("stderr", "").strip()
    problem = (
        f"The checker on {task.variable('inventory_hostname')} made no check within 90 s ({error}). "
        "Run `journalctl -t endpoint-failover` there. If it shows no error, cron has not started the checker. "
        f"{task.variable('__endpoint_failover_cron_advice')}"
    )
    return Findings([problem])


def check_updates(task: Operation) -> Findings:
    """Refuse generic names that the checker reports as CNAMEs, and warn of test updates that have failed.

    A failure of an external DynDNS server must not block the rest of the deployment.
    """
    joined = task.variable("__endpoint_failover_joined_status")
    status = task.variable("__endpoint_failover_first_status") if joined.get("skipped") else joined
    updates = [host.get("endpoint_failover_dyndns_trial", {}) for host in task.hosts(task.variable("ansible_play_hosts"))]
    errors = dict.fromkeys(update["stderr"].strip() for update in updates if update.get("rc"))
    return Findings(
        [cname_problem(name, target) for name, target in judge_first_check(status)["cnames"].items()],
        [f"{' '.join(errors)} See docs/failover.md."] if errors else [],
    )
