"""The last message of upgrade_cluster and update_hosts."""

import pytest
from ansible.parsing.dataloader import DataLoader

from testkit.inventories import Inventory
from testkit.paths import ROOT


@pytest.mark.parametrize(("restarted", "count"), [(0, []), (3, ["In this run, 3 of 3 nodes were restarted"])])
def test_the_result_counts_restarts_only_if_this_run_has_made_some(restarted, count):
    """The last operator's turn only unseals the node that the previous turn has restarted."""
    tasks = DataLoader().load_from_file(str(ROOT / "roles/rolling_restart/tasks/verify.yml"), trusted_as_template=True)
    (message,) = (task["ansible.builtin.debug"]["msg"] for task in tasks if "ansible.builtin.debug" in task)
    inventory = Inventory("lab", rolling_restart_plan={"order": ["a"] * restarted}, rolling_restart_health={"leader": "a"})

    text = inventory.templar("vault-infn", "rolling_restart").template(message)

    assert text.startswith("All 3 nodes run openbao ")
    assert [sentence for sentence in text.removesuffix(".").split(". ") if "restarted" in sentence] == count
