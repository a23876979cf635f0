import datetime as dt
import ssl
import subprocess
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed448, ed25519, rsa
from cryptography.x509.name import _ASN1Type
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from ansible_collections.egi.secrets.plugins.module_utils.errors import PemError
from ansible_collections.egi.secrets.plugins.module_utils.node.pem import private_key
from ansible_collections.egi.secrets.plugins.plugin_utils.tls import validate
from testkit import odd_chains
from testkit.issuers import NAMES, NOW, ROOT_CA, Issuer, builder, key_pem, pem
from testkit.messages import Mentions
from testkit.system_programs import need


def check(
    certificate: str, key: str, ca: str | None = None, *, system: bool = False, warn_days: int = 30, names=NAMES
) -> validate.CheckResult:
    return validate.check(
        certificate=validate.Pem("certificate_variable", "/a.crt", certificate),
        key=validate.Pem("key_variable", "/a.key", key),
        ca=validate.Pem("ca_variable", "/ca.crt", ca or pem(ROOT_CA.certificate)),
        names=names,
        warn_days=warn_days,
        system=system,
    )


def test_valid_files_are_accepted() -> None:
    result = check(*ROOT_CA.issue())

    assert (result.problems, result.defects, result.warnings) == ((), (), ())
    assert result.certificate.not_after == NOW + dt.timedelta(days=90)
    assert result.authorities == (result.trust[0].sha256,)


def test_key_of_another_certificate_is_refused() -> None:
    certificate, _ = ROOT_CA.issue()
    _, key = ROOT_CA.issue()

    assert "is not the key of" in check(certificate, key).problems[0]


def test_another_ca_with_the_same_name_is_refused() -> None:
    assert "does not chain to ca_variable" in check(*Issuer("root").issue()).problems[0]


def test_certificate_file_must_include_the_intermediate_certificate() -> None:
    middle = Issuer("middle", ROOT_CA)
    certificate, key = middle.issue()

    assert "does not chain to" in check(certificate, key).problems[0]
    assert check(certificate + pem(middle.certificate), key).problems == ()


@pytest.mark.parametrize(
    ("names", "missing"),
    [(["node.example.org"], "vault.example.org"), ([], "no DNS name"), (["*.org"], "node.example.org")],
)
def test_missing_names_are_reported(names: list[str], missing: str) -> None:
    assert missing in check(*ROOT_CA.issue(names)).problems[0]


@pytest.mark.parametrize(
    ("pattern", "name", "covered"),
    [
        ("a.example.org", "A.example.org", True),
        ("*.example.org", "a.example.org", True),
        ("*.example.org", "b.a.example.org", False),
        ("*.example.org", "example.org", False),
        ("*", "localhost", False),
    ],
)
def test_wildcard_covers_one_label(pattern: str, name: str, covered: bool) -> None:
    assert validate.covers(pattern, name) is covered


def test_expired_certificate_is_refused_and_expiring_one_causes_a_warning() -> None:
    assert "expired on" in check(*ROOT_CA.issue(days=-1)).problems[0]
    soon = check(*ROOT_CA.issue(days=20))
    assert (soon.problems, len(soon.warnings)) == ((), 1)


def test_no_warning_before_the_last_quarter_of_the_lifetime() -> None:
    assert [len(check(*ROOT_CA.issue(days=left, age=45 - left)).warnings) for left in (14, 11)] == [0, 1]


def test_the_expiry_warning_period_is_configurable() -> None:
    assert len(check(*ROOT_CA.issue(days=50), warn_days=60).warnings) == 1


def test_certificate_that_is_not_valid_yet_is_refused() -> None:
    problems = check(*ROOT_CA.issue(age=-2)).problems

    assert any("is not valid before" in message for message in problems)


def test_client_certificate_is_refused() -> None:
    assert "serverAuth" in check(*ROOT_CA.issue(usage=ExtendedKeyUsageOID.CLIENT_AUTH)).problems[0]


def test_invalid_key_is_not_quoted() -> None:
    certificate, _ = ROOT_CA.issue()
    with pytest.raises(PemError, match="contains an invalid private key") as refused:
        check(certificate, "-----BEGIN PRIVATE KEY-----\nSECRETSECRET\n-----END PRIVATE KEY-----\n")
    assert "SECRET" not in str(refused.value)


def test_result_lists_the_cas_that_a_certificate_chains_to() -> None:
    old, new = Issuer("old"), Issuer("new")
    result = check(*new.issue(), ca=pem(old.certificate) + pem(new.certificate))
    assert result.problems == ()
    assert [each.subject for each in result.trust] == ["CN=old", "CN=new"]
    assert result.authorities == (result.trust[1].sha256,)


