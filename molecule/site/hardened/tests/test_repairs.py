"""The role host_program skips the tasks that have nothing to repair. Each kind of damage must still make its task run."""

import pytest

from testkit.lab.hosts import Lab

LIBRARY = "/usr/local/lib/secrets-backup"
BYTECODE = f"find {LIBRARY} -name '__main__.*.pyc'"
# Node → (the damage, a command that succeeds after the repair). One node has only what a killed run can leave behind.
DAMAGE = {
    "vault-iisas": (f"{BYTECODE} -delete", f"{BYTECODE} | grep -q ."),
    "vault-infn": (
        f"touch -d yesterday {LIBRARY}/old.py; python3 -m py_compile {LIBRARY}/old.py; usermod --gid users secrets-backup",
        f"test ! -e {LIBRARY}/old.py -a $(id --group --name secrets-backup) = secrets-backup",
    ),
    "vault-ifca": (
        "chown root /var/lib/secrets-backup/gnupg/pubring.kbx; usermod --password '' secrets-backup",
        "grep -q '^secrets-backup:[*]:' /etc/shadow && ! find /var/lib/secrets-backup/gnupg -user root | grep -q .",
    ),
}


@pytest.mark.long
def test_the_account_the_code_and_the_owners_of_a_program_are_repaired(lab: Lab) -> None:
    for node, (damage, _) in DAMAGE.items():
        lab.ssh(node, f"set -e; {damage}")

    lab.play("deploy/backup.yml")

    assert [node for node, (_, repaired) in DAMAGE.items() if lab.ssh(node, f"{repaired} || echo no")] == []
    again = lab.play("deploy/backup.yml")
    assert again.changes == []
    assert [task for task in ("Create the user", "Compile the code", "Repair the owner") if task in again.output] == []
