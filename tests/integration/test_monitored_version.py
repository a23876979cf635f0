"""The last play of an upgrade gives the monitoring host the new version, and never fails the run."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.newest_release import newer_release_pattern
from testkit.local.servers import free_ports
from testkit.paths import ROOT

pytestmark = pytest.mark.long


def last_play(tmp_path, playbook, monitoring, **node):
    """Run the play with an /etc/prometheus of its own, and without systemd. Return its output."""
    node |= {"vault_product": "openbao", "vault_version": "2.8.1", "vault_newest_release_url": "file:///releases"}
    inventory = {"vault": {"hosts": {"one": node}}, "monitoring": {"hosts": monitoring}}
    (tmp_path / "hosts.yml").write_text(json.dumps(inventory))
    plays = yaml.safe_load((ROOT / f"playbooks/operate/{playbook}.yml").read_text())
    (tmp_path / "play.yml").write_text(json.dumps(plays[-1:]))
    (tmp_path / "etc/prometheus").mkdir(parents=True)
    (tmp_path / "prometheus-blackbox-exporter").symlink_to("/bin/true")
    mounts = 'cp /etc/passwd /etc/group "$0" && mount --bind "$0" /etc && mount -t tmpfs tmpfs /run && exec "$@"'
    command = ["unshare", "--user", "--map-root-user", "--mount", "sh", "-c", mounts, tmp_path / "etc"]
    command += [Path(sys.executable).with_name("ansible-playbook"), "-i", tmp_path / "hosts.yml", tmp_path / "play.yml"]
    own = {"HOME": str(tmp_path), "ANSIBLE_REMOTE_TMP": str(tmp_path), "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    done = subprocess.run(command, cwd=ROOT, env=os.environ | own, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return " ".join(done.stdout.split())


HERE = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}


@pytest.mark.parametrize("playbook", ["upgrade_cluster", "update_hosts"])
def test_the_version_is_written_and_hosts_with_problems_are_only_reported(tmp_path, playbook):
    down = {"ansible_host": "127.0.0.1", "ansible_port": free_ports(1)[0]}
    hosts = {"here": HERE, "down": down, "broken": HERE | {"ansible_python_interpreter": "/bin/false"}}

    output = last_play(tmp_path, playbook, hosts, rolling_restart_health={"leader": "one"})

    assert "SSH cannot reach down. The servers are not affected" in output
    assert "broken could not be updated. The servers are not affected" in output
    assert newer_release_pattern("2.8.1", "openbao") in (tmp_path / "etc/prometheus/blackbox.yml").read_text()


def test_a_monitoring_host_that_hangs_counts_as_down(tmp_path):
    (tmp_path / "hangs").write_text("#!/bin/sh\nexec sleep 120\n")
    (tmp_path / "hangs").chmod(0o700)
    slow = {"ansible_ssh_executable": str(tmp_path / "hangs"), "ansible_ssh_timeout": 1, "ansible_become": False}

    output = last_play(tmp_path, "upgrade_cluster", {"slow": slow}, rolling_restart_health={"leader": "one"})

    assert "slow: The host hangs" in output
    assert "The servers are not affected" in output


def test_an_unfinished_upgrade_does_not_end_the_alert(tmp_path):
    last_play(tmp_path, "upgrade_cluster", {"here": HERE})

    assert not (tmp_path / "etc/prometheus/blackbox.yml").exists()
