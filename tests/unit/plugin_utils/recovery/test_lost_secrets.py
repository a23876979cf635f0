"""The summary that restore_secrets prints."""

from unittest import mock

from ansible_collections.egi.secrets.plugins.action import backup_shares
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets
from testkit.local.backups import bundle_of
from testkit.local.plugins import run_plugin

STATE = {"backup": "backup", "folder": "users/ada", "taken": 0, "written": ["users/ada/db"], "kept": []}


def test_restore_warns_that_later_changes_are_lost() -> None:
    assert "are lost" in lost_secrets.outcome(STATE)


def test_restore_beside_existing_secrets_names_the_suffix_and_reports_no_loss() -> None:
    summary = lost_secrets.outcome(STATE | {"suffix": ".restored-1"})
    assert "end in .restored-1" in summary
    assert "are lost" not in summary


def test_a_secret_that_was_not_restored_fails_the_run_after_the_summary(tmp_path):
    (file := tmp_path / "bundle.json").write_text(bundle_of(1).render())
    state = STATE | {"bundle": file.read_text(), "given": [], "threshold": 1, "done": True, "problem": ""}
    state |= {"not_restored": {"users/ada/web": "the quota is full"}}

    with (
        mock.patch.object(backup_shares, "OperatorShares", return_value=mock.Mock(selected=[], decrypt=list)),
        mock.patch.object(backup_shares.ActionModule, "run_on_host", return_value=state),
    ):
        result = run_plugin("backup_shares", bundle_file=str(file), ca_file=str(file))

    assert result.refused().startswith("1 of the secrets could not be restored")
    assert "the quota is full" in result["message"]
