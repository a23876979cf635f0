"""Collect a host's status over SSH, and query its API from the controller in parallel."""

import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any, TypedDict, override
from urllib.parse import urlsplit

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import (
    broken_hosts,
    login_options,
    part_reports,
    spare_hosts,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import lock
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import measure_clock
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import ledger
from ansible_collections.egi.secrets.plugins.plugin_utils.status import ports

_TIMEOUT = 2.0  # seconds per API request
_REPORT_SECONDS = 90  # the module allows 30 s for each of its commands
_SLOW_SSH = 15  # SSH connection timeout in seconds when retrying a slow host
_TIMED_OUT_RE = re.compile("timeout|timed out", re.IGNORECASE)
_API_VARIABLES = ("vault_node_id", "vault_api_address", "vault_connect_address", "vault_cluster_ca_file")


class NodeOptions(TypedDict):
    """The one option of the module node_state that this action reads too."""

    ports: list[int | str]


class Options(BaseOptions):
    # These two are passed on to the module. They are empty on a host that is not a node.
    node: NodeOptions = option(default={})
    member: dict[str, Any] = {}


class ActionModule(Action[Options]):
    """See plugins/modules/host_report.py.

    The expected firewall table is in the task's variable `host_report_firewall`. As an option, it would fail the whole
    task if it cannot be rendered.
    """

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        self.variables = task_vars or {}
        for_module: dict[str, Any] = {"groups": self.variables["group_names"]}
        for_module["commands"] = part_reports.commands(lambda name: self._variable(name) if name in self.variables else None)
        api_query, spares, reachable = None, None, {}
        with ThreadPoolExecutor() as pool:
            if "vault" in for_module["groups"]:
                login = login_options.from_environment()
                node, url, address, ca_file = (str(self._variable(name)) for name in _API_VARIABLES)
                api_query = pool.submit(_query_api, login, node, url, address, ca_file)
                spares = spare_hosts.Probe(self.variables, ca_file)
                options = self.read_options()
                for_module |= {"node": dict(options.node), "member": options.member}
                reachable = {
                    port: pool.submit(ports.is_reachable, urlsplit(url).hostname or "", address, port, ca_file, _TIMEOUT)
                    for port in map(int, options.node["ports"])
                }
                try:
                    for_module["node"]["firewall_definition"] = self._variable("host_report_firewall")
                except AnsibleError as error:  # such as a member whose name does not resolve
                    result["firewall_error"] = str(error)
            found = self._read(for_module)
        api = api_query.result() if api_query else {}
        api["unreachable_ports"] = [port for port, connected in reachable.items() if not connected.result()]
        # SSH timed out although the API responds, so the host is up, perhaps behind a slow jump host. Retry with a longer
        # timeout.
        if "role" in api and found.get("unreachable") and _TIMED_OUT_RE.search(found["msg"]):
            self._connection.set_option("timeout", max(_SLOW_SSH, self._connection.get_option("timeout")))
            found = self._read(for_module)
        api["active_spares"] = spares.active() if spares else []
        return result | found | ({"api": api} if api_query else {})

    def _read(self, for_module: dict[str, Any]) -> dict[str, Any]:
        try:
            found = broken_hosts.within(
                _REPORT_SECONDS,
                self._connection,
                lambda: broken_hosts.with_retry(
                    lambda: self._execute_module(module_args=for_module, task_vars=self.variables)
                ),
            )
            if found.get("failed"):
                broken_hosts.probe(self._connection, self._low_level_execute_command)
        except AnsibleConnectionFailure as error:
            return {"unreachable": True, "msg": str(error)}
        return dict(found)

    def _variable(self, name: str) -> Any:  # noqa: ANN401
        return self._templar.template(self.variables[name])


def _query_api(login: Login, name: str, url: str, address: str, ca_file: str) -> dict[str, Any]:
    """Return a node's role (such as active) and clock offset.

    For the active node, if credentials are available, also return the lock status in the format of the run_lock module,
    and the release of this collection that last configured the service.
    """
    try:
        api = Api(Node(name, url, address), ca_file, _TIMEOUT)
        health, offset = measure_clock(api)
    except SecretsError as error:
        return {"error": str(error)}
    found: dict[str, Any] = {"role": health.role, "clock": [round(offset.middle, 3), round(offset.uncertainty, 3)]}
    if health.role == "active" and login.has_credentials:
        try:
            with session.as_operator(login, api) as server:
                found["lock"] = {"messages": [lock.describe(lock.read(server), health.second)]}
                with suppress(SecretsError):  # the comparison of the configuration reports an unreadable ledger
                    found["configured_by"] = ledger.configured_by(server)
        except SecretsError as error:
            if not login.agent_problem:  # the lookup has_login reports that
                found["lock"] = {"msg": str(error)}
    return found
