"""A node with a security baseline (../../baseline.yml), and what operators see if the baseline lacks an exception."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from testkit.lab.hosts import Lab
from testkit.waiting import wait_for

NODE, OTHER = "vault-infn", "vault-iisas"
ACCESS = "/etc/security/access.conf"
BY_CRON = 'pgrep --uid endpoint-failover --parent "$(pgrep --delimiter , --exact cron)"'


def status(lab: Lab) -> str:
    return lab.run("operate/show_status.yml").text


@contextmanager
def refused_by_pam(lab: Lab, account: str) -> Iterator[None]:
    lab.ssh(NODE, f"sed --in-place 's/^+:{account}:/-:{account}:/' {ACCESS}")
    try:
        yield
    finally:
        lab.ssh(NODE, f"sed --in-place 's/^-:{account}:/+:{account}:/' {ACCESS}")


def test_the_baseline_is_in_effect_after_the_deployment_and_the_reboot(lab: Lab) -> None:
    for path in ("/tmp", "/var/tmp", "/dev/shm", "/home", "/var/log"):
        assert "noexec" in lab.ssh(NODE, f"findmnt --noheadings --output OPTIONS {path}")
    assert lab.ssh(NODE, "umask") == "0027\n"
    assert lab.ssh(NODE, "nft list table inet baseline").count("policy drop") == 2


@pytest.mark.parametrize(("node", "has_it"), [(NODE, True), (OTHER, False)])
def test_a_node_sends_the_header_from_its_listener_options(lab: Lab, node: str, has_it: bool) -> None:
    connection = lab.connect(node)
    connection.request("GET", "/v1/sys/seal-status")
    assert (connection.getresponse().headers["Strict-Transport-Security"] == "max-age=63072000") is has_it
    assert ("max_lease_ttl" in lab.ssh(node, "cat /etc/openbao/openbao.hcl")) is has_it


def test_backups_and_the_checker_work_with_the_exceptions_of_the_manual(lab: Lab) -> None:
    lab.ssh(NODE, "/etc/cron.daily/baseline")
    assert [lab.ssh(node, "secrets-backup reach") for node in lab.nodes] == ["", "", ""]
    wait_for(lambda: bool(lab.ssh(NODE, BY_CRON, check=False)), 90, "cron to start the checker")


def test_a_disabled_shell_of_the_backup_account_is_named_at_once(lab: Lab) -> None:
    lab.ssh(NODE, "EXEMPT= /etc/cron.daily/baseline")
    text = status(lab)
    assert f"Backups cannot be sent to {NODE}: the account secrets-backup has the shell /usr/sbin/nologin" in text
    assert "os_ignore_users: [secrets-backup]" in text
    assert f"cannot send backups to {NODE}: This account is currently not available" in lab.ssh(
        OTHER, "secrets-backup reach"
    )

    run = lab.play("deploy/backup.yml")
    assert f"WARNING: the account secrets-backup on {NODE} has the shell /usr/sbin/nologin" in run.text
    assert "cannot send backups" not in run.text


def test_the_next_backup_job_finds_that_pam_refuses_its_login(lab: Lab) -> None:
    def job_finds_refusal() -> bool:
        lab.ssh(OTHER, "systemctl start secrets-backup.service", check=False)
        return NODE in lab.ssh(OTHER, "cat /var/lib/secrets-backup/unreached.json", check=False)

    with refused_by_pam(lab, "secrets-backup"):
        wait_for(job_finds_refusal, 120, "the job to find the refusal")  # it may have been running already
        text = status(lab)
    assert f"cannot send backups to {NODE}: Connection closed by" in text
    assert "its sshd and PAM admit the account secrets-backup" in text
    wait_for(lambda: not job_finds_refusal(), 120, "the job to log in again")


@pytest.mark.long
def test_messages_name_pam_if_cron_cannot_start_the_checker(lab: Lab) -> None:
    advice = "PAM must allow cron for the account endpoint-failover"
    with refused_by_pam(lab, "endpoint-failover"):
        lab.ssh(NODE, "rm /etc/cron.d/endpoint-failover")
        installation = lab.play("deploy/failover.yml").text
        assert f"WARNING: cron on {NODE} has not started the checker" in installation
        assert advice in installation

        lab.ssh(NODE, "endpoint-failover check --once")  # ends the checker that the playbook has started
        wait_for(lambda: "The checker at infn has made no check" in status(lab), 120, "the status to miss the checker")
        assert advice in status(lab)
        repair = lab.run("deploy/failover.yml")
        assert repair.returncode != 0
        assert "journalctl -u cron" in repair.text
        assert advice in repair.text
        assert "Permission denied" in lab.ssh(NODE, "journalctl -u cron")

    lab.ssh(NODE, "rm /etc/cron.d/endpoint-failover")
    assert "has not started the checker" not in lab.play("deploy/failover.yml").text
    assert lab.ssh(NODE, BY_CRON)
