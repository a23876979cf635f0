"""Converts the server's own description of a path into a table of fields, with their types and defaults."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ....module_utils import values
from ...api.server import Server
from ..field_types import BOOLEAN, DOCUMENT, DURATION, LIST, NUMBER, PAIRS, FieldType, choice
from ..fields import TOKEN, Field, Table, normalised, unknown_field
from ..objects import DeclaredObject
from .paths import CERTIFICATE, FORBIDDEN, PKI_ROLE, SSH_ROLE, TRANSIT_KEY, ObjectType, Place

_KEY_BITS = {"rsa": 2048, "ec": 256}
_COMMA_SEPARATED = ("allowed_", "alt_names", "cidr_list", "exclude_cidr_list")  # prefixes of texts that are lists
# A reset of the first would delete old versions of secrets. A reset of the others would revive a key's retired versions.
_NOT_RESET: tuple[str, ...] = ("max_versions", "min_decryption_version", "min_encryption_version")
_NOT_RESET += ("revoked_safety_buffer",)  # until it is written, it follows safety_buffer
_NOT_RESET += ("path", "aia_path")  # the server refuses an empty one
# The server describes these as texts.
_DURATIONS = ("auto_rebuild_grace_period", "delta_rebuild_interval", "expiry", "ocsp_expiry", "pause_duration")
_MISDESCRIBED = {"ocsp_expiry": "12h"}  # defaults that differ from the server's description
_BOUNDS = ("permit", "ttl-limited", "forbid")

Json = Mapping[str, Any]


def _merged(value: object) -> object:
    """Accept a list of mappings for a mapping, as the server does. Its manual writes default_extensions in that way."""
    if isinstance(value, list) and all(isinstance(each, Mapping) for each in value):
        return {name: each for mapping in value for name, each in mapping.items()}
    return value


def _key_lengths(value: object) -> dict[str, list[int]]:
    if not isinstance(lengths := _merged(value), Mapping):
        raise ValueError(f"is {value!r}. Write a mapping, such as {{rsa: [3072, 4096]}}.")
    return {str(name): sorted(map(NUMBER.parse, LIST.parse(each))) for name, each in lengths.items()}


def _bound(value: object) -> str:
    if value in (*_BOUNDS, ""):
        return str(value)
    try:
        return f"{values.time(value):%Y-%m-%dT%H:%M:%SZ}"
    except ValueError:
        raise ValueError(
            f"is {value!r}. Write a time such as 2030-01-31T00:00:00Z, or one of: {', '.join(_BOUNDS)}."
        ) from None


_TYPES = {
    "array": Field(LIST, []),
    "boolean": Field(BOOLEAN, default=False),
    "duration": Field(DURATION, 0),
    "integer": Field(NUMBER, 0),
    "object": Field(FieldType(lambda value: PAIRS.parse(_merged(value))), {}),
    "seconds": Field(DURATION, 0),
}
_JOINED = FieldType(lambda value: ",".join(LIST.parse(value)), lambda text: set(text.split(",")))


def table(server: Server, place: Place) -> Table:
    """Return the fields of the objects in a place. Its mount must exist, but the login needs no permission for it."""
    object_type = place.type
    found: dict[str, Field] = {}
    for path in (object_type.path, *object_type.writes):
        # A key gets the fields of its own path only when it is generated.
        fixed = object_type.kind == "key" and path == object_type.path
        described = server.parameters(place.prefix + path.replace("+", "x"))
        found |= {name: _field(name, each, fixed=fixed) for name, each in described.items() if not each.get("deprecated")}
    return {name: TOKEN.get(name, each) for name, each in found.items() if name not in FORBIDDEN}


def typed(item: DeclaredObject, object_type: ObjectType, fields: Table) -> tuple[DeclaredObject, list[str]]:
    """Return an object with its fields in the server's forms, and a message for each invalid field."""
    content, problems = normalised(item.content, fields)
    problems += [f"it has {unknown_field(name, fields)}" for name in sorted(content.keys() - fields.keys())]
    computed = _computed_defaults(object_type, item.ident.name.rpartition("/")[2], content)
    content |= {name: computed[name] for name in computed.keys() & content.keys() if not content[name]}
    fields = {name: replace(each, default=computed.get(name, each.default)) for name, each in fields.items()}
    return replace(
        item, content=content, fields=fields, exact=object_type.kind != "key" or object_type is TRANSIT_KEY
    ), problems


def _field(name: str, described: Json, *, fixed: bool) -> Field:
    field = _TYPES.get(described.get("format", "")) or _TYPES.get(described["type"], Field(DOCUMENT, ""))
    if name == "allowed_user_key_lengths":
        field = Field(FieldType(_key_lengths), {})
    elif name == "not_after_bound":  # the server lists the words "an explicit timestamp" as a value
        field = Field(FieldType(_bound), "")
    elif name in _DURATIONS:
        field = Field(DURATION, 0)
    elif name == "signature_bits":  # Vault returns 256 in place of 0
        field = Field(FieldType(NUMBER.parse, lambda bits: bits or 256), 0)
    elif field.type is DOCUMENT and name.startswith(_COMMA_SEPARATED):
        field = Field(_JOINED, "")
    elif field.type is DOCUMENT and described.get("enum") and name not in TOKEN:
        field = Field(choice(*map(str, described["enum"]), ""), "")
    default = _MISDESCRIBED.get(name, described.get("default", field.default))
    return Field(field.type, None if fixed or name in _NOT_RESET else default, fixed=fixed)


def _computed_defaults(object_type: ObjectType, name: str, content: Json) -> dict[str, Any]:
    """Return the values that the server stores in place of an empty one. Its description does not have them."""
    defaults: dict[ObjectType, dict[str, Any]] = {
        PKI_ROLE: {"key_bits": _KEY_BITS.get(content.get("key_type", "rsa"), 0)},
        SSH_ROLE: {"algorithm_signer": "default", "issuer_ref": "default", "port": 22},
        CERTIFICATE: {"display_name": name},
    }
    return defaults.get(object_type, {})
