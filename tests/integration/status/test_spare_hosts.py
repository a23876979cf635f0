"""The playbook show_status with hosts in the group spare: a real server that is active, and a port that never responds."""

import json
import os
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import spare_hosts
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.servers import LOOPBACK, Cluster
from testkit.paths import ROOT


def test_a_silent_spare_host_is_not_waited_for(authority, monkeypatch):
    monkeypatch.setattr(spare_hosts, "TIMEOUT", 600.0)
    with socket.create_server((LOOPBACK, 0)) as silent:
        silent.settimeout(60)
        host = {"vault_api_address": f"https://old.test:{silent.getsockname()[1]}", "vault_connect_address": LOOPBACK}
        probe = spare_hosts.Probe(
            {"groups": {"vault": [], "spare": ["old"]}, "hostvars": {"old": host}}, str(authority.ca_file)
        )
        with silent.accept()[0] as connection:
            connection.recv(65536)

            assert probe.active() == []
            with pytest.raises(BlockingIOError):  # the request is still waiting
                connection.recv(1, socket.MSG_DONTWAIT)


@pytest.mark.long
def test_an_active_spare_host_is_reported_as_a_second_cluster(tmp_path, authority, people, request):
    variables = {"ansible_host": LOOPBACK, "ansible_ssh_executable": "false", "service_zone": "bao.test"}
    variables |= {
        "vault_connect_address": LOOPBACK,
        "vault_cluster_ca_file": str(authority.ca_file),
        "vault_version": "2.7.2",
    }
    inventory: dict[str, object] = {"all": {"vars": {**variables, "endpoint_names": [], "vault_node_ipv4": [LOOPBACK]}}}
    for group, name in (("vault", "survivor"), ("spare", "lost")):
        cluster = Cluster(tmp_path / name, [name], authority)
        request.addfinalizer(cluster.stop)
        cluster.start()
        Ceremony(cluster, people, tmp_path / name / "controller").stand_up()
        inventory[group] = {"hosts": {name: {"vault_api_port": cluster[name].port}}}
    (tmp_path / "inventory").mkdir()
    (tmp_path / "inventory/hosts.yml").write_text(json.dumps(inventory))
    (tmp_path / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults\n")

    run = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory", "egi.secrets.operate.show_status"],
        env=os.environ | {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "VAULT_TOKEN": "", "OIDC_ACCESS_TOKEN": ""},
        cwd=tmp_path, capture_output=True, text=True, check=False,
    )  # fmt: skip

    expected = "lost is in the group spare, but its server is active. survivor is active too"
    assert expected in " ".join(run.stdout.split()), run.stdout + run.stderr
