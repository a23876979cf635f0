"""Tests the loss of the active node in a three-node cluster that is configured as in `make demo`."""

import subprocess
from contextlib import chdir, suppress

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import NodeError
from demo.service import PATIENCE, DemoCluster, address_of
from testkit.authority import Authority
from testkit.local.fedcloud.user import COMMAND, PACKAGE
from testkit.local.servers import free_ports, server_binary
from testkit.stand_ins.checkin import checkin
from testkit.waiting import wait_for


@pytest.fixture(scope="module")
def demo(tmp_path_factory):
    directory = tmp_path_factory.mktemp("demo")
    authority = Authority(directory)
    with chdir(directory), checkin(authority, *free_ports(1)) as provider:
        service = DemoCluster(authority, server_binary())
        try:
            service.configure(provider)
            yield service, provider
        finally:
            service.cluster.stop()


def test_each_node_steps_down_when_asked(demo):
    """Two step-downs cover both the node that initialised the cluster and a node that joined it."""
    service, _ = demo
    for _ in range(2):
        before = service.active()

        def stepped_down(before=before):
            with suppress(NodeError), service.first.client() as client:
                if service.active() is not before:
                    return True
                client.write("sys/step-down", {})
            return False

        wait_for(stepped_down, PATIENCE, before.journal)


def test_a_user_reads_and_writes_after_the_active_node_was_killed(demo, tmp_path):
    service, provider = demo
    active = service.active()
    others = ",".join(address_of(server) for server in service.servers if server is not active)
    environment = {
        "HOME": str(tmp_path),
        "PYTHONPATH": str(PACKAGE),
        "FEDCLOUD_VAULT_ENDPOINT": address_of(active),
        "EGI_SECRETS_NODES": f"{address_of(active)}={others}",
        "VAULT_CACERT": str(service.cluster.ca_file),
        "OIDC_ACCESS_TOKEN": provider.token("ada@egi.eu"),
    }

    def secret(*arguments):
        return subprocess.check_output([*COMMAND, "secret", *arguments], env=environment, text=True).strip()

    secret("put", "before", "password=first")

    active.kill()

    assert secret("get", "before", "password") == "first"
    secret("put", "after", "password=second")
    assert secret("get", "after", "password") == "second"
