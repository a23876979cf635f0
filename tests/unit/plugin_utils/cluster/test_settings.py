"""Which settings may be changed on a running cluster. The nodes' files are rendered from the role's templates."""

import shutil
from dataclasses import replace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import settings as node_settings
from ansible_collections.egi.secrets.plugins.module_utils.node.settings import changed_devices
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import settings
from testkit.unit.roles import server_templates

SYSLOG = {"name": "syslog", "type": "syslog", "options": {"facility": "AUTHPRIV", "tag": "openbao-audit"}}
LOGS, OLD, OTHERS = "/var/log/openbao", "192.0.2.3", ["192.0.2.1", "2001:db8::2"]


def devices(directory, name="file"):
    return [{"name": name, "type": "file", "options": {"file_path": f"{directory}/audit.log", "mode": "0640"}}, SYSLOG]


class Host:
    """The files of a member whose server runs."""

    def __init__(self, root, texts):
        self.etc, self.started, self.data = root / "etc", root / "started", root / "data"
        self.etc.mkdir(parents=True)
        for name, text in texts.items():
            (self.etc / name).write_text(text.replace("/var/lib/openbao", str(self.data)))
        shutil.copytree(self.etc, self.started)
        (self.data / "raft").mkdir(parents=True)
        (self.data / "raft/raft.db").write_text("CurrentTerm")
        (self.data / "vault.db").write_text("vault-iisas.lab.test:8201")
        self.wanted = settings.Wanted("a", 8200, "vault-iisas.lab.test:8201", str(self.data), LOGS, devices(LOGS))

    def restart_with(self, old, new):
        for file in (*self.etc.iterdir(), *self.started.iterdir()):
            file.write_text(file.read_text().replace(old, new))

    def state(self, *, active=False, running=True, data=None, port=8201):
        data, started = data or self.data, self.started if running else None
        return {
            "running": running,
            "has_raft_data": (data / "raft/raft.db").exists(),
            "server": {"leader": {"is_self": active, "leader_address": "https://b:8200"}},
            "settings": node_settings.read(self.etc / "server.hcl", self.etc / "server.service", started, data, port),
        }

    def problems(self, state=None, **changes):
        return " ".join(settings.problems(replace(self.wanted, **changes), {"a": state or self.state()}))


@pytest.fixture(scope="module")
def texts():
    return server_templates(vault_peer_addresses=[*OTHERS, OLD])


@pytest.fixture
def host(tmp_path, texts):
    return Host(tmp_path, texts)


def test_the_deployed_settings_are_accepted(host):
    assert (host.problems(), settings.warnings(host.wanted, {"a": host.state()})) == ("", [])


def test_a_new_log_dir_needs_a_new_audit_device_name(host):
    assert "give the device a new name" in host.problems(log_dir="/srv", audit_devices=devices("/srv"))
    assert host.problems(log_dir="/srv", audit_devices=devices("/srv", "file-2")) == ""


@pytest.mark.parametrize("device", [{"name": "new", "type": "syslog"}, {"options": {}}, SYSLOG | {"options": None}])
def test_an_incomplete_audit_device_is_left_to_the_roles_validation(host, device):
    assert host.problems(audit_devices=[*devices(LOGS), device]) == ""


def test_a_new_host_needs_the_audit_devices_of_the_cluster(host):
    wanted = replace(host.wanted, name="new", log_dir="/srv", audit_devices=devices("/srv"))
    assert "new could not become active" in settings.problems(wanted, {"a": host.state(), "new": {"settings": None}})[0]


def test_a_changed_audit_device_on_a_standby_is_detected_and_can_be_reverted(host):
    active = host.state(active=True)
    host.restart_with(LOGS, "/srv")
    states = {"a": host.state(), "b": active}

    changed = changed_devices(active["settings"]["audit"], states["a"]["settings"]["audit"])

    assert changed == ["file"]
    assert settings.problems(host.wanted, states) == []
    assert settings.problems(replace(host.wanted, log_dir="/srv", audit_devices=devices("/srv")), states)


