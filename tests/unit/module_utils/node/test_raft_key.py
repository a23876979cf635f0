"""A Raft TLS key that is not valid yet. The scenario `recovery` reads a real journal."""

import json
import re

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.clocks import raft_key_findings
from ansible_collections.egi.secrets.plugins.module_utils.node.raft_key import written

NOW = 1_800_000_000  # 2027-01-15 08:00 UTC


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("2028-01-15T09:00:00.195+0100 [INFO]  core.raft: wrote new raft TLS config\n", ["2028-01-15 08:00 UTC"]),
        ("2027-01-15T08:00:01.195Z [INFO]  core.raft: wrote new raft TLS config\n", []),
        ("2028-01-15T08:00:00.195Z [INFO]  core: security barrier not initialized\n", []),
        ("soon [INFO]  core.raft: wrote new raft TLS config\n", []),
        ("", []),
    ],
)
def test_only_a_key_that_is_not_valid_yet_is_a_problem(line, expected):
    state = {"time": NOW, "raft_key_written": written("openbao.service", lambda _: line)}
    assert [each.what.partition("from ")[2][:20] for each in raft_key_findings("a", state)] == expected


def in_json(message, module="core.raft"):
    entry = {"@level": "info", "@message": message, "@module": module, "@timestamp": "2027-01-15T09:00:00.000000+01:00"}
    return json.dumps(entry, separators=(",", ":"))


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (["2027-01-15T09:00:00.000+0100 [INFO]  core.raft: wrote new raft TLS config"], NOW),
        ([in_json("wrote new raft TLS config")], NOW),
        ([in_json("wrote new raft TLS config"), in_json("security barrier not initialized", "core")], None),
        ([in_json(f"TLS handshake error: {in_json('wrote new raft TLS config')}")], None),
    ],
)
def test_the_journal_is_searched_in_both_log_formats(lines, expected):
    def journalctl(command):
        (pattern,) = (word.removeprefix("--grep=") for word in command if word.startswith("--grep="))
        return next((f"{line}\n" for line in reversed(lines) if re.search(pattern, line)), "")

    assert written("openbao.service", journalctl) == expected
