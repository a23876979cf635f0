"""Fixtures of all scenarios."""

import os

import pytest

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab

# The order in which scenarios and test files run when they share hosts, as in the scenario `short`.
ORDER = {"cluster": 1, "test_00_hand_over.py": 2, "test_00_deploy.py": 3, "access": 4, "failover": 5, "short": 6, "site": 7}
# WITHOUT_SHORT=1 deselects the short tests in these files: the scenario `short` runs them, and no other test depends on
# them.
INDEPENDENT = {
    "access/tests/test_attacks.py",
    "access/tests/test_limits.py",
    "access/tests/test_matrix.py",
    "access/tests/test_provider.py",
    "failover/tests/test_faults.py",
}


def is_left_out(item: pytest.Item) -> bool:
    """Return whether to deselect a test: a long one without LONG=1, or a short one in INDEPENDENT with WITHOUT_SHORT=1."""
    if item.get_closest_marker("long"):
        return not os.environ.get("LONG")
    return bool(os.environ.get("WITHOUT_SHORT")) and "/".join(item.path.parts[-3:]) in INDEPENDENT


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Sort the tests by ORDER, and deselect those that LONG and WITHOUT_SHORT exclude."""
    items.sort(key=lambda item: ORDER.get(item.path.name) or ORDER.get(item.path.parents[1].name, 0))
    config.hook.pytest_deselected(items=[item for item in items if is_left_out(item)])
    items[:] = [item for item in items if not is_left_out(item)]


@pytest.fixture(scope="session")
def lab() -> Lab:
    """The lab of the scenario."""
    return Lab()


@pytest.fixture
def jwt(lab: Lab) -> str:
    """Alice's access token. Each test gets a new one: it lasts for an hour, and a scenario can take longer."""
    return Checkin(lab).token("alice")


@pytest.hookimpl(trylast=True)
def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Print a failure at once, while its hosts can still be examined."""
    if report.failed:
        print(f"\n{report.longreprtext}", flush=True)
