"""The helper that takes commands from the manual."""

import re
import runpy

import pytest

from testkit.manual import Page, filled_in
from testkit.paths import ROOT

TEXT = """# Title
## First
1. Step:

   ```
   stop <node>
   ```
```sh
# Second
start
```
### Detail
```yaml
port: 1
```
## Second
```
start again
```
"""
PAGE = Page("page.md", TEXT)


def test_a_section_has_its_subsections_and_does_not_end_at_a_comment():
    assert PAGE.section("First").blocks() == ["stop <node>\n", "# Second\nstart\n", "port: 1\n"]
    assert PAGE.section("Second").block() == "start again\n"


def test_an_indented_block_is_a_block_but_the_text_of_a_list_is_not():
    assert Page("page.md", "Run:\n\n    start\n\n1. Step:\n\n    More text.\n").blocks("") == ["start\n"]


def test_blocks_are_selected_by_language():
    assert PAGE.blocks("") == ["stop <node>\n", "start again\n"]


@pytest.mark.parametrize(("words", "values"), [("start", {}), ("reload", {}), ("stop", {"<host>": "a"})])
def test_a_page_that_no_longer_matches_its_test_is_an_error(words, values):
    with pytest.raises(LookupError):
        PAGE.block(words, values)


def test_the_longest_key_wins_and_values_are_not_replaced_again():
    assert filled_in("mv /data /data.old", {"/data": "/a/data", "/data.old": "/b/data"}) == "mv /a/data /b/data"


def test_a_change_of_a_page_repeats_the_scenarios_that_run_its_commands():
    root = ROOT
    sources = [file.read_text() for file in root.glob("molecule/**/*.py") if file.name != "manual.py"]
    pages = set(re.findall(r'Page\("(docs/[^"]+)"', "".join(sources)))

    assert pages
    assert pages <= set(runpy.run_path(str(root / ".ci/parts.py"))["READ_BY_SCENARIOS"])
