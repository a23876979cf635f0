"""PEM files in different variants. The result must always be what OpenSSL prints."""

import ssl
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from ansible_collections.egi.secrets.plugins.module_utils.errors import PemError
from ansible_collections.egi.secrets.plugins.module_utils.node import pem
from testkit.authority import Authority
from testkit.system_programs import need

Saved = Callable[[str, str], bytes]


@pytest.fixture(scope="module")
def two(tmp_path_factory: pytest.TempPathFactory) -> tuple[str, str]:
    """The PEM of two CAs."""
    old, new = (Authority(tmp_path_factory.mktemp("ca"), f"{name} CA").ca_file.read_text() for name in ("old", "new"))
    return old, new


@pytest.fixture(scope="module")
def key(tmp_path_factory: pytest.TempPathFactory) -> str:
    return Authority(tmp_path_factory.mktemp("key")).issue("node.test")[1].read_text()


def refusal(read: Callable[[bytes], str], content: bytes) -> str:
    with pytest.raises(PemError) as caught:
        read(content)
    return str(caught.value)


@pytest.mark.parametrize(
    "saved",
    [
        pytest.param(lambda old, new: (old.rstrip("\n") + new).encode(), id="cat new >> old, without a last newline"),
        pytest.param(lambda old, new: (old + new).encode("utf-8-sig"), id="byte order mark"),
        pytest.param(lambda old, new: old.encode("utf-8-sig") + new.encode("utf-8-sig"), id="two byte order marks"),
        pytest.param(lambda old, new: (old + new).encode("utf-16"), id="UTF-16"),
        pytest.param(lambda old, new: (old + new).replace("\n", "\r\n").encode(), id="Windows line ends"),
        pytest.param(lambda old, new: "".join(f"    {line}\n" for line in (old + new).splitlines()).encode(), id="indented"),
        pytest.param(lambda old, new: (old + new).replace(" CERT", " X509 CERT").encode(), id="X509 CERTIFICATE"),
        pytest.param(lambda old, new: f"Société\n{old}\n# new\n{new}end".encode("latin-1"), id="text around"),
        pytest.param(lambda old, new: f"0 s:CN = old CA\n{old}1 s:CN = new CA\n{new}".encode(), id="openssl s_client"),
        pytest.param(lambda old, new: (old + new).replace("\n", "\n\n").encode(), id="empty lines"),
    ],
)
def test_pem_variants_are_normalised(two: tuple[str, str], saved: Saved) -> None:
    assert pem.certificates(saved(*two)) == "".join(two)


def test_openssl_output_and_der_are_accepted(two: tuple[str, str], tmp_path: Path) -> None:
    old, _ = two
    (tmp_path / "ca.crt").write_text(old)
    for options in (["-text"], ["-outform", "DER"]):
        printed = subprocess.run(
            [need("openssl"), "x509", "-in", tmp_path / "ca.crt", *options], capture_output=True, check=True
        )
        assert pem.certificates(printed.stdout) == old


@pytest.mark.parametrize(
    ("saved", "reason"),
    [
        (lambda old, new: b"", "contains no certificate"),
        (lambda old, new: b"rubbish", "contains no certificate"),
        (lambda old, new: (old + new[:300]).encode(), "is incomplete"),
        (lambda old, new: (old + new[1:]).encode(), "is incomplete"),
        (lambda old, new: (old[:300] + new).encode(), "not valid base64"),
        (lambda old, new: (old + new.replace("MII", "AII", 1)).encode(), "cannot be read (2 of 2)"),
        (lambda old, new: old.encode() + new.encode("utf-16"), "UTF-16"),
        (lambda old, new: b"$ANSIBLE_VAULT;1.1;AES256\n3162", "ansible-vault decrypt"),
    ],
)
def test_damaged_files_are_refused(two: tuple[str, str], saved: Saved, reason: str) -> None:
    assert reason in refusal(pem.certificates, saved(*two))


def test_message_contains_variable_and_path(tmp_path: Path) -> None:
    for name, reason in (("empty", "contains no certificate"), ("missing", r"cannot be read \(No such file")):
        (tmp_path / "empty").touch()
        with pytest.raises(PemError, match=rf"^some_ca_file \({tmp_path}/{name}\) {reason}"):
            pem.certificates_in(tmp_path / name, "some_ca_file")


def test_the_remedy_for_a_missing_file_also_fits_a_variable_that_has_its_default(tmp_path: Path) -> None:
    with pytest.raises(PemError, match="Save the certificates there"):
        pem.certificates_in(tmp_path / "tls/ca.crt", "some_ca_file")


def test_private_key_in_a_certificate_file_is_refused_and_not_quoted(two: tuple[str, str], key: str) -> None:
    message = refusal(pem.certificates, (two[0] + key).encode())
    assert "contains a private key" in message
    assert key.splitlines()[1] not in message


def test_private_key_variants_are_accepted(two: tuple[str, str], key: str) -> None:
    for saved in (key.encode("utf-16"), key.replace("\n", "\r\n").encode("utf-8-sig"), (two[0].rstrip() + key).encode()):
        assert pem.private_key(saved) == key


def test_format_of_a_private_key_is_kept(two: tuple[str, str]) -> None:
    form = serialization.PrivateFormat.TraditionalOpenSSL
    key_pem = rsa.generate_private_key(65537, 2048).private_bytes(
        serialization.Encoding.PEM, form, serialization.NoEncryption()
    )
    assert pem.private_key(key_pem) == key_pem.decode()


@pytest.mark.parametrize("options", [["-aes256"], ["-aes256", "-traditional"]])
def test_key_with_a_passphrase_is_refused(key: str, options: list[str]) -> None:
    command = [need("openssl"), "pkey", *options, "-passout", "pass:passphrase"]
    locked = subprocess.run(command, input=key.encode(), capture_output=True, check=True).stdout
    assert "has a passphrase" in refusal(pem.private_key, locked)


def test_invalid_key_is_not_quoted(two: tuple[str, str], key: str) -> None:
    secret = key.splitlines()[1]
    for content, reason in (
        (two[0], "contains no private key"),
        (key + key, "contains 2 private keys"),
        (key.replace(secret, secret[:-1] + "?"), "not valid base64"),
        (key.replace("PRIVATE", "OPENSSH PRIVATE"), "that `openssl pkey"),
    ):
        message = refusal(pem.private_key, content.encode())
        assert reason in message
        assert secret[:20] not in message


def test_output_is_accepted_by_other_libraries(two: tuple[str, str]) -> None:
    written = pem.certificates((two[0].rstrip() + two[1]).encode("utf-8-sig"))
    assert len(x509.load_pem_x509_certificates(written.encode())) == 2
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=written)
    assert context.cert_store_stats()["x509"] == 2


def test_binary_pkcs7_is_refused_with_a_command_that_converts_it(two: tuple[str, str], tmp_path: Path) -> None:
    need("openssl")
    (tmp_path / "both").write_text("".join(two))
    create = "openssl crl2pkcs7 -nocrl -certfile both -outform DER -out FILE"
    subprocess.run(create.split(), cwd=tmp_path, check=True)

    command = refusal(pem.certificates, (tmp_path / "FILE").read_bytes()).split("`")[1]

    assert pem.certificates(subprocess.check_output(command.split(), cwd=tmp_path)) == "".join(two)
