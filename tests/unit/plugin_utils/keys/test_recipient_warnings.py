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


CURRENT, WITHOUT_BACKUPS = {"recipients": {"jo": "key"}, "problems": []}, {"recipients": {}, "problems": []}


def test_a_rekey_does_not_ask_to_deploy_recipients_that_the_nodes_have():
    assert backup_recipients.after_rekey({"a": CURRENT, "b": WITHOUT_BACKUPS}) == []


@pytest.mark.parametrize(
    ("result", "says"),
    [
        (CURRENT | {"problems": ["The PGP key of kim was not added."]}, "recipients on b differ"),
        ({"msg": "Missing sudo password"}, "recipients on b were not compared"),
        ({"skipped": True}, "recipients on b were not compared"),
        (None, "recipients on b were not compared"),
    ],
)
def test_a_rekey_names_the_nodes_that_may_lack_a_recipient(result, says):
    (message,) = backup_recipients.after_rekey({"a": CURRENT, "b": result})

    assert (says in message, "egi.secrets.deploy.backup" in message) == (True, True)
