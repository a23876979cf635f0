"""Setup for all tests: makes the collection importable, as it is in Ansible."""

import os
import signal
import socketserver
import ssl
import sys
from importlib.util import find_spec
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings

REPOSITORY = Path(__file__).resolve().parents[1]

# Ignore any lab that runs in this checkout: its files are encrypted, and it may lack the optional components.
os.environ["LAB_NAME"] = "none"
# Playbooks must not get a real token from the developer's oidc-agent.
os.environ.pop("OIDC_AGENT_ACCOUNT", None)
# Tests run commands such as nft in user namespaces, but Debian puts these directories only on root's PATH.
os.environ["PATH"] += ":/usr/sbin:/sbin"
# The servers are small, and many run at once. With one thread and fewer garbage collections, each needs less CPU time.
os.environ.update(GOMAXPROCS="1", GOGC="800", GOMEMLIMIT="1GiB")
# A shell's background job ignores SIGINT. The programs that tests interrupt would inherit that.
signal.signal(signal.SIGINT, signal.default_int_handler)
if find_spec("ansible"):  # integration/test_oldest_pythons.py runs some tests without it
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader([str(REPOSITORY / "collections")])

# A failed assertion in these helpers shows its values, as in a test.
pytest.register_assert_rewrite("testkit.local", "testkit.unit")

# Hypothesis uses the same examples in every run, and does not fail a test because the machine is slow.
settings.register_profile(
    "project", derandomize=True, deadline=None, database=None, max_examples=50, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("project")


def _report_unless_disconnected(server, request, address, report=socketserver.BaseServer.handle_error):
    """Clients may drop their connections to a mock. Its thread would print that between two tests, uncaptured."""
    if not isinstance(sys.exc_info()[1], (ConnectionError, ssl.SSLEOFError)):
        report(server, request, address)


socketserver.BaseServer.handle_error = _report_unless_disconnected
