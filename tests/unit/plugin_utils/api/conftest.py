from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils import waiting
from ansible_collections.egi.secrets.plugins.plugin_utils.api import nodes, server


@pytest.fixture
def clock(monkeypatch):
    """Each pause between two requests takes ten seconds."""
    clock = SimpleNamespace(now=0)
    clock.monotonic = lambda: clock.now
    clock.sleep = lambda _: setattr(clock, "now", clock.now + 10)
    for module in (nodes, server, waiting):
        monkeypatch.setattr(module, "time", clock)
    return clock
