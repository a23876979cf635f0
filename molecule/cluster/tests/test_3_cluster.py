"""Each node of the cluster serves, the cluster survives the loss of one node, and drift is found."""

import json
import socket
from collections.abc import Iterator

import pytest

from testkit.lab.hosts import Lab
from testkit.server_versions import OPEN_STANDBYS
from testkit.waiting import wait_for

FOLDER = "scenario"


@pytest.fixture(scope="module")
def token(lab: Lab) -> str:
    """The first root token. The scenario `access` tests the operators' logins."""
    return lab.root_token()


@pytest.fixture(scope="module", autouse=True)
def folder(lab: Lab, token: str) -> Iterator[None]:
    """A key-value mount for the scenario."""
    node = lab.active()
    assert lab.api(node, "POST", f"sys/mounts/{FOLDER}", {"type": "kv"}, token=token).status == 204
    yield
    lab.api(lab.active(), "DELETE", f"sys/mounts/{FOLDER}", token=token)


def write(lab: Lab, node: str, key: str, value: str, token: str) -> int:
    return lab.api(node, "PUT", f"{FOLDER}/{key}", {"value": value}, token=token).status


def read(lab: Lab, node: str, key: str, token: str) -> object:
    return lab.api(node, "GET", f"{FOLDER}/{key}", token=token).body.get("data", {}).get("value")


def unseal(lab: Lab) -> None:
    """Unseal the nodes as bob, and then as carol."""
    lab.play("operate/unseal.yml", operator="bob")
    lab.play("operate/unseal.yml", operator="carol")


def test_all_members_are_voters(lab: Lab, token: str) -> None:
    state = lab.api(lab.active(), "GET", "sys/storage/raft/autopilot/state", token=token).body["data"]
    assert sorted(state["voters"]) == sorted(lab.nodes)
    assert state["healthy"]
    assert state["failure_tolerance"] == 1


def test_a_write_through_any_node_is_read_through_any_other_at_once(lab: Lab, token: str) -> None:
    wrong = []
    for writer in lab.nodes:
        for reader in lab.nodes:
            for count in range(5):
                value = f"{writer}-{reader}-{count}"
                assert write(lab, writer, "turn", value, token) == 204
                if read(lab, reader, "turn", token) != value:
                    wrong.append(value)
    assert wrong == []


@pytest.mark.parametrize("node", Lab.nodes)
def test_secrets_of_512_kb_fit_and_far_larger_ones_are_refused_clearly(lab: Lab, token: str, node: str) -> None:
    assert write(lab, node, "large", "x" * 512 * 1024, token) == 204
    assert write(lab, node, "larger", "x" * 1280 * 1024, token) == 413


@pytest.mark.long
def test_check_mode_on_a_running_cluster_changes_nothing_and_fails_nothing(lab: Lab) -> None:
    look = "find /etc /opt /usr/local /var/log/openbao -printf '%p %m %u %g %T@ %s\n' | grep -v audit.log | sort | sha256sum"
    before = {node: lab.ssh(node, look) for node in lab.nodes}
    run = lab.play("deploy/vault.yml", "--check", "--diff")
    assert run.recap("changed") == 0
    assert {node: lab.ssh(node, look) for node in lab.nodes} == before


@pytest.mark.parametrize("node", Lab.nodes)
def test_only_members_reach_the_cluster_port(lab: Lab, node: str) -> None:
    assert lab.api(node, "GET", "sys/health").status in (200, 429)
    with pytest.raises(OSError), socket.create_connection((lab.addresses[node], 8201), timeout=2):
        pass  # the controller is not a member
    other = next(name for name in lab.nodes if name != node)
    reach = f"python3 -c \"import socket; socket.create_connection(('{lab.addresses[node]}', 8201), 3)\" && echo open"
    assert lab.ssh(other, reach).strip() == "open"


