"""The commands with which operators find a backup, and copy it to their controller."""

import json
import re
import shutil
import sys

import pytest

from testkit.local.backups import service, sites
from testkit.local.recipes.shells import ansible_environment, output_of
from testkit.manual import Page

__all__ = ["service", "sites"]  # fixtures

pytestmark = pytest.mark.long

PAGE = Page("docs/runbooks/restore-cluster.md")


def test_a_node_lists_all_its_verified_backups_and_the_newest_is_fetched(sites, tmp_path):
    storage = sites.ifca.settings.storage
    assert sites.send() == ""
    (storage / "20200201T000000Z-infn.backup").write_text("damaged")
    (good,) = (sites.file(backup) for backup in sites.stored() if backup.verified)
    older = [f"202001{day:02}T000000Z-infn" for day in range(1, 31)]  # a deleted mount is only in older backups
    for name in older:
        shutil.copy(good.with_suffix(".json"), storage / f"{name}.json")
    host = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
    (tmp_path / "inventory").write_text(json.dumps({"vault": {"hosts": {"node": host}}, "backup": {"hosts": {}}}))
    variables, values = ansible_environment(tmp_path), {"/var/backups/secrets": storage}

    listed = re.findall(r"(?m)^(\S+)\.json$", output_of(PAGE.block("-m shell", values), tmp_path, variables, "password\n"))
    assert listed == [*older, good.stem]

    values |= {"HOST": "node", "20261218T120007Z-vault-infn": listed[-1]}
    output_of(PAGE.block("-m fetch", values), tmp_path, variables, "password\n")
    assert (tmp_path / good.name).read_bytes() == good.read_bytes()
