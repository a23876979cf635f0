"""Report the ports of the service that a firewall blocks."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, override
from urllib.parse import urlsplit

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.node import connections
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action

_JOIN_PORT_VARIABLES = {"vault_api_port": "vault_api_address", "vault_cluster_port": "vault_cluster_address"}
_SSH = "backup_ssh_port"
# Copied from the defaults of the roles backup and auto_unseal, because hostvars does not include role defaults.
_SSH_PORT, _TANG_PORT = 22, 8210
_ADVICE = "Allow it in the firewalls of both hosts (such as ufw) and of their sites: docs/runbooks/stand-up.md#firewalls."


@dataclass(frozen=True)
class Target:
    """A port of a host, and the variable that sets it."""

    host: str
    addresses: list[str]
    port: int
    variable: str

    def __str__(self) -> str:
        return f"{self.host} ({', '.join(self.addresses)}) on TCP port {self.port} ({self.variable})"


class Options(BaseOptions):
    config_file: str  # A node without this file is new.
    members: list[str]  # Inventory names of the members that are up.
    joining: str = ""  # Raft node id of a node that counts as new although it is installed.
    warn_only: bool = False  # Do not fail for a new or joining node either.


class ActionModule(Action[Options]):
    """Report the ports of the service that a firewall blocks.

    Connects from the controller to the node, and from the node to the other members. No server has to listen. Fails if a new
    node could not join. Everything else is a warning, so that repairs work while a site is cut off.
    """

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars) | {"changed": False}
        options = self.read_options()
        variables = task_vars or {}
        node, hostvars, groups = variables["inventory_hostname"], variables["hostvars"], variables["groups"]
        others = [name for name in groups["vault"] if name in options.members and name != node]
        receivers = [*others, *(name for name in groups.get("backup", ()) if name not in groups["vault"])]
        targets = [target for name in others for target in _member_targets(name, hostvars[name])]
        targets += [target for name in receivers for target in _backup_targets(name, hostvars[name])]
        # Test the SSH port only from new nodes. On installed nodes, the role backup tests the complete SSH login.
        sent = [{"addresses": each.addresses, "port": each.port, "only_new": each.variable == _SSH} for each in targets]
        try:
            found: dict[str, Any] = self._execute_module(
                "egi.secrets.connections", {"targets": sent, "config_file": options.config_file}, task_vars=variables
            )
        except AnsibleConnectionFailure:
            # Leave it to a later task to report this host. With any_errors_fatal, failing here would abort the play for all
            # hosts.
            return result
        if found.get("failed"):
            return result | dict(found)
        api = _api_target_for_controller(node, hostvars[node])
        tried = [(node, target, state) for target, state in zip(targets, found["states"], strict=True)]
        tried.append(("The controller", api, connections.states([(api.addresses, api.port)])[0]))

        problems = []
        for source, target, state in tried:
            if state == connections.BLOCKED:
                message = f"{source} cannot connect to {target}."
                new = found["new"] or options.joining in (
                    hostvars[name].get("vault_node_id") for name in (node, target.host)
                )
                if new and target.variable in _JOIN_PORT_VARIABLES and not options.warn_only:
                    problems.append(message)
                else:
                    terminal.warn(f"{message} {_ADVICE}")
            elif state == connections.CLOSED and target.variable == _SSH:
                terminal.warn(f"No SSH server responds at {target}, so it gets no backups. Set {_SSH} for that host.")
        return result | ({"failed": True, "msg": "\n".join([*problems, _ADVICE])} if problems else {})


def _member_targets(name: str, host: Mapping[str, Any]) -> Iterator[Target]:
    ports = [(urlsplit(host[address]).port or 443, variable) for variable, address in _JOIN_PORT_VARIABLES.items()]
    ports += [(port, "vault_server_extra_ports") for port in host.get("vault_server_extra_ports", ())]
    if values.boolean(host.get("auto_unseal_enabled", False)):
        ports.append((host.get("auto_unseal_port", _TANG_PORT), "auto_unseal_port"))
    addresses = list(host["vault_peer_addresses"])
    return (Target(name, addresses, values.integer(port), variable) for port, variable in ports)


def _backup_targets(name: str, host: Mapping[str, Any]) -> Iterator[Target]:
    with suppress(AnsibleError, LookupError, ValueError):  # the backup role reports invalid values itself
        address = host.get("backup_address") or host["vault_peer_addresses"][0]
        yield Target(name, [str(address)], values.integer(host.get(_SSH, _SSH_PORT)), _SSH)


def _api_target_for_controller(name: str, host: Mapping[str, Any]) -> Target:
    url = urlsplit(host["vault_api_address"])
    return Target(name, [str(host.get("vault_connect_address") or url.hostname)], url.port or 443, "vault_api_port")
