"""What a run has done: sentences for people and the journal, or fields for a task."""

from __future__ import annotations

import json


class Outcome:
    """Prints each sentence at once. With `as_json`, `finish` prints them all instead."""

    def __init__(self, *, as_json: bool = False) -> None:
        self._as_json = as_json
        self._fields: dict[str, list[str]] = {"changes": [], "warnings": [], "notes": []}

    def say(self, sentence: str, *, change: bool = False, warning: bool = False) -> None:
        """Tell something. It can be both a change and a warning. If it is neither, it is a note."""
        if change:
            self._fields["changes"].append(sentence)
        if warning:
            self._fields["warnings"].append(sentence)
        if not (change or warning):
            self._fields["notes"].append(sentence)
        if not self._as_json:
            print(sentence)

    def finish(self) -> None:
        """End the run, also one that has failed."""
        if self._as_json:
            print(json.dumps(self._fields))
