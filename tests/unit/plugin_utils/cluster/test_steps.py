"""The decisions of the operations on the cluster."""

from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import steps
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import View

VIEW: View = {"absent": [], "active": "a", "held": {}, "unsealed": ["vault-a"]}


def host(name: str, state: dict[str, Any] | None) -> dict[str, Any]:
    """Return a host's variables. It has no state if it is down, skipped or without sudo."""
    return {"inventory_hostname": name, "site_name": name, "vault_node_id": f"vault-{name}"} | (
        {"vault_server_state": state} if state else {}
    )


@pytest.mark.parametrize(
    ("state", "again"),
    [
        ({"server": {"health": {"sealed": False}}}, False),
        ({"server": {"health": {"sealed": True}}}, True),
        ({"server": {"health": None}}, True),
        ({"server": None}, True),
        (None, True),
    ],
    ids=["unsealed", "sealed", "hangs", "stopped", "not read"],
)
def test_a_restart_resumes_unless_all_nodes_were_unsealed(state: dict[str, Any] | None, again: bool) -> None:
    members = [host("a", {"server": {"health": {"sealed": False}}}), host("b", state)]

    assert steps.restart_decisions(members, {}, holder="us")["resume"] is again


def test_a_restart_releases_only_its_own_holds() -> None:
    members = [host(site, {"server": {"health": {"sealed": False}}}) for site in ("infn", "ifca")]

    decided = steps.restart_decisions(members, {"infn": {"by": "us"}, "ifca": {"by": ""}, "gone": {"by": "us"}}, holder="us")

    assert decided == {"own_holds": ["infn"], "resume": True}


@pytest.mark.parametrize(
    ("name", "ids", "abandoned", "recorded"),
    [
        ("a", {"of_data": "id"}, False, False),
        ("b", {"of_data": "id"}, True, False),
        ("b", {"abandoned": "id"}, True, True),
        ("a", {"of_data": "other", "abandoned": "other"}, True, False),
        ("a", None, True, False),
    ],
    ids=["in use", "only on a sealed node", "recorded", "another restore", "not read"],
)
def test_a_restore_is_abandoned_if_no_unsealed_node_has_its_data(
    name: str, ids: dict[str, str] | None, abandoned: bool, recorded: bool
) -> None:
    hosts = [host(name, {"restore_ids": ids} if ids else None)]

    assert steps.abandoned_restore(VIEW, hosts, restore_id="id") == {"abandoned": abandoned, "recorded": recorded}


def test_a_reinstalled_member_takes_part_in_a_change_but_does_not_stay() -> None:
    disks = {"a": True, "reinstalled": False, "new": False, "later": False, "former": True}
    hosts = [host(name, {"has_raft_data": has_data}) for name, has_data in disks.items()]

    decided = steps.membership_hosts(hosts, peers=["vault-a", "vault-reinstalled", "vault-down"], changing="vault-new")

    assert decided == {"staying": ["a"], "participants": ["a", "reinstalled", "new"]}
