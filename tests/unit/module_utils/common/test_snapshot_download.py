"""Which responses of sys/leader end the download of a snapshot."""

import socket
import threading

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import snapshot_download
from ansible_collections.egi.secrets.plugins.module_utils.common.snapshot_download import GaveWayError, Watch, with_retries

ACTIVE = (200, b'{"is_self": true}')


@pytest.fixture(autouse=True)
def quick(monkeypatch):
    monkeypatch.setattr(snapshot_download, "_POLL_INTERVAL", 0.001)


def download(*responses, late=False):
    """Read from a server that sends its data after these responses. With `late`, the download begins only then."""
    pending, sent, attached = list(responses), threading.Event(), threading.Event()
    ours, theirs = socket.socketpair()
    ours.settimeout(60)

    def ask_leader(_):
        assert late or attached.wait(60)
        if not pending:
            theirs.send(b"data")
            sent.set()
            return ACTIVE
        if isinstance(response := pending.pop(0), Exception):
            raise response
        return response

    with ours, theirs, Watch("n1", ask_leader, 2) as watch:
        assert not late or sent.wait(60)
        watch.attach(ours.fileno())
        attached.set()
        return ours.recv(4)


@pytest.mark.parametrize("response", [TimeoutError(), (200, b'{"is_self": false}'), (503, b"{}")])
def test_a_download_ends_if_its_server_hangs_is_a_standby_or_is_sealed(response):
    with pytest.raises(GaveWayError, match="n1"):
        download(ACTIVE, response)


@pytest.mark.parametrize("response", [(429, b"{}"), ConnectionResetError(), (200, b"{")])
def test_a_limit_or_a_damaged_response_is_no_evidence(response):
    assert download(response, response) == b"data"


def test_a_delay_that_is_over_before_the_first_byte_does_not_count():
    assert download(TimeoutError(), ACTIVE, late=True) == b"data"


def test_a_server_that_is_only_slow_delivers_its_snapshot():
    assert with_retries(lambda patience: download(ACTIVE if patience > 20 else TimeoutError()), lambda: True) == b"data"


def test_the_retries_end_if_no_node_becomes_active(monkeypatch):
    monkeypatch.setattr(snapshot_download, "_LEADER_TIMEOUT", 0.0)
    with pytest.raises(GaveWayError, match="No node became active"):
        with_retries(lambda _: download(TimeoutError()), lambda: False)
