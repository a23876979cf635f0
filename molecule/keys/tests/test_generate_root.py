"""Operators take turns to generate a root token from their shares, while an outsider starts competing attempts."""

import base64
import json
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from testkit.lab.hosts import Lab, Run, leaks

GENERATE, DISCARD = "operate/generate_root.yml", "operate/discard_root.yml"
FOR_ALICE = ("-e", "operator=alice")
ATTEMPT = "sys/generate-root/attempt"
RECORD = "/etc/openbao/root-attempt.json"
ON_SOCKET = """
import http.client, socket, sys
connection = http.client.HTTPConnection("localhost")
connection.sock = socket.socket(socket.AF_UNIX)
connection.sock.connect("/run/openbao/openbao.sock")
connection.request(*sys.argv[1:])
sys.stdout.buffer.write(connection.getresponse().read())
"""


def together(lab: Lab, *names: str) -> str:
    """Return the extra variable that lets one run use the keyrings of several operators."""
    return lab.with_keyrings(names)


def attempt(lab: Lab, method: str, **body: str) -> dict[str, Any]:
    """Send a request without a playbook. It uses the active node's socket, where all releases accept it."""
    return json.loads(
        lab.ssh(lab.active(), f"python3 - {method} /v1/{ATTEMPT} '{json.dumps(body)}'", stdin=ON_SOCKET) or "{}"
    )


def unknown_attempt(lab: Lab) -> str:
    """Start root token generation as an outsider, with no login and another PGP key. Return the nonce."""
    carols = subprocess.run(["gpg", "--dearmor"], input=(lab.state / "pgp/carol.asc").read_bytes(),
                            capture_output=True, check=True).stdout  # fmt: skip
    attempt(lab, "DELETE")
    return str(attempt(lab, "PUT", pgp_key=base64.b64encode(carols).decode())["nonce"])


def token_file(lab: Lab) -> Path:
    return lab.state / "root-token.asc"


def token_of(lab: Lab) -> str:
    done = subprocess.run(["gpg", "--homedir", lab.state / "gpg/alice", "--batch", "--quiet", "--decrypt", token_file(lab)],
                          capture_output=True, check=True)  # fmt: skip
    return done.stdout.decode().strip()


def root_tokens(lab: Lab, token: str) -> list[dict[str, Any]]:
    node = lab.active()
    accessors = lab.api(node, "LIST", "auth/token/accessors", token=token).body["data"]["keys"]
    lookups = [lab.api(node, "POST", "auth/token/lookup-accessor", {"accessor": each}, token=token) for each in accessors]
    found = [response.body["data"] for response in lookups if response.status == 200]
    return [each for each in found if each["policies"] == ["root"]]


def records(lab: Lab) -> set[str]:
    return {lab.ssh(node, f"cat {RECORD} 2>/dev/null", check=False) for node in lab.nodes}


@dataclass(frozen=True)
class Scenario:
    """The operators' runs and their results. `unknown` has the nonces of the attempts that somebody else started."""

    turns: list[Run]
    status: Run
    records: set[str]
    token: str
    policies: list[str]
    root_tokens: list[dict[str, Any]]
    discarded: Run
    unknown: list[str]


@pytest.fixture(scope="module")
def scenario(lab: Lab) -> Scenario:
    """Generate a root token in four verbose runs, and revoke it. An outsider starts an attempt before runs 1 and 2."""
    unknown = [unknown_attempt(lab)]
    turns = [lab.play(GENERATE, *FOR_ALICE, "-vvv", "--diff", operator="bob")]
    status = lab.run("operate/show_status.yml")
    recorded = records(lab)
    unknown.append(unknown_attempt(lab))
    turns += [lab.play(GENERATE, *FOR_ALICE, "-vvv", "--diff", operator=operator) for operator in ("alice", "bob", "alice")]
    token = token_of(lab)
    token_info = lab.api(lab.active(), "GET", "auth/token/lookup-self", token=token).body["data"]
    found = root_tokens(lab, token)
    discarded = lab.play(DISCARD, "-vvv", "--diff", operator="alice")
    return Scenario(turns, status, recorded, token, token_info["policies"], found, discarded, unknown)


def test_operators_in_turn_make_a_root_token(lab: Lab, scenario: Scenario) -> None:
    assert "has 1 of 2 shares. Now alice must run" in scenario.turns[0].text
    assert "has 1 of 2 shares. Now alice must run" in scenario.turns[2].text
    assert "alice has a root token until" in scenario.turns[3].text
    assert scenario.policies == ["root"]


