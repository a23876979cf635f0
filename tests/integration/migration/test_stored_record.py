"""Tests that a migration record written by an earlier version can still be read."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import closing, old_access
from testkit.local.configured import Configured
from testkit.local.servers import Cluster
from testkit.paths import ROOT

OPEN = {"token-role:jobs": [], "policy:user": []}
RECORDS = {
    "f086cfe": old_access.Record(OPEN, 1, 1798319525, 1),
    "0694ca5": old_access.Record(
        OPEN,
        moved=1798522657,
        default_roles={"jwt": ["anybody", "personal"]},
        groups={"vo-vo.access.egi.eu": ["vo-members"]},
    ),
}


@pytest.mark.parametrize("commit", ["f086cfe", pytest.param("0694ca5", marks=pytest.mark.long)])
def test_a_stored_migration_record_is_usable_and_a_newer_format_is_refused(tmp_path, authority, commit):
    stored = json.loads((ROOT / f"tests/samples/{commit}/operations.json").read_text())
    cluster = Cluster(tmp_path, ["n1"], authority)
    with Configured.running(cluster) as service:
        service.run().succeeded()
        root = service.client()
        root.write("sys/policies/acl/user", {"policy": "# old"})
        for path, content in stored.items():
            root.write(f"operations/data/{path}", {"data": content})

        record = old_access.read(root)
        closing.close(root, record)

        assert record == RECORDS[commit]
        assert root.read("sys/policies/acl/user") is None
        root.write("operations/data/ledger/migration", {"data": {"format": 3}})
        with pytest.raises(MigrationError, match="Update this collection"):
            old_access.read(root)