@pytest.mark.parametrize("node", Lab.nodes)
def test_a_node_connects_to_the_cluster_port_of_members_only(lab: Lab, node: str) -> None:
    """Another host, such as a former member, listens on the cluster port."""
    controller = f"{lab.subnet}.1"
    with socket.create_server((controller, 8201)), socket.create_server((controller, 0)) as any_other:
        ports = (8201, any_other.getsockname()[1])
        reach = "python3 -c \"import socket; socket.create_connection(('{}', {}), 3)\" && echo open || echo closed"
        assert [lab.ssh(node, reach.format(controller, port)).strip() for port in ports] == ["closed", "open"]


# Status of requests without a login. The standbys of old releases accept some of them (docs/security.md).
WITHOUT_LOGIN = {
    "closed": {("GET", "attempt"): {405}, ("PUT", "attempt"): {405}, ("DELETE", "attempt"): {405},
               ("GET", "init"): {405}, ("PUT", "init"): {405}, ("DELETE", "init"): {405}},
    "open": {("GET", "attempt"): {200}, ("PUT", "attempt"): {200}, ("DELETE", "attempt"): {204},
             ("GET", "init"): {200}, ("PUT", "init"): {400, 500}, ("DELETE", "init"): {204}},
}  # fmt: skip
PATHS = {"attempt": "sys/generate-root/attempt", "init": "sys/rekey/init"}


def is_open(lab: Lab, node: str) -> bool:
    active = lab.active()
    return node != active and OPEN_STANDBYS.affects(lab.api(active, "GET", "sys/health").body["version"])


@pytest.mark.parametrize("node", Lab.nodes)
def test_unauthenticated_requests_get_the_documented_status(lab: Lab, node: str) -> None:
    state = "open" if is_open(lab, node) else "closed"
    found = {
        (method, name): lab.api(node, method, path, {}).status
        for name, path in PATHS.items()
        for method in ("GET", "PUT", "DELETE")
    }
    wrong = {request: status for request, status in found.items() if status not in WITHOUT_LOGIN[state][request]}
    assert wrong == {}, (state, wrong)
    assert lab.api(node, "GET", "sys/metrics").status in (400, 403)
    assert lab.api(node, "PUT", "sys/rotate/root/init", {"secret_shares": 1, "secret_threshold": 1}).status in (400, 403)


@pytest.mark.parametrize("node", Lab.nodes)
def test_unauthenticated_root_token_generation_yields_no_token(lab: Lab, token: str, node: str) -> None:
    """Even where anybody can start root token generation, completing it requires enough valid shares."""
    started = lab.api(node, "PUT", PATHS["attempt"], {})
    assert started.status == (200 if is_open(lab, node) else 405)
    if started.status != 200:
        return
    other = lab.api(node, "PUT", "sys/generate-root/update", {"nonce": "of another attempt", "key": "00" * 33})
    assert other.status == 400  # the nonce check keeps an operator's share out of somebody else's attempt
    for _ in range(3):
        lab.api(node, "PUT", "sys/generate-root/update", {"nonce": started.body["nonce"], "key": "01" * 33})
    after = lab.api(node, "GET", PATHS["attempt"]).body
    assert not after["complete"]
    assert not after["encoded_token"]
    lab.api(node, "DELETE", PATHS["attempt"])
    assert lab.api(node, "GET", "auth/token/lookup-self", token=token).status == 200


def test_the_audit_file_is_written_rotated_and_written_again(lab: Lab, token: str) -> None:
    node, path = lab.active(), "/var/log/openbao/audit.log"
    assert write(lab, node, "audited", "not in clear", token) == 204
    assert json.loads(lab.ssh(node, f"tail -n 1 {path}"))["type"] in ("request", "response")
    lab.ssh(node, "logrotate --force /etc/logrotate.d/openbao")
    assert write(lab, node, "audited", "not in clear either", token) == 204
    wait_for(lambda: lab.ssh(node, f"tail -n 1 {path}", check=False) != "", 10, "audit lines after the rotation")
    assert "not in clear" not in lab.ssh(node, f"zcat -f {path}*")  # values are hashed
    other_medium = lab.ssh(node, "journalctl --no-pager SYSLOG_IDENTIFIER=openbao-audit -n 1 -o cat")
    assert json.loads(other_medium[other_medium.index("{") :])["type"] in ("request", "response")


