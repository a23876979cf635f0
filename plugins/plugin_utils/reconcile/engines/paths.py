"""The paths that `objects` accepts for each type of mount, and the permissions that they need."""

import json
import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ..objects import INNER, DeclaredObject, Ident, api_path

WRITER = "configurator"  # the policy that may write the objects
READERS = ("operator", "egi-secrets-review")  # the policies of plans
# Parameters that would import a private key, or allow its export.
FORBIDDEN = ("allow_plaintext_backup", "exportable", "private_key", "public_key")
_PUBLIC_PKI_PATHS = ("cert/ca", "issuers/")  # reading these needs no permission
_MARKER = "\n# Generated from the key `objects` of the mounts and auth methods.\n"
_NAME = r"[A-Za-z0-9_]([A-Za-z0-9_.-]{0,198}[A-Za-z0-9_])?"
NAME_RULE = "A name has up to 200 letters, digits, dots, dashes and _, and neither begins nor ends with a dot or a dash."

Mounts = Mapping[Ident, Mapping[str, Any]]


@dataclass(frozen=True, order=True)
class ObjectType:
    """A type of object that an engine has, such as the roles of pki, and its path.

    Attributes:
        engine: type of the mount or auth method.
        path: inside the mount. A + stands for a name.
        kind: kind of the objects' `Ident`.
        reads: further paths that a comparison reads. Those that end in a slash are listed.
        writes: further paths that a run writes.
        runbooks: further paths that only `WRITER` may use, each with its capability.
    """

    engine: str
    path: str
    kind: str
    reads: tuple[str, ...] = ()
    writes: tuple[str, ...] = ()
    runbooks: tuple[tuple[str, str], ...] = ()

    @property
    def folder(self) -> str:
        """The path that lists the objects, if a run may delete them; otherwise empty."""
        return self.path.removesuffix("+") if self.path.endswith("+") and self.kind != "key" else ""

    def matches(self, path: str) -> bool:
        """Return whether a path inside a mount is of this type."""
        return bool(re.fullmatch(self.path.replace("+", _NAME), path))


# For docs/engines.md#revoke-a-certificate. Reading a certificate needs no permission.
_REVOKING = (
    ("certs/", "list"),
    ("certs/detailed/", "list"),
    ("certs/revoked/", "list"),
    ("revoke", "update"),
    ("crl/rotate", "read"),
)
PKI_CA = ObjectType("pki", "root/generate/internal", "key", reads=("config/issuers", "keys/"))
PKI_ROLE = ObjectType("pki", "roles/+", "object")
PKI_URLS = ObjectType("pki", "config/urls", "object", reads=("config/cluster",))
PKI_CLUSTER = ObjectType("pki", "config/cluster", "object")
PKI_CRL = ObjectType("pki", "config/crl", "object", runbooks=_REVOKING)  # each declared pki mount has it
PKI_TIDY = ObjectType("pki", "config/auto-tidy", "object")
SSH_CA = ObjectType("ssh", "config/ca", "key", reads=("issuers/",))
SSH_ROLE = ObjectType("ssh", "roles/+", "object", reads=("issuers/",))
TRANSIT_KEY = ObjectType("transit", "keys/+", "key", writes=("keys/+/config",))
KV_CONFIG = ObjectType("kv-v2", "config", "object")
CERTIFICATE = ObjectType("cert", "certs/+", "certs")
OBJECT_TYPES = (
    PKI_CA,
    PKI_URLS,
    PKI_CLUSTER,
    PKI_CRL,
    PKI_TIDY,
    PKI_ROLE,
    SSH_CA,
    SSH_ROLE,
    TRANSIT_KEY,
    KV_CONFIG,
    CERTIFICATE,
)


@dataclass(frozen=True, order=True)
class Place:
    """A type of object in one mount or auth method."""

    mount: Ident
    type: ObjectType

    @property
    def prefix(self) -> str:
        """The API path of the mount, with a slash at its end."""
        return f"auth/{self.mount.name}/" if self.mount.kind == "auth" else f"{self.mount.name}/"

    def ident(self, path: str) -> Ident:
        """Return the identity of the object at a path inside the mount."""
        if self.type is CERTIFICATE:
            return Ident(self.type.kind, f"{self.mount.name}/{path.removeprefix(self.type.folder)}")
        return Ident(self.type.kind, self.prefix + path)


