"""A container cannot have a time service, so the output of systemd is simulated."""

import time
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import system_services


@pytest.mark.parametrize(
    ("load", "age", "output", "expected"),
    [
        ("loaded", 3600, "yes\n", True),
        ("loaded", 3600, "no\n", False),
        ("loaded", 60, "no\n", None),
        ("masked", 3600, "no\n", None),
        ("loaded", 3600, "", None),
    ],
)
def test_time_service_is_checked_only_after_its_grace_period(monkeypatch, tmp_path, *, load, age, output, expected):
    started = str(int((time.monotonic() - age) * 1e6))
    unit = {"LoadState": load, "UnitFileState": "enabled", "ExecMainStartTimestampMonotonic": started}
    monkeypatch.setattr(system_services, "_CONTAINER", tmp_path / "none")
    monkeypatch.setattr(system_services.units, "show", lambda _: {"chrony.service": unit})
    monkeypatch.setattr(system_services.commands, "run", lambda *_: SimpleNamespace(stdout=output))
    assert system_services.read() == {"clock_synchronised": expected}
