"""What a team's host accepts: root passwords under strict rules, and pairs of certificate and key."""

import re
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

from ansible_collections.egi.secrets.plugins.module_utils.common.outcome import Outcome
from ansible_collections.egi.secrets.plugins.module_utils.programs.teams import certificates, root_password
from ansible_collections.egi.secrets.plugins.module_utils.programs.teams.api import TeamError
from testkit.system_programs import need

NOW = datetime.now(UTC).replace(microsecond=0)
KEY, OTHER = (ec.generate_private_key(ec.SECP256R1()) for _ in range(2))
SHORT = rsa.generate_private_key(65537, 1024)  # noqa: S505


def test_each_root_password_passes_strict_rules_of_pam_pwquality():
    for password in (root_password.new_password() for _ in range(500)):
        assert len(password) >= 35, "minlen"
        assert not re.search(r"(?i)(.)\1", password), "maxrepeat = 1"
        for kind in ("[a-z]", "[A-Z]", "[0-9]", "[^a-zA-Z0-9]"):
            assert len(re.findall(kind, password)) >= 5, "minclass = 4, and each credit -5"
            assert not re.search(kind * 3, password), "maxclassrepeat = 2"


def certificate(key=KEY, begins=0):
    """Return a certificate that is valid for 30 days, starting the given number of days from now."""
    name, start = x509.Name.from_rfc4514_string("CN=web"), NOW + timedelta(begins)
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, start, start + timedelta(30))
    return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()


def pem(key=KEY, form="PKCS8", passphrase=b""):
    encryption = serialization.BestAvailableEncryption(passphrase) if passphrase else serialization.NoEncryption()
    return key.private_bytes(serialization.Encoding.PEM, getattr(serialization.PrivateFormat, form), encryption).decode()


def damaged(text):
    return re.sub("\n.*", "", text, count=1)


def install(directory, chain, key, day=0):
    """Run the host's certificate installation `day` days from now, and return the installed certificate."""
    api = SimpleNamespace(now=NOW + timedelta(day), request=lambda *_: {"data": {"certificate": chain, "key": key}})
    certificates.install_if_new(api, "infra/tls/web1", directory, {"name": "web", "group": directory.group()}, Outcome())
    return (directory / "web/certificate.pem").read_text()


@pytest.mark.parametrize("new", [certificate(begins=7), certificate() + certificate(OTHER, 7)], ids=["own", "of the CA"])
def test_a_certificate_that_is_not_valid_yet_is_not_installed(tmp_path, capsys, new):
    need("openssl")
    old = install(tmp_path, certificate(), pem())
    assert (install(tmp_path, new, pem()), len(list(tmp_path.glob(".*/key.pem")))) == (old, 1)
    assert f"begins at {NOW + timedelta(7):%Y-%m-%d}" in capsys.readouterr().out
    assert install(tmp_path, new, pem(), day=7) == new


@pytest.mark.parametrize("new", [certificate(begins=7), certificate() + certificate(OTHER, -99)], ids=["early", "old CA"])
def test_a_first_certificate_is_installed(tmp_path, new):
    need("openssl")
    assert install(tmp_path, new, pem()) == new


FAULTS = [
    ("`key` is missing", certificate(), None),
    ("with @ before", "fullchain.pem", pem()),
    ("swapped", pem(), certificate()),
    ("no block BEGIN CERTIFICATE", certificate().replace("CERTIFICATE", "CERTIFICATE REQUEST"), pem()),
    ("no private key", certificate(), certificate()),
    ("is truncated", certificate() + certificate()[:200], pem()),
    ("certificate 2 of 2 is damaged", certificate() + damaged(certificate()), pem()),
    ("the key is damaged", certificate(), damaged(pem())),
    ("expired", certificate(begins=-31), pem()),
    ("passphrase", certificate(), pem(passphrase=b"a")),
    ("passphrase", certificate(), pem(form="TraditionalOpenSSL", passphrase=b"a")),
    ("OpenSSH", certificate(), pem(form="OpenSSH")),
    ("another certificate", certificate(begins=7), pem(OTHER)),
    ("another certificate", certificate(), pem(SHORT)),
    ("wrong order", certificate(OTHER) + certificate(), pem()),
    ("the key is too short", certificate(SHORT), pem(SHORT)),
    ("a CA in the chain", certificate() + certificate(SHORT), pem()),
]


@pytest.mark.parametrize(("cause", "chain", "key"), FAULTS, ids=[each[0] for each in FAULTS])
def test_each_fault_of_a_certificate_or_key_has_its_own_message(tmp_path, cause, chain, key):
    need("openssl")
    with pytest.raises(TeamError) as refused:
        install(tmp_path, chain, key)
    assert ({each for each, *_ in FAULTS if each in str(refused.value)}, list(tmp_path.iterdir())) == ({cause}, [])
