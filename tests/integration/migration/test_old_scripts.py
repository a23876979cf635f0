"""Tests the search for the old cron script. Local directories stand in for the old hosts."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT

pytestmark = pytest.mark.long


def test_search_finds_a_script_among_binary_files_and_fails_on_an_unreadable_path(tmp_path):
    (tmp_path / "script/vault.d").mkdir(parents=True)
    (tmp_path / "script/binary").write_bytes(b"\xff\xfe\0nic/update")
    (tmp_path / "script/vault.d/check").write_bytes(b"# Jos\xe9\ncurl -u name:valid-secret /nic/update\n")
    (tmp_path / "closed").mkdir(mode=0)
    hosts = {name: {"migration_old_script_paths": [str(tmp_path / name)]} for name in ("script", "closed", "missing")}
    variables = {"ansible_connection": "local", "hide_secrets": True, "endpoint_failover_secrets": {"name": "valid-secret"}}
    (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"hosts": hosts, "vars": variables}}))
    task = {"import_role": {"name": "egi.secrets.migration", "tasks_from": "check-old-scripts"}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]))
    # Make root subject to file permissions, as it is on a network file system.
    limited = [] if os.geteuid() else ["setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-all"]

    output = subprocess.run(
        [*limited, Path(sys.executable).with_name("ansible-playbook"), "-i", tmp_path / "hosts.yml", tmp_path / "play.yml"],
        cwd=ROOT, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
    ).stdout  # fmt: skip

    assert "vault.d/check on script has a host secret" in output, output
    assert "has skipped a path on closed" in output
    assert output.count("failed=1") == 2
    assert "valid-secret" not in output
