import pytest

from testkit.local.teams import running


@pytest.fixture(scope="package")
def teams(tmp_path_factory):
    """A shared service with teams. Tests must restore its configuration."""
    with running(tmp_path_factory.mktemp("teams")) as service:
        yield service
