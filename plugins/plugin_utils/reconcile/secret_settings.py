"""Separates the secrets of an auth method from its other settings, which plans and diffs show."""

from collections.abc import Iterable, Mapping
from typing import Any

# The secret fields in the configuration of the servers' auth methods.
_SECRET_FIELDS = (
    "api_token",
    "bindpass",
    "client_secret",
    "client_tls_key",
    "credentials",
    "keytab",
    "oidc_client_secret",
    "secret",
    "secret_key",
    "token_reviewer_jwt",
)


def separated(method: Mapping[str, Any]) -> dict[str, Any]:
    """Return an auth method with all known secrets in `secret_settings`."""
    misplaced = {key: str(method["settings"][key]).strip() for key in _misplaced(method)}
    return {
        **method,
        "settings": {key: value for key, value in method["settings"].items() if key not in misplaced},
        "secret_settings": misplaced | {key: _without_line_break(value) for key, value in method["secret_settings"].items()},
    }


def values(methods: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the secrets of the auth methods, except those that cannot be read."""
    found = [value for method in map(separated, methods) for value in method["secret_settings"].values()]
    return [str(value) for value in found if value is not None]


def warnings(methods: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return a message for each secret in `settings`."""
    return [
        f"The auth method {method['path']} has the secret {key} in `settings`. Move it to `secret_settings`, and encrypt "
        "it with ansible-vault. If an earlier plan has shown it, replace it."
        for method in methods
        for key in _misplaced(method)
    ]


def _misplaced(method: Mapping[str, Any]) -> list[str]:
    return [key for key in _SECRET_FIELDS if method["settings"].get(key)]


def _without_line_break(value: object) -> object:
    """Remove the line break that `echo` adds to a single line. A text with several lines, such as PEM, is not changed."""
    return value.rstrip("\r\n") if isinstance(value, str) and len(value.splitlines()) == 1 else value
