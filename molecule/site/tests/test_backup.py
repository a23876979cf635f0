"""The backup service."""

from testinfra.host import Host

from testkit.lab.inspection import exposure, permissions

GROUPS = ["vault"]
FILES = {
    "/etc/secrets-backup": "root:root 755",
    "/etc/secrets-backup/.ssh/authorized_keys": "root:root 644",
    "/etc/secrets-backup/approle": "secrets-backup:root 700",
    "/etc/secrets-backup/approle/secret-id": "secrets-backup:root 400",
    "/etc/secrets-backup/ssh": "secrets-backup:root 700",
    "/etc/secrets-backup/ssh/id_ed25519": "secrets-backup:secrets-backup 600",
    "/var/backups/secrets": "secrets-backup:root 700",
    "/var/lib/secrets-backup": "secrets-backup:root 700",
    "/var/lib/secrets-backup/gnupg": "secrets-backup:root 700",
}


def test_owners_and_modes(host: Host) -> None:
    assert {path: permissions(host, path) for path in FILES} == FILES


def test_the_account(host: Host) -> None:
    user = host.user("secrets-backup")
    assert 0 < user.uid < 1000
    assert user.groups == ["secrets-backup"]
    assert user.shell == "/bin/sh"  # sshd needs a shell for the forced command


def test_the_unit_is_enabled_and_running(host: Host) -> None:
    assert host.service("secrets-backup.timer").is_enabled
    assert host.service("secrets-backup.timer").is_running


def test_the_sandbox(host: Host) -> None:
    assert exposure(host, "secrets-backup.service") < 5.0
