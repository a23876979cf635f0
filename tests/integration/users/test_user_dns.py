"""Tests that blocking a user applies to both the cluster and the Dynamic DNS for users, with the real playbooks."""

import json
import os
import shutil
import sqlite3
import time
from contextlib import closing

import pytest

from testkit.local.case_sensitive import make_case_sensitive
from testkit.local.people import run_as_operator
from testkit.local.personas import service
from testkit.local.user_dns.app import ACCESS_METHODS, DOMAIN, DnsUser, dns, python, tasks_of

__all__ = ["dns", "python", "service"]  # fixtures
pytestmark = pytest.mark.long


@pytest.fixture
def user(dns):
    user = DnsUser(dns)
    yield user
    user.change_in_cluster("unblocked")


def test_a_block_removes_all_access_and_unblocking_restores_no_credentials(dns, user):
    other = DnsUser(dns)
    assert user.working_access_methods() == ACCESS_METHODS

    dns.play("block_user", user.option)
    assert (user.working_access_methods(), other.working_access_methods()) == ([], ACCESS_METHODS)

    dns.play("unblock_user", user.option)
    assert user.working_access_methods() == ["token", "token and host", "certificate", "sign-in"]
    user.secret = user.ask(f"/nic/generate_secret?fqdn={user.fqdn}").json()["secret"]
    assert "secret" in user.working_access_methods()


def test_interrupted_block_revokes_credentials_even_if_the_subjects_case_differs(dns, user):
    dns.call("block", user.subject.upper())
    assert user.working_access_methods() == ["record"]
    dns.call("unblock", user.subject)
    assert {"secret", "DNS-01", "session"} & set(user.working_access_methods()) == set()


def test_unreachable_dns_host_fails_the_run_but_the_user_is_blocked_in_the_cluster(dns, user):
    away = {"ansible_connection": "ssh", "ansible_ssh_executable": str(dns.home / "ssh"), "ansible_ssh_retries": 0}
    output = dns.play("block_user", user.option, host=away, code=2)
    assert f"{user.subject} is NOT blocked in the Dynamic DNS on names" in output
    assert "No route to host" in output
    assert "no verified backup has it yet" in output, "the run still tries to take a backup"
    assert user.subject in run_as_operator(dns.service, "blocked_people")["subjects"]


def test_a_failure_of_sudo_fails_the_run(dns, user):
    refused = {"ansible_become": True, "ansible_become_user": "nobody", "ansible_become_exe": "/bin/false"}
    assert "is NOT unblocked in the Dynamic DNS" in dns.play("unblock_user", user.option, host=refused, code=2)


def test_run_reports_that_the_limit_option_excludes_the_dns_host(dns, user):
    assert "--limit leaves out names" in dns.play("block_user", user.option, "--limit", "vault")


def test_dynamic_dns_is_not_mentioned_without_its_group(dns, user):
    output = dns.play("block_user", user.option, group=False)
    assert ("[WARNING]" in output, "DNS" in output) == (False, False), output


def test_check_mode_changes_nothing_and_predicts_the_result(dns, user):
    assert "changed=1" not in dns.play("unblock_user", user.option, "--check")
    assert dns.play("block_user", user.option, "--check").count("changed=1") == 2
    assert user.working_access_methods() == ACCESS_METHODS
    dns.call("block", user.subject)
    assert "would be unblocked in the Dynamic DNS" in dns.play("unblock_user", user.option, "--check")
    assert "token" not in user.working_access_methods()


def test_restoring_an_older_database_dump_does_not_unblock_a_user(dns, user):
    dump = (dns.home / "database").read_bytes()
    dns.play("block_user", user.option)
    (dns.home / "database").write_bytes(dump)
    (dns.state / "restored").touch()
    assert user.working_access_methods() == []
    dns.call("repair")
    assert user.working_access_methods() == []


def test_a_new_host_gets_the_blocks_of_the_cluster_or_the_run_stops(dns, user):
    by_hand, root = DnsUser(dns), dns.service.server.client()
    token = dns.service.login_with(dns.service.checkin.token(by_hand.subject))
    entity = dns.service.server.client(token).read("auth/token/lookup-self")["entity_id"]
    root.write(f"identity/entity/id/{entity}", {"disabled": True})
    user.change_in_cluster("blocked")
    shutil.rmtree(dns.state)
    dns.state.mkdir()

    assert "has never received the list of blocked users" in dns.copy_blocks(login=False, code=2)
    assert dns.ask("/status").json()["blocks_copied"] is False
    assert "WARNING" not in dns.copy_blocks()
    assert (user.working_access_methods(), by_hand.working_access_methods()) == ([], [])
    assert "WARNING" not in dns.copy_blocks(login=False)
    by_hand.change_in_cluster("unblocked")


