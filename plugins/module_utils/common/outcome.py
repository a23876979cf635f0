"""Reports the result of a run: as messages for operators and the journal, or as JSON for an Ansible task."""

from __future__ import annotations

import json


class Outcome:
    """Prints each message at once. With `as_json`, `finish` prints them all instead."""

    def __init__(self, *, as_json: bool = False) -> None:
        self._as_json = as_json
        self._fields: dict[str, list[str]] = {"changes": [], "warnings": [], "notes": []}

    def report(self, message: str, *, change: bool = False, warning: bool = False) -> None:
        """Report a message. It can be both a change and a warning. If it is neither, it is a note."""
        if change:
            self._fields["changes"].append(message)
        if warning:
            self._fields["warnings"].append(message)
        if not (change or warning):
            self._fields["notes"].append(message)
        if not self._as_json:
            print(message)

    def finish(self) -> None:
        """Print the collected messages if JSON was requested. Call this even after a failure."""
        if self._as_json:
            print(json.dumps(self._fields))
