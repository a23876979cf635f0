import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery.survivors import compare_with_backups


def reports(*backups):
    listed = [{"name": f"b{taken}", "taken": taken, "index": index, "verified": good} for taken, index, good in backups]
    return {"down": None, "store": {"now": 100, "backups": listed}}


def test_a_backup_with_later_data_is_named_and_needs_the_option():
    with pytest.raises(SecretsError, match=r"b9 on store .* -e accept_data_loss=true"):
        compare_with_backups({"n1": 50}, reports((9, 51, True)), accepted=False)
    assert "b9 on store" in compare_with_backups({"n1": 50}, reports((9, 51, True)), accepted=True)


@pytest.mark.parametrize(
    ("indexes", "backups", "expected"),
    [
        ({"n1": 40, "n2": 50}, [(9, 50, True)], "no later data"),
        ({"n1": 50}, [(1, 900, True), (9, 40, True)], "no later data"),
        ({"n1": 50}, [(9, 60, False), (200, 60, True)], "No verified backup"),
        ({"n1": 50, "n2": None}, [(9, 60, True)], "could not be read"),
    ],
)
def test_without_proof_there_is_only_a_warning(indexes, backups, expected):
    assert expected in compare_with_backups(indexes, reports(*backups), accepted=False)


def test_a_backup_from_before_a_restore_proves_nothing():
    assert "No verified backup" in compare_with_backups({"n1": 50}, reports((9, 900, True)), 10, accepted=False)
