"""Variables of roles that decide what happens to a node, rendered by Ansible."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.template import trust_as_template

from tests.inventories import Inventory


def value(role: str, name: str, **facts: Any) -> Any:
    """Return a variable of a role on a node of the lab."""
    return Inventory("lab", **facts).templar("vault-infn", role).evaluate_expression(trust_as_template(f"__{role}_{name}"))


@pytest.mark.parametrize(
    ("server", "responds"), [(None, False), ({"health": None}, False), ({"health": {"sealed": True}}, True)], ids=str
)
def test_a_process_that_does_not_respond_counts_as_stopped(server: dict[str, Any] | None, responds: bool) -> None:
    assert value("rolling_restart", "server_answers", vault_server_state={"running": True, "server": server}) is responds


def test_only_holds_placed_by_others_on_current_sites_block_a_restart() -> None:
    holds = {"infn": {"by": "the rolling restart"}, "ifca": {"by": "bob"}, "iisas": {"by": ""}, "removed": {"by": "bob"}}
    found = value("rolling_restart", "others_holds", rolling_restart_holds={"holds": holds})
    assert [each["key"] for each in found] == ["ifca", "iisas"]


@pytest.mark.parametrize(
    ("served", "error", "running", "deferred"),
    [
        ({"sha256": "old"}, None, True, True),
        ({"sha256": "new"}, None, True, False),  # its files may be corrected
        ({"sha256": "old"}, "certificate has expired", True, False),
        (None, None, True, True),  # it did not respond in time
        (None, None, False, False),
    ],
)
def test_replacing_a_working_certificate_is_deferred_to_rotate_tls(
    served: object, error: object, running: bool, deferred: bool
) -> None:
    state, new = {"running": running, "tls": {"served": served, "error": error}}, {"certificate": {"sha256": "new"}}
    assert value("vault_server", "pair_deferred", vault_server_state=state, vault_server_tls_checked=new) is deferred


def test_vault_has_no_command_that_checks_a_configuration() -> None:
    state: dict[str, Any] = {"versions": {"installed": [], "current": None}}
    assert value("vault_server", "validators", vault_server_state=state, vault_product="vault") == []


@pytest.mark.parametrize(
    ("installed", "current", "checkers"),
    [
        ([], None, ["2.7.2"]),
        (["2.7.2"], "2.7.2", ["2.7.2"]),
        (["2.6.2", "2.7.2"], "2.6.2", ["2.6.2", "2.7.2"]),  # the next start runs 2.6.2 until the rolling restart
        (["2.7.2"], "2.6.2", ["2.7.2"]),  # 2.6.2 was removed by hand
    ],
)
def test_a_new_configuration_is_validated_by_the_current_and_the_target_release(
    installed: list[str], current: str | None, checkers: list[str]
) -> None:
    state = {"versions": {"installed": installed, "current": current, "running": None}}

    commands = value("vault_server", "validators", vault_server_state=state, vault_version="2.7.2")

    assert commands == [[f"/opt/openbao/{version}/bao", "operator", "validate-config", "-config=%s"] for version in checkers]


@pytest.mark.parametrize(
    ("installed", "current", "running", "starts"),
    [
        ([], None, None, "2.7.2"),
        (["2.6.2", "2.7.2"], "2.6.2", "2.6.2", "2.6.2"),
        (["2.6.2", "2.7.2"], "2.6.2", None, "2.6.2"),  # after a crash, too
        (["2.6.2", "2.7.2"], "nowhere", "2.6.2", "2.6.2"),
        (["2.7.2"], "nowhere", None, "2.7.2"),
        ([], "2.7.2", "/root/bao", "2.7.2"),  # the binary was moved
        ([], "bao", "/root/bao", "2.7.2"),
        (["2.7.2.old"], "2.7.2", "2.7.2.old", "2.7.2"),
        ([], "2.6.2", "2.6.2", "2.7.2"),  # it was deleted
    ],
)
def test_a_node_keeps_its_current_release_until_its_rolling_restart(
    installed: list[str], current: str | None, running: str | None, starts: str
) -> None:
    state = {"versions": {"installed": installed, "current": current, "running": running}}
    assert value("vault_server", "next_release", vault_server_state=state, vault_version="2.7.2") == starts
