"""A restore stops if there is a verified backup that is newer than the selected one."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery.survivors import check_selected_backup

SELECTED, NOW = 1000, 2000


def report(*times, verified=True):
    return {"now": NOW, "backups": [{"name": f"{taken}.backup", "taken": taken, "verified": verified} for taken in times]}


NEWER = {"new": None, "cesnet": report(1500, 1100), "lip": report(1200)}


def test_the_refusal_names_the_newest_backup_its_host_and_the_option():
    with pytest.raises(SecretsError, match=r"^cesnet has the newer verified backup 1500.backup.* -e accept_data_loss=true"):
        check_selected_backup(SELECTED, NEWER, accepted=False)


def test_an_accepted_loss_is_only_reported():
    assert "1500.backup" in check_selected_backup(SELECTED, NEWER, accepted=True)


@pytest.mark.parametrize("stored", [None, report(900, SELECTED), report(1500, verified=False), report(NOW + 1)])
def test_older_unverified_and_future_backups_do_not_stop_a_restore(stored):
    assert check_selected_backup(SELECTED, {"cesnet": stored}, accepted=False) == ""
