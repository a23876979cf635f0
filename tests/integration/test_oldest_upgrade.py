"""The check before a deployment refuses a service that a release before 1.7.0 has deployed. The hosts are this machine."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.version import VERSION
from testkit.local.servers import free_ports
from testkit.paths import ROOT
from testkit.system_programs import need

NEXT_PLAY = "PLAY [Check the nodes and the settings of the service]"


def check(tmp_path, versions, *arguments):
    """Run deploy.check on hosts that report these versions, and return its output. The DynDNS host is down."""
    need("ssh")
    down = {"ansible_host": "127.0.0.1", "ansible_port": free_ports(1)[0], "ansible_connection": "ssh"}
    variables = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
    variables |= {"service_zone": "test", "vault_connect_address": "127.0.0.1", "vault_api_port": free_ports(1)[0]}
    variables |= {"endpoint_names": [], "vault_version": "2.7.2", "ansible_remote_tmp": str(tmp_path / "remote")}
    groups = {"vault": {"one": {}, "two": {}}, "dns": {"ns": {}}, "dyndns": {"names": down}, "monitoring": {"watch": {}}}
    inventory = {"all": {"vars": variables}} | {name: {"hosts": hosts} for name, hosts in groups.items()}
    (tmp_path / "inventory").mkdir()
    (tmp_path / "inventory/hosts.yml").write_text(json.dumps(inventory))
    (tmp_path / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults\n")
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "HOME": str(tmp_path)}
    # The hosts share one /etc, so an extra variable replaces the registered result.
    reported = {"__reachability_platform": {"installed_by": f"{{{{ {versions}.get(inventory_hostname, '') }}}}"}}
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory", "egi.secrets.deploy.check", "--check"]
    command += ["-e", json.dumps(reported), *arguments]
    result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    assert result.returncode, "the inventory has no TLS files"
    return " ".join((result.stdout + result.stderr).split())


@pytest.mark.parametrize(
    ("versions", "arguments", "expected"),
    [
        ({"one": "1.6.0", "two": "1.0.0"}, (), "one with 1.6.0, two with 1.0.0."),
        pytest.param({"one": "1.6.9", "two": "1.7.0"}, (), "one with 1.6.9.", marks=pytest.mark.long),
        pytest.param({"ns": "1.6.9"}, (), "ns with 1.6.9.", marks=pytest.mark.long),
        pytest.param({"one": "1.6.0", "two": VERSION}, ("--limit", "one"), "add it to --limit", marks=pytest.mark.long),
    ],
    ids=["nodes", "one node", "DNS server", "limit"],
)
def test_an_older_service_is_refused_with_the_commit_to_upgrade_through(tmp_path, versions, arguments, expected):
    last_task = check(tmp_path, versions, *arguments).rpartition("TASK [")[2]

    assert [text for text in (expected, "commit e3b25105", "Nothing was changed") if text not in last_task] == [], last_task
    assert "PLAY [" not in last_task


@pytest.mark.long
@pytest.mark.parametrize(
    "versions",
    [{}, {"one": "1.7.0", "two": "1.10.0"}, {"one": "1.6.0", "ns": VERSION}],
    ids=["new hosts", "supported releases", "a host that has missed upgrades"],
)
def test_other_services_are_checked_further(tmp_path, versions):
    output = check(tmp_path, versions)

    assert NEXT_PLAY in output, output
    assert "e3b25105" not in output
