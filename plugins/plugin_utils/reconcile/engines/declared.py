"""Reads the key `objects`, and finds the errors that need no server."""

from collections.abc import Iterator, Mapping
from typing import Any

from .. import constraints
from ..compare import same, seconds
from ..fields import TOKEN, normalised
from ..objects import DeclaredObject, Ident, about
from ..operator_clients import listed
from . import certificates, revocation
from .paths import CERTIFICATE, FORBIDDEN, NAME_RULE, PKI_CA, PKI_CRL, PKI_ROLE, PKI_TIDY, SSH_ROLE, ObjectType, places_of

_RECIPE = "For other paths, see docs/engines.md#manage-other-paths."

Json = Mapping[str, Any]


def read(mount: DeclaredObject, given: Json) -> tuple[list[DeclaredObject], list[str]]:
    """Return the objects inside a mount or an auth method, and a message for each error.

    Args:
        mount: the mount or auth method, normalised.
        given: its key `objects`.
    """
    places, objects, problems = places_of({mount.ident: mount.content}), [], []
    for path, settings in given.items():
        place = next((each for each in places if each.type.matches(str(path))), None)
        if not place:
            valid = ", ".join(each.type.path.replace("+", "<name>") for each in places) or "none"
            is_name = any("+" in each.type.path and str(path).startswith(each.type.path.rstrip("+")) for each in places)
            advice = f"{NAME_RULE} Rename it." if is_name else _RECIPE
            problems.append(about(mount.ident, f"`objects` has {path!r}, but this type accepts: {valid}. {advice}"))
            continue
        content, found = _content(place.type, {} if settings is None else settings)
        content = revocation.with_defaults(content) if place.type is PKI_CRL else content
        item = DeclaredObject(place.ident(path), content, fields=TOKEN if place.type is CERTIFICATE else {})
        problems += [about(item.ident, each) for each in found or _problems(place.type, item)]
        objects.append(item)
    objects += [revocation.implicit(each) for each in places if each.type is PKI_CRL and PKI_CRL.path not in given]
    return objects, problems


def _content(object_type: ObjectType, settings: object) -> tuple[dict[str, Any], list[str]]:
    """Return the fields of an object. Look for private keys first, because the other messages contain values."""
    if "PRIVATE KEY" in str(settings):
        return {}, ["it contains a private key. Remove that from the inventory, and treat the key as leaked."]
    if not isinstance(settings, Mapping):
        return {}, ["its fields are not a mapping. Write {} for an object without fields."]
    refused = [name for name in FORBIDDEN if not same(False, settings.get(name) or False)]
    refused += [] if same(True, settings.get("generate_signing_key", True)) else ["generate_signing_key"]
    if refused:
        return {}, [f"it has {refused[0]}, but keys are generated on the server and never leave it. Remove that field."]
    allowed = {name: value for name, value in settings.items() if name not in FORBIDDEN}
    return normalised(allowed, TOKEN if object_type is CERTIFICATE else {})


def _problems(object_type: ObjectType, item: DeclaredObject) -> Iterator[str]:
    content = item.content
    if object_type is CERTIFICATE:
        yield from constraints.of_token(content)
        yield from _of_certificate(item.ident, content)
    elif object_type is PKI_CA:
        yield from _of_root(content)
    elif object_type is PKI_TIDY:
        turned_on = [name for name, value in content.items() if same(True, value)]
        if "enabled" in turned_on and not any(name.startswith("tidy_") for name in turned_on):
            yield "it would tidy nothing. Set tidy_cert_store and tidy_revoked_certs to true."
    elif object_type in (PKI_ROLE, SSH_ROLE):
        if 0 < _seconds(content, "max_ttl") < _seconds(content, "ttl"):
            yield f"ttl is {content['ttl']}, which is longer than max_ttl ({content['max_ttl']}). Correct one of them."
        yield from _of_ssh_role(content) if object_type is SSH_ROLE else ()


def _of_root(root: Json) -> Iterator[str]:
    if not root.get("common_name"):
        yield "common_name is missing. Set it to the name of the CA."
    if bool(root.get("ttl")) == bool(root.get("not_after")):
        yield "set either ttl or not_after, such as ttl: 3650d. The lifetime of a CA cannot be changed later."


def _of_ssh_role(role: Json) -> Iterator[str]:
    signs = any(same(True, role.get(f"allow_{whose}_certificates")) for whose in ("user", "host"))
    if role.get("key_type") not in ("ca", "otp"):
        yield "set key_type to ca or otp."
    elif role["key_type"] == "ca" and not signs:
        yield "it could sign nothing. Set allow_user_certificates or allow_host_certificates to true."
    elif role["key_type"] == "otp" and not role.get("default_user"):
        yield "a role of the type otp needs default_user. Add it."


def _of_certificate(ident: Ident, login: Json) -> Iterator[str]:
    if ident.name != ident.name.lower():
        yield "the server converts its name to lower case. Write it in lower case."
    if not (trusted := certificates.parse(login)):
        yield "`certificate` is missing or not valid. Set it to the text of a certificate in PEM format."
    elif any(map(certificates.is_authority, trusted)) and not any(
        (values := listed(login.get(name))) and all(each.strip("*") for each in values) for name in certificates.LIMITS
    ):
        yield "it would accept every certificate of this CA. Add allowed_common_names or allowed_dns_sans, other than '*'."


def _seconds(settings: Json, name: str) -> float:
    return seconds(str(settings.get(name) or 0)) or 0
