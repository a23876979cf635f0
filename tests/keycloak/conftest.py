"""Fixtures for the Keycloak tests of `make test-full`. The tests share their servers, and must undo their changes."""

import pytest

from testkit.local.keycloak import server
from testkit.local.keycloak.service import VARIANTS, running


@pytest.fixture(autouse=True)
def _no_proxy(monkeypatch):
    monkeypatch.setenv("no_proxy", "*")


@pytest.fixture(scope="session")
def keycloak(tmp_path_factory):
    with server.started(tmp_path_factory.mktemp("keycloak")) as started:
        yield started


@pytest.fixture(scope="session")
def checkin(keycloak, tmp_path_factory):
    """The default settings, and a realm with Check-in's claims."""
    with running(keycloak, "checkin", tmp_path_factory.mktemp("checkin")) as started:
        yield started


@pytest.fixture(scope="session")
def plain(keycloak, tmp_path_factory):
    """The settings and the realm of docs/other-providers.md."""
    with running(keycloak, "plain", tmp_path_factory.mktemp("plain")) as started:
        yield started


@pytest.fixture(params=VARIANTS)
def service(request):
    return request.getfixturevalue(request.param)
