"""Three emergencies, with the commands of the runbooks and the output that operators see."""

import re
from collections.abc import Callable, Iterator

import pytest

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import RECAP, Lab, Run, leaks
from testkit.lab.personas import Personas
from testkit.waiting import wait_for

MAX_LINES = 40
Operate = Callable[..., Run]


@pytest.fixture(scope="module")
def personas(lab: Lab) -> Personas:
    if not lab.ssh("vault-ifca", "command -v endpoint-failover", check=False):  # the scenario monitoring has done this
        for part in ("config", "backup", "failover", "monitoring"):
            lab.play(f"deploy/{part}.yml", jwt=Checkin(lab).token("alice"))
    return Personas(lab)


@pytest.fixture
def operate(lab: Lab, personas: Personas) -> Iterator[Operate]:
    """Runs a playbook as alice, and requires its exit code and a short output."""

    def run(playbook: str, *options: str, code: int | None = 0, operator: str = "alice") -> Run:
        variables = [word for each in options for word in ("-e", each)]
        done = lab.run(f"operate/{playbook}.yml", *variables, jwt=personas.checkin.token("alice"), operator=operator)
        assert code in (None, done.returncode), done.output
        # The status reads every host of the inventory, and Ansible's recap has a line for each.
        lines = [line for line in done.printed if playbook != "show_status" or not RECAP.match(line)]
        assert len(lines) <= MAX_LINES, done.output
        return done

    with lab.brief():
        yield run


def test_the_user_of_a_stolen_laptop_is_blocked_and_unblocked(lab: Lab, personas: Personas, operate: Operate) -> None:
    ben, node = personas.checkin.people["ben"], lab.active()
    secret, stolen = f"secrets/users/{ben}/cloud", personas.login("ben")
    assert lab.api(node, "PUT", secret, {"password": "for this test"}, token=stolen).status == 204
    tokens = [stolen, personas.locker(stolen)]

    blocked = operate("block_user", f"person={ben}", "why='stolen laptop'")

    assert leaks(blocked.output, tokens) == []
    assert [lab.api(each, "GET", secret, token=stolen).status for each in lab.nodes] == [403] * 3
    assert personas.try_login(personas.checkin.token("ben")).status != 200
    assert personas.try_web_login("ben").status != 200, "he has never used it"
    assert re.search(f"Blocked: {ben} since .* by alice .stolen laptop", operate("show_status", code=None).text)
    audit = operate("ask_audit", f"person={ben}", "since=2020-01-01").text
    assert audit.index("Found ") < audit.index("Nothing is known before") < audit.index("TIME (UTC)")

    operate("unblock_user", f"person={ben}")
    assert [lab.api(node, "GET", "auth/token/lookup-self", token=each).status for each in tokens] == [403, 403]
    assert lab.api(node, "GET", secret, token=personas.login("ben")).status == 200


def test_a_user_who_fills_the_disks_is_removed_and_can_be_restored(lab: Lab, personas: Personas, operate: Operate) -> None:
    dan, token, node = personas.checkin.people["dan"], personas.login("dan"), lab.active()
    for number in range(20):
        assert lab.api(node, "PUT", f"secrets/users/{dan}/{number}", {"a": "x" * 500_000}, token=token).status == 204
    assert "10.0 MB" in next(line for line in operate("show_usage").printed if line.endswith(f"users/{dan}"))

    keys, others = "/etc/secrets-backup/.ssh/authorized_keys", lab.nodes[1:]
    for receiver in others:
        lab.ssh(receiver, f"mv {keys} {keys}.off")
    try:
        assert "There is no new verified backup" in operate("remove_user", f"person={dan}", code=2).text
    finally:
        for receiver in others:
            lab.ssh(receiver, f"mv {keys}.off {keys}")
    assert lab.api(node, "GET", f"secrets/users/{dan}/0", token=token).status == 200

    removed = operate("remove_user", f"person={dan}")

    assert "Deleted secrets: 20" in removed.text
    assert dan not in operate("show_usage").text
    undo = re.search(r"restore_secrets -e (\S+) -e (\S+)", removed.text)
    assert undo
    for operator in ("alice", "bob"):
        operate("restore_secrets", *undo.groups(), operator=operator)
    assert lab.api(node, "GET", f"secrets/users/{dan}/19", token=personas.login("dan")).status == 200


def test_a_node_whose_ssh_hangs_still_works(lab: Lab, operate: Operate) -> None:
    standby = "vault-infn" if lab.active() == "vault-ifca" else "vault-ifca"  # only the active node reports on the members
    signal = ("exec", f"{lab.resource}-{standby}", "systemctl", "kill", "--kill-whom=main", "ssh", "--signal")
    lab.podman(*signal, "STOP")
    try:
        status = operate("show_status", code=2).text
    finally:
        lab.podman(*signal, "CONT")
    assert ("all healthy" in status, "Repair SSH" in status, "unseal it" in status) == (True, True, False), status


def test_a_site_that_loses_power_is_reported_drained_and_restored(
    lab: Lab, operate: Operate, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Without $USER, the hold records Alice's subject. The status must translate it to her name.
    monkeypatch.delenv("USER", raising=False)
    lab.podman("kill", f"{lab.resource}-vault-ifca")
    try:
        wait_for(lambda: bool(lab.active()), 30, "an active node")
        status = operate("show_status", code=2).text
        assert "2 of 3 members work. The cluster cannot lose another member." in status
        assert status.count("vault-ifca cannot be reached by SSH") == 1
        assert "ifca is drained" in operate("drain_site", "site=ifca").text
        status = operate("show_status", code=None).text
        assert "vault-ifca is under maintenance" in status
        assert "ifca is held until it is released by alice" in status
    finally:
        lab.podman("start", f"{lab.resource}-vault-ifca")
    wait_for(lambda: lab.api("vault-ifca", "GET", "sys/health").status == 503, 180, "the sealed server")
    assert "egi.secrets.operate.unseal" in operate("unseal").text
    assert "All nodes are unsealed" in operate("unseal", operator="bob").text
    operate("restore_site", "site=ifca")


def test_a_rolling_restart_has_short_output(lab: Lab, operate: Operate) -> None:
    for node in lab.nodes:
        lab.ssh(node, "echo '# changed' >> /run/openbao-started/openbao.hcl")  # as if it ran with another configuration
    homes = lab.with_keyrings()
    assert "3 of 3 nodes were restarted" in operate("upgrade_cluster", homes).text
