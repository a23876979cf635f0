"""`auto-unseal watch` with one real server. The node has no key, so this needs neither tang nor clevis."""

from contextlib import ExitStack

from testkit.local.auto_unseal import Site
from testkit.local.configured import Configured
from testkit.local.servers import Cluster, free_ports
from testkit.paths import ROOT
from testkit.waiting import wait_for


def test_a_manual_seal_pauses_auto_unseal_until_operators_unseal_the_server(tmp_path, authority):
    cluster = Cluster(tmp_path, ["n1"], authority)
    site = Site("n1", tmp_path / "site", free_ports(1)[0], cluster["n1"].directory)
    allowed = site.state / "allowed"
    with ExitStack() as stack:
        stack.callback(cluster.stop)
        stack.callback(site.stop)
        service = Configured.start(cluster, ROOT / "files/policies")
        site.start("watch")
        wait_for(allowed.exists, 60, lambda: site.log("watch"))

        service.client().write("sys/seal", {})

        wait_for(lambda: "Operators must unseal it" in site.log("watch"), 60, lambda: site.log("watch"))
        assert not allowed.exists()
        assert "Auto-unseal resumes when operators unseal it" in site.run("release").stderr
        service.client().write("sys/unseal", {"key": service.share})
        wait_for(allowed.exists, 60, lambda: site.log("watch"))
