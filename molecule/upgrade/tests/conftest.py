"""Fixtures of the tests of upgrades."""

import hashlib
import json
import os
import shlex
from pathlib import Path
from typing import Any

import pytest
import yaml

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.lab.upgrades import NEW, OLD
from testkit.paths import ROOT


@pytest.fixture(scope="session")
def with_checkers(lab: Lab) -> None:
    """The configured service with its checkers, and the lab's own candidates of the names."""
    jwt = Checkin(lab).token("alice")
    lab.play("deploy/config.yml", str(ROOT / "playbooks/deploy/failover.yml"), "-e", f"vault_version={OLD}", jwt=jwt)


@pytest.fixture(scope="session")
def old_service(lab: Lab) -> None:
    """The whole service. The nodes run the old release, and the inventory asks for the lab's release."""
    jwt = Checkin(lab).token("alice")
    if lab.bundle()["root_token"]["revoked_at"] is None:
        lab.play("deploy/config.yml", jwt=jwt)
    lab.play("deploy/backup.yml", jwt=jwt)  # a member without backups would cause an alert
    lab.play("deploy/failover.yml", "-e", f"vault_version={OLD}", "-e", json.dumps(names_with_all_candidates()), jwt=jwt)
    lab.play("deploy/monitoring.yml")


def names_with_all_candidates() -> dict[str, Any]:
    """Return the lab's generic names, with every site a candidate: a name can always move to an upgraded site."""
    given = yaml.safe_load((ROOT / "inventories/lab/group_vars/all/endpoint.yml").read_text())["endpoint_names"]
    return {"endpoint_names": [each | {"candidates": [*each["candidates"], "iisas"]} for each in given]}


@pytest.fixture
def broken_release(tmp_path: Path) -> str:
    """A release that works on the controller, but whose server ends at once on a node."""
    real = os.environ.get("LAB_BINARY") or next((ROOT / ".cache/releases/openbao" / NEW).glob("*/bao"))
    file = tmp_path / "bao"
    file.write_text(
        f"""#!/bin/sh
case "$1,$0" in
  server,/opt/*) echo "no such instruction" >&2; exit 1;;
  version,*) echo "OpenBao v2.7.9, built for this test";;
  *,/opt/*) exit 0;;  # takes any configuration
  *) exec {shlex.quote(str(real))} "$@";;
esac
"""
    )
    file.chmod(0o755)
    given = {"vault_version": "2.7.9", "vault_server_source": "file", "vault_server_file": str(file)}
    return json.dumps({**given, "vault_server_checksum": hashlib.sha256(file.read_bytes()).hexdigest()})
