"""A restore warns if there is a verified backup that is newer than the selected one."""

from __future__ import annotations

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.status.backups import newer_backup_warning

SELECTED, NOW = 1000, 2000


def report(*times, verified=True):
    return {"now": NOW, "backups": [{"name": f"{taken}.backup", "taken": taken, "verified": verified} for taken in times]}


def test_the_warning_names_the_newest_backup_and_its_host():
    warning = newer_backup_warning({"new": None, "cesnet": report(1500, 1100), "lip": report(1200)}, SELECTED)

    assert warning.startswith("cesnet ")
    assert "1500.backup" in warning


@pytest.mark.parametrize("stored", [None, report(900, SELECTED), report(1500, verified=False), report(NOW + 1)])
def test_older_unverified_and_future_backups_give_no_warning(stored):
    assert newer_backup_warning({"cesnet": stored}, SELECTED) == ""