@pytest.mark.long
def test_writes_continue_when_the_active_node_is_killed(lab: Lab, token: str) -> None:
    victim = lab.active()
    others = [node for node in lab.nodes if node != victim]
    lab.ssh(victim, "systemctl kill --signal=KILL openbao")
    took = wait_for(
        lambda: any(write(lab, node, "killed", victim, token) == 204 for node in others), 15, "a write to be accepted"
    )
    print(f"writes went on after {took:.1f} s")
    wait_for(lambda: lab.api(victim, "GET", "sys/health").status == 503, 30, "the killed server to be back, sealed")
    lab.play("operate/unseal.yml", "-e", lab.with_keyrings(("bob", "carol")))
    assert read(lab, victim, "killed", token) == victim


@pytest.mark.long
def test_a_rebooted_host_is_unsealed(lab: Lab, token: str) -> None:
    victim = next(node for node in lab.nodes if node != lab.active())
    lab.reboot(victim)
    wait_for(lambda: lab.api(victim, "GET", "sys/health").status == 503, 60, "the server to be back, sealed")
    with pytest.raises(OSError), socket.create_connection((lab.addresses[victim], 8201), timeout=2):
        pass  # the firewall came back with the host
    backup = "/run/openbao-started-before"  # left by an upgrade that was interrupted after it restarted the server
    lab.ssh(victim, f"mkdir {backup}")
    first = lab.play("operate/unseal.yml", operator="bob")
    assert "1 more" in first.text
    assert lab.ssh(victim, f"ls -d {backup}", check=False) == "", "an older server could open newer data"
    lab.play("operate/unseal.yml", operator="carol")
    wait_for(lambda: write(lab, victim, "rebooted", victim, token) == 204, 10, "a write through the rebooted node")


# Kind of drift → command that causes it, and text that the next run must print.
DRIFT = {
    "configuration": ("echo '# by hand' >> /etc/openbao/openbao.hcl", "-# by hand"),
    "unit": (
        "sed -i 's/^LimitCORE=.*/LimitCORE=infinity/' /etc/systemd/system/openbao.service; systemctl daemon-reload",
        "LimitCORE=infinity",
    ),
    "mode": ("chmod 0644 /etc/openbao/tls/server.key", "server.key"),
    "owner": ("chown openbao /etc/profile.d/openbao.sh", "profile.d/openbao.sh"),
    "missing file": ("rm /etc/logrotate.d/openbao", "logrotate.d/openbao"),
    "firewall rule": ("nft flush table inet openbao_peers", "+ tcp dport 8201 jump cluster_port"),
    "version": ("ln -sfn nowhere /opt/openbao/current", "nowhere"),
    "disabled service": ("systemctl disable -q openbao", "Enable and start the server: vault-infn"),
    "account": ("usermod --shell /bin/bash --gid users openbao", "Create the server's user: vault-infn"),
}


@pytest.mark.long
def test_manual_changes_are_found_and_corrected(lab: Lab) -> None:
    """The next test checks that a further run changes nothing."""
    for by_hand, _ in DRIFT.values():
        lab.ssh("vault-infn", by_hand)
    status = lab.run("operate/show_status.yml").text
    assert "The firewall rules that limit the cluster port to members are not loaded on vault-infn" in status
    assert "The server on vault-infn will not start at the next boot" in status
    process = lab.ssh("vault-infn", "systemctl show --property MainPID openbao")
    run = lab.play("deploy/vault.yml", "--diff")
    assert lab.ssh("vault-infn", "id --groups --name openbao") == "openbao\n"
    assert lab.ssh("vault-infn", "systemctl show --property MainPID openbao") == process
    text = " ".join([run.text, *run.changes])
    assert [kind for kind, (_, named) in DRIFT.items() if named not in text] == [], run.output[-6000:]
    assert lab.ssh("vault-infn", "readlink -e /opt/openbao/current/bao"), "the server would not start again"


