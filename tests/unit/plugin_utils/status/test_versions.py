"""What the status says about the release of the server, and how versions of this collection are compared."""

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils.health.model import Report
from ansible_collections.egi.secrets.plugins.module_utils.node import version
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import older_controller
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.part_reports import PartInput
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.status_parts import server_release
from testkit.messages import Mentions
from testkit.paths import ROOT


def report(running="2.9.0", **variables):
    node = {"vault_product": "openbao", "vault_version": "2.10.0", **variables}
    node["vault_server_state"] = {"versions": {"running": running}}
    return server_release.report(PartInput("server_release", {"groups": {"vault": ["a"]}, "hostvars": {"a": node}}, None))


def test_only_the_pypi_source_is_noted_and_upstream_is_not_queried_by_default():
    assert "third party's wheel" in report(vault_server_source="pypi").notes[0]
    assert report() == Report()


@pytest.mark.parametrize(
    ("response", "problems", "unknown"),
    [('{"tag_name": "v2.10.0"}', 1, 0), ('{"tag_name": "v2.9.0"}', 0, 0), ('{"tag_name": "x"}', 0, 1), ("<html>", 0, 1)],
)
def test_the_running_release_is_compared_with_the_newest(tmp_path, response, problems, unknown):
    (tmp_path / "latest").write_text(response)
    found = report(vault_newest_release_url=(tmp_path / "latest").as_uri())
    assert (len(found.findings), len(found.not_checked)) == (problems, unknown)


def test_a_faulty_release_is_reported_with_its_remedy_and_is_not_recommended(tmp_path):
    (tmp_path / "latest").write_text('{"tag_name": "v2.7.4"}')
    url = (tmp_path / "latest").as_uri()

    (faulty,) = report("2.7.4").findings
    (behind,) = report("2.7.2", vault_newest_release_url=url).findings

    assert (faulty.check.name, faulty.what) == ("ReleaseFaulty", Mentions("2.7.4", "`path`", "vault_version to 2.7.3"))
    assert (behind.check.name, behind.what) == ("ReleaseBehind", Mentions("2.7.3 is released"))
    assert report("2.7.3", vault_newest_release_url=url).findings == []


def test_the_version_constant_matches_galaxy_yml():
    assert yaml.safe_load((ROOT / "galaxy.yml").read_text())["version"] == version.VERSION


@pytest.mark.parametrize(
    ("deployed", "allow", "stops"),
    [("", "no", False), (version.VERSION, "no", False), ("100.0.0", "false", True), ("100.0.0", "true", False)],
)
def test_only_a_controller_older_than_the_deployed_release_is_refused(deployed, allow, stops):
    assert bool(older_controller.refusal(deployed, {"egi_secrets_allow_older": allow}, str)) is stops
