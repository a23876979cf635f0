"""Tests how standbys that cannot take over, for example after a missed key rotation, are recorded and repaired."""

import json
from dataclasses import replace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import UnreachableError
from ansible_collections.egi.secrets.plugins.module_utils.node.takeover_record import Position, Record
from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO
from ansible_collections.egi.secrets.plugins.module_utils.raft import BEHIND
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import standbys
from testkit.local.cluster.sequences import Steps
from testkit.local.cluster.three_nodes import NAMES, three_nodes
from testkit.local.servers import free_ports

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def running(tmp_path_factory, authority, people):
    with three_nodes(tmp_path_factory.mktemp("takeover"), authority, people) as nodes:
        yield nodes


@pytest.fixture
def nodes(running):
    for name in NAMES:
        Steps(running).back(name)
    running.rolling_restart()
    running.run_jobs()
    return running


def standbys_of(nodes):
    return sorted(set(NAMES) - {nodes.active()})


def recorded(nodes):
    return standbys.read_record(nodes.root()).nodes


def miss_rotation(nodes, name):
    Steps(nodes).stop(name)
    result = nodes.run("rotate_encryption_key", ssh=False).succeeded()
    Steps(nodes).back(name)
    return result


def test_key_rotation_with_all_members_records_no_missed_rotation(nodes):
    result = nodes.run("rotate_encryption_key").succeeded()

    assert (result["missed"], result["warnings"], recorded(nodes)) == ([], [], [])


def test_missed_rotation_blocks_step_down_and_other_restarts(nodes):
    active, (absent, other) = nodes.active(), standbys_of(nodes)

    assert f"{absent} has missed the rotation" in miss_rotation(nodes, absent).warnings

    message = f"{absent} cannot become active, because it has missed a rotation"
    assert message in nodes.run("step_down", node=active, ssh=False).refused()
    assert message in nodes.gate(other, patience=0).refused()
    assert nodes.active() == active
    nodes.run_jobs()
    report = json.loads((nodes.cluster[active].directory / "takeover.json").read_text())
    assert Record.from_text(report["record"]).nodes == [absent]


def test_missed_rotation_blocks_step_down_if_the_controller_cannot_reach_that_standby(nodes, monkeypatch):
    active, hidden, health = nodes.active(), standbys_of(nodes)[0], Api.health
    miss_rotation(nodes, hidden)

    def fail_for_the_standby(api):
        if api.node.name == hidden:
            raise UnreachableError(hidden, "no route to host")
        return health(api)

    monkeypatch.setattr(Api, "health", fail_for_the_standby)

    assert f"{hidden} cannot become active" in nodes.run("step_down", node=active, ssh=False).refused()
    assert nodes.active() == active


def test_two_standbys_that_missed_rotations_are_repaired(nodes):
    both = standbys_of(nodes)
    for name in both:
        miss_rotation(nodes, name)

    assert nodes.rolling_restart() == both
    assert recorded(nodes) == []


def test_a_missed_rotation_is_cleared_only_by_a_restart_after_the_node_has_caught_up(nodes):
    name, steps = standbys_of(nodes)[0], Steps(nodes)
    steps.cut(name)
    assert nodes.run("rotate_encryption_key").succeeded()["missed"] == [name]
    assert "a restart would not repair it yet" in nodes.gate(name, patience=0).refused()

    for expected in ([name], []):
        steps.stop(name)
        steps.back(name)
        nodes.gate().succeeded()
        nodes.run_jobs()
        nodes.run_jobs()
        assert recorded(nodes) == expected


def test_missed_rotation_is_recorded_by_an_interrupted_run_but_not_in_check_mode(nodes, monkeypatch):
    name, write = standbys_of(nodes)[0], Server.write
    Steps(nodes).stop(name)
    assert f"{name} would miss" in nodes.run("rotate_encryption_key", check_mode=True).succeeded().warnings
    assert recorded(nodes) == []

    def interrupt_after_rotation(server, path, body):
        response = write(server, path, body)
        if path == OPENBAO.api["rotate"]:
            raise KeyboardInterrupt
        return response

    monkeypatch.setattr(Server, "write", interrupt_after_rotation)
    with pytest.raises(KeyboardInterrupt):
        nodes.run("rotate_encryption_key")
    assert recorded(nodes) == [name]


def test_rotation_warns_if_an_old_policy_prevents_recording_a_missed_rotation(nodes):
    name, path = standbys_of(nodes)[0], "sys/policies/acl/operator"
    policy = nodes.root().read(path)["policy"]
    nodes.root().write(path, {"policy": policy.replace("data/takeover/", "data/unused/")})
    try:
        result = miss_rotation(nodes, name)
    finally:
        nodes.root().write(path, {"policy": policy})
    nodes.restart(name)

    assert result["after"]["term"] == result["before"]["term"] + 1
    assert "The status will not remind you" in result.warnings


def test_job_clears_missed_rotations_of_the_active_node_and_of_former_members(nodes):
    missed = dict.fromkeys((nodes.active(), "former"), Position(10**9, 99))
    standbys.change_record(nodes.root(), lambda record: replace(record, missed=missed))

    nodes.run_jobs()

    assert recorded(nodes) == []


def test_changed_audit_device_blocks_step_down_until_it_is_repaired(nodes):
    active, name = nodes.active(), standbys_of(nodes)[1]
    nodes.edit(name, '"discard"', '"stdout"')
    nodes.restart(name)
    nodes.edit(name, '"stdout"', '"discard"')
    nodes.unseal()
    nodes.gate().succeeded()

    assert "its audit device 'first' differs" in nodes.run("step_down", node=active).refused()
    nodes.run_jobs()
    assert "its audit device 'first' differs" in nodes.run("step_down", node=active, ssh=False).refused()
    assert nodes.rolling_restart() == [name]
    assert nodes.run("takeover", ssh=False).succeeded()["problems"] == {}


def test_standby_with_a_changed_cluster_port_is_repaired(nodes):
    name = standbys_of(nodes)[0]
    right, wrong = (f':{port}"' for port in (nodes.cluster[name].cluster_port, *free_ports(1)))
    nodes.edit(name, right, wrong)
    nodes.restart(name)
    nodes.edit(name, wrong, right)
    nodes.unseal()
    root = nodes.root()
    for number in range(BEHIND + 1):
        root.write("secrets/counter", {"number": number})

    assert "Raft entries behind" in nodes.run("takeover").succeeded()["problems"][name]
    assert nodes.rolling_restart() == [name]


def test_server_that_sealed_itself_gets_no_share_before_its_restart(nodes):
    name, steps = standbys_of(nodes)[0], Steps(nodes)
    steps.stop(name)
    steps.rotate()
    steps.wait()
    steps.back(name)
    nodes.elect(name)
    nodes.wait(lambda: nodes.roles()[name] == "sealed", f"{name} to seal itself")

    result = nodes.submit_shares()

    assert f"No share was sent to {name}" in result.refused()
    assert (result["blocked"], nodes.roles()[name]) == ([name], "sealed")
    nodes.restart(name)
    assert nodes.submit_shares().succeeded()["active"]
