"""The firewall tables that limit the connections from each address."""

from testinfra.host import Host

from testkit.lab.hosts import Lab
from testkit.lab.inspection import exposure, firewall

GROUPS = ["vault", "dns", "dyndns"]
SERVICES = {"vault": "metrics", "dns": "dns", "dyndns": "dyndns"}
PORTS = {"vault": 9100, "dns": 53, "dyndns": 443}
LIMITS = {"vault": 0, "dns": 50, "dyndns": 50}
# The last octets of the lab's addresses that have no limit: this machine, the nodes, the DNS and DynDNS servers, Prometheus.
EXEMPT = {"vault": [50], "dns": [1, 11, 12, 13, 20, 21, 22], "dyndns": [1, 11, 12, 13]}


def test_the_unit_is_enabled_and_has_a_sandbox(host: Host, group: str) -> None:
    unit = f"{SERVICES[group]}-connections.service"
    assert host.service(unit).is_enabled
    assert host.service(unit).is_running
    assert exposure(host, unit) < 6.0


def test_the_rules_are_loaded(host: Host, group: str, lab: Lab) -> None:
    chains = firewall(host, f"{SERVICES[group]}_connections")
    assert chains["input"] == [
        "type filter hook input priority filter - 10; policy accept;",
        f"tcp dport {PORTS[group]} ct state new jump opened",
    ]
    *exempt, ipv4, ipv6 = chains["opened"]
    loopback = {"ip saddr 127.0.0.1 accept", "ip6 saddr ::1 accept"}
    assert set(exempt) - loopback == {f"ip saddr {lab.subnet}.{octet} accept" for octet in EXEMPT[group]}
    assert ipv4 == f"add @ipv4 {{ ip saddr ct count over {LIMITS[group]} }} reject with tcp reset"
    assert ipv6 == f"add @ipv6 {{ ip6 saddr & ffff:ffff:ffff:ffff:: ct count over {LIMITS[group]} }} reject with tcp reset"
