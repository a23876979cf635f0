"""Loading plugins before Ansible forks. Each test has its own process, because that changes how the process forks."""

import os
import subprocess
import sys

import pytest

from testkit.paths import ROOT

SCRIPT = """
import sys
from ansible.plugins import action, loader
loader.init_plugin_loader()
{change}
from ansible_collections.egi.secrets.plugins.action import check_input
print(*sys.modules)
"""


def modules_after_the_import(change=""):
    environment = os.environ | {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
    command = [sys.executable, "-c", SCRIPT.format(change=change)]
    return subprocess.check_output(command, env=environment, stdin=subprocess.DEVNULL, text=True).split()


def test_the_first_action_of_a_playbook_loads_the_common_plugins():
    loaded = modules_after_the_import()

    for plugin in ("plugins.filter.core", "plugins.test.core", "secrets.plugins.filter.values", "plugins.lookup.version"):
        assert any(plugin in name for name in loaded), plugin


@pytest.mark.parametrize("change", ["del loader.lookup_loader", "loader.test_loader.get = lambda: None"])
def test_the_action_still_loads_if_ansible_changes_its_loaders(change):
    assert "ansible_collections.egi.secrets.plugins.action.check_input" in modules_after_the_import(change)
