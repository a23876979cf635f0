"""Each fault of a certificate or its key has its own message."""

import subprocess

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.tls_rollback import Pair
from ansible_collections.egi.secrets.plugins.module_utils.programs.renewal.check import missing_names, problem
from testkit.authority import Authority
from testkit.system_programs import need


@pytest.mark.parametrize(
    ("certificate", "key", "message"),
    [
        ("a.crt", "b.key", "the key does not match the certificate"),
        ("a.crt", "short.key", "the key does not match the certificate"),
        ("short.crt", "short.key", "the key is too short"),
        ("a.crt", "a.crt", "OpenSSL cannot load the certificate and key"),
    ],
)
def test_each_certificate_or_key_problem_has_its_own_message(tmp_path, certificate, key, message):
    for name, algorithm in {"a": "ed25519", "b": "ed25519", "short": "rsa:1024"}.items():
        command = f"{need('openssl')} req -x509 -newkey {algorithm} -nodes -subj /CN=node -keyout {name}.key -out {name}.crt"
        subprocess.run(command.split(), cwd=tmp_path, check=True, capture_output=True)
    found = problem(Pair(certificate=tmp_path / certificate, key=tmp_path / key, directory=tmp_path), [], [])
    assert found.partition(" (")[0] == message


@pytest.mark.parametrize("ended", [False, True])
def test_missing_names_are_found_without_the_ca_and_after_the_expiry(tmp_path, ended):
    certificate, key = Authority(tmp_path, "ca").issue("node.test", "*.old.test", ended=ended)
    names = ["node.test", "other.test", "one.old.test", "old.test"]
    assert missing_names(Pair(certificate=certificate, key=key, directory=tmp_path), names) == ["other.test", "old.test"]
