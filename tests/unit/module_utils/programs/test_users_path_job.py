"""The job secrets-users-path must not cause failures itself."""

import ssl
import time
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node_api import api
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path import logins, main, provider


@pytest.mark.parametrize("error", [KeyError("mounts"), ssl.SSLError("no certificate")])
def test_an_unexpected_error_is_reported_with_the_last_result(tmp_path: Path, error: Exception) -> None:
    main.report(lambda: {"time": 1}, tmp_path / "report.json")
    found = main.report(Mock(side_effect=error), tmp_path / "report.json")
    assert found == {"result": {"time": 1}, "error": str(error), "errors": 1}


@pytest.mark.parametrize("record", ['{"time": ', "[1]", 7, None])
def test_a_damaged_record_counts_as_missing(record: object) -> None:
    assert api.unpacked({"data": {"record": record}}) == {}


@pytest.mark.long
def test_the_login_probe_does_not_close_the_connections_of_a_slow_server(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(provider, "discover", lambda *_: {})
    monkeypatch.setattr(provider, "disconnect", disconnect := Mock())
    busy = Mock(
        active_since=lambda: time.sleep(1.2) or "yesterday",
        anonymous=lambda *_, **__: time.sleep(2.5) or (200, {"data": {"auth_url": "somewhere"}}),
    )
    login = {"path": "oidc", "kind": "browser", "role": "personal", "redirect_uri": "", "issuer": "", "ca": ""}
    assert (logins.probe(busy, [login], None, every_uri=True)["failures"], disconnect.called) == ([], False)
