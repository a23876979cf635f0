"""Observes DNS, a user and the updates during all tests."""

from collections.abc import Iterator

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.rounds import HEADER, Stage, keep, row
from testkit.paths import ROOT

STAGE = pytest.StashKey[Stage]()


@pytest.fixture(scope="session")
def stage(lab: Lab, request: pytest.FixtureRequest) -> Iterator[Stage]:
    """The lab without faults, under observation. The effects of each fault are written to artefacts/failover.json."""
    observed = Stage(lab)
    request.config.stash[STAGE] = observed
    with observed.watched():
        observed.ready()
        yield observed
    keep(observed.rounds, ROOT / "artefacts/failover.json")


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    """Print the effects of each fault."""
    observed = config.stash.get(STAGE, None)
    if observed is not None:
        terminalreporter.section("effects of each fault")
        terminalreporter.line(HEADER)
        for result in observed.rounds:
            terminalreporter.line(row(result))
