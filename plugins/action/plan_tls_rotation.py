"""Decide on the next step of a change of certificates or CAs."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal, tls_rotation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions


class Options(BaseOptions):
    listeners: list[dict[str, Any]]  # From `tls_listeners`.
    older: bool = False  # Whether certificates may be older than the served ones.


class ActionModule(Operation[Options]):
    """Decide on the next step of a change of certificates or CAs.

    Reads what the role `tls_rotation` has registered, and connects from the task's host to Check-in and the DynDNS service.
    Prints the step, or fails if a client could not connect after it. Changes nothing.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        members = self.variables["groups"]["vault"]
        absent = [name for name in members if name not in self.variables["ansible_play_hosts"]]
        nodes = self.hosts([name for name in members if name not in absent])
        vms = [self.variables["hostvars"][name] for name in self.variables["groups"].get("clients", [])]
        new = {node["inventory_hostname"]: node["vault_server_tls_checked"]["certificate"] for node in nodes}
        # Skip the nodes that renew their own certificates.
        new = {name: certificate for name, certificate in new.items() if certificate}
        external = []
        for service in tls_rotation.external_services(self._external_services()):
            result = self.run_on_host("egi.secrets.tls_listeners", {"listeners": [service["listener"]], "ca": service["ca"]})
            if result.get("failed"):
                return result
            external.append(result | {"item": service})
        plan = tls_rotation.next_step(nodes, options.listeners, new, vms, external, older=options.older, absent=absent)
        if plan["problems"]:
            return {"failed": True, "msg": f"{' '.join(plan['problems'])} Nothing was changed."}
        terminal.say(plan["description"])
        return {"changed": False, **plan}

    def _external_services(self) -> list[dict[str, str]]:
        """Return the other services that a node connects to."""

        def setting(name: str) -> str:  # self.hosts() cannot be used: it fails on variables that refer to hostvars
            return self.variable(name) if name in self.variables else ""

        return [
            {
                "name": "Check-in",
                "url": setting("vault_config_issuer"),
                "address": "",
                "variable": "vault_config_issuer_ca_file",
                "ca_file": setting("vault_config_issuer_ca_file"),
            },
            {
                "name": "the DynDNS service",
                "url": setting("endpoint_failover_dyndns_url"),
                "address": setting("endpoint_failover_dyndns_address"),
                "variable": "endpoint_failover_dyndns_ca_file",
                "ca_file": setting("endpoint_failover_dyndns_ca_file"),
            },
        ]
