"""What is left on a former member."""

from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.leftovers import FormerMember, describe
from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup.storage import name_of

BACKUPS = [
    f"srv/shared/{name_of('vault-infn', 0)}",
    "srv/shared/19700101T000000Z-vault-infn.json",
    "srv/shared/vault-infn.audit.json",
    "srv/shared/.k3_x.partial",
    "var/lib/secrets-backup/gnupg/private-keys-v1.d/1.key",
    "var/lib/secrets-backup/tmp1/backup.tar",
]
OTHERS = ["srv/shared/site.backup", "srv/shared/site.json", "srv/bao/raft/raft.db", "srv/log/audit.log"]


@pytest.fixture
def host(tmp_path: Path) -> FormerMember:
    """A host whose directories are not those of the inventory."""
    files = dict.fromkeys([*BACKUPS, *OTHERS], "") | {
        "etc/secrets-backup/settings.json": '{"storage": "/srv/shared"}',
        "etc/openbao/openbao.hcl": '  path    = "/srv/bao"\n    file_path = "/srv/log/audit.log"\n',
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    return FormerMember(OPENBAO, ["/var/backups/secrets"], tmp_path)


def test_files_that_remain_after_a_wipe_are_listed(host: FormerMember) -> None:
    _, server, backups, audit = describe("ifca", host, wiped=True)

    assert "/srv/bao. Delete them there" in server
    assert all(fragment in backups for fragment in ("/srv/shared", "/var/lib/secrets-backup/gnupg", "-e wipe_backups=true"))
    assert "/srv/log" in audit


def test_the_data_copy_made_before_a_recovery_is_listed(host: FormerMember) -> None:
    (host.root / "srv/bao-before-recovery").mkdir()

    assert "/srv/bao-before-recovery. Delete it there" in describe("ifca", host, wiped=True)[2]


def test_manual_deletion_is_advised_for_backups_that_a_later_run_would_not_find(host: FormerMember) -> None:
    *_, backups, key, _ = describe("ifca", host, wiped=True, unlisted=["/srv/shared/"])

    assert "/srv/shared. Delete them there" in backups
    assert "/srv/shared" not in key


def test_only_the_backups_and_their_key_are_deleted(host: FormerMember) -> None:
    (host.root / "var/lib/secrets-backup/link").symlink_to(host.root / "srv")

    host.delete_backups()

    assert [name for name in [*BACKUPS, *OTHERS] if (host.root / name).exists()] == OTHERS
    assert "backups" not in " ".join(describe("ifca", host, wiped=False))
    assert host.backup_files() == []


def test_a_new_machine_at_the_old_address_is_not_reported_as_stopped(tmp_path: Path) -> None:
    (line,) = describe("ifca", FormerMember(OPENBAO, [], tmp_path), wiped=True)

    assert "never had a server" in line
