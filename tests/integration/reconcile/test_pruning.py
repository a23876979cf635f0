"""The configuration's pruning while reads fail."""

from unittest.mock import patch

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import ledger
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.apply import Run
from testkit import failing_reads
from testkit.local.configured import Configured, declared
from testkit.local.saved_objects import SavedObjects
from testkit.local.servers import Cluster

SECRETS = ("secrets/vos/vo.one/x", "secrets/vos/vo.two/x", "archive/x")


@pytest.fixture
def service(tmp_path, authority):
    cluster = Cluster(tmp_path, ["n1"], authority)
    with Configured.running(cluster) as started:
        yield started


def test_a_failing_read_destroys_nothing_that_the_pruning_keeps(service, monkeypatch):
    root, full = service.client(), declared(service.provider)
    service.run(full | {"mounts": [*full["mounts"], {"path": "archive", "type": "kv"}]}).succeeded()
    full["vos"].pop()  # the folder of vo.two and the mount `archive` stay, although they are no longer declared
    service.run(full).succeeded()
    root.write("sys/policies/acl/foreign", {"policy": "# not ours"})
    for path in SECRETS:
        root.write(path, {"a": "b"})
    with patch.object(Run, "run", autospec=True, side_effect=Run.run) as planned:
        service.run(full | {"roles": full["roles"][:-1]}, check_mode=True).succeeded()
    run = Run(root, planned.call_args.args[0].declaration, Secret(""), access_only=False)
    saved = SavedObjects(root, monkeypatch)

    def kept():
        managed = {f"ledger {kind}:{name}" for kind, names in ledger.read(root).managed.items() for name in names}
        groups = {f"group {each}" for each in root.names("identity/group/id")}  # a recreated group has lost its members
        return saved.names() | managed | groups | set(filter(root.read, SECRETS))

    lost = failing_reads.losses(lambda: run.run(check_mode=False), kept, reset=saved.restore, may_raise=SecretsError)

    assert lost == {}