def test_an_audit_file_must_be_in_a_directory_that_the_unit_can_write(host):
    assert "is not in vault_server_log_dir" in host.problems(log_dir="/srv")
    assert "is not in vault_server_log_dir" in host.problems(audit_devices=devices("/srv", "file-2"))
    (host.etc / "server.service.d").mkdir()
    (host.etc / "server.service.d/site.conf").write_text("[Service]\nReadWritePaths=-/srv\n")
    assert host.problems(audit_devices=devices("/srv", "file-2")) == ""


def test_one_old_audit_device_must_stay_usable(host):
    state = host.state()
    del state["settings"]["audit"]["syslog"]
    assert "Add a syslog device first" in host.problems(state, log_dir="/srv", audit_devices=devices("/srv", "file-2"))


def test_hashicorp_vault_keeps_its_log_dir(host):
    assert host.problems(audit_in_configuration=False) == ""
    assert "at the old path" in host.problems(audit_in_configuration=False, log_dir="/srv", audit_devices=devices("/srv"))


def test_the_data_directory_can_change_only_while_the_server_is_stopped(host, tmp_path):
    copy, link = shutil.copytree(host.data, tmp_path / "copy"), tmp_path / "link"
    link.symlink_to(host.data)

    for other in (tmp_path / "empty", copy):
        assert f"is running with its data in {host.data}" in host.problems(host.state(data=other))
    assert host.problems(host.state(data=copy, running=False)) == ""
    assert host.problems(host.state(data=link)) == ""


@pytest.mark.parametrize("running", [True, False])
def test_the_cluster_port_changes_only_without_data(host, running):
    def problems():
        return host.problems(host.state(port=8301, running=running), raft_address="vault-iisas.lab.test:8301")

    assert "Raft has stored port 8201" in problems()
    shutil.rmtree(host.data)
    assert problems() == ""


def test_a_wrong_cluster_port_can_be_set_back(host):
    host.restart_with(":8201", ":8301")
    assert host.problems() == ""


def test_a_changed_raft_address_causes_a_warning(host):
    wanted, states = replace(host.wanted, raft_address="new.lab.test:8201"), {"a": host.state()}
    assert settings.problems(wanted, states) == []
    assert "Do not remove vault-iisas.lab.test from DNS" in settings.warnings(wanted, states)[0]


def test_a_new_api_port_must_already_be_a_listening_port(host):
    assert "vault_server_extra_ports first" in host.problems(api_port=8300)
    assert host.problems(api_port=443) == ""
    assert host.problems(host.state(running=False), api_port=8300) == ""


@pytest.mark.parametrize(
    ("voters", "connected", "kept"),
    [
        pytest.param(None, [], [OLD], id="the active node was not reached"),
        pytest.param({"a": True, "b": True, "leaving": False}, [], [OLD], id="a voter is not in the inventory"),
        pytest.param({"a": True, "b": True}, [OLD], [OLD], id="the inventory has a wrong address"),
        pytest.param({"a": False, "b": True}, [OLD, OTHERS[1]], [], id="a host has moved"),
        pytest.param({"a": False, "b": True}, [OLD], [OLD], id="a wrong address while another voter is down"),
        pytest.param({"a": True, "b": True}, OTHERS, [], id="no member uses it"),
    ],
)
def test_a_peer_address_stays_allowed_while_a_voter_may_need_it(host, voters, connected, kept):
    active = host.state(active=True) | {"cluster_peers": connected}
    active["server"]["autopilot"] = {"healthy": True, "failure_tolerance": 1, "nodes": voters}
    declared = {"a": OTHERS[:1], "b": OTHERS[1:]}

    assert settings.addresses_to_keep("a", {"a": host.state(), "b": active if voters else {}}, declared) == kept
