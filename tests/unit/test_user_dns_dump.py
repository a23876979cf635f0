"""Which dumps `user-dns-dump` prunes, and how it copies them with rclone. Shell functions replace PostgreSQL."""

import re
import subprocess
import sys

import pytest

from testkit.paths import ROOT
from testkit.system_programs import need

TOOLS = """
id() { echo dyndns; }
psql() { echo "$HOSTS"; }
pg_dump() { touch "$file.part"; }
pg_restore() { :; }
"""
SCRIPT = (
    re.sub("/(var/backups|var/lib|etc)/dyndns", ".", (ROOT / "roles/user_dns/files/user-dns-dump").read_text())
    .replace("/opt/dyndns/current/bin/python", sys.executable)
    .replace("/usr/local/lib/dyndns", str(ROOT / "plugins/module_utils/programs/backup"))
)


@pytest.fixture
def dump(tmp_path):
    """Runs the command, which copies to the folder `remote`."""
    need("rclone")
    (tmp_path / "dump.conf").write_text("copy_to=disk:remote")
    (tmp_path / "rclone.conf").write_text("[disk]\ntype = local\n")

    def run(*arguments, hosts=7):
        command = ["bash", "-c", f"HOSTS={hosts}{TOOLS}{SCRIPT}", "user-dns-dump", *arguments]
        return subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)

    return run


@pytest.mark.parametrize(("hosts", "pruned"), [(7, 1), (0, 0)])
def test_a_dump_of_an_empty_database_displaces_no_dump_with_hosts(dump, tmp_path, hosts, pruned):
    dumps = [tmp_path / f"20200101T00{minute:02}00Z-7-hosts.dump" for minute in range(48)]
    for file in dumps:
        file.touch()

    dump(hosts=hosts).check_returncode()

    assert [file for file in dumps if not file.exists()] == dumps[:pruned]


def test_a_copy_can_be_listed_and_fetched(dump, tmp_path):
    assert dump("--test-copy").stdout.startswith("Uploaded disk:remote/test-")
    assert not (tmp_path / "copied").exists(), "the status must not take the test file for a dump"
    dump().check_returncode()
    (file,) = tmp_path.glob("*.dump")
    file.unlink()

    assert dump("--list").stdout.split() == [file.name]
    assert (dump("--fetch", file.name).returncode, file.exists(), (tmp_path / "copied").exists()) == (0, True, True)


def test_no_test_is_needed_after_the_job_has_copied_a_dump(dump, tmp_path):
    dump().check_returncode()

    result = dump("--test-copy")

    assert (result.returncode, result.stdout.strip(), list(tmp_path.glob("remote/test-*"))) == (0, "", [])


@pytest.mark.parametrize(("arguments", "code"), [("", 0), ("--list", 0), ("--test-copy", 1), ("--fetch a.dump", 1)])
def test_a_failed_copy_fails_the_test_but_not_the_job_and_quotes_no_configuration(dump, tmp_path, arguments, code):
    (tmp_path / "rclone.conf").write_text("[disk]\ntype = local\nhunter2\n")

    result = dump(*arguments.split())

    assert (result.returncode, (tmp_path / "copied").exists()) == (code, False)
    assert ("could not parse line" in result.stderr, "hunter2" in result.stdout + result.stderr) == (True, False)