def places_of(mounts: Mounts) -> list[Place]:
    """Return the places that declared or live mounts and auth methods have because of their types."""
    return [
        Place(mount, object_type)
        for mount, content in mounts.items()
        for object_type in OBJECT_TYPES
        if mount.kind == ("auth" if object_type is CERTIFICATE else "mount") and object_type.engine == _engine(content)
    ]


def locate(idents: Iterable[Ident], mounts: Mounts) -> dict[Ident, Place]:
    """Return the place of each object. Leave out those whose mount is missing or has another type."""
    places = places_of(mounts)
    return {
        ident: place
        for ident in idents
        if ident.kind in INNER
        for place in places
        if api_path(ident).startswith(place.prefix) and place.type.matches(api_path(ident).removeprefix(place.prefix))
    }


def declared_places(objects: Iterable[DeclaredObject]) -> dict[Ident, Place]:
    """Return the place of each object that is declared inside a mount or an auth method."""
    contents = {each.ident: each.content for each in objects}
    return locate(contents, contents)


def misplaced(objects: Iterable[DeclaredObject], mounts: Mounts) -> dict[Ident, Place]:
    """Return the place of each declared object whose mount exists with another type or version."""
    places, existing = declared_places(objects), places_of(mounts)
    return {ident: place for ident, place in places.items() if place.mount in mounts and place not in existing}


def paths_of_runs(objects: Collection[DeclaredObject]) -> set[str]:
    """Return the API paths that runs and health checks use to compare the objects that the inventory names."""
    objects = [each for each in objects if not each.implicit]
    found = {api_path(each.ident) for each in objects}
    for place in declared_places(objects).values():
        further = (place.type.folder, *place.type.reads, *(_PUBLIC_PKI_PATHS if place.type.engine == "pki" else ()))
        found |= {place.prefix + path.rstrip("/") for path in further if path}
    return found


def with_rights(name: str, text: str, places: Iterable[Place]) -> str:
    """Return the text of a policy, followed by the rules that its holders need for these places.

    The rules are part of the policy, because a token that exists would not get a further policy. Each rule names its mount,
    because a wildcard such as +/keys/+ would also match users' secrets.
    """
    if name not in (WRITER, *READERS):
        return text
    rules = [rule for place in sorted(set(places)) for rule in _rules(place, writes=name == WRITER)]
    return text.rstrip() + "\n" + _MARKER + "\n".join(dict.fromkeys(rules)) if rules else text


def without_rights(text: str) -> str:
    """Return the text of a policy without its generated rules."""
    return text.partition(_MARKER)[0].strip()


def _engine(mount: Mapping[str, Any]) -> str:
    return "kv-v2" if mount["type"] == "kv" and mount["options"].get("version") == "2" else str(mount["type"])


def _rules(place: Place, *, writes: bool) -> list[str]:
    object_type = place.type
    granted = {
        path: ["list" if path.endswith("/") else "read"]
        for path in (object_type.path, object_type.folder, *object_type.reads)
        if path
    }
    if object_type is PKI_CA:
        granted[object_type.path] = []  # it can only be written
    for path in (object_type.path, *object_type.writes) if writes else ():
        granted[path] = ["create", *granted.get(path, ()), "update", *(["delete"] if object_type.folder else [])]
    if writes:
        granted |= {path: [capability] for path, capability in object_type.runbooks}
    denied = "\n  denied_parameters = {\n" + "".join(f"    {name} = []\n" for name in FORBIDDEN) + "  }\n"
    return [
        f'path "{place.prefix}{path}" {{\n  capabilities = {json.dumps(capabilities)}\n'
        f"{denied if object_type.kind == 'key' and 'update' in capabilities else ''}}}\n"
        for path, capabilities in granted.items()
        if capabilities
    ]
