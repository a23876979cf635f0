"""`make test` and `make test-slow` divide the tests that are not long between them."""

import re
import subprocess
import sys

import pytest

from testkit.paths import ROOT
from testkit.quick_tests import INTEGRATION, QUICK


@pytest.mark.parametrize("entry", QUICK)
def test_each_integration_test_of_make_test_exists_and_is_not_long(entry):
    file, _, test = entry.partition("::")
    text = (INTEGRATION / file).read_text()

    assert re.search(rf"(?<!mark\.long)\ndef {test or 'test_'}", text), "Update the list in testkit/quick_tests.py."
    assert "pytestmark = pytest.mark.long" not in text


@pytest.mark.slow
def test_ci_runs_each_test_that_is_not_long_once():
    def collected(markers):
        command = [sys.executable, "-m", "pytest", "--collect-only", "--quiet", "-m", markers]
        output = subprocess.check_output([*command, "tests/test_lint.py", "tests/integration/cluster"], cwd=ROOT, text=True)
        return [line for line in output.splitlines() if "::" in line]

    targets = re.search(r"make --keep-going (.*)", (ROOT / ".ci/run").read_text())[1].split()
    makefile = (ROOT / "Makefile").read_text()
    quick, slow = (collected(re.search(rf"(?ms)^{name}: \$.*? -m '(.*?)'", makefile)[1]) for name in ("test", "test-slow"))

    assert {"test", "test-slow"} <= set(targets)
    assert quick and slow
    assert sorted(quick + slow) == sorted(collected("not long"))
