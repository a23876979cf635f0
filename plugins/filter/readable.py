"""A filter that skips undecryptable secrets, so that drift can be checked without the ansible-vault password."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible.template import accept_lazy_markers, get_first_marker_arg

DOCUMENTATION = """
name: readable
short_description: Internal. Skip secrets that cannot be decrypted
description:
  - Internal to this collection. It can change in any release.
"""


@accept_lazy_markers  # Ansible then gives a marker for a value that it cannot read, instead of failing
def readable_secrets(methods: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return auth methods, with None for each value in `secret_settings` that cannot be read."""
    return [
        {
            **method,
            "secret_settings": {key: _none_if_unreadable(value) for key, value in method.get("secret_settings", {}).items()},
        }
        for method in methods
    ]


def _none_if_unreadable(value: object) -> object:
    return value if get_first_marker_arg([value], {}) is None else None


class FilterModule:
    """The filter `egi.secrets.readable_secrets`."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"readable_secrets": readable_secrets}
