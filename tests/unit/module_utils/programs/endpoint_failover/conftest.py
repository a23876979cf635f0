import ssl
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import Authority, TcpServer
from testkit.unit.failover.sites import NAME, SECOND, SITES, Sites, auth, settings_of


@pytest.fixture(scope="session")
def authority(tmp_path_factory: pytest.TempPathFactory) -> Authority:
    return Authority(tmp_path_factory.mktemp("authority"))


@pytest.fixture(scope="session")
def certified(authority: Authority) -> ssl.SSLContext:
    """TLS context with a valid certificate for both generic names and the DynDNS server."""
    return authority.context(NAME, SECOND, "dyndns.test")


@pytest.fixture
def sites(tmp_path: Path, authority: Authority, certified: ssl.SSLContext) -> Iterator[Sites]:
    port = failover_servers.free_port(list(SITES.values()))
    settings = settings_of(tmp_path, port=port, ca_file=authority.ca_file)
    sites = Sites(settings, {})
    sites.answers["auth/approle/login"] = (200, auth("s.first"))
    sites.answers["auth/token/renew-self"] = (200, auth("s.first"))
    with ExitStack() as stack:
        for site, address in SITES.items():
            server = TcpServer(failover_servers.responding(certified, sites.handle), address, port)
            sites.servers[site] = stack.enter_context(server)
        yield sites
