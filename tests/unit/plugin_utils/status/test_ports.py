"""Ports that the controller cannot reach."""

import socket

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.status import ports
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.unit.node_reports import STOPPED
from testkit.unit.simulated_nodes import LAST, SECOND, status


@pytest.mark.parametrize(("node", "has_generic_name"), [(SECOND, True), (LAST, False)])
def test_an_unreachable_port_is_a_note_and_leaves_user_access_unchecked(node, has_generic_name):
    found = status({}, unreachable_ports={node: [8200]})
    assert (found.todo, "the users' access" in found.not_checked) == ([], has_generic_name)
    assert f"cannot reach port 8200 of {node}" in found.notes[0]
    assert ("Users are served" in screen(found)) != has_generic_name


def test_the_firewall_is_not_blamed_for_a_stopped_server():
    assert "cannot reach port" not in screen(status({LAST: {"state": STOPPED}}, unreachable_ports={LAST: [8200]}))


def test_a_port_is_reachable_even_if_its_server_is_too_busy_for_a_handshake():
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        assert not ports.is_reachable("localhost", *server.getsockname(), "", 0.2)
        server.listen()
        assert ports.is_reachable("localhost", *server.getsockname(), "", 0.2)
