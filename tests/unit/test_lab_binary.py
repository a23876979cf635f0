"""LAB_BINARY: the lab installs a given binary as its own release, and refuses a binary that is not that release."""

import hashlib
import subprocess

import pytest
import yaml
from ansible.template import trust_as_template

from testkit.inventories import Inventory
from testkit.paths import ROOT
from testkit.server_versions import TESTED

VERSION = "2.99.1"


@pytest.fixture
def binary(tmp_path, monkeypatch):
    file = tmp_path / "my bao"
    file.write_text(f"#!/bin/sh\necho 'OpenBao v{VERSION} (0123abc), built today'\n")
    file.chmod(0o755)
    monkeypatch.setenv("LAB_BINARY", str(file))
    monkeypatch.setenv("LAB_VERSION", VERSION)
    monkeypatch.delenv("LAB_SOURCE", raising=False)
    return file


def release(**variables):
    """Return the version, the source and the checksum that a node gets."""
    text = trust_as_template("{{ [vault_version, vault_server_source, vault_server_checksum] }}")
    return Inventory("lab", lab_checkout=str(ROOT), **variables).templar("vault-iisas").template(text)


def test_the_binary_is_installed_with_its_current_checksum(binary):
    for _ in range(2):
        assert release() == [VERSION, "file", hashlib.sha256(binary.read_bytes()).hexdigest()]
        binary.write_text(binary.read_text() + "# another build\n")


@pytest.mark.usefixtures("binary")
def test_another_version_comes_from_the_wheel():
    assert release(vault_version="2.7.1") == ["2.7.1", "pypi", ""]


@pytest.mark.usefixtures("binary")
def test_without_a_binary_the_lab_uses_the_wheel(monkeypatch):
    monkeypatch.delenv("LAB_BINARY")

    assert release() == [VERSION, "pypi", ""]


@pytest.mark.usefixtures("binary")
@pytest.mark.parametrize("version", [VERSION, TESTED])
def test_the_integration_tests_keep_the_tested_wheel(monkeypatch, version):
    monkeypatch.setenv("LAB_VERSION", version)
    (play,) = yaml.safe_load((ROOT / "playbooks/lab/obtain-release.yml").read_text())
    variables = {name: trust_as_template(value) if isinstance(value, str) else value for name, value in play["vars"].items()}

    assert release(**variables) == [TESTED, "pypi", ""]


@pytest.mark.usefixtures("binary")
@pytest.mark.parametrize("command", ["make require-binary", "molecule/shared/require"])
@pytest.mark.parametrize(
    ("name", "value", "message"),
    [
        ("LAB_VERSION", "", "LAB_BINARY is set without LAB_VERSION"),
        ("LAB_VERSION", "2.99", f"LAB_BINARY reports 'OpenBao v{VERSION}"),
        ("LAB_BINARY", "bin/bao", "relative path"),
        ("LAB_BINARY", "/no/such/bao", "not an executable file"),
        ("LAB_BINARY", "/bin/false", "its command 'version' fails"),
    ],
)
def test_a_wrong_setting_stops_the_lab_and_the_scenarios(monkeypatch, command, name, value, message):
    monkeypatch.setenv(name, value)

    done = subprocess.run(command.split(), cwd=ROOT, capture_output=True, text=True, check=False)

    assert done.returncode != 0
    assert message in done.stderr
