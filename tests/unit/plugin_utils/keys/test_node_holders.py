"""How the controller handles nodes that hold unseal key shares for auto-unseal."""

import json
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import initialise, node_holders, preflight, root_shares
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Share
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets
from testkit.inventories import Inventory
from testkit.local.plugins import run_plugin
from testkit.unit.bundles import make_bundle, message
from testkit.unit.status_parts import status_with

PEOPLE = [Operator(name, f"{name}.asc", 1) for name in ("alice", "bob", "carol")]
NODES = [Share(4 + i, f"node:{name}", name * 40, message(str(i))) for i, name in enumerate("AABB")]
BUNDLE = replace(make_bundle(), shares=(*make_bundle().shares, *NODES), serial=1)


def test_a_bundle_with_node_shares_needs_no_new_format_version():
    assert json.loads(BUNDLE.render())["format"] == 2
    assert bundles.parse(BUNDLE.render(), "here").keys.nodes == ["A", "B"]


def test_a_node_holds_a_threshold_only_if_the_risk_is_accepted():
    assert node_holders.check_settings(2, risk_accepted=True) == []
    assert "threshold of 2 or more" in node_holders.check_settings(1, risk_accepted=True)[0]
    with pytest.raises(CeremonyError, match="auto_unseal_risk_accepted"):
        node_holders.load({"a": "key", "b": "key"}, 2, risk_accepted=False)


@pytest.mark.parametrize(
    ("holder", "expected"), [(Operator("dan", "", 2), "alone could"), (Operator("node:a", "", 1), "only the")]
)
def test_operator_cannot_hold_a_threshold_or_pose_as_a_node(holder, expected):
    assert expected in " ".join(preflight.check_shares([*PEOPLE, holder], 2))


def test_invalid_or_duplicate_node_key_is_refused():
    with pytest.raises(CeremonyError, match="The key of a cannot encrypt"):
        node_holders.load({"a": "no key"}, 2, risk_accepted=True)
    with pytest.raises(CeremonyError, match="node:a has the same key as alice"):
        node_holders.refuse_shared_keys(dict.fromkeys(("alice", "node:a"), SimpleNamespace(fingerprint="F")))


@pytest.mark.parametrize(("members", "differs"), [("BA", False), ("", True), ("ABC", True), ("A", True)])
def test_nodes_with_shares_are_compared_with_the_members(members, differs):
    plan = initialise.Plan("test", PEOPLE, 2, "alice", node_holders.declared(members))

    assert bool(initialise.compare_with_inventory(BUNDLE, plan)) is differs


def test_messages_never_ask_for_a_nodes_share():
    record = SimpleNamespace(given=(), fingerprint=BUNDLE.shares[0].fingerprint, operator="alice")

    assert ": bob or carol can supply" in root_shares.missing_message(BUNDLE, record)
    assert ": bob or carol can supply" in lost_secrets.missing(
        {"threshold": 2, "given": [1], "backup": "b"}, BUNDLE.keys, ""
    )


@pytest.mark.parametrize(
    ("report", "alerts"),
    [
        ({"time": 990, "problems": [], "unseals": 3}, []),
        ({"time": 990, "problems": ["Held."], "unseals": 4}, ["SecretsAutoUnsealProblem", "SecretsRepeatedRestarts"]),
        ({"time": 600, "problems": ["Old."], "unseals": 0}, ["SecretsAutoUnsealStopped"]),
        ({}, ["SecretsAutoUnsealStopped"]),
    ],
)
def test_the_status_reports_auto_unseal_problems(report, alerts):
    assert [
        finding.alert for finding in status_with("auto_unseal", "vault", {"a": report, "down": None}, now=1000).todo
    ] == alerts


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({}, ""),
        ({"auto_unseal_port": "8201"}, "auto_unseal_port is 8201"),
        ({"auto_unseal_port": 80}, "auto_unseal_port is 80"),
        ({"auto_unseal_port": "{{ 8300 + lab_address }}"}, "auto_unseal_port must be the same"),
        ({"auto_unseal_enabled": "{{ lab_address == 12 }}"}, "auto_unseal_enabled must be the same"),
        ({"auto_unseal_patience": -1}, "auto_unseal_patience is -1"),
        ({"vault_peer_addresses": ["192.0.2.1"]}, "shares 192.0.2.1 with another member"),
        ({"vault_node_id": "../x"}, "vault_node_id is '../x'"),
        ({"vault_server_listen_address": "a.name"}, "needs an IP address"),
        ({"vault_server_listen_address": "192.0.2.1:8200"}, "needs an IP address"),
    ],
)
def test_the_preflight_validates_auto_unseal_settings(variables, expected):
    facts = {"auto_unseal_enabled": True, "vault_node_ipv4": "{{ ['192.0.2.' ~ lab_address] }}"} | variables
    trusted = {name: trust_as_template(value) if isinstance(value, str) else value for name, value in facts.items()}
    templar = Inventory("lab", **trusted).templar("vault-infn", "auto_unseal")

    result = run_plugin("validate", what=["auto_unseal.settings"], task_vars=templar.available_variables)

    assert [expected in line for line in result.message.splitlines()[:-1]] == ([True] if expected else [])
    assert result.failed is bool(expected)


@pytest.mark.parametrize(("declared", "named"), [(["alice", "carol"], "carol"), (["alice"], "bob or carol")])
def test_messages_name_a_removed_operator_only_if_no_other_can_supply_the_share(declared, named):
    record = SimpleNamespace(given=(), fingerprint=BUNDLE.shares[0].fingerprint, operator="alice")
    state = {"threshold": 2, "given": [1], "backup": "b"}

    assert f": {named} can supply" in root_shares.missing_message(BUNDLE, record, declared)
    assert f": {named} can supply" in lost_secrets.missing(state, BUNDLE.keys, "", declared)
