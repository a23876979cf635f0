"""Which sealed servers `auto-unseal watch` restarts. The server is real, and scripts replace systemctl and journalctl.

The scenario auto-unseal has systemd, and a server that really misses a rotation.
"""

import pytest

from testkit.local.auto_unseal import Site
from testkit.local.configured import Configured
from testkit.local.servers import Cluster, free_ports
from testkit.waiting import wait_for

FAILED_ELECTION = (
    "2027-01-01T13:00:00.000Z [ERROR] core: error performing key upgrades: no decryption key available for term 2"
)
SYSTEMCTL = """case "$*" in
  show*openbao.service) echo "MainPID=$(cat pid)"; echo InvocationID=1f ;;
  "try-restart openbao.service") [ ! -e refuse ] || exit 1; touch restart; while [ -e restart ]; do sleep 0.1; done ;;
esac"""
JOURNALCTL = 'if [ "$1" = --sync ]; then mv unsynced journal; else cat journal; fi'


class Host:
    """A node without shares of its own, so that the test unseals it."""

    def __init__(self, service, site):
        self.service, self.site, self.server, self.bin = service, site, service.cluster["n1"], site.directory / "bin"
        self.bin.mkdir()
        for name, script in {"systemctl": SYSTEMCTL, "journalctl": JOURNALCTL}.items():
            (self.bin / name).write_text(f"#!/bin/sh\ncd {self.bin}\n{script}\n")
            (self.bin / name).chmod(0o755)

    def wait(self, condition):
        wait_for(condition, 60, lambda: self.site.log("watch"))

    def obstacle(self):
        file = self.site.directory / "runtime/obstacle"
        return file.read_text() if file.exists() else None

    def unseal(self):
        self.service.unseal(self.server)
        self.wait(lambda: self.obstacle() == "" and self.service.is_active(self.service.client()))

    def seal(self, journal=FAILED_ELECTION):
        """Seal the server, and restart it if auto-unseal asks for that. Return whether it has."""
        (self.bin / "pid").write_text(str(self.server.process.pid))
        (self.bin / "unsynced").write_text(journal)
        self.service.client().write("sys/seal", {})
        self.wait(lambda: self.obstacle() or (self.bin / "restart").exists())
        if restarted := (self.bin / "restart").exists():
            self.server.restart()
            (self.bin / "restart").unlink()
            self.wait(self.obstacle)
        return restarted

    @property
    def paused(self):
        return not (self.site.state / "allowed").exists()


@pytest.fixture(scope="module")
def service(tmp_path_factory, authority):
    cluster = Cluster(tmp_path_factory.mktemp("seal"), ["n1"], authority)
    with Configured.running(cluster) as started:
        yield started


@pytest.fixture
def host(service, tmp_path):
    host = Host(service, Site("n1", tmp_path, free_ports(1)[0], service.cluster["n1"].directory))
    host.site.start("watch")
    try:
        host.unseal()
        yield host
    finally:
        host.site.stop()


def test_a_server_that_has_sealed_itself_is_restarted_once(host):
    assert (host.seal(), host.paused) == (True, False)
    assert "It holds no shares" in host.obstacle()
    host.unseal()

    assert (host.seal(), host.paused) == (False, True)


def test_a_server_that_a_person_has_sealed_is_not_restarted(host):
    assert (host.seal(journal=""), host.paused) == (False, True)


@pytest.mark.long
@pytest.mark.parametrize(
    ("file", "content"),
    [
        ("rollback", ""),
        ("bin/journalctl", "#!/bin/sh\nexit 1"),
        ("bin/systemctl", "#!/bin/sh\nexit 1"),
        ("bin/refuse", ""),
        ("runtime/self-seal.json", "{"),
    ],
    ids=["unfinished upgrade", "unreadable journal", "unknown unit", "failed restart", "damaged record"],
)
def test_auto_unseal_pauses_if_the_restart_is_not_safe(host, file, content):
    (host.site.directory / file).write_text(content)

    assert (host.seal(), host.paused) == (False, True)


@pytest.mark.long
def test_a_paused_node_is_not_restarted_and_its_old_journal_does_not_explain_a_later_seal(host):
    host.site.run_ok("hold")
    assert (host.seal(), host.paused) == (False, True)
    host.unseal()
    assert not host.paused

    assert (host.seal(), host.paused) == (False, True)
