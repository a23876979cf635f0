"""What recover_quorum concludes about the hosts that an operator calls lost."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_hosts


@pytest.mark.parametrize(
    ("search", "listed"),
    [
        ({"stat": {"exists": True}}, ["alive"]),
        ({"stat": {"exists": False}}, []),
        ({"unreachable": True}, ["down"]),
        ({"failed": True, "msg": "Missing sudo password"}, ["not_examined"]),
        ({"skipped": True}, ["not_examined"]),
        (None, ["not_examined"]),  # --limit
    ],
)
def test_a_host_is_harmless_only_if_its_disk_was_seen_to_be_empty(search, listed):
    assert [field for field, hosts in lost_hosts.verdict({"a": search}).items() if hosts] == listed


@pytest.mark.parametrize(
    ("answer", "alive"),
    [({"json": {"initialized": True}}, ["a"]), ({"json": {"initialized": False}}, []), ({"status": -1}, [])],
)
def test_an_initialised_server_is_alive_although_ssh_is_down(answer, alive):
    assert lost_hosts.verdict({"a": {"unreachable": True}}, [{"item": "a"} | answer] * 2)["alive"] == alive
