"""Reads and generates CAs and transit keys.

A second request to generate a CA succeeds, and OpenBao then signs SSH keys with the new one. So a CA counts as absent only
if the server says so in a response, and also lists no key. Every other response is an error.
"""

import base64
import hashlib
from collections.abc import Mapping
from contextlib import suppress
from http import HTTPStatus
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import load_ssh_public_key
from cryptography.x509 import NameOID

from ....module_utils import values
from ....module_utils.errors import RefusedError
from ....module_utils.node import pages
from ...api.server import Server
from ..field_types import DURATION
from ..objects import DeclaredObject, api_path
from .paths import PKI_CA, SSH_CA, Place

FINGERPRINT = "fingerprint"  # the field in which `read` returns that of a CA
_TIMEOUT = 90.0  # seconds to generate a key; a large RSA key can take a minute
_NO_SSH_CA = ("no default issuer currently configured", "keys haven't been configured yet")  # OpenBao, Vault
_BACKDATING = 3600  # seconds by which the lifetime of a CA may differ from its ttl
SUBJECT = {
    "country": NameOID.COUNTRY_NAME,
    "locality": NameOID.LOCALITY_NAME,
    "organization": NameOID.ORGANIZATION_NAME,
    "ou": NameOID.ORGANIZATIONAL_UNIT_NAME,
    "postal_code": NameOID.POSTAL_CODE,
    "province": NameOID.STATE_OR_PROVINCE_NAME,
    "street_address": NameOID.STREET_ADDRESS,
}
_KEY_TYPES = {rsa.RSAPublicKey: "rsa", ec.EllipticCurvePublicKey: "ec", ed25519.Ed25519PublicKey: "ed25519"}
# The sizes of ML-DSA by OID (RFC 9881). Older releases of cryptography cannot load these keys.
_MLDSA = {"2.16.840.1.101.3.4.3.17": 44, "2.16.840.1.101.3.4.3.18": 65, "2.16.840.1.101.3.4.3.19": 87}

Json = Mapping[str, Any]


def read(server: Server, place: Place, item: DeclaredObject) -> Json | None:
    """Return the fields of a key, or None if it does not exist.

    Raises:
        RefusedError: it is not known whether the key exists.
    """
    if place.type is PKI_CA:
        found = _pki(server, place.prefix, item.content)
    elif place.type is SSH_CA:
        found = _ssh(server, place.prefix, item.content)
    else:
        found = server.read(api_path(item.ident))
    # The server does not return most options of the generation, so these cannot be compared.
    options = {name: value for name, value in item.content.items() if item.fields[name].fixed}
    if options.get("convergent_encryption"):
        options["convergent_encryption"] = False  # it returns this one if it is set
    return None if found is None else options | dict(found)


def write(server: Server, item: DeclaredObject, changed: Json, *, generate: bool) -> None:
    """Generate a key if `generate` is set, and write those of the changed fields that can be changed later."""
    path = api_path(item.ident)
    settings = {name: value for name, value in changed.items() if not item.fields[name].fixed}
    if generate:
        server.request("POST", path, {name: changed[name] for name in changed.keys() - settings.keys()}, timeout=_TIMEOUT)
    if settings:
        server.write(f"{path}/config", settings)


def listed(server: Server, folder: str) -> dict[str, Json]:
    """Return the details of each issuer or key in a folder, by its ID."""
    response = server.request("LIST", folder, missing_ok=True)
    return dict(((response or {}).get("data") or {}).get("key_info") or {})


def _pki(server: Server, prefix: str, declared: Json) -> Json | None:
    if not (default := _data(server, f"{prefix}config/issuers")["default"]):
        _require_none(server, f"{prefix}keys")
        return None
    certificate = x509.load_pem_x509_certificate(_data(server, f"{prefix}cert/ca")["certificate"].encode())
    found = _of_certificate(certificate, declared)
    if declared.keys() & {"issuer_name", "key_name"}:
        issuer = listed(server, f"{prefix}issuers").get(default, {})
        key = listed(server, f"{prefix}keys").get(issuer.get("key_id", ""), {})
        found |= {"issuer_name": issuer.get("issuer_name", ""), "key_name": key.get("key_name", "")}
    return found


