"""Filters that parse numbers, durations, addresses and other input. Values from `-e name=value` are always strings."""

from collections.abc import Callable
from functools import wraps

from ansible.errors import AnsibleFilterError

from ansible_collections.egi.secrets.plugins.module_utils import values

DOCUMENTATION = """
name: values
short_description: Internal. Parse numbers, durations, addresses and other input
description:
  - Internal to this collection. It can change in any release.
"""


def _parser_as_filter(read: Callable[..., object]) -> Callable[..., object]:
    @wraps(read)
    def checked(*given: object) -> object:
        try:
            return read(*given)
        except ValueError as error:
            raise AnsibleFilterError(f"A value {error}") from None

    return checked


class FilterModule:
    """Filters that parse user input."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "api_ports": _parser_as_filter(values.api_ports),
            "boolean": _parser_as_filter(values.boolean),
            "integer": _parser_as_filter(values.integer),
            "number": _parser_as_filter(values.number),
            "duration_text": _parser_as_filter(values.duration_text),
            "is_plain_path": values.is_plain_path,
            "mail_addresses": values.mail_addresses,
            "with_port": values.with_port,
        }
