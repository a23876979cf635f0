import datetime as dt

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from ansible_collections.egi.secrets.plugins.module_utils.node import certificates

ENDS = dt.datetime(2027, 5, 6, 7, 8, 9, tzinfo=dt.UTC)
NAME = [(NameOID.COUNTRY_NAME, "SK"), (NameOID.ORGANIZATION_NAME, "IISAS, Košice"), (NameOID.COMMON_NAME, "Some CA")]


def create(ends: dt.datetime = ENDS, serial: int = 1, issuer: list[tuple[x509.ObjectIdentifier, str]] = NAME) -> bytes:
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name([x509.NameAttribute(*each) for each in issuer])
    certificate = (
        x509.CertificateBuilder()
        .subject_name(x509.Name([]))
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(serial)
        .not_valid_before(dt.datetime(2026, 1, 1, tzinfo=dt.UTC))
        .not_valid_after(ends)
        .sign(key, hashes.SHA256())
    )
    return certificate.public_bytes(serialization.Encoding.DER)


def pem(der: bytes) -> str:
    return x509.load_der_x509_certificate(der).public_bytes(serialization.Encoding.PEM).decode()


@pytest.mark.parametrize("year", [2049, 2051])
def test_not_after_is_parsed_in_both_encodings(year: int) -> None:
    ends = dt.datetime(year, 5, 6, 7, 8, 9, tzinfo=dt.UTC)
    assert certificates.read(create(ends)).not_after == ends


def test_not_before_is_parsed() -> None:
    assert certificates.read(create()).not_before == dt.datetime(2026, 1, 1, tzinfo=dt.UTC)


def test_a_chain_is_reported_as_its_leaf_with_the_earliest_expiry_in_the_chain() -> None:
    leaf, middle = create(serial=1), create(ENDS - dt.timedelta(days=9), serial=2)
    found = certificates.first(pem(leaf) + pem(middle))
    assert (found.serial, found.not_after) == ("01", ENDS - dt.timedelta(days=9))
    assert found.sha256 == certificates.fingerprint(leaf)


@pytest.mark.parametrize("serial", [1, 0x7F, 0x80, 0xABCDEF0123456789, 2**158 + 5])
def test_serial_number_is_formatted_like_openssl(serial: int) -> None:
    digits = f"{serial:X}"
    assert certificates.read(create(serial=serial)).serial == digits.zfill(len(digits) + len(digits) % 2)


def test_issuer_is_parsed() -> None:
    assert certificates.read(create()).issuer == "CN=Some CA,O=IISAS, Košice,C=SK"
    assert certificates.read(create(issuer=[])).issuer == ""
    assert certificates.read(create(issuer=[(NameOID.SERIAL_NUMBER, "7")])).issuer == "550405=7"


def test_days_left_is_negative_for_an_expired_certificate() -> None:
    found = certificates.read(create()).as_dict(ENDS.timestamp() + 43_200)
    assert (found["days_left"], found["not_after"]) == (-0.5, ENDS.isoformat())


@pytest.mark.parametrize("der", [b"", b"\x30", b"\x30\x03\x02\x01\x01", b"\x30\x00", b"not a certificate"])
def test_invalid_certificate_is_refused(der: bytes) -> None:
    with pytest.raises((ValueError, IndexError)):
        certificates.read(der)


def test_all_certificates_in_a_text_are_found() -> None:
    one, two = create(), create(serial=2)
    text = f"# Root\n{pem(one)}\nsubject=second\n{pem(two)}"
    assert certificates.from_pem(text) == [one, two]
    assert certificates.fingerprints(text) == [
        x509.load_der_x509_certificate(each).fingerprint(hashes.SHA256()).hex() for each in (one, two)
    ]
    assert certificates.from_pem("nothing here") == []
