"""Reads certificates and private keys from PEM files, and returns them in a form that all programs accept.

OpenSSL, Go and Python accept different variants of PEM: with a byte order mark, with indented lines, or with a block that
begins on the last line of another one. This module reads all of them. Hosts and the API get its output, which has the format
of `openssl x509`, never the original file. It uses only the standard library.
"""

from __future__ import annotations

import base64
import codecs
import re
import ssl
from pathlib import Path

from ..errors import PemError

_BLOCK = re.compile(r"-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \1-----", re.DOTALL)
_STRAY_BOUNDARY_RE = re.compile(
    r"\b(BEGIN|END) [A-Z0-9 ]*(CERTIFICATE|PRIVATE KEY)\b"
)  # first or last line of an incomplete block
_CERTIFICATE_LABELS = ("CERTIFICATE", "X509 CERTIFICATE")
_KEY_LABELS = ("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY")  # supported by Go's crypto/tls
_KEY_LABEL_SUFFIX = "PRIVATE KEY"  # the end of all PEM labels for private keys
_DER = b"\x30"  # tag SEQUENCE, the first byte of every certificate
_PKCS7 = bytes.fromhex("06092a864886f70d010702")  # the OID signedData, which follows the tag and the length of a .p7b file
_BASE64_LINE_LENGTH = 64


def certificates_in(file: str | Path, variable: str) -> str:
    """Return the certificates in a file as PEM.

    Args:
        file: path on this machine.
        variable: variable that contains the path, for messages.

    Raises:
        PemError: the file, or a certificate in it, cannot be read.
    """
    try:
        return certificates(Path(file).read_bytes())
    except OSError as error:
        raise PemError(
            f"{variable} ({Path(file).absolute()}) cannot be read ({error.strerror}). "
            "Save the certificates there as a readable PEM file, or set the variable to another file."
        ) from None
    except PemError as error:
        raise PemError(f"{variable} ({file}) {error}") from None


def certificates(content: bytes) -> str:
    """Return the certificates in the content of a file as PEM.

    Raises:
        PemError: it contains no certificate, a damaged one, or a private key. The message continues a sentence that begins
            with the name of the file.
    """
    if content.startswith(b"$ANSIBLE_VAULT"):
        raise PemError(
            "is encrypted with ansible-vault, which is only supported for private keys. Run `ansible-vault decrypt` on it."
        )
    if content.startswith(_DER) and b"-----BEGIN" not in content:
        if _PKCS7 in content[:20]:
            raise PemError("is binary PKCS #7, not PEM. Convert it with `openssl pkcs7 -inform DER -print_certs -in FILE`.")
        found = [content]
    else:
        blocks = _blocks(content)
        if any(label.endswith(_KEY_LABEL_SUFFIX) for label, _ in blocks):
            raise PemError(
                "contains a private key, but certificate files are readable by everyone. Remove the key from the file. If "
                "others could read the file, create a new key."
            )
        found = [_decode(body, "certificate") for label, body in blocks if label in _CERTIFICATE_LABELS]
    if not found:
        raise PemError(
            "contains no certificate. Use a PEM file, which begins with -----BEGIN CERTIFICATE-----. To convert a .p7b "
            "file, run `openssl pkcs7 -print_certs -in FILE`."
        )
    parser = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    for number, der in enumerate(found, 1):
        try:
            parser.load_verify_locations(cadata=der)
        except ssl.SSLError:
            raise PemError(
                f"contains a certificate that cannot be read ({number} of {len(found)}). Copy the file again, as PEM."
            ) from None
    return "".join(_encode(_CERTIFICATE_LABELS[0], der) for der in found)


def private_key(content: bytes) -> str:
    """Return the private key in the content of a file as PEM, without certificates.

    Raises:
        PemError: it contains no key, several, or one that a server cannot read. The message never quotes the content. It
            continues a sentence that begins with the name of the file.
    """
    if content.startswith(_DER) and b"-----BEGIN" not in content:
        raise PemError(
            "is binary (DER or PKCS #12), not PEM. Convert it with `openssl pkey -inform DER -in FILE`, or a .p12 file "
            "with `openssl pkcs12 -nocerts -noenc -in FILE`."
        )
    keys = [(label, body) for label, body in _blocks(content) if label.endswith(_KEY_LABEL_SUFFIX)]
    if len(keys) > 1:
        raise PemError(f"contains {len(keys)} private keys. Keep only the key of the certificate.")
    label, body = keys[0] if keys else ("", "")
    if label.startswith("ENCRYPTED") or "ENCRYPTED" in body:
        raise PemError(
            "has a passphrase, which the server cannot enter. Remove it with `openssl pkey -in FILE`, and encrypt the file "
            "with ansible-vault."
        )
    if label not in _KEY_LABELS:
        raise PemError("contains no private key that the server can read. Use the PEM that `openssl pkey -in FILE` prints.")
    return _encode(label, _decode(body, "key"))


def text_of(content: bytes) -> str:
    """Return the text of a file in UTF-8, or in UTF-16 with a byte order mark, as PowerShell's `>` writes it."""
    utf_16 = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return content.decode("utf-16" if utf_16 else "utf-8-sig", errors="replace")


def _blocks(content: bytes) -> list[tuple[str, str]]:
    """Return label and body of each PEM block, without the text around them (RFC 7468, section 5.2)."""
    text = text_of(content)
    if "\0" in text:
        raise PemError("mixes UTF-8 and UTF-16, as after `>>` in PowerShell. Save it as UTF-8.")
    if _STRAY_BOUNDARY_RE.search(_BLOCK.sub("", text)):
        raise PemError("is damaged: a first or last line (such as -----BEGIN …-----) is incomplete. Copy the file again.")
    return _BLOCK.findall(text)


def _decode(body: str, what: str) -> bytes:
    try:
        return base64.b64decode("".join(body.split()), validate=True)
    except ValueError:
        raise PemError(f"is damaged: a {what} is not valid base64. Copy the file again.") from None


def _encode(label: str, der: bytes) -> str:
    text = base64.b64encode(der).decode("ascii")
    lines = [text[at : at + _BASE64_LINE_LENGTH] for at in range(0, len(text), _BASE64_LINE_LENGTH)]
    return "\n".join([f"-----BEGIN {label}-----", *lines, f"-----END {label}-----", ""])