def test_root_token_attempts_by_outsiders_are_cancelled_and_reported(scenario: Scenario) -> None:
    for turn, nonce in zip((scenario.turns[0], scenario.turns[1]), scenario.unknown, strict=True):
        assert "An UNKNOWN attempt was in progress" in turn.text
        assert nonce in turn.text
    assert "has 0 of 2 shares" in scenario.turns[1].text
    assert "UNKNOWN" not in scenario.turns[3].text


def test_root_token_generation_in_progress_is_recorded_on_all_nodes_and_shown_in_status(scenario: Scenario) -> None:
    assert len(scenario.records) == 1
    assert json.loads(scenario.records.pop())["given"] == [2]
    assert scenario.status.returncode == 2
    assert "An attempt to make a root token for alice is in progress" in scenario.status.text


def test_the_token_is_revoked_and_its_record_removed(lab: Lab, scenario: Scenario) -> None:
    assert "is revoked, and the server no longer accepts it" in scenario.discarded.text
    assert all(lab.api(node, "GET", "auth/token/lookup-self", token=scenario.token).status == 403 for node in lab.nodes)
    assert not token_file(lab).exists()
    assert records(lab) == {""}


@pytest.fixture(scope="module")
def secrets(lab: Lab, scenario: Scenario) -> list[str]:
    shares = lab.clear_shares()
    return [*shares, *(base64.b64encode(bytes.fromhex(share)).decode() for share in shares), scenario.token]


def test_no_run_prints_a_secret(scenario: Scenario, secrets: list[str]) -> None:
    runs = [*scenario.turns, scenario.status, scenario.discarded]
    assert [leaks(run.output, secrets) for run in runs] == [[] for _ in runs]


@pytest.mark.parametrize("node", Lab.nodes)
def test_no_host_keeps_a_secret(lab: Lab, secrets: list[str], node: str) -> None:
    assert lab.secrets_on_host(node, secrets) == ""


def test_the_controller_keeps_no_secret(lab: Lab, secrets: list[str]) -> None:
    assert lab.secrets_on_controller(secrets) == []


def test_no_root_token_is_left_over(scenario: Scenario) -> None:
    """The only root token is the operator's, and it expires."""
    assert [(token["path"], token["explicit_max_ttl"], token["renewable"]) for token in scenario.root_tokens] == [
        ("auth/token/create-orphan", 1800, False)
    ]


def test_an_unknown_operator_is_refused(lab: Lab) -> None:
    run = lab.run(GENERATE, "-e", "operator=mallory", operator="bob")
    assert run.returncode != 0
    assert "who is not in vault_cluster_operators" in run.text
    assert not attempt(lab, "GET")["started"]


def test_without_pipelining_no_share_is_sent(lab: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ANSIBLE_KEEP_REMOTE_FILES", "1")
    run = lab.run(GENERATE, *FOR_ALICE, operator="bob")
    assert "without SSH pipelining" in run.text
    assert attempt(lab, "GET")["progress"] == 0
    monkeypatch.delenv("ANSIBLE_KEEP_REMOTE_FILES")
    lab.play(DISCARD, operator="bob")  # cancelling an attempt needs no key


KILLED_BEFORE = [
    "Write or remove the root token record on the node",
    "Replace the root token by one that expires",
    "End the run",
]


@pytest.mark.parametrize(("task", "time"), [
    pytest.param(KILLED_BEFORE[0], 1, marks=pytest.mark.long), (KILLED_BEFORE[0], 2),
    pytest.param(KILLED_BEFORE[1], 1, marks=pytest.mark.long), pytest.param(KILLED_BEFORE[0], 3, marks=pytest.mark.long),
    pytest.param(KILLED_BEFORE[2], 1, marks=pytest.mark.long),
])  # fmt: skip
def test_a_killed_run_is_resumed_and_leaves_exactly_one_root_token(lab: Lab, task: str, time: int) -> None:
    """Kill the playbook when `task` starts for the n-th time, where n is `time`."""
    headers: list[str] = []

    def begins(header: str, _: int) -> bool:
        headers.extend([header] if task in header else [])
        return len(headers) == time

    killed = lab.kill_at(GENERATE, begins, *FOR_ALICE, "-e", together(lab, "alice", "bob"))
    assert killed.returncode < 0, killed.output[-3000:]
    again = lab.run(GENERATE, *FOR_ALICE, "-e", together(lab, "alice", "bob"))
    assert again.returncode == 0 or "has a root token until" in again.text, again.output[-3000:]
    token = token_of(lab)
    found = root_tokens(lab, token)
    lab.play(DISCARD, operator="alice")
    assert len(found) == 1
    assert lab.api(lab.active(), "GET", "auth/token/lookup-self", token=token).status == 403
