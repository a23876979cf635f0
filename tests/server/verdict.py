"""A pytest plugin that ends `make test-server` with a verdict for each subject. A test that did not run is no pass."""

import os
from collections.abc import Mapping
from pathlib import Path

import pytest
import yaml

from testkit.server_versions import version_of

SUBJECTS: dict[str, list[str]] = {
    subject: [f"tests/integration/{file}::{name}" for file, names in files.items() for name in names]
    for subject, files in yaml.safe_load(Path(__file__).with_name("subjects.yml").read_text()).items()
}


def verdict(tests: list[str], outcomes: Mapping[str, str]) -> str:
    """Return the verdict on some test functions. `outcomes` has pytest's outcome for each of their cases that has run."""
    found = set()
    for test in tests:
        found |= {outcome for case, outcome in outcomes.items() if test in (case, case.partition("[")[0])} or {"not run"}
    return "FAILED" if "failed" in found else "passed" if found == {"passed"} else "INCOMPLETE"


class Verdicts:
    def __init__(self, selected: list[str]) -> None:
        self.subjects = {subject: tests for subject, tests in SUBJECTS.items() if set(tests) & set(selected)}
        self.outcomes: dict[str, str] = {}
        self.lines: list[str] = []

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.when == "call" or not report.passed:
            self.outcomes[report.nodeid] = report.outcome

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        verdicts = {subject: verdict(tests, self.outcomes) for subject, tests in self.subjects.items()}
        again = " ".join(subject for subject, each in verdicts.items() if each != "passed")
        release = f"OpenBao {version_of(Path(os.environ['VAULT_TEST_BINARY']))}"
        self.lines = [f"{subject:15}{each}" for subject, each in verdicts.items()]
        if again or session.exitstatus:
            session.exitstatus = session.exitstatus or pytest.ExitCode.TESTS_FAILED
            self.lines.append(f"{release} has NOT passed. The details are above. To repeat, add: SUBJECTS='{again}'")
        else:
            self.lines.append(f"{release} has passed {'all' if self.subjects == SUBJECTS else 'the selected'} subjects.")

    def pytest_unconfigure(self) -> None:
        print("", *self.lines, sep="\n")


def pytest_configure(config: pytest.Config) -> None:
    if not hasattr(config, "workerinput"):  # the workers of xdist send their reports to this process
        config.pluginmanager.register(Verdicts(config.args))
