"""The view of a cluster whose hosts are up, down, skipped or without sudo."""

from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import view

HOSTS = ["a", "b", "c"]
SKIPPED: Any = {"skipped": True, "changed": False}
STANDBY = {"settled": True, "server": {"leader": {"is_self": False}}}
ACTIVE = {"settled": True, "server": {"leader": {"is_self": True}}}
WITHOUT_REPORT = {
    "not read": None,
    "skipped": SKIPPED,
    "down": {"unreachable": True, "msg": "No route to host"},
    "without sudo": {"failed": True, "msg": "Missing sudo password"},
    "stopped": {"settled": False, "server": {"health": None, "leader": None}},
}


def nodes(*roles: str, missing: int = 0) -> Any:
    """Return the result of preflight or unseal."""
    sealed = {"sealed": True, "unreachable": None}
    return {
        "nodes": [
            {"name": f"vault-{host}", "role": role, "sealed": sealed.get(role, False), "missing": missing}
            for host, role in zip(HOSTS, roles, strict=True)
        ]
    }


def seen(in_play: str = "abc", reports: tuple[Any, ...] = (STANDBY, ACTIVE, STANDBY), **results: Any) -> view.View:
    hostvars = {
        host: {"vault_node_id": f"vault-{host}", "site_name": f"site-{host}"}
        | ({"vault_cluster_member": report} if report else {})
        for host, report in zip(HOSTS, reports, strict=True)
    }
    return view.cluster_view(HOSTS, hostvars, list(in_play), **results)


def test_a_healthy_cluster_needs_no_unseal_and_no_wait() -> None:
    found = seen(preflight=nodes("standby", "active", "standby"))

    assert (found["active"], found["absent"], found["down"], found["sealed"]) == ("b", [], [], [])
    assert (found["all_unsealed"], found["shares_complete"], found["settled"]) == (True, True, True)


@pytest.mark.parametrize("state", WITHOUT_REPORT)
def test_a_host_without_a_report_is_neither_active_nor_settled(state: str) -> None:
    found = seen(reports=(STANDBY, WITHOUT_REPORT[state], STANDBY), preflight=nodes("standby", "active", "standby"))

    assert (found["active"], found["settled"]) == ("", False)


def test_a_host_that_has_left_the_play_is_absent_but_not_down_while_its_api_responds() -> None:
    found = seen("ac", preflight=nodes("standby", "active", "standby"))

    assert (found["active"], found["absent"], found["down"], found["settled"]) == ("", ["vault-b"], [], True)


@pytest.mark.parametrize(
    ("in_play", "roles", "down", "all_unsealed", "can_settle"),
    [
        ("ab", ("standby", "active", "unreachable"), ["vault-c"], True, True),
        ("abc", ("standby", "active", "unreachable"), [], False, False),
        ("a", ("standby", "unreachable", "unreachable"), ["vault-b", "vault-c"], True, False),
        ("ab", ("standby", "active", "sealed"), [], False, True),
    ],
    ids=["one site down", "server stopped", "majority down", "sealed and excluded"],
)
def test_a_member_is_down_only_if_ssh_and_the_api_fail(
    in_play: str, roles: tuple[str, ...], down: list[str], all_unsealed: bool, can_settle: bool
) -> None:
    found = seen(in_play, preflight=nodes(*roles))

    assert (found["down"], found["all_unsealed"], found["can_settle"]) == (down, all_unsealed, can_settle)


@pytest.mark.parametrize(
    ("unseal", "sealed", "complete"),
    [
        (nodes("standby", "active", "standby"), [], True),
        (nodes("standby", "active", "unreachable", missing=1), [], True),
        (nodes("standby", "active", "sealed", missing=1), ["vault-c"], False),
        (SKIPPED, ["vault-c"], False),
    ],
    ids=["unsealed", "down", "needs another operator", "skipped"],
)
def test_the_shares_are_complete_if_no_sealed_node_needs_more(unseal: Any, sealed: list[str], complete: bool) -> None:
    found = seen(preflight=nodes("standby", "active", "sealed"), unseal=unseal)

    assert (found["sealed"], found["shares_complete"]) == (sealed, complete)


def test_a_node_that_does_not_respond_is_neither_sealed_nor_unsealed() -> None:
    found = seen(unseal=nodes("sealed", "active", "unreachable"))

    assert (found["sealed"], found["unsealed"]) == (["vault-a"], ["vault-b"])


def test_a_field_is_missing_until_its_result_is_collected() -> None:
    assert set(seen()) == set(seen(preflight=SKIPPED)) == {"absent", "active"}
    assert "shares_complete" not in seen(preflight=nodes("standby", "active", "sealed"))