def test_two_cas_that_clients_cannot_distinguish_are_refused() -> None:
    assert check(*ROOT_CA.issue(), ca=pem(ROOT_CA.certificate) + pem(Issuer("root").certificate)).problems == ()
    one, other = Issuer("root", without="identifier"), Issuer("root", without="identifier")
    problem, *_ = check(*one.issue(), ca=pem(one.certificate) + pem(other.certificate)).problems
    assert "'CN=root' that clients cannot distinguish" in problem
    # A renewed certificate with the same key is the same CA.
    renewed = (
        builder(ROOT_CA.name, ROOT_CA.name, ROOT_CA.key.public_key(), days=9000)
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
        .sign(ROOT_CA.key, hashes.SHA256())
    )
    result = check(*ROOT_CA.issue(), ca=pem(ROOT_CA.certificate) + pem(renewed))
    assert result.problems == ()
    assert len(result.authorities) == 2


def test_intermediate_certificate_in_the_ca_file_is_refused() -> None:
    middle = Issuer("middle", ROOT_CA)
    certificate, key = middle.issue()
    (problem,) = check(
        certificate + pem(middle.certificate), key, pem(ROOT_CA.certificate) + pem(middle.certificate)
    ).problems
    assert "ca_variable (/ca.crt) contains 'CN=middle', which is not self-signed" in problem
    (alone,) = check(certificate, key, pem(middle.certificate)).problems
    assert "Move intermediate certificates to the certificate file" in alone
    store = pem(ROOT_CA.certificate) + pem(middle.certificate)
    in_store = check(certificate, key, store, system=True)
    assert (in_store.problems, in_store.defects) == ((), ()), "the CAs of the operating system are not validated"
    assert check(certificate, key, pem(middle.certificate), system=True).defects, "Python 3.11 needs the root"


@pytest.mark.parametrize(
    ("key", "taken"),
    [
        (ec.generate_private_key(ec.SECP384R1()), True),
        (ec.generate_private_key(ec.SECP521R1()), True),
        (rsa.generate_private_key(65537, 2048), True),
        (ed25519.Ed25519PrivateKey.generate(), True),
        (ec.generate_private_key(ec.SECP256K1()), False),
        (rsa.generate_private_key(65537, 1024), False),  # noqa: S505 - that is what is refused
        (ed448.Ed448PrivateKey.generate(), False),
    ],
    ids=lambda each: type(each).__name__,
)
def test_unsupported_key_is_refused(key: Any, taken: bool) -> None:
    problems = check(*ROOT_CA.issue(key=key)).problems
    assert ("has a type that the server does not support" in " ".join(problems)) is not taken
    assert (problems == ()) is taken


@pytest.mark.parametrize("key", [ec.generate_private_key(ec.SECP521R1()), ed25519.Ed25519PrivateKey.generate()])
def test_a_key_that_browsers_refuse_causes_a_warning(key: Any) -> None:
    (warning,) = check(*ROOT_CA.issue(key=key)).warnings
    assert warning == Mentions("Chrome", "P-256, P-384 or RSA")


def test_certificate_without_authority_key_identifier_is_refused() -> None:
    (problem,) = check(*ROOT_CA.issue(strict=False)).problems
    assert "certificate_variable (/a.crt) has no authority key identifier in 'CN=node'" in problem


@pytest.mark.parametrize(
    ("without", "named"),
    [
        ("identifier", "subject key identifier"),
        ("usage", "key usage keyCertSign"),
        ("critical", "critical basic constraints CA:TRUE"),
    ],
)
def test_ca_without_required_extensions_is_refused(without: str, named: str) -> None:
    lax = Issuer("lax", without=without)
    (problem,) = check(*lax.issue(), ca=pem(lax.certificate)).problems
    assert f"ca_variable (/ca.crt) has no {named} in 'CN=lax'" in problem
    assert check(*ROOT_CA.issue(), ca=pem(ROOT_CA.certificate) + pem(lax.certificate)).problems == (), (
        "one complete CA is enough"
    )
    middle = Issuer("middle", ROOT_CA, without=without)
    certificate, key = middle.issue()
    (problem,) = check(certificate + pem(middle.certificate), key).problems
    assert f"certificate_variable (/a.crt) has no {named} in 'CN=middle'" in problem


def test_an_intermediate_certificate_that_expires_first_causes_a_warning() -> None:
    middle = Issuer("middle", ROOT_CA, days=20)
    certificate, key = middle.issue()
    (warning,) = check(certificate + pem(middle.certificate), key).warnings
    assert "the intermediate certificate 'CN=middle', expires in 19 days" in warning


def test_a_chain_with_the_root_first_is_refused_as_wrongly_ordered() -> None:
    certificate, key = ROOT_CA.issue()

    with pytest.raises(PemError, match="wrong order: the server's certificate is number 2 of 2"):
        check(pem(ROOT_CA.certificate) + certificate, key)


def test_the_signature_of_a_root_may_be_sha_1(tmp_path) -> None:
    (tmp_path / "key").write_text(key_pem(ROOT_CA.key))
    (tmp_path / "root").write_text(pem(ROOT_CA.certificate))
    command = [need("openssl"), "x509", "-in", tmp_path / "root", "-key", tmp_path / "key", "-sha1", "-preserve_dates"]
    old_root = subprocess.run(command, capture_output=True, text=True, check=True).stdout

    assert check(*ROOT_CA.issue(), ca=old_root).problems == ()


