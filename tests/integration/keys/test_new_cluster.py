"""The settings with which a new cluster would be lost together with one PGP key."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from testkit.local.playbooks.mock_backups import play_with_mock_backups
from testkit.unit.bundles import make_bundle

pytestmark = pytest.mark.long

REFUSED = "one lost PGP key would make all data unreadable"


@pytest.mark.parametrize("case", ["new", "three operators", "chosen", "existing", "offline"])
def test_two_operators_need_a_chosen_threshold_for_a_new_cluster(tmp_path, authority, people, case):
    names = list(people)[: 3 if case == "three operators" else 2]
    for name in names:
        people[name].export(tmp_path / f"{name}.pub")
    variables = {
        "vault_node_id": "n1",
        "vault_api_address": "https://127.0.0.1:1",
        "vault_connect_address": "127.0.0.1",
        "vault_cluster_name": "test",
        "vault_cluster_ca_file": str(authority.ca_file),
        "vault_cluster_bundle_file": str(tmp_path / "state/bundle.json"),
        "vault_cluster_operators": [{"name": name, "pgp_key_file": f"{tmp_path}/{name}.pub"} for name in names],
        "vault_cluster_root_token_operator": names[0],
    } | ({"vault_cluster_threshold": 2} if case == "chosen" else {})
    if case == "existing":
        bundles.write(tmp_path / "state/bundle.json", make_bundle("a").render())
    task = {"import_role": {"name": "egi.secrets.vault_cluster", "tasks_from": "preflight"}}
    task["vars"] = {"__vault_cluster_offline": case == "offline"}
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [task]}]))

    code, output = play_with_mock_backups(tmp_path, {"n1": variables}, tmp_path / "play.json")

    assert (code, REFUSED in output) == ((2, True) if case == "new" else (0, False)), output
