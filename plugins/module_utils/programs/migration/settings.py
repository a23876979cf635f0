"""Reads those settings of the old service that the inventory does not manage, for review before a migration.

Each reader changes nothing, and returns the entries that differ from the defaults. The cutover skips the readers, to keep
the downtime short.
"""

from __future__ import annotations

from collections.abc import Callable

from .facts import Reader

_DEFAULT_AUDITED_HEADERS = {"correlation-id", "x-correlation-id", "user-agent"}
_DEFAULT_MAX_ENCRYPTIONS = 3_865_470_566  # default number of encryptions after which a server rotates its encryption key


def _plugins(server: Reader) -> list[str]:
    catalog = (server.read("sys/plugins/catalog") or {}).get("detailed") or ()
    return sorted({f"{plugin['type']}/{plugin['name']}" for plugin in catalog if not plugin["builtin"]})


def _entity_policies(server: Reader) -> list[str]:
    entities = server.each(server.names("identity/entity/id"), lambda key: server.read(f"identity/entity/id/{key}") or {})
    descriptions = []
    for entity in entities:
        if entity.get("policies"):
            user = " and ".join(sorted({alias["name"] for alias in entity.get("aliases") or ()})) or entity["name"]
            descriptions.append(f"{user} (ID {entity['id']}) has {' and '.join(sorted(entity['policies']))}")
    return sorted(descriptions)


def _audited_headers(server: Reader) -> list[str]:
    headers = (server.read("sys/config/auditing/request-headers") or {}).get("headers") or {}
    return sorted(
        name if headers[name]["hmac"] else f"{name} (in clear text)" for name in headers.keys() - _DEFAULT_AUDITED_HEADERS
    )


def _cors_origins(server: Reader) -> list[str]:
    cors = server.read("sys/config/cors") or {}
    return sorted(cors["allowed_origins"]) if cors.get("enabled") else []


def _key_rotation(server: Reader) -> list[str]:
    rotation = server.read("sys/rotate/config") or {}
    if not rotation.get("enabled"):
        return []
    triggers = [f"every {rotation['interval']}"] if rotation["interval"] else []
    if 0 < rotation["max_operations"] < _DEFAULT_MAX_ENCRYPTIONS:
        triggers.append(f"after {rotation['max_operations']} encryptions")
    return triggers


READERS: dict[str, Callable[[Reader], list[str]]] = {
    "plugins": _plugins,
    "entity_policies": _entity_policies,
    "login_mfa": lambda server: sorted(server.names("identity/mfa/login-enforcement")),
    "password_policies": lambda server: sorted(server.names("sys/policies/password")),
    "oidc_keys": lambda server: sorted(set(server.names("identity/oidc/key")) - {"default"}),
    "audited_headers": _audited_headers,
    "cors": _cors_origins,
    "key_rotation": _key_rotation,
}
