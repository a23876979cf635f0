"""The last messages of upgrade_cluster and update_hosts."""

import pytest
from ansible.parsing.dataloader import DataLoader

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import Hold
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.failover.holds import held_by_others
from testkit.inventories import Inventory
from testkit.local.plugins import run_plugin
from testkit.messages import Mentions
from testkit.paths import ROOT


@pytest.mark.parametrize(("restarted", "count"), [(0, []), (3, ["In this run, 3 of 3 nodes were restarted"])])
def test_the_result_counts_restarts_only_if_this_run_has_made_some(restarted, count):
    """The last operator's turn only unseals the node that the previous turn has restarted."""
    tasks = DataLoader().load_from_file(str(ROOT / "roles/rolling_restart/tasks/verify.yml"), trusted_as_template=True)
    (message,) = (task["egi.secrets.show"]["msg"] for task in tasks if "egi.secrets.show" in task)
    inventory = Inventory("lab", rolling_restart_plan={"order": ["a"] * restarted}, rolling_restart_health={"leader": "a"})

    text = inventory.templar("vault-infn", "rolling_restart").template(message)

    assert text.startswith("All 3 nodes run openbao ")
    assert [sentence for sentence in text.removesuffix(".").split(". ") if "restarted" in sentence] == count


@pytest.fixture
def printed(monkeypatch):
    texts = []
    for function in ("say", "conclude"):
        monkeypatch.setattr(terminal, function, texts.append)
    return texts


def end_turn(*, sealed, **host):
    unseal = {"nodes": [{"name": "a", "sealed": sealed}], "messages": ["bob must run egi.secrets.operate.unseal."]}
    nodes = [{"name": "a", "site_name": "infn"} | host]
    return run_plugin("end_turn", playbook="update_hosts", nodes=nodes, task_vars={"rolling_restart_unseal": unseal})


@pytest.mark.parametrize("sealed", [False, True])
def test_a_rollback_stops_the_restart(sealed):
    message = end_turn(sealed=sealed, vault_server_rolled_back="a was rolled back").refused()

    assert message == Mentions("a was rolled back. The other", "run update_hosts again", "releases the site infn.")
    assert ("bob must run egi.secrets.operate.unseal. Until it is unsealed" in message) is sealed


def test_a_sealed_node_ends_the_run_for_the_next_operator(printed):
    assert end_turn(sealed=True).succeeded()["needs_shares"]
    assert printed == [Mentions("NOT FINISHED: bob must run update_hosts. Their run unseals a and continues.")]


def test_the_restart_continues_after_the_unseal(printed):
    assert (end_turn(sealed=False).succeeded()["needs_shares"], printed) == (False, [])


def member(*pending):
    state = {"server": None, "versions": {"running": "2.7.2"}, "restart_pending": pending, "filesystems": {}}
    return {"name": "a", "inventory_hostname": "a", "vault_version": "2.7.2", "vault_server_state": state}


def test_a_restart_that_is_still_pending_fails_the_run():
    def finished(node):
        return run_plugin("validate", what=["restart.finished"], nodes=[node], task_vars={"rolling_restart_playbook": "it"})

    finished(member()).succeeded()
    assert finished(member("new unit")).refused() == Mentions("still pending on a.", "run it again")


@pytest.mark.parametrize(
    ("pending", "url", "warned"), [(["x"], "", True), (["x"], "https://d.test", False), ([], "", False)]
)
def test_the_plan_warns_of_generic_names_that_cannot_move(printed, pending, url, warned):
    variables = {"endpoint_failover_names": [{"name": "a.test"}], "endpoint_failover_dyndns_url": url}

    run_plugin("plan_restarts", show=True, nodes=[member(*pending)], task_vars=variables).succeeded()

    assert ["no DynDNS service" in text for text in printed] == [warned]


def test_only_holds_placed_by_others_on_current_sites_block_a_restart():
    holds = {"infn": Hold(by="us"), "ifca": Hold(by="bob", why="new disks"), "iisas": Hold(), "removed": Hold(by="bob")}

    assert held_by_others(holds, ["infn", "ifca", "iisas"], "us") == [
        Mentions("ifca is held by bob (new disks)", "Nothing was changed", "restore_site -e site=ifca"),
        Mentions("iisas is held by somebody (no reason given)"),
    ]
