"""The node as a member of the cluster."""

from testinfra.host import Host

from testkit.lab.hosts import Lab
from testkit.lab.inspection import permissions

GROUPS = ["vault"]


def test_only_root_can_read_the_unseal_bundle(host: Host) -> None:
    assert permissions(host, "/etc/openbao/unseal-bundle.json") == "root:root 600"


def test_the_node_is_unsealed(lab: Lab, hostname: str) -> None:
    assert lab.api(hostname, "GET", "sys/health?standbyok=true").status == 200
