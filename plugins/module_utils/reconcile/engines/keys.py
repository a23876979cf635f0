"""Reads and generates CAs and transit keys.

A second request to generate a CA succeeds, and OpenBao then signs SSH keys with the new one. So a CA counts as absent only
if the server says so in a response, and also lists no key. Every other response is an error.
"""

from __future__ import annotations

from collections.abc import Mapping
from http import HTTPStatus
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import load_ssh_public_key

from ...api.server import Server
from ...errors import RefusedError
from ..field_types import DURATION
from ..objects import DeclaredObject, api_path
from .paths import PKI_CA, SSH_CA, Place

_TIMEOUT = 90.0  # seconds to generate a key; a large RSA key can take a minute
_NO_SSH_CA = ("no default issuer currently configured", "keys haven't been configured yet")  # OpenBao, Vault
_BACKDATING = 3600  # seconds by which the lifetime of a CA may differ from its ttl
_SUBJECT = {"organization": "O", "ou": "OU", "country": "C", "locality": "L", "province": "ST"}

Json = Mapping[str, Any]


def read(server: Server, place: Place, item: DeclaredObject) -> Json | None:
    """Return the fields of a key, or None if it does not exist.

    Raises:
        RefusedError: it is not known whether the key exists.
    """
    if place.form is PKI_CA:
        found = _pki(server, place.prefix, item.content)
    elif place.form is SSH_CA:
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


def _pki(server: Server, prefix: str, declared: Json) -> Json | None:
    if not _data(server, f"{prefix}config/issuers")["default"]:
        _require_none(server, f"{prefix}keys")
        return None
    certificate = x509.load_pem_x509_certificate(_data(server, f"{prefix}cert/ca")["certificate"].encode())

    def subject(attribute: str) -> list[str]:
        return [str(each.value) for each in certificate.subject if each.rfc4514_attribute_name == attribute]

    found = {name: subject(attribute) for name, attribute in _SUBJECT.items()} | _algorithm(
        certificate.public_key(), declared
    )
    found |= {"common_name": "".join(subject("CN")), "permitted_dns_domains": []}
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
    return found


def _ssh(server: Server, prefix: str, declared: Json) -> Json | None:
    try:
        public_key = _data(server, f"{prefix}config/ca")["public_key"]
    except RefusedError as error:
        if error.status != HTTPStatus.BAD_REQUEST or not set(error.reasons) & set(_NO_SSH_CA):
            raise
        _require_none(server, f"{prefix}issuers")
        return None
    return _algorithm(load_ssh_public_key(public_key.encode()), declared)


def _algorithm(key: object, declared: Json) -> dict[str, Any]:
    """Return those of `key_type` and `key_bits` that are not as declared."""
    name = "rsa" if isinstance(key, rsa.RSAPublicKey) else "ec" if isinstance(key, ec.EllipticCurvePublicKey) else "ed25519"
    found: dict[str, Any] = {} if name in declared.get("key_type", name) else {"key_type": name}  # also ssh-rsa, ecdsa-…
    return found | ({"key_bits": key.key_size} if declared.get("key_bits") and hasattr(key, "key_size") else {})


def _data(server: Server, path: str) -> dict[str, Any]:
    """Read a path for which HTTP 404 is an error."""
    return dict((server.request("GET", path) or {})["data"])


def _require_none(server: Server, folder: str) -> None:
    if server.names(folder):
        message = (
            f"No CA is generated, because {folder} has a key, although the mount has no default issuer. Set the default "
            "issuer, or remove the CA from `objects`."
        )
        raise RefusedError(server.node.name, HTTPStatus.CONFLICT, [], message)
