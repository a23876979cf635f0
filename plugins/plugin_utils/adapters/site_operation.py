"""The base class for actions that poll the service until a site passes the checks in failover/drain.py."""

import time
from collections.abc import Callable
from functools import partial
from typing import TypedDict

from ansible_collections.egi.secrets.plugins.module_utils.errors import HoldError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import host_facts
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import observe_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.api.session import ActiveNode
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import drain, generic_names
from ansible_collections.egi.secrets.plugins.plugin_utils.failover.drain_server import Layout, Location, read_service
from ansible_collections.egi.secrets.plugins.plugin_utils.failover.generic_names import DnsServer, Entry
from ansible_collections.egi.secrets.plugins.plugin_utils.waiting import Wait

type Check = Callable[[drain.Service, str], list[str]]

NO_ACTIVE_NODE_MESSAGE = "No active node responds. See egi.secrets.operate.show_status."
POLL_INTERVAL = 0.5  # seconds


class CheckerSettings(TypedDict, total=False):
    """The keys of endpoint_failover_check that operations read, in seconds."""

    view_ttl: float
    shared_interval: float


class SiteOptions(ClusterOptions, LoginOptions):
    """A site, and where to find the generic names."""

    site: str
    patience: float = 90.0  # Seconds to wait for the problems to clear.
    generic_names: list[Entry] | None = None  # The default is endpoint_failover_names.
    dns_servers: list[DnsServer] = option(variable="endpoint_failover_dns_servers", default=[])
    checker_settings: CheckerSettings = option(variable="endpoint_failover_check", default={})


class SiteOperation[Options: SiteOptions](Operation[Options]):
    """An operation that waits for the state of a site."""

    def wait_for(self, options: Options, errors_of: Check, warnings_of: Check, consequence: str) -> drain.Service:
        """Poll the service until neither check reports a problem, and return its state.

        The timeout is `patience` seconds for errors, and a third of that for warnings. Remaining warnings are printed.

        Raises:
            HoldError: the site is unknown, or errors remain after `patience` seconds. Its message ends with `consequence`.
        """
        layout = self.layout(options)
        apis, site = options.connect(), options.site
        wait = Wait(options.patience, stuck_timeout=options.patience / 3)
        hosts = host_facts(self.hosts(options.members))
        with ActiveNode(options.login) as active:
            while True:
                states = observe_nodes(apis)
                service = active.read(apis, states, partial(read_service, layout, apis, states, hosts=hosts))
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

    def require_drainable(self, options: Options) -> None:
        """Raise HoldError if the site cannot be drained safely."""
        service = self.wait_for(options, drain.drain_problems, lambda *_: [], "The site was not drained.")
        for message in drain.takeover_warnings(service, options.site):
            self.warn(f"While {options.site} is stopped, the service is at risk. {message}")

    def layout(self, options: Options) -> Layout:
        """Return the sites, and the generic names that failover can move. Raises HoldError if `site` is unknown."""
        sites = {
            str(host["site_name"]): Location(str(host["vault_node_id"]), host.get("endpoint_address"))
            for host in self.hosts(options.members)
        }
        entries, dyndns_url = self._names_and_url(options)
        aliases, names = generic_names.aliases(entries), generic_names.movable_names(entries, dyndns_url)
        if options.site not in sites:
            raise HoldError(f"site is '{options.site}'. Set it to one of the sites {', '.join(sites)}. Nothing was changed.")
        return Layout(sites, names, aliases, options.dns_servers, float(options.checker_settings.get("view_ttl", 0)))

    def _names_and_url(self, options: Options) -> tuple[list[Entry] | None, str | None]:
        """Return the generic names, and the URL of their DynDNS service."""
        if options.generic_names is not None:
            return options.generic_names, "any"  # a task that lists names says that they can be moved
        # Not `optional_variable`: a value that cannot be read must fail the task, or it would not wait for the names.
        names, url = (
            self.variable(name) if name in self.variables else None
            for name in ("endpoint_failover_names", "endpoint_failover_dyndns_url")
        )
        return names, url
