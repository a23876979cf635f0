"""restore_cluster with a plain snapshot in place of a backup."""

from dataclasses import replace
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.snapshots.temporary import temporary_server
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Retired
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.plugins import run_plugin
from testkit.local.servers import Cluster, server_binary
from testkit.unit.bundles import make_bundle

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def taken(tmp_path_factory, authority, people):
    directory = tmp_path_factory.mktemp("plain")
    cluster = Cluster(directory / "servers", ["n1"], authority)
    cluster.start()
    try:
        ceremony = Ceremony(cluster, people, directory / "controller")
        ceremony.stand_up()
        with (directory / "before.snap").open("wb") as file:
            ceremony.client(cluster.servers[0]).download("sys/storage/raft/snapshot", file)
        return ceremony, directory / "before.snap", ceremony.api(cluster.servers[0]).seal_status()
    finally:
        cluster.stop()


def opened(snapshot, bundle_file, directory, **arguments):
    options = {"backup": str(snapshot), "bundle_file": str(bundle_file), "directory": str(directory / "opened")}
    return run_plugin("open_backup", **options, **arguments)


def test_a_snapshot_is_restored_with_the_controllers_keys(taken, tmp_path):
    ceremony, snapshot, status = taken

    result = opened(snapshot, ceremony.bundle_file, tmp_path).succeeded()

    assert result["version"] == status.version
    assert bundles.require(result["bundles"]["unseal-bundle.json"]).bundle_id == ceremony.bundle["bundle_id"]
    with temporary_server(server_binary(), 0) as server:
        server.restore(Path(result["snapshot"]))
        for number in (1, 3):
            server.ask("PUT", "sys/unseal", {"key": ceremony.clear_share(number).reveal()})
        assert server.wait_until_active()["cluster_id"] == status.cluster_id


def test_restore_after_a_rekey_requires_choosing_the_unseal_bundle(taken, tmp_path):
    ceremony, snapshot, _ = taken
    first, file = bundles.require(str(ceremony.bundle_file)), tmp_path / "unseal-bundle.json"
    later = replace(first, threshold=3, replaces=(Retired(first.bundle_id, 2, 3),))
    bundles.write(file, later.render())
    bundles.archive(file, first)

    assert f"{first.bundle_id[:12]}, {later.bundle_id[:12]}. Add -e bundle_id" in opened(snapshot, file, tmp_path).refused()
    assert "it needs 2 of 3 shares" in opened(snapshot, file, tmp_path, bundle_id=later.bundle_id[:12]).refused()
    result = opened(snapshot, file, tmp_path, bundle_id=first.bundle_id[:12]).succeeded()
    assert bundles.require(result["bundles"]["unseal-bundle.json"]).bundle_id == first.bundle_id


def test_truncated_snapshot_and_missing_bundle_are_refused(taken, tmp_path):
    ceremony, snapshot, _ = taken
    (tmp_path / "cut.snap").write_bytes(snapshot.read_bytes()[: snapshot.stat().st_size // 2])

    assert "not a complete snapshot" in opened(tmp_path / "cut.snap", ceremony.bundle_file, tmp_path).refused()
    assert "a snapshot has no key shares" in opened(snapshot, tmp_path / "none.json", tmp_path).refused()


def test_an_interrupted_restore_is_repeated_with_the_same_or_with_other_keys(taken, tmp_path):
    ceremony, snapshot, _ = taken
    first, file = bundles.require(str(ceremony.bundle_file)), tmp_path / "unseal-bundle.json"
    later = replace(first, shares=make_bundle("later").shares, replaces=(Retired(first.bundle_id, 2, 3),))
    bundles.write(file, later.render())
    bundles.archive(file, first)

    for number, keys in enumerate((first, first, later, first)):
        result = opened(snapshot, file, tmp_path, bundle_id=keys.bundle_id[:12]).succeeded()
        file.rename(f"{file}.{number}.2027-01-02@12:00:00~")  # as the playbook's copy task does
        Path(result["bundles"]["unseal-bundle.json"]).rename(file)

        assert bundles.require(str(file)).keys == keys.keys
