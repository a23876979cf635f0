"""The summary that restore_secrets prints."""

from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets

STATE = {"backup": "backup", "folder": "users/ada", "taken": 0, "written": ["users/ada/db"], "kept": []}


def test_restore_warns_that_later_changes_are_lost() -> None:
    assert "are lost" in lost_secrets.outcome(STATE)


def test_restore_beside_existing_secrets_names_the_suffix_and_reports_no_loss() -> None:
    summary = lost_secrets.outcome(STATE | {"suffix": ".restored-1"})
    assert "end in .restored-1" in summary
    assert "are lost" not in summary
