"""An inventory without vault_server_source. A local mirror stands for OpenBao's releases."""

import hashlib
import json
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from testkit.manual import Page
from testkit.messages import Mentions
from testkit.stand_ins import mirror
from testkit.system_programs import need

pytestmark = pytest.mark.long

VERSION, BINARY = "2.7.2", b"the official build"
ADVICE = "`vault_server_source: pypi`"


@pytest.fixture
def check(tmp_path):
    """Return a function that gets the release, and compares it with the binary that a node runs."""
    need("gpg")
    (tmp_path / "bao").write_bytes(BINARY)
    (tmp_path / "bao").chmod(0o755)
    settings = mirror.publish(tmp_path / "mirror", VERSION, tmp_path / "bao")
    settings |= {"vault_version": VERSION, "vault_product": "openbao", "vault_cache_dir": str(tmp_path / "cache")}
    tasks = [
        {"import_role": {"name": "egi.secrets.vault_server", "tasks_from": "download-release"}},
        {"egi.secrets.validate": {"what": ["server.build"]}},
    ]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": tasks}]))

    def run(running, **variables):
        state = {"vault_server_state": {"binary": {"sha256": hashlib.sha256(running).hexdigest()}}}
        (tmp_path / "hosts.yml").write_text(json.dumps({"vault": {"hosts": {"one": settings | state | variables}}}))
        command = [Path(sys.executable).with_name("ansible-playbook"), "-i", tmp_path / "hosts.yml", tmp_path / "play.yml"]
        command += ["-e", json.dumps({"__vault_server_decided": {"runs_binary": True}})]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    return run


def test_the_default_is_the_signed_release(check):
    code, output = check(BINARY)

    assert code == 0, output


def test_servers_that_run_another_build_are_told_to_set_pypi_unless_the_source_is_set(check):
    assert check(b"the wheel") == (2, Mentions("another build", ADVICE))
    code, output = check(b"the wheel", vault_server_source="upstream")
    assert (code, "another build" in output, ADVICE in output) == (2, True, False)


def test_a_failed_download_gives_the_same_advice(check, tmp_path):
    assert check(b"the wheel", vault_server_upstream_url=(tmp_path / "missing").as_uri()) == (2, Mentions(ADVICE))


@pytest.mark.parametrize("copied", [BINARY, b"a damaged copy"], ids=["good", "damaged"])
def test_the_runbooks_upgrade_without_the_internet_uses_only_a_file_with_its_checksum(check, tmp_path, copied):
    (tmp_path / "copy").write_bytes(copied)
    values = {"~/openbao-2.7.3/bao": tmp_path / "copy", "<SHA-256 of bao>": hashlib.sha256(BINARY).hexdigest()}
    example = Page("docs/runbooks/upgrade-cluster.md").block("vault_server_source: file", values)

    code, output = check(BINARY, **yaml.safe_load(example))

    assert (code == 0, "has a wrong checksum" in output) == (copied == BINARY, copied != BINARY), output
