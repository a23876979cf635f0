"""The table of the server's fields: type, default and older name. Declarations are normalised and compared with it.

The fields are those of the tested releases of OpenBao and Vault. tests/integration/reconcile/test_fields.py checks them on
a real server. A field that is missing here is sent and compared, but never reset: its default is unknown, so a reset could
turn off a protection that a newer server has added.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ...module_utils import spelling
from .field_types import (
    ADDRESSES,
    API_PATH,
    BOOLEAN,
    CLAIMS,
    COUNT,
    DOCUMENT,
    DURATION,
    INTERVAL,
    LEEWAY,
    LIST,
    LOWER_CASE,
    MOUNT_DURATION,
    NUMBER,
    PAIRS,
    STRUCTURE,
    TEXT,
    VERSION,
    FieldType,
    choice,
)

LOCKOUT = "user_lockout_config"  # the tuning field with an auth method's lockout settings
ROLE_ID = "role_id"  # the server does not return it with the role, so it is compared by a hash, like a secret
JWT_TYPES = ("jwt", "oidc")  # two names of one auth method
_DURATION_SUFFIXES = ("_ttl", "_period")


@dataclass(frozen=True)
class Field:
    """A field of an object.

    Attributes:
        type: how it is parsed and compared.
        default: the value that resets it. None if it cannot be reset.
        older: its deprecated name, which the server also accepts and returns.
        stored: false for an option of the request, or for a status in the response. Such a field is never compared.
        fixed: the server accepts it only when it creates the object.
    """

    type: FieldType
    default: Any
    older: str = ""
    stored: bool = True
    fixed: bool = False


Table = Mapping[str, Field]

_ROLE_TOKEN_TYPE = choice("default", "service", "batch", aliases={"default-service": "service", "default-batch": "batch"})
TOKEN = {
    "alias_metadata": Field(PAIRS, {}),
    "token_bound_cidrs": Field(ADDRESSES, [], older="bound_cidrs"),
    "token_explicit_max_ttl": Field(DURATION, 0),
    "token_max_ttl": Field(DURATION, 0, older="max_ttl"),
    "token_no_default_policy": Field(BOOLEAN, default=False),
    "token_num_uses": Field(COUNT, 0, older="num_uses"),
    "token_period": Field(DURATION, 0, older="period"),
    "token_policies": Field(LIST, [], older="policies"),
    "token_strictly_bind_ip": Field(BOOLEAN, default=False),
    "token_ttl": Field(DURATION, 0, older="ttl"),
    "token_type": Field(_ROLE_TOKEN_TYPE, "default"),
}

JWT_ROLE: Table = TOKEN | {
    "allowed_redirect_uris": Field(LIST, []),
    "bound_audiences": Field(LIST, []),
    "bound_claims": Field(CLAIMS, {}),
    "bound_claims_type": Field(choice("string", "glob"), "string"),
    "bound_subject": Field(TEXT, ""),
    "callback_mode": Field(choice("client", "direct", "device"), "client"),
    "claim_mappings": Field(PAIRS, {}),
    "clock_skew_leeway": Field(LEEWAY, 0),
    "expiration_leeway": Field(LEEWAY, 0),
    "groups_claim": Field(TEXT, ""),
    "max_age": Field(DURATION, 0),
    "not_before_leeway": Field(LEEWAY, 0),
    "oauth2_metadata": Field(LIST, []),
    "oidc_disable_confirmation": Field(BOOLEAN, default=False),
    "oidc_scopes": Field(LIST, []),
    "poll_interval": Field(COUNT, 0),
    "role_type": Field(choice("oidc", "jwt"), "oidc"),
    "token_policies_template_claims": Field(BOOLEAN, default=False),
    "user_claim": Field(TEXT, ""),
    "user_claim_json_pointer": Field(BOOLEAN, default=False),
    "verbose_oidc_logging": Field(BOOLEAN, default=False),
}

JWT_CONFIG: Table = {
    "bound_issuer": Field(TEXT, ""),
    "default_role": Field(LOWER_CASE, ""),
    "jwks_ca_pem": Field(DOCUMENT, ""),
    "jwks_pairs": Field(STRUCTURE, []),
    "jwks_url": Field(TEXT, ""),
    "jwt_supported_algs": Field(LIST, []),
    "jwt_validation_pubkeys": Field(LIST, []),
    "namespace_in_state": Field(BOOLEAN, default=True),
    "oidc_client_id": Field(TEXT, ""),
    "oidc_discovery_ca_pem": Field(DOCUMENT, ""),
    "oidc_discovery_url": Field(TEXT, ""),
    "oidc_response_mode": Field(choice("query", "form_post"), ""),
    "oidc_response_types": Field(LIST, []),
    "override_allowed_server_names": Field(LIST, []),
    "provider_config": Field(STRUCTURE, {}),
    "skip_jwks_validation": Field(BOOLEAN, default=False, stored=False),
    "status": Field(TEXT, None, stored=False),
    "unsupported_critical_cert_extensions": Field(LIST, []),
}

APPROLE_ROLE: Table = TOKEN | {
    "bind_secret_id": Field(BOOLEAN, default=True),
    "local_secret_ids": Field(BOOLEAN, default=False, fixed=True),
    ROLE_ID: Field(TEXT, None),
    "secret_id_bound_cidrs": Field(ADDRESSES, [], older="bound_cidr_list"),
    "secret_id_num_uses": Field(COUNT, 0),
    "secret_id_ttl": Field(DURATION, 0),
}

# For the roles and settings of other auth types. Older names are not renamed, because a plugin may know only those.
OTHER_AUTH: Table = {
    name: Field(each.type, each.default) for newer, each in TOKEN.items() for name in (newer, each.older) if name
}
OLDER_NAMES = {each.older: name for name, each in APPROLE_ROLE.items() if each.older}
_OLDER = {name: older for older, name in OLDER_NAMES.items()}

_LOCKOUT_FIELDS: Table = {
    "lockout_counter_reset_duration": Field(MOUNT_DURATION, 0),
    "lockout_disable": Field(BOOLEAN, default=False),
    "lockout_duration": Field(MOUNT_DURATION, 0),
    "lockout_threshold": Field(COUNT, 0),
}
_NO_LOCKOUT_SETTINGS = {name: each.default for name, each in _LOCKOUT_FIELDS.items()}


def _lockout(value: object) -> dict[str, Any]:
    """Return all lockout settings, because the server keeps those that a write omits."""
    if not isinstance(value, Mapping):
        raise ValueError(f"is {value!r}. Write a mapping, such as {{lockout_threshold: 10}}.")
    for name in value.keys() - _LOCKOUT_FIELDS.keys():
        raise ValueError(f"has {unknown_field(str(name), _LOCKOUT_FIELDS)}")
    settings, problems = normalised(value, _LOCKOUT_FIELDS)
    if problems:
        raise ValueError(f"is not valid: {problems[0]}")
    return _NO_LOCKOUT_SETTINGS | settings


def _lockout_key(settings: Mapping[str, Any]) -> object:
    if settings["lockout_disable"]:  # the other fields have no effect then
        return None
    return {name: _LOCKOUT_FIELDS[name].type.key(value) for name, value in settings.items()}


TUNING: Table = {
    "allowed_managed_keys": Field(LIST, []),
    "allowed_response_headers": Field(LIST, []),
    "audit_non_hmac_request_keys": Field(LIST, []),
    "audit_non_hmac_response_keys": Field(LIST, []),
    "default_lease_ttl": Field(MOUNT_DURATION, 0),
    "delegated_auth_accessors": Field(LIST, []),
    "description": Field(TEXT, ""),
    "identity_token_key": Field(TEXT, ""),
    "listing_visibility": Field(choice("hidden", "unauth"), "hidden"),
    "max_lease_ttl": Field(MOUNT_DURATION, 0),
    "options": Field(PAIRS, {}),
    "passthrough_request_headers": Field(LIST, []),
    "plugin_version": Field(VERSION, None),
    "token_type": Field(choice("default-service", "default-batch", "service", "batch"), "default-service"),
    "trim_request_trailing_slashes": Field(BOOLEAN, default=False),
    LOCKOUT: Field(FieldType(_lockout, _lockout_key), _NO_LOCKOUT_SETTINGS),
}

QUOTA: Table = {
    "block_interval": Field(DURATION, 0),
    "group_by": Field(TEXT, "ip"),
    "inheritable": Field(BOOLEAN, default=False),
    "interval": Field(INTERVAL, 1),
    "name": Field(TEXT, None, stored=False),
    "path": Field(API_PATH, ""),
    "rate": Field(NUMBER, 0),
    "role": Field(TEXT, ""),
    "secondary_rate": Field(NUMBER, 0),
    "type": Field(TEXT, None, stored=False),
}


def of_auth(kind: str, auth_type: str) -> Table:
    """Return the table for a `role` or the `config` of an auth method."""
    if auth_type in JWT_TYPES:
        return JWT_ROLE if kind == "role" else JWT_CONFIG
    return APPROLE_ROLE if (kind, auth_type) == ("role", "approle") else OTHER_AUTH


def normalised(settings: Mapping[str, Any], table: Table) -> tuple[dict[str, Any], list[str]]:
    """Return declared settings with current names and in the server's forms, and a message for each invalid field."""
    renamed = {each.older: name for name, each in table.items() if each.older}
    found: dict[str, Any] = {}
    keys: dict[str, object] = {}  # by the newer name
    problems = []
    for given, text in settings.items():
        name = renamed.get(given, str(given))
        field = table.get(name)
        newer = OLDER_NAMES.get(name, name) if field else name
        try:
            value = _parsed(newer, _stripped(text), field)
        except ValueError as error:
            problems.append(f"{given} {error}")
            continue
        if field and value is None:
            continue
        if field and keys.setdefault(newer, field.type.key(value)) != field.type.key(value):
            problems.append(f"{newer} and its older name {_OLDER[newer]} have different values. Remove one of them.")
        else:
            found[name] = value
    return found, problems


def unknown_field(name: str, valid_names: Mapping[str, object] | set[str]) -> str:
    """Return the end of a message about a field that the server does not have."""
    nearest = spelling.nearest(name, valid_names)
    return f"the field {name}, which the server would ignore. " + (f"Did you mean {nearest}?" if nearest else "Remove it.")


def _parsed(name: str, value: object, field: Field | None) -> Any:  # noqa: ANN401
    is_lifetime = name.endswith(_DURATION_SUFFIXES)
    if not field:
        return DURATION.parse(value) if is_lifetime and isinstance(value, str) else STRUCTURE.parse(value)
    # An empty lifetime is refused, because the default would be much longer than the operator expects.
    return field.default if value is None or (value == "" and not is_lifetime) else field.type.parse(value)


def _stripped(value: object) -> object:
    if isinstance(value, Mapping):
        return {name: _stripped(each) for name, each in value.items()}
    if isinstance(value, list):
        return list(map(_stripped, value))
    return value.strip() if isinstance(value, str) else value