def test_a_der_key_is_refused_as_binary() -> None:
    form, lock = serialization.PrivateFormat.PKCS8, serialization.NoEncryption()

    with pytest.raises(PemError, match="is binary"):
        private_key(ROOT_CA.key.private_bytes(serialization.Encoding.DER, form, lock))


@pytest.mark.parametrize(
    ("part", "damaged"),
    [
        (b"\x06\x03\x55\x1d\x23", b"\x06\x03\x55\x1d\x11"),  # an extension twice
        (b"\x2a\x86\x48\xce\x3d\x03\x01\x07", b"\x2a\x86\x48\xce\x3d\x03\x01\x70"),  # an unknown curve
        (b"\x0c\x04node", b"\x08\x04node"),  # a name that is no text
    ],
)
def test_damage_in_lazily_parsed_certificate_fields_is_reported(part: bytes, damaged: bytes) -> None:
    """Found by fuzzing."""
    certificate, key = ROOT_CA.issue()

    with pytest.raises(PemError, match="contains an invalid certificate"):
        check(ssl.DER_cert_to_PEM_cert(ssl.PEM_cert_to_DER_cert(certificate).replace(part, damaged)), key)


@pytest.mark.parametrize(
    ("appended", "trusted", "cause"),
    [
        ("server", "new", ""),
        ("earlier", "new", ""),
        ("cross", "old", ""),
        ("cross new", "old", ""),
        ("new cross", "new", ""),
        ("new cross", "old", "Remove the self-signed 'CN=new'"),
        ("new", "old", "Append the intermediate certificates"),
    ],
)
def test_cross_signed_and_superfluous_certificates(appended: str, trusted: str, cause: str) -> None:
    new = Issuer("new")
    certificate, key = new.issue()
    files = {"server": certificate, "earlier": new.issue()[0], "old": pem(ROOT_CA.certificate), "new": pem(new.certificate)}
    files["cross"] = pem(Issuer("new", ROOT_CA, key=new.key).certificate)
    chain = certificate + "".join(files[name] for name in appended.split())

    result = check(chain, key, files[trusted])

    assert (list(result.problems), result.defects) == ([Mentions(cause)] if cause else [], ())


@pytest.mark.parametrize("form", ["ec", "pkey"])
def test_a_key_with_explicit_curve_parameters_is_refused_with_a_command_that_converts_it(form: str, tmp_path: Path) -> None:
    def run(command: str, key: str) -> str:
        (tmp_path / "FILE").write_text(key)
        return subprocess.check_output(command.split(), cwd=tmp_path, text=True)

    need("openssl")
    certificate, named = ROOT_CA.issue()
    explicit = run(f"openssl {form} -in FILE", run("openssl ec -in FILE -param_enc explicit", named))

    with pytest.raises(PemError, match="explicit curve parameters") as refusal:
        check(certificate, explicit)

    converted = run(str(refusal.value).split("`")[1], explicit)
    assert check(certificate, converted).problems == ()
    with pytest.raises(PemError, match=r"certificate_variable .* explicit curve parameters.* issued again"):
        check(run("openssl req -x509 -key FILE -subj /CN=node", explicit), converted)


@pytest.mark.parametrize("chain", odd_chains.CHAINS.values(), ids=odd_chains.CHAINS)
def test_a_chain_is_refused_if_the_server_or_a_client_refuses_it(chain: odd_chains.Chain, tmp_path: Path) -> None:
    """tests/integration/tls/test_chains.py expects the same results from the real programs."""
    try:
        result = check(*(file.read_text() for file in chain.write(tmp_path)), names=odd_chains.NAMES)
        found = list(result.problems), [defect.message for defect in result.defects]
    except PemError as error:
        found = [str(error)], []

    expected = [Mentions(chain.refusal)] if chain.refusal else []
    assert found == (([], expected) if chain.starts else (expected, []))


def test_each_name_gets_a_handshake() -> None:
    (defect,) = check(*ROOT_CA.issue([NAMES[0], f"{NAMES[1]}."])).defects

    assert defect.message == Mentions(NAMES[1], "final dot")


def test_an_expired_ca_is_named() -> None:
    root, middle = Issuer("old", days=-1), Issuer("middle", ROOT_CA, days=-1)
    certificate, key = middle.issue()

    assert check(*root.issue(), pem(root.certificate)).problems == (Mentions("'CN=old' in ca_variable", "expired on"),)
    assert check(certificate + pem(middle.certificate), key).problems == (
        Mentions("'CN=middle' in certificate_variable", "expired on"),
    )


def test_another_encoding_of_the_issuer_is_refused() -> None:
    root = Issuer("root")
    root.name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "root", _ASN1Type.PrintableString)])

    (defect,) = check(*root.issue(), pem(root.certificate)).defects

    assert "another encoding of the issuer's name" in defect.message


def test_the_ca_file_of_a_node_that_renews_its_certificate_is_checked(tmp_path: Path) -> None:
    _, _, ca = odd_chains.CHAINS["negative serial of the root"].write(tmp_path)

    (defect,) = validate.check_ca(validate.Pem("ca_variable", "/ca.crt", ca.read_text())).defects

    assert "negative serial number" in defect.message
