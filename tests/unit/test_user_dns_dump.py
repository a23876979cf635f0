"""Which dumps `user-dns-dump` prunes, and where it copies them. Shell functions replace PostgreSQL and rclone."""

import re
import subprocess

import pytest

from tests.inventories import ROOT

TOOLS = """
id() { echo dyndns; }
psql() { echo "$HOSTS"; }
pg_dump() { touch "$file.part"; }
pg_restore() { :; }
rclone() { echo "${@: -1}"; }
"""
SCRIPT = re.sub("/(var/backups|var/lib|etc)/dyndns", ".", (ROOT / "roles/user_dns/files/user-dns-dump").read_text())


@pytest.mark.parametrize(("hosts", "pruned"), [(7, 1), (0, 0)])
def test_a_dump_of_an_empty_database_displaces_no_dump_with_hosts(tmp_path, hosts, pruned):
    dumps = [tmp_path / f"20200101T00{minute:02}00Z-7-hosts.dump" for minute in range(48)]
    for dump in dumps:
        dump.touch()
    (tmp_path / "dump.conf").write_text("copy_to=nowhere")

    subprocess.run(["bash", "-c", f"HOSTS={hosts}{TOOLS}{SCRIPT}"], cwd=tmp_path, check=True)

    assert [dump for dump in dumps if not dump.exists()] == dumps[:pruned]


@pytest.mark.parametrize(("copy_to", "folder"), [("sftp:", "sftp:"), ("sftp:/", "sftp:/"), ("sftp:dumps", "sftp:dumps/")])
def test_a_remote_without_a_folder_means_the_home_of_the_account(tmp_path, copy_to, folder):
    (tmp_path / "dump.conf").write_text(f"copy_to={copy_to}")

    output = subprocess.check_output(["bash", "-c", f"HOSTS=7{TOOLS}{SCRIPT}"], cwd=tmp_path, text=True)

    (dump,) = tmp_path.glob("*.dump")
    assert output.splitlines()[-1] == folder + dump.name
