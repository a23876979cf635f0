"""The proxies for heartbeats reach the settings of a node and of Alertmanager."""

from typing import Any

import pytest
import yaml
from ansible.template import trust_as_template

from testkit.inventories import Inventory
from testkit.paths import ROOT

PROXY = "http://user:p%40ss@proxy.example.org:3128"


def rendered(role: str, template: str, **variables: Any) -> dict[str, Any]:
    lookup = trust_as_template(f"{{{{ lookup('template', '{ROOT}/roles/{role}/templates/{template}') }}}}")
    return yaml.safe_load(Inventory("lab", **variables).templar("vault-iisas", role).template(lookup))


@pytest.mark.parametrize(
    ("all_variables", "with_urls", "expected"), [(f"{PROXY}\n", True, PROXY), ("", True, ""), (PROXY, False, None)]
)
def test_a_node_has_the_proxy_only_in_the_file_with_the_secret_urls(all_variables, with_urls, expected):
    variables = {"monitoring_heartbeat_proxy": all_variables, "with_urls": with_urls, "vault_server_check_settings": {}}
    assert rendered("monitoring", "settings.json.j2", **variables).get("proxy") == expected


@pytest.mark.parametrize(("variables", "expected"), [(f"{PROXY}\n", PROXY), ("", None)])
def test_alertmanager_uses_the_proxy_only_for_its_heartbeat(variables, expected):
    receivers = rendered(
        "monitoring_server",
        "alertmanager.yml.j2",
        monitoring_server_heartbeat_proxy=variables,
        monitoring_server_heartbeat_url="https://heartbeat.example.org/ping",
        monitoring_server_webhook="https://chat.example.org/hook",
    )["receivers"]
    http = {
        receiver["name"]: hook.get("http_config", {})
        for receiver in receivers
        for hook in receiver.get("webhook_configs", [])
    }
    assert (http["heartbeat"].get("proxy_url"), http["operators"]) == (expected, {})
