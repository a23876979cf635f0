"""A pytest plugin that lists the skipped tests, and the other test suites, at the end of `make test`."""

from collections import Counter

import pytest

MORE = """\
This was the quick part of the tests. These commands run what it has left out:
  make test-slow       the type checker, the slow linters, most integration tests, and the run with Python 3.11
  make ansible-lint    the linter of the roles and playbooks
These need Debian and sudo:
  make test-programs   installs the programs that skipped tests need
  make test-on-hosts   deploys the service on containers, and fails sites over
  make test-full       all Molecule scenarios and the long tests"""


@pytest.hookimpl(trylast=True)
def pytest_terminal_summary(terminalreporter):
    terminalreporter.section("summary")
    reasons = Counter(report.longrepr[2].removeprefix("Skipped: ") for report in terminalreporter.stats.get("skipped", ()))
    for reason, count in reasons.most_common():
        terminalreporter.line(f"{count} skipped: {reason}")
    terminalreporter.line(MORE)
