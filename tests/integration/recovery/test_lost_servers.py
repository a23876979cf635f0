"""recover_quorum refuses to run while the server of a host that is called lost still responds."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.local.cluster.ceremony import Ceremony
from testkit.local.servers import LOOPBACK, Cluster, free_ports
from testkit.paths import ROOT

pytestmark = pytest.mark.long


@pytest.fixture
def port(tmp_path, authority, people):
    """The port of an initialised server."""
    cluster = Cluster(tmp_path / "servers", ["n2"], authority)
    cluster.start()
    try:
        Ceremony(cluster, people, tmp_path / "controller").init().succeeded()
        yield cluster["n2"].port
    finally:
        cluster.stop()


def test_a_proxy_in_the_environment_does_not_hide_a_running_server(tmp_path, port):
    survivor = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "vault_api_port": port}
    lost = {"vault_connect_address": LOOPBACK, "__recovery_raft_log": {"unreachable": True}}
    (tmp_path / "hosts.json").write_text(
        json.dumps({"vault": {"hosts": {"n1": survivor}}, "spare": {"hosts": {"n2": lost}}})
    )
    task = {"include_role": {"name": "egi.secrets.recovery", "tasks_from": "quorum-check-lost"}}
    variables = {"__recovery_lost": ["n2"], "__recovery_fenced": ["n2"]}
    (tmp_path / "play.json").write_text(
        json.dumps([{"hosts": "n1", "gather_facts": False, "vars": variables, "tasks": [task]}])
    )
    proxy = {"https_proxy": f"http://{LOOPBACK}:{free_ports(1)[0]}", "no_proxy": "", "NO_PROXY": ""}

    result = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", tmp_path / "hosts.json", tmp_path / "play.json"],
        cwd=ROOT, env=os.environ | proxy, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
    )  # fmt: skip

    assert "n2 can be reached and has the data of a member" in result.stdout, result.stdout + result.stderr
