"""Checks the settings of a failover checker."""

from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import cname_problem
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.decide import place_of
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.dns_lookup import lookup
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.errors import SettingsError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import parse
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings


def check_settings(content: dict[str, Any]) -> Findings:
    """Check the content of a checker's settings file."""
    try:
        parse(content)
    except SettingsError as error:
        return Findings(str(error).splitlines())
    return Findings()


def check_records(content: dict[str, Any]) -> Findings:
    """Validate the checker's settings, then report generic names that are CNAMEs. Unreachable DNS servers are ignored."""
    if (found := check_settings(content)).problems:
        return found
    checker = parse(content)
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
