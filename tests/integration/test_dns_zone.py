"""A reinstalled DNS primary, whose secondary leaves the run after the preflight. A script replaces `dig`."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT

pytestmark = pytest.mark.long

COPY = "echo 'zone.test. 60 IN SOA ns. mail. 7 1 1 1 1'"


def create_zone(tmp_path, dig, zones_of_secondary):
    """Return the zone file that the primary would write, or None, and the output."""
    (tmp_path / "dig").write_text(f"#!/bin/sh\ncat > /dev/null\n{dig}\n")
    (tmp_path / "dig").chmod(0o700)
    variables = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "hide_secrets": True}
    variables |= {"dns_server_address": "127.0.0.1", "dns_server_name": "ns", "dns_server_contact": "mail"}
    variables |= {"dns_zone": "zone.test", "dns_server_transfer_key": "key", "__dns_server_packages": {"changed": True}}
    hosts = {"one": {"dns_server_kind": "primary", "__dns_server_has_zones": []}, "down": {"dns_server_kind": "secondary"}}
    hosts["two"] = {"dns_server_kind": "secondary", "__dns_server_has_zones": zones_of_secondary}
    template, zone = ROOT / "roles/dns_server/templates/zone.j2", tmp_path / "zone"
    tasks = [
        {"fail": {}, "when": "dns_server_kind == 'secondary'"},
        {"import_role": {"name": "egi.secrets.dns_server", "tasks_from": "create-zone"}},
        {"template": {"src": str(template), "dest": str(zone)}, "check_mode": False},
    ]
    (tmp_path / "hosts.yml").write_text(json.dumps({"dns": {"hosts": hosts, "vars": variables}}))
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "dns", "gather_facts": False, "tasks": tasks}]))
    playbook = Path(sys.executable).with_name("ansible-playbook")
    command = [playbook, "--check", "-i", tmp_path / "hosts.yml", tmp_path / "play.yml"]
    environment = os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    done = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    return zone.read_text() if zone.exists() else None, " ".join((done.stdout + done.stderr).split())


@pytest.mark.parametrize(("zones", "expected"), [(["zone.test"], "SOA ns. mail. 7 "), ([], "@ NS ns.")])
def test_the_zone_is_empty_only_if_the_preflight_saw_no_copy(tmp_path, zones, expected):
    zone, output = create_zone(tmp_path, COPY, zones)

    assert expected in (zone or ""), output


@pytest.mark.parametrize("dig", ["exit 9", f"{COPY}; exit 9", f"{COPY}; echo '; Transfer failed.'"])
def test_no_zone_is_created_if_the_copy_is_missing_or_incomplete(tmp_path, dig):
    zone, output = create_zone(tmp_path, dig, ["zone.test"])

    assert (zone, "The zone zone.test was not created" in output) == (None, True), output
