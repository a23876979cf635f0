"""The base class for actions that poll the service until a site passes the checks in failover/drain.py."""

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.errors import HoldError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import host_facts
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import observe_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.api.session import ActiveNode
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import drain, generic_names
from ansible_collections.egi.secrets.plugins.plugin_utils.failover.drain_server import read_service
from ansible_collections.egi.secrets.plugins.plugin_utils.waiting import Wait

Check = Callable[[drain.Service, str], list[str]]

NO_ACTIVE_NODE_MESSAGE = "No active node responds. See egi.secrets.operate.show_status."
POLL_INTERVAL = 0.5  # seconds
_URL = "endpoint_failover_dyndns_url"


class SiteOperation(Operation):
    """An operation with the options `site`, `patience`, `generic_names`, `dns_servers` and `checker_settings`."""

    def wait_for(self, options: dict[str, Any], errors_of: Check, warnings_of: Check, consequence: str) -> drain.Service:
        """Poll the service until neither check reports a problem, and return its state.

        The timeout is `patience` seconds for errors, and a third of that for warnings. Remaining warnings are printed.

        Raises:
            HoldError: errors remain after `patience` seconds. Its message ends with `consequence`.
        """
        apis, site = arguments.connection(options), options["site"]
        wait = Wait(options["patience"], stuck_timeout=options["patience"] / 3)
        hosts = host_facts(self.hosts(options["members"]))
        with ActiveNode(options) as active:
            while True:
                states = observe_nodes(apis)
                service = active.read(apis, states, partial(read_service, options, apis, states, hosts=hosts))
                errors = (
                    errors_of(service, site)
                    if service
                    else [str(active.refusal or active.read_error or NO_ACTIVE_NODE_MESSAGE)]
                )
                warnings = warnings_of(service, site) if service else []
                problems = " ".join(errors or warnings)
                if not problems or active.login_expired or wait.is_over(problems, possible=bool(errors)):
                    break
                time.sleep(POLL_INTERVAL)
        if errors or not service:
            raise HoldError(" ".join([*errors, consequence]))
        for warning in warnings:
            self.warn(warning)
        return service

    def require_drainable(self, options: dict[str, Any]) -> None:
        """Raise HoldError if the site cannot be drained safely."""
        service = self.wait_for(options, drain.drain_problems, lambda *_: [], "The site was not drained.")
        for message in drain.takeover_warnings(service, options["site"]):
            self.warn(f"While {options['site']} is stopped, the service is at risk. {message}")

    def with_sites(self, given: dict[str, Any]) -> dict[str, Any]:
        """Add `sites` and `aliases` to the options, and keep only the generic names that failover can move.

        Raises HoldError if the requested site is unknown.
        """
        options, site = dict(given), given["site"]
        options["sites"] = {
            str(host["site_name"]): {"node": str(host["vault_node_id"]), "address": host.get("endpoint_address")}
            for host in self.hosts(options["members"])
        }
        options["aliases"] = generic_names.aliases(options["generic_names"])
        options["generic_names"] = generic_names.movable_names(options["generic_names"], self._dyndns_url())
        if site not in options["sites"]:
            raise HoldError(
                f"site is '{site}'. Set it to one of the sites {', '.join(options['sites'])}. Nothing was changed."
            )
        return options

    def _dyndns_url(self) -> str:
        """Return the URL of the DynDNS service.

        If the task sets `generic_names`, assume that the service exists and return a placeholder.
        """
        if "generic_names" in self._task.args:
            return "any"
        return str(self.variable(_URL) or "") if _URL in self.variables else ""
