"""`make test-server` passes a signed release, and fails a server that behaves differently."""

import json
import os
import subprocess
import sys

import pytest

from testkit.local.servers import server_binary
from testkit.paths import ROOT
from testkit.server_versions import OPEN_STANDBYS, version_of
from testkit.stand_ins import mirror
from testkit.system_programs import need
from tests.server.verdict import SUBJECTS, verdict

# The real server, but its TLS listener lets anybody start to generate a root token.
CARELESS = """#!/bin/sh
[ "$1" = server ] && sed -i '/disable_unauthed_generate_root/s/true/false/' "${{2#-config=}}"
exec {binary} "$@"
"""


def command(*arguments):
    need("gpg")
    own = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    done = subprocess.run(
        [sys.executable, "-m", "tests.server", *arguments],
        cwd=ROOT, env=own | {"PYTHONPATH": "collections"}, capture_output=True, text=True, check=False,
    )  # fmt: skip
    return done.returncode, " ".join((done.stderr + done.stdout).split())


def program(tmp_path, text):
    (tmp_path / "bao").write_text(text)
    (tmp_path / "bao").chmod(0o755)
    return tmp_path / "bao"


@pytest.mark.long
def test_the_newest_signed_release_passes(tmp_path):
    version = version_of(server_binary())
    small = program(tmp_path, f'#!/bin/sh\nexec {server_binary()} "$@"\n')  # because the release stays in the cache
    (tmp_path / "newest").write_text(json.dumps({"tag_name": f"v{version}"}))
    variables = mirror.publish(tmp_path / "mirror", version, small)
    (tmp_path / "vars").write_text(json.dumps(variables | {"vault_newest_release_url": (tmp_path / "newest").as_uri()}))

    code, output = command("--version=newest", f"--vars={tmp_path}/vars", "--subjects=lockers")

    assert code == 0, output
    assert output.endswith(f"lockers passed OpenBao {version} has passed the selected subjects.")


@pytest.mark.long
def test_a_server_that_breaks_one_assumption_fails(tmp_path):
    careless = program(tmp_path, CARELESS.format(binary=server_binary()))

    code, output = command(f"--binary={careless}", "--subjects=root-tokens")

    assert code == 1, output
    for expected in ("::test_unauthenticated_key_requests", " 1 failed, ", "root-tokens FAILED", "has NOT passed"):
        assert expected in output


@pytest.mark.parametrize(("reports", "message"), [("OpenBao v2.7.1", "2.7.1, but VERSION is"), ("Vault v2", "not OpenBao")])
def test_another_binary_than_the_requested_one_is_refused(tmp_path, reports, message):
    code, output = command("--version=2.7.3", "--binary", program(tmp_path, f"#!/bin/sh\necho {reports}\n"))

    assert (code, message in output) == (1, True), output


@pytest.mark.parametrize(
    ("outcomes", "expected"),
    [
        ({"b[1]": "passed", "b[2]": "passed"}, "passed"),
        ({"b[1]": "failed", "b[2]": "passed"}, "FAILED"),
        ({"b": "skipped"}, "INCOMPLETE"),
        ({"b_other": "passed"}, "INCOMPLETE"),
    ],
)
def test_a_subject_passes_only_if_all_its_tests_have_passed(outcomes, expected):
    assert verdict(["a", "b"], {"a": "passed", **outcomes}) == expected


def test_the_tests_of_all_subjects_exist():
    listed = [test.partition("[")[0].split("::") for tests in SUBJECTS.values() for test in tests]

    assert [name for file, name in listed if f"\ndef {name}(" not in (ROOT / file).read_text()] == []


def test_a_fix_applies_from_its_release_on_and_to_its_backport():
    versions = ["2.5.9", "2.6.5", "2.6.6", "2.7.0", "2.7.2", "2.7.3", "2.7.10", "2.8.0-beta1"]

    assert list(filter(OPEN_STANDBYS.affects, versions)) == ["2.5.9", "2.6.5", "2.7.0", "2.7.2"]
