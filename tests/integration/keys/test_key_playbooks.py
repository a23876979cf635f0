"""Operators take turns with the playbooks for keys, on a real server."""

import json

import pytest

from testkit.local.cluster.recovery import Hosts, single

__all__ = ["single"]  # fixture

pytestmark = pytest.mark.long


@pytest.fixture
def hosts(single, tmp_path):
    """An unsealed node that was started with its data."""
    hosts = Hosts(single, tmp_path / "hosts")
    hosts.on_each_node("systemctl start openbao; mkdir runtime_dir; touch runtime_dir/started-with-data")
    try:
        single.unseal("alice", "bob").succeeded()
        yield hosts
    finally:
        hosts.on_each_node("systemctl stop openbao")


def test_a_root_token_is_generated_and_discarded(hosts):
    token_file = hosts.root / "alice/.state/root-token.asc"

    assert "has 1 of 2 shares. Now alice must run" in hosts.play("bob", "generate_root -e operator=alice")
    assert "alice has a root token until" in hosts.play("alice", "generate_root -e operator=alice")
    assert token_file.exists()

    assert "is revoked, and the server no longer accepts it" in hosts.play("alice", "discard_root")
    assert not token_file.exists()


def test_a_rekey_gives_the_node_the_new_keys_and_keeps_the_old_ones(hosts):
    (hosts.root / "ansible_collections/egi/secrets/roles/backup/tasks/after-rekey.yml").write_text("[]")  # takes no backups
    old, node = hosts.keys_of("alice"), hosts.servers[0].directory / "etc"
    options = {
        "vault_cluster_rekey_anew": True,
        "vault_cluster_lock_required": False,  # this cluster is not configured
        "vault_cluster_gnupg_homes": hosts.ceremony.homes("alice", "bob"),
    }
    login = f"VAULT_TOKEN={hosts.ceremony.root_token().reveal()}"

    run = hosts.on_controller(
        "alice", f"{login} ansible-playbook -i inventory egi.secrets.operate.rekey -e '{json.dumps(options)}'"
    )

    assert run.returncode == 0, run.output
    assert "2 of 3 unseal the cluster from now on" in run.output.partition("PLAY RECAP")[2]
    assert json.loads((node / "unseal-bundle.json").read_text())["bundle_id"] == hosts.keys_of("alice") != old
    assert (node / f"unseal-bundle.retired-{old[:12]}.json").exists()
