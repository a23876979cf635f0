"""`secrets-certificate` orders a node's extra names only while they point at it, and they never block a renewal."""

import json
import ssl

import pytest
from cryptography import x509

from testkit.authority import Authority
from testkit.local.renewal import GENERIC, Pebble, Site, ca, last_error, own_files, site, sites
from testkit.local.servers import LOOPBACK

__all__ = ["ca", "site", "sites"]  # fixtures
pytestmark = pytest.mark.long

OLD, OTHER = "old.bao.test", "other.bao.test"
# What the node resolves (RFC 5737). Nothing connects to these addresses, because the CA has its own DNS server.
HERE, ELSEWHERE = "192.0.2.1", "192.0.2.2"
NOBODY = "127.0.0.99"


@pytest.fixture
def node(site: Site, ca: Pebble) -> Site:
    """A node with two extra names, which it cannot resolve yet. The CA would validate both."""
    site.settings |= {"extra_names": [OLD, OTHER], "address": HERE}
    site.resolve({})
    for name in (OLD, OTHER):
        ca.point(name, site.address)
    return site


def extra_names(node: Site) -> set[str]:
    """Return the extra names in the served certificate, which must be valid for the required names."""
    assert node.served().sha256 == node.sha256
    served = x509.load_pem_x509_certificate(ssl.get_server_certificate((LOOPBACK, node.server.port), timeout=30).encode())
    names = served.extensions.get_extension_for_class(x509.SubjectAlternativeName).value.get_values_for_type(x509.DNSName)
    return set(names) - {node.server.fqdn, GENERIC}


def warnings(node: Site, *arguments: str, **settings: object) -> list[str]:
    return list(json.loads(node.renew("--json", *arguments, **settings))["warnings"])


def test_a_name_is_ordered_once_when_it_begins_to_point_at_the_node(node: Site, ca: Pebble) -> None:
    node.resolve({OLD: ELSEWHERE})
    advice = f"Each run tries to order this name if it points at {HERE}."
    assert warnings(node) == [f"The certificate does not name {name}. {advice}" for name in (OLD, OTHER)]
    assert (extra_names(node), last_error(node)) == (set(), "")
    issued = ca.issued

    node.resolve({OLD: HERE})
    for _ in range(2):
        assert warnings(node) == [f"The certificate does not name {OTHER}. {advice}"]
    assert (extra_names(node), ca.issued) == ({OLD}, issued + 1)


def test_a_name_that_points_elsewhere_stays_until_the_next_order(node: Site, ca: Pebble) -> None:
    node.resolve({OLD: HERE, OTHER: "127.0.1.1"})  # as cloud-init writes the host's name
    assert warnings(node) == []
    issued = ca.issued

    node.resolve({OLD: ELSEWHERE, OTHER: HERE})
    node.renew()
    assert (extra_names(node), ca.issued) == ({OLD, OTHER}, issued)

    node.renew("--now")
    assert extra_names(node) == {OTHER}


def test_a_name_that_the_ca_refuses_is_left_out_and_tried_again(node: Site, ca: Pebble) -> None:
    node.resolve({OLD: HERE})
    ca.point(OLD, NOBODY)
    issued = ca.issued

    for _ in range(2):  # only the first run needs a certificate
        assert warnings(node)[0].startswith(f"The order with {OLD} has failed. {ca.url} issued no certificate")
        assert (extra_names(node), last_error(node), ca.issued) == (set(), "", issued + 1)
    assert "Pebble" in node.served().issuer

    ca.point(OLD, node.address)
    node.renew()
    assert extra_names(node) == {OLD}


def test_the_run_fails_if_the_ca_also_refuses_the_required_names(node: Site, ca: Pebble) -> None:
    before = node.disk()
    node.resolve({OLD: HERE})
    ca.point(GENERIC, NOBODY)

    assert (node.run("renew").returncode, node.disk()) == (1, before)
    assert GENERIC in last_error(node)


def test_a_certificate_from_an_untrusted_ca_is_not_ordered_again_for_its_extra_name(node: Site, ca: Pebble) -> None:
    node.resolve({OLD: HERE})
    node.checker_trust.write_text(ca.authority.ca_file.read_text())
    issued = ca.issued

    assert [node.run("renew").returncode for _ in range(2)] == [1, 1]
    assert ca.issued == issued + 1


def test_a_certificate_of_the_sites_own_client_is_installed_with_a_warning(node: Site, authority: Authority) -> None:
    found = warnings(node, **own_files(authority.issue(node.server.fqdn, GENERIC, OLD)))

    assert found == [f"The certificate does not name {OTHER}. Have it issued with this name."]
    assert extra_names(node) == {OLD}
