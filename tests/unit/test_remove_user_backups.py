"""The conditions for the two backups of remove_user, evaluated by Ansible. The playbook itself needs hosts."""

import pytest
from ansible.parsing.dataloader import DataLoader

from testkit.inventories import Inventory
from testkit.paths import ROOT


@pytest.mark.parametrize(
    ("options", "taken"), [({}, True), ({"new_backup": "true"}, True), ({"new_backup": "false"}, False)]
)
def test_the_option_new_backup_controls_both_backups(options, taken):
    removal, afterwards = DataLoader().load_from_file(
        str(ROOT / "playbooks/operate/remove_user.yml"), trusted_as_template=True
    )
    (first,) = (task for task in removal["tasks"][-1]["block"] if "backup_take_new" in task.get("vars", {}))
    (second,) = (
        task for task in afterwards["tasks"] if task.get("ansible.builtin.include_role", {}).get("name") == "backup"
    )
    templar = Inventory("lab", ansible_check_mode=False, **options).templar("vault-iisas")

    assert templar.template(first["vars"]["backup_take_new"]) is taken
    assert all(map(templar.evaluate_conditional, second["when"])) is taken

    (guard,) = (task for task in removal["tasks"][-1]["block"] if "ansible.builtin.assert" in task)
    templar = Inventory("lab", backup_problem="", **guard["vars"], **options).templar("vault-iisas")
    refusal = templar.template(guard["ansible.builtin.assert"]["fail_msg"])
    assert ("new_backup=false" in refusal) is taken, "do not advise an option that is already set"
