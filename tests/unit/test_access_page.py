"""The list in docs/access.md has exactly the permissions that the tests try on a server."""

import re

import pytest

from testkit.access_matrix import read_matrix
from testkit.paths import ROOT


@pytest.mark.parametrize("file", ["access-matrix.yml", "teams/access-matrix.yml", "engines-access-matrix.yml"])
def test_the_list_has_every_cell_of_the_matrix(file: str) -> None:
    matrix = read_matrix(ROOT / "files" / file)
    _personas, *entries = matrix.page().split("\n- ")

    for row, entry in zip(matrix.rows, entries, strict=True):
        shown = {
            persona: {action[0] for action in actions.split(", ")}
            for actions, personas in re.findall(r"\*\*(.*):\*\* (.*)", entry)
            for persona in personas.split(", ")
        }
        assert entry.startswith(f"`{row.path}`: {row.what}\n")
        assert shown == {persona: set(letters) for persona, letters in row.allowed.items() if letters}
        assert ("- nobody" in entry) == (not shown)
