"""Filters that parse booleans, numbers and durations. Variables that are set with `-e name=value` are always strings."""

from __future__ import annotations

from collections.abc import Callable

from ansible.errors import AnsibleFilterError

from ansible_collections.egi.secrets.plugins.module_utils import values


def _parser_as_filter(read: Callable[[object], object]) -> Callable[[object], object]:
    def checked(value: object) -> object:
        try:
            return read(value)
        except ValueError as error:
            raise AnsibleFilterError(f"A value {error}") from None

    return checked


class FilterModule:
    """Filters that parse user input."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "boolean": _parser_as_filter(values.boolean),
            "integer": _parser_as_filter(values.integer),
            "number": _parser_as_filter(values.number),
            "duration": _parser_as_filter(values.duration_text),
        }
