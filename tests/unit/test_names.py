"""Each stable name in docs/names.md occurs in the file that the page lists as its owner."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

DOCS = Path(__file__).resolve().parents[2] / "docs"
ROWS = [line.split("|")[1:4] for line in (DOCS / "names.md").read_text().splitlines() if line.startswith("| `")]


@pytest.mark.parametrize(("name", "holds", "owners"), ROWS, ids=[row[0].strip() for row in ROWS])
def test_each_stable_name_occurs_in_its_owner_file(name: str, holds: str, owners: str) -> None:
    text = "\n".join((DOCS / path).read_text() for path in re.findall(r"\]\((.+?)\)", owners))
    quoted = re.findall(r"`(.+?)`", name + holds)
    fixed = {part for each in quoted for part in re.split(r"<.+?>", each)}  # <…> is a placeholder

    assert {part for part in fixed if part not in text} == set()
