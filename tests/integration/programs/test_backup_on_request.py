"""The messages of a playbook that requests a backup. Mock commands print the hosts' reports."""

import json
from pathlib import Path
from typing import Any

import pytest

from testkit.local.playbooks.mock_backups import KEYS, play_with_mock_backups
from testkit.messages import Mentions
from testkit.paths import ROOT

NO_SSH = {"ansible_connection": "ssh", "ansible_ssh_executable": "{{ inventory_dir }}/ssh", "ansible_ssh_retries": 0}
NO_SUDO = {"ansible_become": True, "ansible_become_user": "nobody", "ansible_become_exe": "/bin/false"}
NEW = {"backups": [{"name": "new.backup", "verified": True, "taken": 100, "received": 100}]}
TAKE_BACKUP = ROOT / "playbooks/operate/take_backup.yml"


def failed(problem: str) -> dict[str, Any]:
    return {"sent": {"iisas": {"time": 0, "problem": problem}}}


def after_a_revocation(directory: Path, **hosts: dict[str, Any]) -> str:
    """Return the output of a run, which must succeed."""
    task = {"include_role": {"name": "egi.secrets.backup", "tasks_from": "after-revocation"}}
    play = {"hosts": "vault:user_dns", "gather_facts": False, "tasks": [task | {"when": "'vault' in group_names"}]}
    (directory / "play.json").write_text(json.dumps([play]))
    code, output = play_with_mock_backups(directory, hosts, directory / "play.json")
    assert (code, "FAILED" in output) == (0, False)
    return output


def test_the_cause_of_a_failure_comes_from_the_host_that_attempted_the_backup(tmp_path: Path) -> None:
    output = after_a_revocation(
        tmp_path, infn={"report": failed("The active node is new")}, ifca={"report": failed("No login")}
    )
    assert "would undo it. The active node is new. To try again" in output


@pytest.mark.long
def test_without_ssh_sudo_or_backups_the_run_warns(tmp_path: Path) -> None:
    assert "would undo it. A backup needs SSH" in after_a_revocation(tmp_path, iisas=NO_SSH, infn=NO_SUDO, ifca={})


@pytest.mark.long
def test_another_node_takes_the_backup_if_the_first_is_down(tmp_path: Path) -> None:
    output = after_a_revocation(tmp_path, iisas=NO_SSH, infn={"report": failed("iisas is down")}, ifca={"report": NEW})
    assert output == Mentions("new.backup has this change", "WARNING", "iisas is down")


@pytest.mark.long
def test_backup_after_a_revocation_warns_if_outdated_pgp_keys_can_decrypt_it(tmp_path: Path) -> None:
    outdated = {"report": {}, "deployed_keys": KEYS | {"carol": "key of carol", "dave": "key of dave"}}
    output = after_a_revocation(tmp_path, iisas=NO_SSH, infn=outdated, ifca={"report": NEW})
    assert output == Mentions("key of carol and dave that", "egi.secrets.deploy.backup")


@pytest.mark.long
def test_a_missing_key_file_does_not_fail_a_revocation(tmp_path: Path) -> None:
    operators = [{"name": name, "pgp_key_file": str(tmp_path / "missing")} for name in KEYS]
    sender = {"report": {}, "vault_cluster_operators": operators}
    output = after_a_revocation(tmp_path, infn=sender, ifca={"report": NEW})
    assert ("has this change" in output, "outdated" in output) == (True, False)


@pytest.mark.long
def test_take_backup_succeeds_while_a_host_is_down(tmp_path: Path) -> None:
    hosts = {"iisas": NO_SSH, "infn": {"report": failed("iisas is down")}, "ifca": {"report": NEW}}
    code, output = play_with_mock_backups(tmp_path, hosts, TAKE_BACKUP)
    assert output == Mentions("new.backup is taken and verified", "WARNING", "iisas is down")
    assert (code, "outdated" in output, "NOT REACHED: iisas" in output) == (0, False, True)


@pytest.mark.long
@pytest.mark.parametrize(
    ("backup", "reason"),
    [({"taken": 50}, "See egi.secrets"), ({"verified": False, "problem": "gpg failed"}, "gpg failed.")],
    ids=["old", "damaged"],
)
def test_take_backup_fails_without_a_new_verified_backup(tmp_path: Path, backup: dict[str, Any], reason: str) -> None:
    hosts = {"infn": {"report": {}}, "ifca": {"report": {"backups": [NEW["backups"][0] | backup]}}}
    code, output = play_with_mock_backups(tmp_path, hosts, TAKE_BACKUP)
    assert (code, f"There is no new verified backup. {reason}" in output) == (2, True)


@pytest.mark.long
def test_take_backup_starts_no_job_in_check_mode(tmp_path: Path) -> None:
    code, output = play_with_mock_backups(
        tmp_path, {"infn": {"report": {}}, "ifca": {"report": NEW}}, TAKE_BACKUP, "--check"
    )
    assert (code, "infn would take a backup" in output, list(tmp_path.glob("*/started"))) == (0, True, [])


@pytest.mark.long
def test_take_backup_names_a_limit_that_leaves_out_the_receivers(tmp_path: Path) -> None:
    hosts = {"infn": {"report": {}}, "ifca": {"report": NEW}}
    code, output = play_with_mock_backups(tmp_path, hosts, TAKE_BACKUP, "--limit", "infn")
    assert output == Mentions("no new verified backup", "--limit leaves out ifca", "without --limit")
    assert (code, "show_status" in output) == (2, False)
