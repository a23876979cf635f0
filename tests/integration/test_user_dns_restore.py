"""`user-dns-restore` with a real PostgreSQL whose current database cannot be dumped."""

import os
import re
import shlex
import subprocess
import tempfile

import pytest
import yaml

from testkit.paths import ROOT
from testkit.system_programs import need, need_user_namespaces

pytestmark = pytest.mark.long

# Shell functions replace the host's users, its units and the app.
HOST = """
runuser() { [[ $* == *django* ]] || PGUSER=$2 "${@:4}"; }
systemctl() { :; }
user-dns() { :; }
user-dns-dump() { false; }
"""
SCRIPT = re.sub("/var/(backups|lib)/dyndns", ".", (ROOT / "roles/user_dns/files/user-dns-restore").read_text())
RESTORE = f"set -- good.dump{HOST}{SCRIPT}"
CONTENT = "psql -U dyndns -tAc 'SELECT * FROM user_dns_entry' "


@pytest.fixture
def shell():
    """Runs commands beside a database that contains `current`, and a dump that contains `dumped`."""
    programs, user = need("initdb").parent, []
    if os.geteuid() == 0:  # PostgreSQL refuses root, and another user may be unable to read the checkout
        need_user_namespaces()
        user = ["unshare", "--map-user=nobody"]
    with tempfile.TemporaryDirectory(dir="/tmp") as directory:  # short, for the socket
        environment = {"PATH": f"{programs}:/usr/bin:/bin", "PGHOST": directory, "PGDATA": "data", "PGUSER": "postgres"}

        def run(script):
            return subprocess.check_output([*user, "bash", "-ec", script], cwd=directory, env=environment, text=True)

        run("""initdb --no-sync -U postgres -A trust; pg_ctl start -l log -o "-F -k $PGHOST -h ''" """)
        try:
            run("""
                createuser dyndns; createdb --owner=dyndns dyndns
                psql -U dyndns -c "CREATE TABLE user_dns_entry AS SELECT 'dumped' AS name"
                pg_dump -U dyndns --format=custom --file=good.dump
                psql -U dyndns -c "UPDATE user_dns_entry SET name = 'current'"
            """)
            yield run
        finally:
            run("pg_ctl stop -m immediate")


def test_a_database_that_cannot_be_dumped_is_kept_under_another_name(shell):
    (kept,) = re.findall(r"kept as (\w+)", shell(RESTORE))

    assert shell(f"{CONTENT} dyndns; {CONTENT} {kept}").split() == ["dumped", "current"]


def test_a_database_that_cannot_be_kept_is_replaced_only_if_the_loss_is_accepted(shell):
    restore = f"createdb() {{ false; }}\n{RESTORE}"

    with pytest.raises(subprocess.CalledProcessError) as refused:
        shell(f"exec 2>&1; {restore}")
    assert ("-e accept_data_loss=true" in refused.value.output, shell(CONTENT).split()) == (True, ["current"])

    shell(restore.replace("good.dump", "good.dump --accept-data-loss"))
    assert shell(CONTENT).split() == ["dumped"]


def test_wiping_the_part_deletes_the_kept_database_too(shell):
    command = yaml.safe_load((ROOT / "roles/user_dns/tasks/remove.yml").read_text())[0]["ansible.builtin.command"]
    shell(RESTORE)

    shell(f"{HOST}{shlex.join(command['argv'])} <<< {shlex.quote(command['stdin'])}")

    assert "dyndns" not in shell("psql --list")
