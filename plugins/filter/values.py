"""Filters that read a variable, which is text if it comes from `-e name=value`."""

from __future__ import annotations

from collections.abc import Callable

from ansible.errors import AnsibleFilterError

from ansible_collections.egi.secrets.plugins.module_utils import values


def _filter(read: Callable[[object], object]) -> Callable[[object], object]:
    def checked(value: object) -> object:
        try:
            return read(value)
        except ValueError as error:
            raise AnsibleFilterError(f"A value {error}") from None

    return checked


class FilterModule:
    """Filters for values that people type."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "boolean": _filter(values.boolean),
            "integer": _filter(values.integer),
            "number": _filter(values.number),
            "duration": _filter(values.duration_text),
        }
