"""Finds fields that the server accepts, but ignores or stores with another meaning. Pure functions.

Release 2.1.0 accepted them, so they are refused as refusals.py describes.
"""

import json
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ....module_utils import spelling
from ..compare import same, seconds
from ..field_types import is_empty
from ..objects import DeclaredObject, about
from ..operator_clients import listed
from . import keys, revocation
from .paths import PKI_CA, PKI_CRL, PKI_ROLE, SSH_ROLE, ObjectType, declared_places

# Source: parseKeyUsages and parseExtKeyUsagesValue in pki/path_roles.go of OpenBao. They ignore case.
_USAGES = {
    "key_usage": (
        *("DigitalSignature", "ContentCommitment", "KeyEncipherment", "DataEncipherment", "KeyAgreement"),
        *("CertSign", "CRLSign", "EncipherOnly", "DecipherOnly"),
    ),
    "ext_key_usage": (
        *("Any", "ServerAuth", "ClientAuth", "CodeSigning", "EmailProtection", "IPSECEndSystem", "IPSECTunnel"),
        *("IPSECUser", "TimeStamping", "OCSPSigning", "MicrosoftServerGatedCrypto", "NetscapeServerGatedCrypto"),
    ),
}
# The fields that the server stores for an SSH role of the type otp. The type ca has all but the first.
_ONLY_OTP = ("cidr_list", "exclude_cidr_list", "port")
_OTP = (*_ONLY_OTP, "allowed_users", "default_user", "key_type")

Json = Mapping[str, Any]


def in_all(objects: Collection[DeclaredObject]) -> list[str]:
    """Return a message for each mistake inside the declared mounts."""
    places = declared_places(objects)
    inner = (each for each in objects if each.ident in places)
    return [about(each.ident, found) for each in inner for found in find(places[each.ident].type, each.content)]


def find(object_type: ObjectType, content: Json) -> Iterator[str]:
    """Yield a message for each mistake in the fields of an object, as the inventory has them."""
    if object_type in (PKI_CA, PKI_ROLE):
        yield from _numbers(object_type, content)
        yield from _unknown_usages(content)
    elif object_type is PKI_CRL:
        grace = seconds(str(content.get(revocation.GRACE))) or 0
        if same(True, content.get("auto_rebuild")) and grace >= revocation.expiry(content):
            yield f"{revocation.GRACE} is {content[revocation.GRACE]}, which is not shorter than expiry. Remove that field."
    for name in (name for name in _ignored(object_type, content) if not is_empty(content[name])):
        yield f"it has {name}, which the server ignores in a role of the type {content['key_type']}. Remove that field."


def without_ignored(object_type: ObjectType, item: DeclaredObject) -> DeclaredObject:
    """Leave out the fields that the server does not store. Each run would write them again, and so be refused."""
    ignored = _ignored(object_type, item.content)
    return replace(item, content={name: value for name, value in item.content.items() if name not in ignored})


def split_subject(object_type: ObjectType, content: Json) -> Iterator[str]:
    """Yield a message for each text that would become several values in the subject of a CA that is generated now."""
    for name in keys.SUBJECT if object_type is PKI_CA else ():
        if isinstance(text := content.get(name), str) and "," in text:
            one, several = (json.dumps(each, ensure_ascii=False) for each in ([text], listed(text)))
            yield (
                f"{name} has a comma, at which the server would split it, and the subject of a CA cannot be changed later. "
                f"Write {one} for one value, or {several} for several."
            )


def _ignored(object_type: ObjectType, content: Json) -> list[str]:
    names = list(content) if object_type is SSH_ROLE else []
    return [name for name in names if (name not in _OTP if content["key_type"] == "otp" else name in _ONLY_OTP)]


def _numbers(object_type: ObjectType, content: Json) -> Iterator[str]:
    for name in ("common_name", "serial_number", *keys.SUBJECT):
        for each in value if isinstance(value := content.get(name), list) else [value]:
            if isinstance(each, int | float) and not isinstance(each, bool):
                existing = f' If the CA was generated with this number, write "{each}".' if object_type is PKI_CA else ""
                yield f"{name} is the number {each}, and YAML changes numbers such as 01067. Put it in quotes.{existing}"


def _unknown_usages(content: Json) -> Iterator[str]:
    for name, valid in _USAGES.items():
        known = {each.lower(): each for each in valid}
        for usage in listed(content.get(name)):
            if usage and usage.lower() not in known:
                nearest = known.get(spelling.nearest(usage.lower(), known))
                advice = f"Did you mean {nearest}? " if nearest else ""
                yield f"{name} has {usage}, which the server would ignore. {advice}Write one of: {', '.join(valid)}."
