"""The commands for an operator's account. The scenario site-down runs those that change a host."""

import getpass
import json
import re
import sys

import pytest

from testkit.local.recipes.shells import environment, run
from testkit.manual import Page, filled_in

OPERATORS = Page("docs/runbooks/operators.md")
VERIFY = OPERATORS.block("getent passwd")
GROUPS = ("vault", "spare", "backup", "monitoring", "dns", "dyndns", "user_dns", "team_hosts")


def paste(folder, recipe, groups=GROUPS, connection="ssh"):
    """Run a recipe with an inventory in which each group has one host, to which SSH fails."""
    here = {
        "ansible_connection": connection,
        "ansible_ssh_executable": "false",
        "ansible_python_interpreter": sys.executable,
    }
    (folder / "inventory").mkdir()
    (folder / "inventory/hosts.yml").write_text(json.dumps({group: {"hosts": {f"{group}-1": here}} for group in groups}))
    return run(recipe, folder, environment(folder))


@pytest.mark.parametrize(
    "recipe",
    [
        pytest.param(OPERATORS.block("userdel"), id="delete"),
        pytest.param(OPERATORS.block("authorized_key"), id="create", marks=pytest.mark.long),
        pytest.param(VERIFY, id="verify", marks=pytest.mark.long),
    ],
)
def test_each_command_covers_all_hosts_of_the_inventory(tmp_path, recipe):
    result = paste(tmp_path, filled_in(recipe, {"ansible -i": "ansible --list-hosts -i"}).replace("--ask-become-pass", ""))

    assert sorted(re.findall(r"(\w+)-1", result.stdout)) == sorted(GROUPS * recipe.count("ansible -i")), result.stderr


@pytest.mark.long
@pytest.mark.parametrize(("name", "printed"), [(getpass.getuser(), "FAILED"), ("no-such-account", "CHANGED")])
def test_the_verification_fails_for_a_host_that_has_the_account(tmp_path, name, printed):
    result = paste(tmp_path, filled_in(VERIFY, {"passwd jo": f"passwd {name}"}), ["dns"], "local")

    assert (f"dns-1 | {printed}" in result.stdout, result.returncode == 0) == (True, printed == "CHANGED"), result.stdout