def test_without_the_variable_subjects_are_case_sensitive_if_those_of_the_cluster_are(dns, user, monkeypatch):
    def is_blocked(subject):
        return "is blocked in the Dynamic DNS" in dns.call("kept", subject)

    def copy_from_a_cluster_with(case_sensitive_logins):
        with monkeypatch.context() as patch:  # it applies only in this process, so the play gets the action's result
            make_case_sensitive(dns.service.server.client(), case_sensitive_logins, patch)
            found = run_as_operator(dns.service, "blocked_people").values
        dns.play([tasks_of("user_dns", "user_dns", "copy-blocks")], "-e", json.dumps({"__user_dns_cluster": found}))

    copy_from_a_cluster_with(["jwt"])
    dns.call("block", user.subject.upper())
    only_the_namesake = (is_blocked(user.subject), is_blocked(user.subject.upper()))
    copy_from_a_cluster_with(["oidc"])  # only the auth method `jwt` counts

    assert (only_the_namesake, is_blocked(user.subject)) == ((False, True), True)


def test_a_new_host_is_deployed_while_the_cluster_is_down(dns):
    (dns.state / "blocks-copied").unlink(missing_ok=True)
    stopped = json.dumps({"vault_api_address": f"https://127.0.0.1:{dns.port}"})  # no node responds there

    output = dns.play([tasks_of("user_dns", "user_dns", "copy-blocks")], "-e", stopped, login=False)

    assert "WARNING: the blocks of the cluster were not copied" in output


def test_a_dns_block_that_is_missing_in_the_cluster_is_kept_and_reported(dns, user):
    dns.call("block", user.subject)
    assert f"{user.subject} is blocked in the Dynamic DNS, but not in the cluster" in dns.copy_blocks()
    assert user.working_access_methods() == []


def test_a_block_declared_in_the_inventory_cannot_be_lifted_by_command(dns, user):
    dns.configure(blocked_users=[user.subject.upper()])
    try:
        assert "stays blocked in the Dynamic DNS by user_dns_blocked_users" in dns.call("unblock", user.subject)
        assert "has never logged in" not in dns.call("repair")
        assert not {"secret", "session"} & set(user.working_access_methods())  # the running app still has the old list
    finally:
        dns.configure()


def test_removing_a_user_keeps_their_block_or_lists_their_active_hosts(dns, user):
    person = {"vault_config_person": user.subject, "vault_config_person_state": "removed"}
    removal = [
        tasks_of("vault", "vault_config", "change-person", **person),
        tasks_of("user_dns", "user_dns", "follow-cluster"),
    ]
    dns.service.login_with(dns.service.checkin.token(user.subject))
    assert f"remain in the Dynamic DNS: {user.fqdn}" in dns.play(removal)
    assert user.working_access_methods() == ACCESS_METHODS
    user.change_in_cluster("blocked")
    dns.play(removal)
    assert user.working_access_methods() == []


@pytest.mark.parametrize("jump", [365, -365])
def test_after_a_clock_jump_no_name_expires_for_a_full_expiry_period(dns, user, jump):
    def set_age(name, days):
        os.utime(dns.state / name, (time.time() - days * 86400,) * 2)

    dns.configure(domains=[{"name": DOMAIN, "primary": "127.0.0.1", "secondaries": [], "expire_days": 30}])
    try:
        dns.call("repair")
        with closing(sqlite3.connect(dns.home / "database")) as database, database:
            own = "host_id = (SELECT id FROM main_host WHERE name = ?)"
            database.execute(f"UPDATE user_dns_entry SET used = datetime('now', '-365 days') WHERE {own}", [user.label])  # noqa: S608
        set_age("clock-read", jump)
        assert all("clock has jumped" in dns.call("repair") for _ in range(2))
        assert user.fqdn in dns.call("show", user.fqdn)

        set_age("clock-jumped", 31)
        assert f"{user.fqdn} had no update for 30 days, and is deleted." in dns.call("repair")
    finally:
        dns.configure()
