"""Releases are compared by the order of their versions."""

import gzip
import http.server
import itertools
import json
import re

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import newest_release
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.faulty_releases import FAULTY, Fault
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.tls_services import serving

RELEASES = [
    {"tag_name": "v2.6.6"},
    {"tag_name": "v2.11.0-beta20261201", "prerelease": True},
    {"tag_name": "v2.10.0", "body": 'Not this: "tag_name": "v9.0.0"'},
    {"tag_name": "v2.9.3"},
]


class Compressing(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Encoding", self.headers["Accept-Encoding"])
        self.end_headers()
        self.wfile.write(gzip.compress(json.dumps(RELEASES).encode()))


def test_the_highest_version_takes_precedence_over_a_more_recent_backport():
    with serving(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Compressing)) as server:
        assert newest_release.newest(f"http://127.0.0.1:{server.server_port}/", "openbao") == "2.10.0"


@pytest.mark.parametrize("response", ["[]", "[1]", '{"message": "rate limit"}', '{"tag_name": null}'])
def test_response_without_a_release_is_an_error(tmp_path, response):
    (tmp_path / "list").write_text(response)
    with pytest.raises(newest_release.UnknownError):
        newest_release.newest((tmp_path / "list").as_uri(), "openbao")


def test_the_release_list_replaces_the_latest_release_url_only_for_github():
    releases = "https://api.github.com/repos/openbao/openbao/releases"
    assert newest_release.release_list_url(f"{releases}/latest") == f"{releases}?per_page=10"
    assert newest_release.release_list_url("https://mirror.test/releases/latest") == "https://mirror.test/releases/latest"


@pytest.mark.parametrize(
    ("tags", "product", "newest"),
    [
        (["v2.7.4", "v2.7.3"], "openbao", "2.7.3"),
        (["v2.7.4"], "openbao", "2.7.3"),
        (["v2.7.4", "v2.7.5"], "openbao", "2.7.5"),
        (["v2.7.4"], "vault", "2.7.4"),
    ],
)
def test_a_faulty_release_is_never_the_newest(tmp_path, tags, product, newest):
    (tmp_path / "list").write_text(json.dumps([{"tag_name": tag} for tag in tags]))

    assert newest_release.newest((tmp_path / "list").as_uri(), product) == newest


@pytest.mark.parametrize("faulty", [{}, {(2, 7, 10): (2, 7, 9), (2, 9, 0): (2, 7, 28), (10, 19, 28): (2, 0, 0)}])
def test_the_alert_pattern_matches_exactly_the_higher_versions(monkeypatch, faulty):
    text = "{0[0]}.{0[1]}.{0[2]}".format
    monkeypatch.setitem(FAULTY, "openbao", {text(each): Fault("", text(use)) for each, use in faulty.items()})
    versions = list(itertools.product((1, 2, 10), (0, 7, 9, 19, 20), (0, 9, 10, 28, 100)))
    for ours in versions:
        pattern = re.compile(newest_release.newer_release_pattern(text(ours), "openbao"))
        found = [version for version in versions if pattern.search(f'"tag_name":"v{text(version)}"')]
        assert found == [version for version in versions if faulty.get(version, version) > ours]


@pytest.mark.parametrize(("version", "is_behind"), [("2.9.3", True), ("2.10.0", False)])
def test_the_alert_pattern_ignores_backports_prereleases_and_free_text(version, is_behind):
    assert (
        bool(re.search(newest_release.newer_release_pattern(version, "openbao"), json.dumps(RELEASES, indent=2)))
        == is_behind
    )


def test_the_manual_has_the_alert_pattern_for_the_version_of_the_example():
    example = (ROOT / "example/inventory/group_vars/all.yml").read_text()
    version = re.search(r"(?m)^vault_version: (\S+)", example)[1]
    probe = yaml.safe_load(Page("docs/prometheus.md").block("newest_release:"))["newest_release"]["http"]

    assert probe["fail_if_body_matches_regexp"] == [newest_release.newer_release_pattern(version, "openbao")]
