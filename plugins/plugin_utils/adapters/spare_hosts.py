"""Finds the hosts of the group spare whose server is active."""

import threading
import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node

MIN_SECONDS = 1.0  # time for a response, if a node's report takes even less
TIMEOUT = 10.0


class Probe:
    """Asks the APIs of the spare hosts in the background, while a node's report is read. Such hosts are often switched off.

    Args:
        variables: the variables of the task.
        ca_file: the CA certificates of the nodes.
    """

    def __init__(self, variables: Mapping[str, Any], ca_file: str) -> None:
        self._active: list[str] = []
        self._threads = [threading.Thread(target=self._ask, args=(node, ca_file), daemon=True) for node in _nodes(variables)]
        self._deadline = time.monotonic() + MIN_SECONDS
        for thread in self._threads:
            thread.start()

    def active(self) -> list[str]:
        """Return the inventory names of the hosts that have responded by now, and are active."""
        for thread in self._threads:
            thread.join(max(0.0, self._deadline - time.monotonic()))
        return sorted(self._active)

    def _ask(self, node: Node, ca_file: str) -> None:
        with suppress(SecretsError):
            if Api(node, ca_file, TIMEOUT).health().role == "active":
                self._active.append(node.name)


def _nodes(variables: Mapping[str, Any]) -> list[Node]:
    """Return the spare hosts, except those whose address a member has taken over."""
    groups, hostvars, nodes = variables["groups"], variables["hostvars"], []
    for name in groups.get("spare", []):
        with suppress(AnsibleError, KeyError, SecretsError):  # a spare host needs no address
            url = str(hostvars[name]["vault_api_address"])
            if all(url != hostvars[member]["vault_api_address"] for member in groups["vault"]):
                nodes.append(Node(name, url, str(hostvars[name]["vault_connect_address"])))
    return nodes
