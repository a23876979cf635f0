"""A node that could not open its audit file when it became active. See docs/runbooks/damaged-node.md."""

import signal

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import state
from testkit.local.configured import Configured
from testkit.local.servers import Cluster
from testkit.paths import ROOT
from testkit.waiting import wait_for

pytestmark = pytest.mark.long


def test_the_repaired_file_is_written_after_a_step_down_but_not_after_a_reload(tmp_path, authority, request):
    cluster, log = Cluster(tmp_path, ["n1"], authority), tmp_path / "audit.log"
    request.addfinalizer(cluster.stop)
    server = cluster["n1"]
    with (server.directory / "server.hcl").open("a") as configuration:
        for name, path in {"file": log, "second": "discard"}.items():
            configuration.write(f'audit "file" "{name}" {{\n  options {{\n    file_path = "{path}"\n  }}\n}}\n')
    service = Configured.start(cluster, ROOT / "files/policies")

    def is_written():
        wait_for(lambda: service.is_active(service.client()), 60, server.journal)
        service.client().read("sys/mounts")
        return log.is_file() and log.stat().st_size > 0

    assert is_written()
    server.restart()
    log.unlink()
    log.mkdir()  # unlike a wrong owner, this also stops a server that runs as root
    service.unseal(server)
    assert not is_written()
    log.rmdir()
    log.touch()

    server.process.send_signal(signal.SIGHUP)
    wait_for(lambda: "reload triggered" in server.journal(), 60, server.journal)
    assert not is_written()
    assert state.audit_of(log, server.process.pid)["open"] is False

    service.client().write("sys/step-down", {})
    wait_for(lambda: state.audit_of(log, server.process.pid)["open"], 60, server.journal)
    assert is_written()
