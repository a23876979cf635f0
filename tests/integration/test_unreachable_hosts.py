"""Playbooks whose first member is down, with Ansible's default settings. The other members are this machine."""

import json

import pytest

from testkit.local.playbooks.unreachable_hosts import END_RUN, play, reachability_step

__all__ = ["play"]  # fixture


def test_later_plays_run_and_the_last_one_names_unreachable_and_failed_hosts(play, tmp_path):
    plays = [
        {"hosts": "vault:dyndns", "any_errors_fatal": True, "tasks": [reachability_step("main")]},
        {"hosts": "dyndns", "tasks": [{"raw": "true"}]},
        {"hosts": "vault", "tasks": [{"raw": "true", "run_once": True}, {"fail": {}, "when": "site_name == 'three'"}]},
        {"hosts": "vault:dyndns", "tasks": [END_RUN]},
    ]
    (tmp_path / "play.yml").write_text(json.dumps([each | {"gather_facts": False} for each in plays]))

    code, output = play("play.yml")

    assert code == 4, output
    assert "NOT REACHED: one, names." in output
    assert "NOT FINISHED: three." in output


@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "reason"),
    [
        ("site", "first installation"),
        ("deploy.vault", "first installation"),
        ("operate.rekey", "new keys"),
        ("operate.upgrade_cluster", "quorum"),
        ("operate.update_hosts", "quorum"),
        ("operate.recover_quorum -e lost=lost", "group spare"),
        ("operate.restore_cluster -e backup=file", "group spare"),
        ("migrate.move", "every new host"),
    ],
)
def test_a_refusal_names_the_host_the_reason_and_the_runbook(play, command, reason):
    code, output = play(*f"egi.secrets.{command} --check".split())  # so that a missing refusal cannot change this machine

    last_task = output.rpartition("TASK [")[2]
    assert code == 4, output
    for fragment in ("Nothing was changed", "cannot reach one", reason, "site-down.md#if-a-playbook-refuses"):
        assert fragment in last_task, output


@pytest.mark.long
def test_a_host_that_cannot_run_commands_stops_a_deployment(play, tmp_path):
    (tmp_path / "inventory/host_vars").mkdir()
    (tmp_path / "inventory/host_vars/two.yml").write_text("ansible_shell_executable: /bin/false")

    code, output = play("egi.secrets.deploy.check", "--limit", "two,three")

    assert code == 2, output
    assert "No command can be run on two" in output.rpartition("TASK [")[2]


@pytest.mark.long
@pytest.mark.parametrize("command", ["recover_quorum -e lost=lost", "restore_cluster -e backup=file"])
def test_a_recovery_refuses_a_limit_that_leaves_out_a_member(play, command):
    code, output = play(*f"egi.secrets.operate.{command} --check --limit !one".split())

    assert code != 0, output
    assert "these are missing: one" in output.rpartition("TASK [")[2], output


@pytest.mark.long
def test_an_audit_search_says_why_a_node_was_not_searched(play):
    _, output = play("egi.secrets.operate.ask_audit", "-e", "policy=default", "--limit", "one")

    assert "Connection refused" in output.rpartition("TASK [")[2], output


@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "message"),
    [
        ("migrate.move", "these are missing: one"),
        ("operate.remove_part -e part=heartbeats -e host=two", "part is 'heartbeats'"),
    ],
)
def test_a_limit_does_not_skip_the_first_checks(play, command, message):
    code, output = play(*f"egi.secrets.{command} --check --limit two,three".split())

    assert (code, message in output.rpartition("TASK [")[2]) == (2, True), output


@pytest.mark.long
def test_a_deployment_for_teams_names_their_only_host_if_it_is_down(play, tmp_path):
    team = {"name": "infra", "members": [{"name": "ada", "subject": "ada@egi.eu"}]}
    team["hosts"] = [{"name": "names", "addresses": ["192.0.2.1"]}]
    host = {"team_secrets_teams": [team], "team_host_service": "https://vault.test:8200"}  # the nodes get no program
    (tmp_path / "inventory/teams.yml").write_text(json.dumps({"team_hosts": {"hosts": {"names": host}}}))

    code, output = play("egi.secrets.deploy.teams", "--check", "-e", "egi_secrets_require_current_inventory=false")

    assert code == 4, output
    assert "NOT REACHED: one, names." in output, output