@pytest.mark.long
def test_a_drop_in_that_a_killed_run_has_written_is_loaded(lab: Lab) -> None:
    drop_ins = {"vault-infn": "nftables.service", "vault-ifca": "openbao.service"}
    for node, unit in drop_ins.items():
        folder = f"/etc/systemd/system/{unit}.d"
        lab.ssh(node, f"mv {folder} /root/drop-ins; systemctl daemon-reload; mv /root/drop-ins {folder}")

    run = lab.play("deploy/vault.yml")

    assert run.changes == []
    for node, unit in drop_ins.items():
        assert f"/etc/systemd/system/{unit}.d/" in lab.ssh(node, f"systemctl show --property DropInPaths {unit}")


@pytest.mark.long
def test_a_run_without_changes_does_not_reload_systemd(lab: Lab) -> None:
    show = "systemctl show --value --property UnitsLoadTimestampMonotonic"
    before = [int(lab.ssh(node, show)) for node in lab.nodes]

    lab.play("deploy/vault.yml")

    assert [int(lab.ssh(node, show)) for node in lab.nodes] == before


@pytest.mark.long
def test_a_damaged_copy_of_the_unseal_bundle_is_detected(lab: Lab) -> None:
    lab.ssh("vault-infn", "echo '{}' > /etc/openbao/unseal-bundle.json")
    run = lab.run("deploy/vault.yml")
    assert run.returncode != 0
    assert "unseal bundle on vault-infn" in run.text
    assert run.changes == []
    assert "vault-infn" in lab.run("operate/show_status.yml").text
    lab.ssh("vault-infn", "rm /etc/openbao/unseal-bundle.json")
    assert lab.play("deploy/vault.yml").recap("changed") == 1


@pytest.mark.long
def test_a_configuration_change_leaves_the_restart_pending(lab: Lab) -> None:
    pids = {node: lab.ssh(node, "systemctl show -p MainPID --value openbao") for node in lab.nodes}
    run = lab.play("deploy/vault.yml", "-e", "vault_server_log_level=debug")
    assert "restart pending" in run.text.lower()
    assert {node: lab.ssh(node, "systemctl show -p MainPID --value openbao") for node in lab.nodes} == pids
    status = lab.run("operate/show_status.yml")
    assert "restart" in status.text
    lab.play("deploy/vault.yml")


@pytest.mark.long
def test_deployment_fails_and_names_a_node_that_was_removed_from_raft(lab: Lab, token: str) -> None:
    victim = next(node for node in lab.nodes if node != lab.active())
    removed = lab.api(lab.active(), "POST", "sys/storage/raft/remove-peer", {"server_id": victim}, token=token)
    assert removed.status == 204
    run = lab.run("deploy/vault.yml", "-e", "vault_cluster_voter_timeout=3")
    assert run.returncode != 0
    assert victim in run.output
    # To add it again, empty its data directory, restart the server, and submit two shares.
    lab.ssh(
        victim, "systemctl stop openbao; rm -rf /var/lib/openbao/*; systemctl reset-failed openbao; systemctl start openbao"
    )
    unseal(lab)
    assert lab.play("deploy/vault.yml").recap("changed") == 0


@pytest.mark.long
def test_only_its_holder_can_revoke_the_first_root_token(lab: Lab) -> None:
    token = lab.root_token()
    wrong = lab.run("operate/revoke_root.yml", operator="bob")
    assert wrong.returncode != 0
    assert "alice" in wrong.output
    lab.play("operate/revoke_root.yml", operator="alice")
    assert all(lab.api(node, "GET", "auth/token/lookup-self", token=token).status == 403 for node in lab.nodes)
    again = lab.play("operate/unseal.yml")
    assert "root token is still valid" not in again.text
