"""Update the DNS records of the generic names directly, for use while no failover checkers are running."""

from functools import partial
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import DnsError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Name, parse
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import pointing


class Options(BaseOptions):
    names: pointing.DeclaredNames
    host_secrets: dict[str, str] = {}  # The host secret of each generic name.
    addresses: dict[str, str] | None = None  # The address for each generic name. Default is that of its first candidate.


class ActionModule(Operation[Options]):
    """Point the generic names at addresses while no failover checkers run.

    It sends the updates from the task's host, and waits until all DNS servers have them. It needs no login.
    """

    _requires_connection = True

    @override
    def secrets(self, options: Options) -> list[str]:
        """Return the host secrets."""
        return list(map(str, options.host_secrets.values()))

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        if not options.names["settings"]:
            message = "There is no DynDNS service. Change the addresses of the generic names in DNS now."
            return {"changed": False, "message": message}
        settings = parse(pointing.with_usable_urls(options.names["settings"]))
        wanted = {name.name: [settings.sites[site].address for site in name.candidates] for name in settings.names}
        if options.addresses is not None:
            wanted = {name: [address] for name, address in options.addresses.items()}
        moved = pointing.point(settings.names, wanted, partial(self._update, options), check_mode=self.check_mode)
        verb = "Would be moved" if self.check_mode else "Moved"
        return {"changed": bool(moved), "message": f"{verb}: {', '.join(moved) or 'no name'}. Clients follow after the TTL."}

    def _update(self, options: Options, name: Name, address: str) -> None:
        request = {"url": name.dyndns.url, "host": name.dyndns.host, "connect_address": name.dyndns.address}
        request |= {"ca": options.names["dyndns_ca"], "secret": options.host_secrets[name.name]}
        result = self.run_on_host("egi.secrets.dyndns_update", request | {"address": address}, secret=True)
        if result.get("failed") or result.get("unreachable"):
            raise DnsError(f"{name.name} was not moved: {result['msg']}. Correct this, and run this again.")
