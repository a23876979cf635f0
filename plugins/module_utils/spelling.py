"""Suggests the correct name for a misspelled one."""

from __future__ import annotations

import difflib
from collections.abc import Collection

_SHORT_WORD_LENGTH = 5  # words up to this length may have one typo, longer ones two
_TOO_SHORT = 2  # letters. A name this short must match exactly, because it resembles many others


def meant(name: str, valid_names: Collection[str]) -> list[str]:
    """Return the known names of which `name` is a misspelling, the closest first.

    Common leading and trailing words are ignored, so that vault_config_foo is not taken for a typo of vault_config_vos.
    """
    found, letters = [], set(name.lower())
    for other in valid_names:
        # Skip names that cannot be within two typos. This is much faster than computing the edit distance.
        if abs(len(name) - len(other)) > _TOO_SHORT or len(letters.difference(other)) > _TOO_SHORT:
            continue
        typed, right = name.lower().split("_"), other.split("_")
        for end in (0, -1):
            while typed and right and typed[end] == right[end]:
                del typed[end], right[end]
        mistakes, length = _edit_distance("_".join(typed), "_".join(right)), len("_".join(right))
        if mistakes <= (0 if len(other) <= _TOO_SHORT else 1 if length <= _SHORT_WORD_LENGTH else 2):
            found.append((mistakes, other))
    return [other for _, other in sorted(found)]


def nearest(name: str, valid_names: Collection[str]) -> str:
    """Return the valid name most similar to `name`, even if they differ by more than a typo; empty if none is similar."""
    return next(iter(meant(name, valid_names) or difflib.get_close_matches(name, valid_names, n=1)), "")


def _edit_distance(one: str, other: str) -> int:
    """Return how many letters are missing, extra, wrong or swapped (optimal string alignment distance)."""
    rows = [list(range(len(other) + 1))]
    for i, letter in enumerate(one, 1):
        row = [i]
        for j, wanted in enumerate(other, 1):
            row.append(min(rows[-1][j] + 1, row[-1] + 1, rows[-1][j - 1] + (letter != wanted)))
            if i > 1 and j > 1 and (letter, one[i - 2]) == (other[j - 2], wanted):
                row[j] = min(row[j], rows[-2][j - 2] + 1)
        rows.append(row)
    return rows[-1][-1]
