"""Which controllers are refused. tests/integration/test_old_controllers.py runs real ones."""

import sys
from types import SimpleNamespace

import pytest
import yaml
from ansible import context, release

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import ansible_options, controller_versions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.controller_versions import ANSIBLE, PYTHON, dotted
from testkit.paths import ROOT


def test_the_checked_versions_are_the_declared_ones():
    assert (ROOT / ".python-version").read_text().strip() == dotted(PYTHON)
    assert yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"] == f">={dotted(ANSIBLE)}"


@pytest.mark.parametrize(("python", "ansible"), [((3, 14, 8), "2.22.1"), ((3, 15, 0), "2.21.9"), ((3, 9, 2), "2.9.27")])
def test_an_older_python_or_an_older_series_of_ansible_ends_the_run(monkeypatch, python, ansible):
    monkeypatch.setattr(controller_versions, "sys", SimpleNamespace(version_info=python, executable="python", exit=sys.exit))
    monkeypatch.setattr(release, "__version__", ansible)

    with pytest.raises(SystemExit, match="1"):
        controller_versions.exit_if_too_old()


@pytest.mark.parametrize(
    ("ansible", "playbook", "fatal"),
    [
        ("2.22.0", "egi.secrets.site", [True]),
        ("2.22.0", str(ROOT / "playbooks/deploy/config.yml"), [True]),
        ("2.22.0", "egi.secrets.operate.apply_config", [False]),
        ("2.22.0", "own.yml", [False]),
        ("2.22.1", "egi.secrets.site", []),
        ("2.23.0.dev0", "egi.secrets.site", []),
    ],
)
def test_an_older_patch_release_stops_only_a_deployment(monkeypatch, ansible, playbook, fatal):
    monkeypatch.setattr(release, "__version__", ansible)
    monkeypatch.setattr(context, "CLIARGS", {"args": [playbook]})

    controller_versions.exit_if_too_old()

    assert [finding.fatal for finding in ansible_options.old_release()] == fatal
