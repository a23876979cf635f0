import hashlib
import os
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import certificates, damage, listeners, nft, state
from ansible_collections.egi.secrets.plugins.module_utils.node.listeners import Listener, ListenerState
from ansible_collections.egi.secrets.plugins.module_utils.node.state import Node
from testkit.authority import Authority
from testkit.messages import Mentions

METRICS = """\
# HELP vault_core_active vault_core_active
# TYPE vault_core_active gauge
vault_core_active{cluster="egi"} 1
vault_autopilot_healthy 1
vault_autopilot_failure_tolerance 1
vault_autopilot_node_healthy{node_id="a"} 1
vault_autopilot_node_healthy{node_id="b"} 0
vault_raft_storage_stats_applied_index{peer_id="a"} 4.2e+01
go_goroutines 9
"""
UNIT = {"need_daemon_reload": False}


@pytest.fixture
def node(tmp_path: Path) -> Node:
    """A node whose server runs with the files on disk."""
    config, started = tmp_path / "server.hcl", tmp_path / "started"
    started.mkdir()
    for path in (config, started / "server.hcl"):
        path.write_text("ui = true\n")
    return Node(
        unit="openbao.service",
        install_dir=tmp_path / "opt",
        binary="bao",
        version="2.7.2",
        started_dir=started,
        started_files=(config,),
        socket=tmp_path / "socket",
        name="node.example.org",
        ports=(1,),
        certificate=tmp_path / "server.crt",
        ca=tmp_path / "ca.crt",
        audit_files=(),
        filesystems=(),
        listen_address="[::]",
        cluster_port=2,
        tls_files=(),
        raft_log=tmp_path / "raft.db",
    )


def reasons(
    node: Node, *, exe_deleted: bool = False, running: str = "2.7.2", current: str = "2.7.2", unit: dict[str, Any] = UNIT
) -> list[str]:
    versions: dict[str, object] = {"running": running, "current": current, "installed": []}
    return state.restart_reasons(node, unit, {"exe_deleted": exe_deleted}, versions)


def test_no_restart_is_pending_when_the_server_runs_the_files_on_disk(node: Node) -> None:
    assert reasons(node) == []


def test_a_rollback_needs_copies_of_the_files_that_the_server_was_started_with(node: Node) -> None:
    assert state.has_rollback_copies(node)
    (node.started_dir / node.started_files[0].name).unlink()
    assert not state.has_rollback_copies(node)
    assert not state.has_rollback_copies(replace(node, started_dir=Path("/nowhere")))


def test_file_times_do_not_matter(node: Node) -> None:
    os.utime(node.started_files[0], (2_000_000_000, 2_000_000_000))

    assert reasons(node) == []


def test_a_restart_is_pending_until_the_server_runs_with_the_configuration_on_disk(node: Node) -> None:
    node.started_files[0].write_text("ui = false\n")
    assert reasons(node) == [f"{node.started_files[0]} changed"]

    node.started_files[0].write_text("ui = true\n")
    assert reasons(node) == []


def test_every_other_reason_for_a_restart_is_reported(node: Node) -> None:
    assert reasons(node, running="2.7.1") == [Mentions("runs 2.7.1", "inventory has 2.7.2")]
    assert reasons(node, current="2.7.1") == [Mentions("runs 2.7.2", "next start", "2.7.1")]
    assert reasons(node, exe_deleted=True) == ["the binary of 2.7.2 was replaced"]
    assert reasons(node, unit={"need_daemon_reload": True}) == [Mentions("not reloaded")]
    (node.started_dir / "server.hcl").unlink()
    assert reasons(node) == [Mentions("not known", str(node.started_files[0]))]


def test_no_restart_is_pending_on_a_stopped_server(node: Node) -> None:
    assert state.restart_reasons(replace(node, started_dir=Path("/nowhere")), UNIT, None, {}) == []


