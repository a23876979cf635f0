"""Checks the settings of a failover checker."""

from concurrent.futures import ThreadPoolExecutor

from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import cname_problem
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.decide import place_of
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.dns_lookup import lookup
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.errors import SettingsError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import parse
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings


def check_settings(task: Operation) -> Findings:
    """Check the content of a checker's settings file."""
    try:
        parse(task.variable("__endpoint_failover_settings"))
    except SettingsError as error:
        return Findings(str(error).splitlines(), stops=True)
    return Findings()


def check_records(task: Operation) -> Findings:
    """Report generic names that are CNAMEs. Needs valid settings. Unreachable DNS servers are ignored."""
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
        name.name: place_of(tuple(each.result() for each in answers), {}, name.primary) for name, answers in asked.items()
    }
    return Findings([cname_problem(name, place.cname) for name, place in places.items() if place.cname])
