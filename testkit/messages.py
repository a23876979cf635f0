"""Compares a message by its values and its remedy, so that tests do not depend on the rest of its wording."""

import re


class Mentions:
    """Equal to any text that has these fragments in one line, in this order."""

    __hash__ = None

    def __init__(self, *fragments: str) -> None:
        self.fragments = fragments

    def __eq__(self, text: object) -> bool:
        return isinstance(text, str) and re.search(".*".join(map(re.escape, self.fragments)), text) is not None

    def __repr__(self) -> str:
        return f"Mentions{self.fragments!r}"
