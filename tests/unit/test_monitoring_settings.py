"""The preflights of the roles monitoring and monitoring_server refuse settings that cannot work."""

import pytest

from testkit.inventories import Inventory


def problems(clients):
    return Inventory("lab", monitoring_clients=clients).preflight_problems("vault-infn", "monitoring")


@pytest.mark.parametrize(
    "clients", [[], ["192.0.2.1", "2001:db8::1"], ["192.0.2.7/24", "2001:db8::/32"], ["192.000.002.001"]]
)
def test_addresses_and_networks_are_accepted(clients):
    assert problems(clients) == []


@pytest.mark.parametrize(
    "client",
    ["999.1.1.1", "192.0.2.0/33", "192.0.2.1:9090", "2001:db8:1", "192.0.2.010", "fe80::1%eth0", "a.example.org", 1],
)
def test_other_clients_are_refused(client):
    (problem,) = problems(["192.0.2.1", client])
    assert "must be a list of IP addresses or networks" in problem


URL, OTHER_URL = "https://ping.example.org/secret-1", "https://ping.example.org/secret-2"
URLS = {"heartbeat_urls": {"vault-infn": URL}}


def node_problems(settings):
    variables = {f"monitoring_{name}": value for name, value in settings.items()}
    return Inventory("lab", monitoring_clients=[], **variables).preflight_problems("vault-infn", "monitoring")


def test_heartbeat_urls_may_end_with_a_line_break():
    assert node_problems(URLS | {"heartbeat_service_url": f"{OTHER_URL}\n", "heartbeat_proxy": "http://a:b@proxy:1\n"}) == []


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"interval": 31}, "monitoring_interval is '31', but must be 1 to 30 seconds."),
        ({"heartbeat_interval": "4"}, "monitoring_heartbeat_interval is '4', but must be 5 to 3600 seconds."),
        ({"login_probe_interval": "5m"}, "monitoring_login_probe_interval is '5m', but must be 5 to 3600 seconds."),
        ({"heartbeat_urls": [URL]}, "must give a URL for each node"),
        ({"heartbeat_urls": {"vault-infn": "ping.example.org/secret-1"}}, "must give a URL for each node"),
        ({"heartbeat_urls": {"vault-infn": URL, "vault-ifca": f"{URL}\n"}}, "Two nodes have the same URL"),
        (URLS | {"heartbeat_service_url": URL}, "must be URLs that differ"),
        (URLS | {"heartbeat_service_url": "secret-2"}, "must be URLs that differ"),
        (URLS | {"heartbeat_service_url": OTHER_URL, "heartbeat_warning_url": OTHER_URL}, "must be URLs that differ"),
        ({"heartbeat_warning_url": URL}, "also need monitoring_heartbeat_urls"),
        ({"heartbeat_proxy": "http://user:secret-1@proxy"}, "must be a URL with a port"),
        ({"muted_warnings": [{"check": "NoSuchCheck"}]}, "monitoring_muted_warnings"),
        ({"audit_host": "logs:2514"}, "is 'logs:2514', but must be a host name without a port."),
        ({"audit_port": 65536}, "is '65536', but must be a port."),
        ({"audit_key": "server.key"}, "must be absolute paths on the node"),
    ],
)
def test_a_setting_of_a_node_is_refused_without_showing_a_url(settings, expected):
    (problem,) = node_problems(settings)
    assert (expected in problem, "secret-" in problem) == (True, False), problem


@pytest.mark.parametrize(
    ("variable", "value", "expected"),
    [
        ("monitoring_server_retention", 90, "is '90'. Set it to a duration, such as 90d."),
        ("monitoring_server_retention", "long", "is 'long'. Set it to a duration, such as 90d."),
        ("monitoring_server_smtp", "mail", "is 'mail'. Set it to a host with its port"),
        ("monitoring_server_mail_to", "root", 'is "root", which Alertmanager cannot send to'),
        ("monitoring_server_webhook", "chat.example.org", "must begin with https:// or http://."),
        ("monitoring_server_heartbeat_url", "https:///", "must begin with https:// or http://."),
        ("monitoring_server_heartbeat_proxy", "proxy:3128", "must begin with https:// or http://."),
        ("vault_cluster_ca_file", "/no/such/file", "(/no/such/file) does not exist"),
    ],
)
def test_a_setting_of_the_monitoring_host_is_refused(variable, value, expected):
    found = Inventory("lab", **{variable: value}).preflight_problems("monitor", "monitoring_server")
    assert f"{variable} {expected}" in " ".join(found)