def test_autopilot_is_read_only_on_the_active_node() -> None:
    assert state.autopilot_from(METRICS) == {
        "healthy": True,
        "failure_tolerance": 1,
        "nodes": {"a": True, "b": False},
    }
    assert state.autopilot_from(METRICS.replace('{cluster="egi"} 1', '{cluster="egi"} 0')) is None
    assert state.autopilot_from("vault_core_active 1\n") is None


def test_missing_server_response_is_null() -> None:
    responses = {"sys/seal-status": '{"sealed": true}', "sys/leader": "not JSON"}

    server = state.server_of(Path("/socket"), lambda _socket, path: responses.get(path))

    assert server == {
        "health": None,
        "seal": {"sealed": True},
        "leader": None,
        "missing_key": 0,
        "autopilot": None,
        "applied_index": None,
    }


def test_the_systemd_unit_state_is_parsed() -> None:
    unit = state.unit_of("a.service", lambda _command: "ActiveState=active\nMainPID=7\nNeedDaemonReload=yes\n")

    assert (unit["active"], unit["pid"], unit["need_daemon_reload"]) == ("active", 7, True)


def test_a_server_in_a_restart_loop_is_reported_with_its_failure() -> None:
    results = iter(["success", "success", "exit-code"])

    unit = state.unit_after_start("a.service", lambda _command: f"ActiveState=activating\nResult={next(results)}\n")

    assert damage.crash_reason(unit, str) == "systemd reports exit-code"


@pytest.mark.parametrize(("active", "result"), [("inactive", "success"), ("failed", "timeout"), ("activating", "signal")])
def test_a_server_that_was_stopped_or_killed_has_not_crashed(active: str, result: str) -> None:
    unit = state.unit_of("a.service", lambda _command: f"ActiveState={active}\nResult={result}\n")

    assert damage.crash_reason(unit, str) == ""


def test_the_crash_reason_omits_ordinary_log_lines() -> None:
    unit = {"active": "failed", "pid": 0, "result": "exit-code", "invocation": "1"}
    printed = 'Error: no certificate.\n2027-01-01T00:00:00Z [INFO] http: TLS handshake error: text\n{"type":"request"}\n'

    assert damage.crash_reason(unit, lambda _command: printed) == "Error: no certificate"


def test_unreadable_raft_log_counts_as_damaged_not_as_empty(tmp_path: Path) -> None:
    log = tmp_path / "raft/raft.db"
    log.mkdir(parents=True)

    assert damage.has_raft_data(log)
    assert "cannot be read" in damage.data_problem(log)


def test_the_unit_pid_is_zero_without_systemd() -> None:
    assert state.unit_of("a.service", lambda _command: "")["pid"] == 0


def test_process_details_are_read_by_pid() -> None:
    process = state.process_of(os.getpid())

    assert process is not None
    assert (process["pid"], process["exe_deleted"]) == (os.getpid(), False)
    assert state.process_of(0) is None


def test_installed_current_and_running_release_are_reported(tmp_path: Path) -> None:
    for version in ("2.7.1", "2.7.2"):
        (tmp_path / version).mkdir()
        (tmp_path / version / "bao").touch()
    (tmp_path / "current").symlink_to("2.7.2")

    versions = state.versions_of(tmp_path, "bao", {"exe": str(tmp_path / "2.7.1/bao")})

    assert versions == {"installed": ["2.7.1", "2.7.2"], "current": "2.7.2", "running": "2.7.1"}


