"""Storage quotas: a fast writer, a flood of the audit log, a write loop in a VO, and disks that fill up."""

import itertools
import json
import secrets
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.lab.personas import Personas
from testkit.lab.sign_in import claims_of
from testkit.waiting import wait_for

MB = 1_000_000
LIMITS = {"person": 10, "hourly": 30, "reserve": 400, "audit": 15, "interval": 2}
SETTINGS = ("-e", json.dumps({f"storage_limits_{name}": value for name, value in LIMITS.items()}))
VO = "vo.access.egi.eu"
LARGE, SMALL = {"value": "x" * 900_000}, {"value": "x"}


@pytest.fixture(scope="module")
def people(lab: Lab) -> Personas:
    lab.ssh(
        lab.active(), "apt-get update -qq && apt-get install -qq --no-install-recommends rsyslog && systemctl start rsyslog"
    )
    for playbook in ("config", "backup"):
        lab.play(f"deploy/{playbook}.yml", *SETTINGS, jwt=Checkin(lab).token("alice"))
    wait_for(lambda: "stops" in report(lab, lab.active(), "budgets"), 60, "the first count")
    return Personas(lab)


def report(lab: Lab, node: str, job: str) -> dict:
    return json.loads(lab.ssh(node, f"cat /var/lib/secrets-limits/{job}/report.json", check=False) or "{}")


def reported_blocks(lab: Lab, node: str) -> list[dict]:
    """Return the write blocks in the quota job's report. Wait for them, because the job reports after it has blocked."""
    wait_for(lambda: bool(report(lab, node, "budgets")["stops"]), 60, "a stop in the report")
    return report(lab, node, "budgets")["stops"]


def free(lab: Lab, node: str) -> int:
    return int(lab.ssh(node, "df --output=avail --block-size=1 /srv/disk").split()[-1])


def size(lab: Lab, node: str, path: str) -> int:
    return int(lab.ssh(node, f"du --summarize --block-size=1 {path}", check=False).split()[0])


def folder(people: Personas, name: str) -> str:
    return f"secrets/users/{people.checkin.people[name]}"


def write(people: Personas, name: str) -> int:
    return people.lab.api(people.lab.nodes[0], "PUT", f"{folder(people, name)}/a", SMALL, token=people.token(name)).status


def step_down(lab: Lab, people: Personas) -> None:
    """Make another node active, and wait until its quota job has counted the usage."""
    old = lab.active()

    def moved() -> bool:
        if lab.active() == old:
            lab.api(old, "PUT", "sys/step-down", token=people.token("operator"))
            return False
        return True

    def is_served_by(node: str) -> bool:
        return lab.api(node, "GET", "auth/token/lookup-self", token=people.token("operator")).status == 200

    wait_for(moved, 120, "another active node")
    # Until a standby has connected to the new active node, it responds with HTTP 307 (docs/runbooks/drain-site.md).
    wait_for(lambda: all(map(is_served_by, lab.nodes)), 30, "the standbys to forward requests")
    wait_for(lambda: "stops" in report(lab, lab.active(), "budgets"), 120, "its first count")


def test_a_user_is_served_while_two_others_flood_storage_and_the_audit_log(lab: Lab, people: Personas) -> None:
    active, cleo, ben = lab.active(), people.login("cleo"), people.token("ben")
    end, refused, lowest = threading.Event(), set(), []
    logged = size(lab, active, "/var/log/auth.log")

    def fill(login: str, token: str, node: str) -> None:
        while not end.is_set():
            request = ("PUT", f"{folder(people, 'ada')}/{secrets.token_hex(8)}", LARGE)
            response = lab.api(node, *request, token=token) if node else people.from_node([[(*request, token)] * 3])[0][0]
            if response.status == 403:
                refused.add(login)

    def flood() -> None:
        while not end.is_set():  # the audit log stores parameter names, and random ones cannot be compressed
            lab.api(active, "GET", f"{folder(people, 'ben')}/a?{secrets.token_hex(20_000)}=1", token=ben)

    def work() -> dict[str, int]:
        statuses = {}
        while not end.wait(0.2):
            path = f"{folder(people, 'cleo')}/{len(statuses)}"
            statuses[path] = lab.api(lab.nodes[len(statuses) % 3], "PUT", path, {"path": path}, token=cleo).status
        return statuses

    def both_are_limited() -> bool:
        lowest.append(min(free(lab, node) for node in lab.nodes))
        return len(refused) == 3 and "deleted" in report(lab, active, "audit-limit")

    logins = {"ada": lab.nodes[0], "ada-web": lab.nodes[1], "ada-device": ""}  # the last one from another address
    writers = [(login, people.token(login), node) for login, node in logins.items()]
    with ThreadPoolExecutor(5) as pool:
        running = [pool.submit(work), pool.submit(flood), *(pool.submit(fill, *each) for each in writers)]
        try:
            wait_for(both_are_limited, 300, "the writer to be stopped, and the audit log to reach its limit")
        finally:
            end.set()
    statuses, *_ = (each.result() for each in running)

    assert set(statuses.values()) == {204}
    assert all(lab.api(active, "GET", path, token=cleo).body["data"] == {"path": path} for path in statuses)
    assert min(lowest) > LIMITS["reserve"] * MB
    wait_for(
        lambda: size(lab, active, "/var/log/openbao") < (LIMITS["audit"] + 3) * MB, 60, "the log to be within its limit"
    )
    assert size(lab, active, "/var/log/auth.log") < logged + MB
    print(f"{reported_blocks(lab, active)}; lowest free space {min(lowest) / MB:.0f} MB")


