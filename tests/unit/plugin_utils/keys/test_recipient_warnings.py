"""The warning about a node's backup recipients, for each result of reading its settings."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys import backup_recipients

SETTINGS = {"rc": 0, "stdout": json.dumps({"operator_names": ["jo"], "operators": ["key"]})}


@pytest.fixture
def key_files(tmp_path):
    (tmp_path / "jo.asc").write_text("key\n")
    return {"jo": str(tmp_path / "jo.asc")}


@pytest.mark.parametrize("read", [SETTINGS, {"skipped": True}, {"msg": "File not found: settings.json"}])
def test_current_recipients_or_no_backups_need_no_warning(read, key_files):
    assert backup_recipients.warnings("a", read, key_files) == []


@pytest.mark.parametrize(
    ("read", "reason"),
    [
        ({"unreachable": True, "msg": "ssh: timeout"}, "ssh: timeout."),
        ({"failed": True, "msg": "Missing sudo password"}, "Missing sudo password."),
        ({"content": "ew=="}, "are damaged"),
    ],
)
def test_a_failed_read_is_not_taken_for_a_node_without_backups(read, reason, key_files):
    (warning,) = backup_recipients.warnings("a", read, key_files)

    assert ("on a were not compared" in warning, reason in warning) == (True, True)


def test_a_controller_without_gpg_only_warns(key_files, monkeypatch):
    monkeypatch.setenv("PATH", "")

    (warning,) = backup_recipients.warnings("a", SETTINGS, {"other": key_files["jo"]})

    assert "gpg is not installed" in warning


def test_an_inventory_without_operators_is_not_compared():
    assert backup_recipients.warnings("a", SETTINGS, {}) == []
