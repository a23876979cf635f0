"""Tests `secrets-certificate` on a real server, with files from a site's own ACME client. No CA has to run."""

from collections.abc import Iterator
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import certificates
from testkit.authority import Authority
from testkit.local.renewal import GENERIC, Site, own_files
from testkit.local.servers import LOOPBACK, Cluster, free_ports


@pytest.fixture
def site(tmp_path: Path, authority: Authority) -> Iterator[Site]:
    cluster, (closed,) = Cluster(tmp_path, ["n0"], authority), free_ports(1)
    no_ca = Mock(root="", binding="", url=f"https://{LOOPBACK}:{closed}/dir", http_port=closed)
    site = Site(cluster.servers[0], authority, no_ca, LOOPBACK)
    try:
        cluster.start()
        yield site
    finally:
        cluster.stop()


def test_the_certificate_from_the_sites_own_acme_client_is_installed(site: Site, authority: Authority) -> None:
    pair = authority.issue(site.server.fqdn, GENERIC)
    assert "Installed the certificate" in site.renew(**own_files(pair))
    assert site.served().sha256 == certificates.fingerprints(pair[0].read_text())[0]
    assert site.renew(**own_files(pair)) == ""
    assert "Use that client" in site.run("renew", "--now", **own_files(pair)).stderr


def test_the_backup_of_an_interrupted_run_stays_until_the_new_certificate_is_served(
    site: Site, authority: Authority
) -> None:
    settings, backup = own_files(authority.issue(site.server.fqdn, GENERIC)), site.home / "backup"
    backup.mkdir()

    site.renew(**settings, ports=free_ports(1))
    assert backup.exists()

    site.renew(**settings)
    assert not backup.exists()