@pytest.mark.parametrize(
    ("bound", "connected"),
    [
        ("[::]", "127.0.0.1"),
        ("0.0.0.0", "127.0.0.1"),  # noqa: S104 - nothing is bound
        ("192.0.2.1", "192.0.2.1"),
        ("[2001:db8::1]", "2001:db8::1"),
        ("n1", "n1"),
    ],
)
def test_a_listener_is_checked_at_the_address_that_it_binds_to(
    bound: str, connected: str, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    def check(listener: Listener, _: str) -> ListenerState:
        return ListenerState(listener, errors={"": listener.address})

    monkeypatch.setattr(listeners, "check", check)
    found: Any = state.tls_of(replace(node, listen_address=bound))
    assert [listener["errors"] for listener in found["listeners"]] == [{"": connected}]


def test_a_reload_is_pending_until_all_listeners_serve_the_certificate_on_disk(node: Node, tmp_path: Path) -> None:
    leaf, middle, other = (Authority(tmp_path).issue("node.example.org")[0].read_text() for _ in range(3))
    node.certificate.write_text(leaf + middle)

    def reasons(*served: str, running: bool = True) -> list[str]:
        chains = [{"chain": certificates.fingerprints(each)} for each in served]
        return state.reload_reasons(node, {"listeners": chains}, running=running)

    assert reasons(leaf + middle, "") == [], "a listener that does not answer does not count"
    assert "another certificate" in reasons(leaf + middle, other)[0]
    assert "other intermediate certificates" in reasons(leaf + other)[0]
    assert "other intermediate certificates" in reasons(leaf)[0]
    assert reasons(other, running=False) == []


def test_the_form_of_a_pem_file_does_not_matter(tmp_path: Path) -> None:
    for file in Authority(tmp_path).issue("node.example.org"):
        text, before = file.read_text(), state.pem_file_of(file)
        assert before
        assert before["sha256"] == hashlib.sha256(text.encode()).hexdigest()
        file.write_text(f"# comment\r\n  {text}")
        assert state.pem_file_of(file) == before
        file.write_text("rubbish")
        assert state.pem_file_of(file) != before


def test_a_certificate_file_expires_at_the_earliest_expiry_in_its_chain(node: Node, tmp_path: Path) -> None:
    leaf, middle = (Authority(tmp_path).issue("node.example.org", ended=ended)[0].read_text() for ended in (False, True))
    node.certificate.write_text(leaf + middle)
    disk = state.tls_of(node)["file"]
    assert isinstance(disk, dict)
    assert disk["days_left"] < 0
    assert disk["sha256"] == certificates.fingerprints(leaf)[0]


def test_an_audit_file_is_reported_as_open_until_it_is_rotated(tmp_path: Path) -> None:
    path = tmp_path / "audit.log"
    assert state.audit_of(path, os.getpid()) is None
    with path.open("w"):
        assert (state.audit_of(path, os.getpid()) or {})["open"] is True
        path.rename(tmp_path / "audit.log.1")
        path.touch()
        assert (state.audit_of(path, os.getpid()) or {})["open"] is False
    assert (state.audit_of(path, 0) or {})["open"] is None


def test_only_a_member_has_raft_data(tmp_path: Path) -> None:
    log = tmp_path / "raft.db"
    assert not damage.has_raft_data(log), "there is no file"
    log.write_bytes(b"")
    assert not damage.has_raft_data(log)
    log.write_bytes(b"\0" * 65536)
    assert not damage.has_raft_data(log), "the server was started, but has not joined"
    with log.open("ab") as handle:
        handle.write(b"CurrentTerm\0\0\0\7")
    assert damage.has_raft_data(log)


@pytest.mark.parametrize(("live", "correct"), [("only members", True), ("everybody", False), ("", False)])
def test_a_firewall_that_was_changed_by_hand_is_reported(live: str, correct: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(nft, "live", lambda _: live)
    monkeypatch.setattr(nft, "normalised", lambda _, definition: definition)
    assert state.firewall_correct("openbao_peers", "only members") is correct


@pytest.mark.parametrize(
    ("live", "removed"), [("", True), ("table inet t { chain input { } }", True), ("reject with tcp reset", False)]
)
def test_a_missing_or_flushed_firewall_table_is_detected(live: str, removed: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(nft, "live", lambda _: live)
    assert state.firewall_removed("openbao_peers") is removed
