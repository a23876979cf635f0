"""A pytest plugin for `make test-full` that treats a skipped test as failed."""

from collections.abc import Generator

import pytest


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Turn a skip into a failure, with its reason."""
    report = yield
    if report.skipped:
        report.outcome, report.longrepr = "failed", f"A skipped test is no pass: {report.longrepr}"
    return report