def test_the_journal_stays_within_a_tenth_of_the_disk(lab: Lab, people: Personas) -> None:
    node = lab.active()
    lab.ssh(node, "head -c 200000000 /dev/urandom | base64 -w 40000 | systemd-cat -t openbao-audit; journalctl --sync")
    assert 100 * MB < size(lab, node, "/var/log/journal") < 180 * MB  # a tenth of the disk, plus the active journal file


def test_status_reports_the_blocked_folder_and_the_early_deletion_of_audit_files(
    lab: Lab, people: Personas, jwt: str
) -> None:
    adas = folder(people, "ada").removeprefix("secrets/")
    status = lab.run("operate/show_status.yml", jwt=jwt).text
    assert f"Writes to {adas} are refused" in status
    assert "has deleted audit files early" in status
    assert f'secrets_budget_stopped{{folder="{adas}"' in lab.ssh(lab.active(), "cat /var/lib/secrets-metrics/*/*.prom")


def test_writes_stay_blocked_after_a_failover_until_the_user_deletes_data(lab: Lab, people: Personas) -> None:
    step_down(lab, people)
    assert write(people, "ada") == 403
    node, place, token = lab.active(), folder(people, "ada"), people.token("ada")
    for name in lab.api(node, "LIST", place, token=token).body["data"]["keys"]:
        assert lab.api(node, "DELETE", f"{place}/{name}", token=token).status == 204
    wait_for(lambda: write(people, "ada") == 204, 300, "her writes to be allowed")


def test_a_write_loop_blocks_only_its_user_and_only_in_the_vo_folder(lab: Lab, people: Personas) -> None:
    node, place = lab.active(), f"secrets/vos/{VO}/loop"
    standby = next(each for each in lab.nodes if each != node)
    looper, other = people.fresh("ada-vo"), people.web_login("ben")
    assert lab.api(node, "PUT", place, SMALL, token=looper).status == 204

    wait_for(lambda: lab.api(standby, "PUT", place, LARGE, token=looper).status == 403, 300, "the loop to be stopped")

    assert [(each["reason"], each["place"]) for each in reported_blocks(lab, node)] == [("written", f"vos/{VO}")]
    assert lab.api(node, "PUT", place, SMALL, token=people.fresh("ada-web")).status == 403
    assert lab.api(node, "GET", place, token=looper).body["data"] == LARGE
    assert (write(people, "ada"), lab.api(node, "PUT", place, SMALL, token=other).status) == (204, 204)


def test_disks_filled_by_many_accounts_block_only_user_writes(lab: Lab, people: Personas, jwt: str) -> None:
    claims, node = claims_of(people.checkin.token("dan")), lab.active()
    assert write(people, "ben") == 204
    for each in lab.nodes:  # simulates the data of the first hundred accounts
        lab.ssh(each, f"fallocate --length {free(lab, each) - (LIMITS['reserve'] + 30) * MB} /srv/disk/ballast")
    for number in itertools.count():
        assert free(lab, node) > 100 * MB
        subject = f"{number}@egi.eu"
        token = people.try_login(people.checkin.sign(claims | {"sub": subject})).body["auth"]["client_token"]
        statuses = [lab.api(node, "PUT", f"secrets/users/{subject}/{name}", LARGE, token=token).status for name in range(9)]
        if statuses[0] == 403:
            break
    for each in lab.nodes:  # a standby can still be just above its reserve, and may then allow writes as the active node
        lab.ssh(each, f"fallocate --length {max(MB, free(lab, each) - (LIMITS['reserve'] - 20) * MB)} /srv/disk/rest")

    step_down(lab, people)
    assert write(people, "ben") == 403
    assert lab.api(node, "GET", f"{folder(people, 'ben')}/a", token=people.fresh("ben")).body["data"] == SMALL
    assert lab.play("deploy/config.yml", jwt=jwt).changes == []

    for each in lab.nodes:
        lab.ssh(each, "rm /srv/disk/ballast /srv/disk/rest")
    wait_for(lambda: write(people, "ben") == 204, 180, "writes to be allowed")


def test_an_active_node_low_on_disk_space_steps_down_without_blocking_writes(lab: Lab, people: Personas) -> None:
    old, operator, statuses = lab.active(), people.fresh("operator"), set()

    def others_are_ready() -> bool:
        published = [report(lab, each, "budgets").get("told", {}) for each in lab.nodes if each != old]
        healthy = lab.api(old, "GET", "sys/storage/raft/autopilot/state", token=operator).body["data"]["healthy"]
        return healthy and all(each.get("state", {}).get("room") for each in published)

    def another_has_decided() -> bool:
        statuses.add(write(people, "ben"))
        return (new := lab.active()) != old and "stops" in report(lab, new, "budgets")

    wait_for(others_are_ready, 120, "two healthy standbys with room")
    lab.ssh(old, f"fallocate --length {free(lab, old) - (LIMITS['reserve'] - 100) * MB} /srv/disk/ballast")
    wait_for(another_has_decided, 180, "another active node")

    assert (403 in statuses, write(people, "ben"), report(lab, old, "budgets")["low"]) == (False, 204, True)
    assert "has stepped down, because its disk is nearly full" in lab.ssh(old, "journalctl -u secrets-budgets")
    lab.ssh(old, "rm /srv/disk/ballast")


def test_a_second_run_changes_nothing(lab: Lab, people: Personas, jwt: str) -> None:
    assert lab.play("deploy/backup.yml", *SETTINGS, jwt=jwt).changes == []