def _of_certificate(certificate: x509.Certificate, declared: Json) -> dict[str, Any]:
    def subject(attribute: x509.ObjectIdentifier) -> list[str]:
        return [str(each.value) for each in certificate.subject.get_attributes_for_oid(attribute)]

    found: dict[str, Any] = {name: subject(attribute) for name, attribute in SUBJECT.items()}
    found |= {
        "common_name": "".join(subject(NameOID.COMMON_NAME)),
        "serial_number": "".join(subject(NameOID.SERIAL_NUMBER)),
        "permitted_dns_domains": [],
        FINGERPRINT: certificate.fingerprint(SHA256()).hex(":").upper(),
    }
    if size := _MLDSA.get(certificate.signature_algorithm_oid.dotted_string):
        found |= {"key_type": "mldsa"} | ({"key_bits": size} if declared.get("key_bits") else {})
    else:
        found |= _algorithm(certificate.public_key(), declared)
    for extension in (each.value for each in certificate.extensions):
        if isinstance(extension, x509.NameConstraints):
            found["permitted_dns_domains"] = [
                each.value for each in extension.permitted_subtrees or () if isinstance(each, x509.DNSName)
            ]
        elif isinstance(extension, x509.BasicConstraints):
            found["max_path_length"] = -1 if extension.path_length is None else extension.path_length
    lifetime = (certificate.not_valid_after_utc - certificate.not_valid_before_utc).total_seconds()
    ttl, earlier = (DURATION.key(declared.get(name, 0)) for name in ("ttl", "not_before_duration"))
    if ttl and "not_before" not in declared and abs(lifetime - ttl - earlier) > _BACKDATING:  # type: ignore[operator]
        found["ttl"] = f"{round(lifetime / 3600)}h"
    with suppress(ValueError):  # it is not declared
        if values.time(declared.get("not_after")).replace(microsecond=0) != certificate.not_valid_after_utc:
            found["not_after"] = f"{certificate.not_valid_after_utc:%Y-%m-%dT%H:%M:%SZ}"
    return found


def _ssh(server: Server, prefix: str, declared: Json) -> Json | None:
    try:
        issuer = _data(server, f"{prefix}config/ca")
    except RefusedError as error:
        if error.status != HTTPStatus.BAD_REQUEST or not set(error.reasons) & set(_NO_SSH_CA):
            raise
        _require_none(server, f"{prefix}issuers")
        return None
    key_type, encoded, *_ = issuer["public_key"].split()
    digest = base64.b64encode(hashlib.sha256(base64.b64decode(encoded)).digest()).decode()
    found = {"issuer_name": issuer.get("issuer_name", ""), FINGERPRINT: f"SHA256:{digest.rstrip('=')}"}  # as ssh-keygen -l
    found |= _algorithm(load_ssh_public_key(issuer["public_key"].encode()), declared)
    return found | ({"key_type": key_type} if declared.get("key_type", "").startswith("ecdsa-") else {})  # it has the size


def _algorithm(key: object, declared: Json) -> dict[str, Any]:
    """Return those of `key_type` and `key_bits` that are not as declared."""
    name = next((name for kind, name in _KEY_TYPES.items() if isinstance(key, kind)), "unknown")
    found: dict[str, Any] = {} if name in declared.get("key_type", name) else {"key_type": name}  # also ssh-rsa, ecdsa-…
    return found | ({"key_bits": key.key_size} if declared.get("key_bits") and hasattr(key, "key_size") else {})


def _data(server: Server, path: str) -> dict[str, Any]:
    """Read a path for which HTTP 404 is an error."""
    return dict((server.request("GET", path) or {})["data"])


def _require_none(server: Server, folder: str) -> None:
    if server.names(folder):
        message = (
            f"No CA is generated, because {folder} has a key, although the mount has no default issuer. Restore the issuer "
            f"of that key, or remove the CA from `objects` and declare it in a new mount. See {pages.LOST_CA}."
        )
        raise RefusedError(server.node.name, HTTPStatus.CONFLICT, [], message)
