"""Tests root token generation on real servers: operators who take turns, attempts by strangers, and interrupted runs."""

import base64
import datetime
import hashlib
import http.client
import itertools
import json
import os
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from socket import create_connection
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import http_client
from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError, SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.keys import root_token_findings
from ansible_collections.egi.secrets.plugins.module_utils.node import root_record
from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import BundleOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_shares
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.pgp import encrypt, load_public_key
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator
from testkit.authority import Authority
from testkit.local.cluster.ceremony import OPERATORS, Ceremony
from testkit.local.interrupt import interrupted
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import Cluster, Server
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.server_versions import OPEN_STANDBYS

pytestmark = pytest.mark.long

ATTEMPT, UPDATE = OPENBAO.api["generate_root_attempt"], OPENBAO.api["generate_root_update"]


def continue_attempt(given, run_on_node, *, check_mode):
    keys = BundleOptions(bundle_file=given["bundle_file"], bundle=given.get("bundle", ""))
    return root_shares.continue_attempt(
        keys.read_bundle({}, prefer_option=check_mode),
        [Operator(**operator) for operator in given["operators"]],
        run_on_node,
        operator=given["operator"],
        records=given["records"],
        now=given["now"],
        gnupg_homes=given.get("gnupg_homes", []),
        check_mode=check_mode,
    )


@dataclass
class Turns:
    """Simulates operators who run generate_root in turn. `record` is the state of the attempt, as stored on the nodes."""

    ceremony: Ceremony
    record: str = ""
    outputs: list[str] = field(default_factory=list)

    @property
    def token_file(self) -> Path:
        return self.ceremony.controller / "root-token.asc"

    @property
    def active(self) -> Server:
        return self.named("active")

    @property
    def standby(self) -> Server:
        return self.named("standby")

    def step_down(self) -> None:
        """Make another node active."""
        before, token = self.active, self.ceremony.root_token().reveal()
        while self.active is before:
            self.network(before, "POST", "sys/step-down", {}, token)
            time.sleep(0.5)

    def restart_standbys(self) -> None:
        """Restart the standbys, which may have old attempts in memory, for the next tests."""
        active = self.active
        for server in self.ceremony.cluster.servers:
            if server is not active:
                server.restart()

    def named(self, role: str) -> Server:
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            for server in self.ceremony.cluster.servers:
                try:
                    if self.ceremony.api(server).health().role == role:
                        return server
                except SecretsError:
                    continue
            time.sleep(0.1)
        raise AssertionError(f"no node is {role}")

    def run_on_node(self, options: dict[str, Any]) -> dict[str, Any]:
        arguments: dict[str, Any] = {
            "socket": str(self.active.socket),
            "attempt_path": ATTEMPT,
            "update_path": UPDATE,
            "operator": "alice",
        }
        result = run_plugin("root_attempt", **arguments, **options)
        self.outputs.append(result.output)
        return result.values

    def turn(self, *names: str, operator: str = "alice") -> dict[str, Any]:
        """Start or continue the attempt, submit the shares of these operators, and update the record."""
        result: dict[str, Any] = {}
        messages: list[str] = []
        for homes in ([], self.ceremony.homes(*names)):
            result = continue_attempt(
                {
                    "operator": operator,
                    "operators": self.ceremony.operators,
                    "bundle_file": str(self.ceremony.bundle_file),
                    "records": [self.record] if self.record else [],
                    "now": time.time(),
                    "gnupg_homes": homes,
                },
                self.run_on_node,
                check_mode=False,
            )
            if result.get("failed"):
                raise CeremonyError(str(result["msg"]))
            self.record = result["record"]
            messages += result["messages"]
        return result | {"messages": messages}

    def token(self, *names: str, state: str = "present", ttl: int = 600, record: str | None = None) -> Result:
        result = self.ceremony.run(
            "root_token",
            state=state,
            records=[self.record if record is None else record] if (record is None or record) else [],
            bundle_file=str(self.ceremony.bundle_file),
            gnupg_homes=self.ceremony.homes(*names),
            token_file=str(self.token_file),
            operators=self.ceremony.operators,
            threshold=2,
            ttl=ttl,
        )
        if not result.failed:
            self.record = result["record"]
        return result

    def generate_root(self) -> None:
        """Do what generate_root.yml does for alice, with enough keyrings."""
        assert self.turn("alice", "bob")["complete"]
        self.token("alice").succeeded()

    def discard_root(self) -> None:
        """Do what discard_root.yml does. It writes the record only after it has cancelled the attempt."""
        before = self.record
        self.token("alice", state="absent").succeeded()
        left, self.record = self.record, before
        assert not self.run_on_node({"cancel": True}).get("failed")
        self.record = left
        self.token_file.unlink(missing_ok=True)

    def clear(self) -> Secret:
        return Secret(self.ceremony.people["alice"].gpg("--decrypt", str(self.token_file)).decode().strip())

    def network(self, server: Server, method: str, path: str, body: object = None, token: str = "") -> tuple[int, Any]:
        """Send a request as anybody on the network can. Return the status and the response."""
        context = ssl.create_default_context(cafile=str(self.ceremony.cluster.ca_file))
        connection = http.client.HTTPSConnection(server.fqdn, timeout=10, context=context)
        connection.sock = context.wrap_socket(create_connection(("127.0.0.1", server.port), 10), server_hostname=server.fqdn)
        headers = {"X-Vault-Token": token} if token else {}
        connection.request(method, f"/v1/{path}", None if body is None else json.dumps(body), headers)
        response = connection.getresponse()
        text = response.read()
        connection.close()
        return response.status, json.loads(text) if text else {}

    def stranger(self, method: str, path: str, body: dict[str, str] | None = None) -> tuple[int, Any]:
        """Send a request without a playbook. It uses the active node's socket, where all releases accept it."""
        connection = http_client.UnixConnection(self.active.socket, 10)
        with http_client.request(connection, method, http_client.api_path(path), body) as response:
            return response.status, json.loads(response.read() or "{}")

    def root_tokens(self, token: str) -> list[dict[str, Any]]:
        deadline = time.monotonic() + 60  # there is no response during an election
        status: int = 0
        listed: dict[str, Any] = {}
        while status != 200 and time.monotonic() < deadline:
            status, listed = self.network(self.active, "LIST", "auth/token/accessors", token=token)
        assert status == 200, (status, listed)
        looked = [
            self.network(self.active, "POST", "auth/token/lookup-accessor", {"accessor": accessor}, token)[1]
            for accessor in listed["data"]["keys"]
        ]
        return [each["data"] for each in looked if each["data"]["policies"] == ["root"]]


@pytest.fixture(scope="module")
def running(
    tmp_path_factory: pytest.TempPathFactory, authority: Authority, people: dict[str, PgpHome]
) -> Iterator[Ceremony]:
    """An unsealed cluster. Each test must end its attempts."""
    place = tmp_path_factory.mktemp("root")
    cluster = Cluster(place / "s", ["n1", "n2", "n3"], authority)
    cluster.start()
    try:
        ceremony = Ceremony(cluster, people, place / "controller")
        ceremony.stand_up()
        # Let the first root token age. Otherwise it would be mistaken for the leftover of a killed run, and revoked.
        time.sleep(6)
        yield ceremony
    finally:
        cluster.stop()


@pytest.fixture
def turns(running: Ceremony) -> Iterator[Turns]:
    turns = Turns(running)
    deadline = time.monotonic() + 60
    while running.unseal("alice", "bob").failed and time.monotonic() < deadline:
        time.sleep(0.2)
    turns.run_on_node({"cancel": True})
    yield turns
    turns.token_file.unlink(missing_ok=True)


def test_two_operators_generate_a_root_token_with_the_recipient_last(turns: Turns) -> None:
    first = turns.turn("bob")
    assert "1 of 2 shares. Now alice must run" in first["missing"]
    assert not first["complete"]
    last = turns.turn("alice")
    assert last["complete"]
    assert last["messages"] == []
    assert "is revoked" not in turns.token("alice").succeeded().output, "it would read as if the new token were"
    assert turns.ceremony.api(turns.active).token_policies(turns.clear()) == ["root"]
    assert turns.token("alice", state="absent").succeeded()["record"] == ""


def test_the_recipients_share_is_submitted_only_after_the_others(turns: Turns) -> None:
    first = turns.turn("alice")
    assert "has 0 of 2 shares" in first["missing"]
    assert "bob or carol" in first["missing"]
    turns.turn("carol")
    assert turns.turn("alice")["complete"]
    turns.token("alice").succeeded()
    turns.token("alice", state="absent").succeeded()


def test_an_attempt_is_not_completed_without_the_recipient(turns: Turns) -> None:
    """The token is only made on the controller that can decrypt it."""
    turns.turn("bob")
    assert not turns.turn("carol")["complete"]
    assert not turns.turn("bob", "carol")["complete"]
    assert turns.turn("alice")["complete"]
    turns.token("alice").succeeded()
    turns.token("alice", state="absent").succeeded()


def test_no_root_token_is_left_over(turns: Turns) -> None:
    first = turns.ceremony.root_token().reveal()
    before = {token["accessor"] for token in turns.root_tokens(first)}
    turns.turn("alice", "bob")
    turns.token("alice").succeeded()
    new_tokens = [token for token in turns.root_tokens(first) if token["accessor"] not in before]
    assert [(token["ttl"] > 0, token["explicit_max_ttl"], token["renewable"]) for token in new_tokens] == [
        (True, 600, False)
    ]
    token = turns.clear()
    turns.token("alice", state="absent").succeeded()
    assert {token["accessor"] for token in turns.root_tokens(first)} == before
    assert turns.ceremony.api(turns.active).token_policies(token) is None


def test_the_token_expires(turns: Turns) -> None:
    turns.turn("alice", "bob")
    turns.token("alice", ttl=2).succeeded()
    token, api = turns.clear(), turns.ceremony.api(turns.active)
    deadline = time.monotonic() + 60
    while api.token_policies(token) is not None and time.monotonic() < deadline:
        time.sleep(0.2)
    assert api.token_policies(token) is None
    output = str(turns.token("alice", state="absent").succeeded()["messages"])
    # Either message is correct, because the recorded expiry time can be slightly later than the real one.
    assert "had already expired" in output or "was no longer valid" in output


def test_the_token_is_stored_only_encrypted(turns: Turns) -> None:
    turns.turn("alice", "bob")
    result = turns.token("alice").succeeded()
    assert turns.token_file.stat().st_mode & 0o777 == 0o600
    secrets = [turns.clear().reveal(), *(turns.ceremony.clear_share(number).reveal() for number in (1, 2, 3))]
    everything = "".join([result.output, *turns.outputs, turns.record, turns.token_file.read_text()])
    assert [number for number, secret in enumerate(secrets) if secret in everything] == []
    turns.token("alice", state="absent").succeeded()


def unknown_attempt(turns: Turns) -> str:
    """Start an attempt for the PGP key of somebody else."""
    home = turns.ceremony.people["carol"]
    key = base64.b64encode(home.gpg("--export")).decode()
    turns.stranger("DELETE", ATTEMPT)
    status, response = turns.stranger("PUT", ATTEMPT, {"pgp_key": key})
    assert status == 200
    return str(response["nonce"])


def test_an_unknown_attempt_is_cancelled_and_reported(turns: Turns) -> None:
    nonce = unknown_attempt(turns)
    result = turns.turn("bob")
    assert any("UNKNOWN" in message and nonce in message for message in result["messages"])
    assert root_record.parse(turns.record).given == (2,)  # type: ignore[union-attr]
    status, _ = turns.stranger("PUT", UPDATE, {"nonce": nonce, "key": "00" * 33})
    assert status == 400


def test_an_unknown_attempt_between_two_runs_gets_no_share(turns: Turns) -> None:
    turns.turn("bob")
    nonce = unknown_attempt(turns)
    result = turns.turn("alice")
    assert any("UNKNOWN" in message and nonce in message for message in result["messages"])
    assert not result["complete"]
    assert "has 0 of 2 shares" in result["missing"]
    turns.turn("bob")
    assert turns.turn("alice")["complete"]
    turns.token("alice").succeeded()
    turns.token("alice", state="absent").succeeded()


def test_an_unknown_attempt_is_replaced_even_if_it_uses_the_recipients_pgp_key(turns: Turns) -> None:
    """Anybody can start an attempt with the recipient's public key, so the fingerprint does not prove who started it."""
    turns.stranger("DELETE", ATTEMPT)
    key = base64.b64encode(turns.ceremony.people["alice"].gpg("--export")).decode()
    _, response = turns.stranger("PUT", ATTEMPT, {"pgp_key": key})
    result = turns.turn("bob")
    assert any(response["nonce"] in message for message in result["messages"])
    _, attempt = turns.stranger("GET", ATTEMPT)
    assert attempt["nonce"] == json.loads(turns.record)["nonce"] != response["nonce"]
    assert attempt["progress"] == 1


def test_a_wrong_share_only_restarts_the_attempt(turns: Turns) -> None:
    turns.turn("bob")
    nonce = json.loads(turns.record)["nonce"]
    share = turns.ceremony.wrong_share.reveal()
    status, response = turns.stranger("PUT", UPDATE, {"nonce": nonce, "key": share})
    assert status == 400 and "aborted" in str(response)
    result = turns.turn("alice", "bob")
    assert any("has 0 shares, but playbooks submitted 1" in message for message in result["messages"])
    assert result["complete"]
    turns.token("alice").succeeded()
    turns.token("alice", state="absent").succeeded()


def test_a_token_is_generated_although_a_wrong_share_was_submitted_first(turns: Turns) -> None:
    turns.turn()
    nonce = json.loads(turns.record)["nonce"]
    share = turns.ceremony.wrong_share.reveal()
    assert turns.stranger("PUT", UPDATE, {"nonce": nonce, "key": share})[0] == 200
    result = turns.turn("bob", "alice")
    assert any("has 1 share, but playbooks submitted 0" in message for message in result["messages"])
    assert result["complete"]
    turns.token("alice").succeeded()
    turns.token("alice", state="absent").succeeded()


def test_a_token_is_generated_although_the_active_node_changes_between_two_runs(turns: Turns) -> None:
    turns.turn("bob")
    turns.step_down()
    result = turns.turn("alice")
    assert any("another node became active" in message for message in result["messages"])
    assert not result["complete"]
    turns.turn("bob")
    assert turns.turn("alice")["complete"]
    turns.token("alice").succeeded()
    turns.token("alice", state="absent").succeeded()
    turns.restart_standbys()


def test_a_re_elected_node_still_has_its_root_token_attempt(turns: Turns) -> None:
    """OpenBao keeps an attempt in the memory of a node that steps down. It must not be reported as unknown."""
    turns.turn("bob")
    before, nonce = turns.active, json.loads(turns.record)["nonce"]
    turns.step_down()
    assert any("another node became active" in message for message in turns.turn()["messages"])
    while turns.active is not before:
        turns.step_down()
    findings = root_token_findings([turns.record], [{"started": True, "nonce": nonce}], time.time())
    assert "unknown attempt" not in " ".join(finding.what for finding in findings)
    result = turns.turn("bob", "alice")
    assert [message for message in result["messages"] if "still had an earlier attempt" in message]
    assert not [message for message in result["messages"] if "UNKNOWN" in message]
    assert result["complete"]
    turns.token("alice").succeeded()
    turns.token("alice", state="absent").succeeded()
    turns.restart_standbys()


def test_shares_of_another_cluster_are_refused(turns: Turns) -> None:
    result = turns.run_on_node({
        "fingerprint": turns.ceremony.bundle["shares"][0]["fingerprint"],
        "pgp_key": base64.b64encode(turns.ceremony.people["alice"].gpg("--export")).decode(),
        "shares": [{"index": 2, "own": False, "key": "5a" * 33}, {"index": 1, "own": True, "key": "a5" * 32 + "01"}],
    })  # fmt: skip
    assert result["failed"]
    assert "does not accept the shares in the unseal bundle" in result["msg"]


# The write requests of one run: cancel an attempt, start a new one, submit two shares, create the final token, revoke a
# leftover token, and revoke the intermediate token that the shares produced.
GENERATE_CHANGES = 7


def interrupt_generate_root(turns: Turns, changes: int) -> bool:
    """Interrupt a run that makes every kind of change: it finds an unknown attempt, and the token of a killed run."""
    assert interrupted(turns.generate_root, after=3)  # the last share
    unknown_attempt(turns)
    return interrupted(turns.generate_root, changes, logouts=True)


def root_accessors(turns: Turns) -> set[str]:
    return {token["accessor"] for token in turns.root_tokens(turns.ceremony.root_token().reveal())}


def test_generate_root_can_be_retried_after_any_interruption(turns: Turns) -> None:
    before = root_accessors(turns)
    for changes in itertools.count(1):
        killed = interrupt_generate_root(turns, changes)
        if killed:
            turns.generate_root()
        token = turns.ceremony.api(turns.active).token(turns.clear())
        assert token is not None and token["ttl"] > 0, changes
        assert root_accessors(turns) - before == {token["accessor"]} == {json.loads(turns.record)["accessor"]}, changes
        assert json.loads(turns.record)["digest"] == hashlib.sha256(turns.token_file.read_bytes()).hexdigest(), changes
        turns.discard_root()
        if not killed:
            break
    assert changes == GENERATE_CHANGES + 1


@pytest.mark.parametrize("generated", range(1, GENERATE_CHANGES + 2))
def test_discard_root_can_be_retried_after_any_interruption(turns: Turns, generated: int) -> None:
    """The preceding generate_root run is interrupted after `generated` write requests. In the last case, it finishes."""
    before = root_accessors(turns)
    for changes in itertools.count(1):
        interrupt_generate_root(turns, generated)
        has_token = not root_record.parse(turns.record).needs_shares  # type: ignore[union-attr]
        killed = interrupted(turns.discard_root, changes, logouts=True)
        if killed:
            turns.discard_root()
        assert not turns.stranger("GET", ATTEMPT)[1]["started"], changes
        if not has_token:  # only a root token can revoke the token whose response was lost
            assert turns.record, changes
            turns.generate_root()
            turns.discard_root()
        assert (root_accessors(turns) - before, turns.record) == (set(), ""), changes
        if not killed:
            break
    assert changes > 1 or not has_token


def test_the_token_of_a_killed_and_discarded_run_is_revoked_by_the_next_run(turns: Turns) -> None:
    """Nobody has that token, and no attempt is in progress. The next run still revokes it."""
    first = turns.ceremony.root_token().reveal()
    before = {token["accessor"] for token in turns.root_tokens(first)}
    turns.turn("bob")
    remembered = turns.record
    assert turns.turn("alice")["complete"]
    assert turns.token(state="absent", record=remembered).succeeded()["record"]
    assert len(turns.root_tokens(first)) == len(before) + 1
    assert turns.turn("alice", "bob", operator="bob")["complete"]
    assert "that a killed run created" in str(turns.token("bob").succeeded()["messages"])
    turns.token("bob", state="absent").succeeded()
    assert {token["accessor"] for token in turns.root_tokens(first)} == before


def test_other_operators_take_over_if_the_recipient_is_unavailable_after_the_last_share(turns: Turns) -> None:
    """Other operators make their own token, and revoke the one that nobody can decrypt."""
    first = turns.ceremony.root_token().reveal()
    before = {token["accessor"] for token in turns.root_tokens(first)}
    turns.turn("alice", "bob")
    assert "for another operator revokes the token" in turns.token("bob", state="absent").refused()
    result = turns.turn("bob", "carol", operator="bob")
    assert "A root token for alice" in str(result["messages"])
    turns.token("bob").succeeded()
    turns.token("bob", state="absent").succeeded()
    assert {token["accessor"] for token in turns.root_tokens(first)} == before


def test_search_for_leftover_root_tokens_ignores_tokens_that_expire_meanwhile(turns: Turns) -> None:
    """On a service in use, some tokens expire after they were listed."""
    first = turns.ceremony.root_token().reveal()
    wanted = {"policies": ["default"], "ttl": "1s"}
    ended = threading.Event()

    def users() -> None:
        while not ended.is_set():
            for _ in range(20):
                turns.network(turns.active, "POST", "auth/token/create-orphan", wanted, first)

    at_work = threading.Thread(target=users)
    at_work.start()
    try:
        for _ in range(3):
            assert turns.turn("alice", "bob")["complete"]
            messages = turns.token("alice").succeeded()["messages"]
            assert not [message for message in messages if "could be checked" in message]
            turns.token("alice", state="absent").succeeded()
    finally:
        ended.set()
        at_work.join()


def test_a_file_that_cannot_be_decrypted_is_not_discarded(turns: Turns) -> None:
    """Its token may still be valid, so the file and the record must stay."""
    turns.turn("alice", "bob")
    bobs = load_public_key(str(turns.ceremony.operators[1]["pgp_key_file"]), datetime.datetime.now(datetime.UTC))
    turns.token_file.write_text(encrypt(Secret("s.nothing"), bobs))
    refused = turns.token("alice", state="absent").refused()
    assert "No available key decrypts" in refused
    assert str(turns.token_file) in refused
    turns.token("alice", "bob", state="absent").succeeded()


def test_discarding_with_an_outdated_token_file_does_not_revoke_the_current_token(turns: Turns) -> None:
    """An operator has two controllers, and one has the file of an old token."""
    turns.turn("alice", "bob")
    turns.token("alice").succeeded()
    earlier = turns.token_file.read_bytes()
    turns.token("alice", state="absent").succeeded()
    turns.turn("alice", "bob")
    turns.token("alice").succeeded()
    file, token, api = turns.token_file.read_bytes(), turns.clear(), turns.ceremony.api(turns.active)
    turns.token_file.write_bytes(earlier)
    assert "has another token in" in turns.token("alice", state="absent").refused()
    assert api.token_policies(token) == ["root"]
    turns.token_file.write_bytes(file)
    turns.token("alice", state="absent").succeeded()


def test_a_killed_discard_root_can_be_repeated(turns: Turns) -> None:
    turns.turn("alice", "bob")
    turns.token("alice").succeeded()
    remembered = turns.record
    turns.token("alice", state="absent").succeeded()
    again = turns.token("alice", state="absent", record=remembered).succeeded()
    assert "no longer valid" in str(again["messages"])
    turns.token("alice", state="absent", record="").succeeded()


def test_missing_keys_and_files_are_reported(turns: Turns) -> None:
    turns.turn("alice", "bob")
    assert turns.token("bob").refused() == Mentions("no keyring", "Ask alice")
    turns.token("alice").succeeded()
    with pytest.raises(CeremonyError, match="alice has a root token until"):
        turns.turn("bob", operator="bob")
    file = turns.token_file.read_bytes()
    turns.token_file.unlink()
    assert turns.token("alice", state="absent").refused() == Mentions("Ask alice", "controller that has the token")
    turns.token_file.write_bytes(file)
    turns.token("alice", state="absent").succeeded()


def test_a_second_attempt_for_another_operator_is_refused(turns: Turns) -> None:
    turns.turn("bob")
    with pytest.raises(CeremonyError, match="An attempt for alice is in progress"):
        turns.turn("carol", operator="bob")


@pytest.mark.parametrize("operator", ["mallory", ""])
def test_an_unknown_operator_is_refused(turns: Turns, operator: str) -> None:
    with pytest.raises(CeremonyError, match="alice, bob, carol"):
        turns.turn("bob", operator=operator)


def test_an_operator_without_a_share_is_refused(turns: Turns, tmp_path: Path) -> None:
    home = PgpHome.create()
    try:
        home.make_key("dave", algorithm="ed25519", encryption="cv25519")
        dave = {"name": "dave", "pgp_key_file": str(home.export(tmp_path / "dave.asc")), "shares": 1}
    finally:
        home.destroy()
    operators = turns.ceremony.operators
    turns.ceremony.operators = [*operators, dave]
    try:
        with pytest.raises(CeremonyError, match="has no share"):
            turns.turn("bob", operator="dave")
    finally:
        turns.ceremony.operators = operators
    assert OPERATORS


def test_playbook_submits_shares_without_printing_them(turns: Turns, tmp_path: Path) -> None:
    """Shares stay hidden even in verbose output. If Ansible would write them to a file on the node, they are not sent."""
    task = {
        "egi.secrets.generate_root": {
            "socket": str(turns.active.socket),
            "operator": "alice",
            "product": "openbao",
            "threshold": 2,
            "operators": turns.ceremony.operators,
            "bundle_file": str(turns.ceremony.bundle_file),
            "bundle": turns.ceremony.bundle_file.read_text(),
            "now": time.time(),
            "gnupg_homes": turns.ceremony.homes("alice", "bob"),
        },
        "register": "done",
    }
    print_result = {"ansible.builtin.debug": {"msg": "complete: {{ done.complete }}"}}
    here = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(json.dumps({"all": {"hosts": {"localhost": here}}}))
    playbook = tmp_path / "play.yml"
    playbook.write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task, print_result]}]))

    def play(**environment: str) -> str:
        command = [str(Path(sys.executable).with_name("ansible-playbook")), "-vvv", "-i", str(inventory), str(playbook)]
        settings = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1", **environment}
        result = subprocess.run(command, env=os.environ | settings, capture_output=True, text=True, check=False, cwd=ROOT)
        return result.stdout + result.stderr

    assert "No secret was sent" in " ".join(play(ANSIBLE_KEEP_REMOTE_FILES="1").split())
    assert turns.stranger("GET", ATTEMPT)[1]["progress"] == 0
    output = play()
    assert "complete: True" in output, output[-3000:]
    shares = [turns.ceremony.clear_share(number).reveal() for number in (1, 2, 3)]
    assert [number for number, share in enumerate(shares) if share in output] == []


def test_check_mode_uses_the_nodes_bundle_if_the_controller_has_none(turns: Turns) -> None:
    options: dict[str, Any] = {
        "operator": "alice",
        "operators": turns.ceremony.operators,
        "bundle_file": str(turns.ceremony.controller / "none.json"),
        "bundle": turns.ceremony.bundle_file.read_text(),
        "records": [],
        "now": time.time(),
    }
    assert "has 0 of 2 shares" in continue_attempt(options, turns.run_on_node, check_mode=True)["missing"]


ENDPOINTS = [
    (method, path)
    for method in ("GET", "PUT", "DELETE")
    for path in ("generate-root/attempt", "generate-root/update", "rekey/init", "rekey/update", "rekey/verify")
]


def test_unauthenticated_key_requests_are_refused_except_by_standbys_of_old_releases(turns: Turns) -> None:
    version = turns.network(turns.active, "GET", "sys/health")[1]["version"]
    found = {turns.network(turns.active, method, f"sys/{path}", {})[0] for method, path in ENDPOINTS}
    assert found == {405}
    accepted = {
        endpoint
        for endpoint in ENDPOINTS
        if turns.network(turns.standby, endpoint[0], f"sys/{endpoint[1]}", {})[0] in (200, 204)
    }
    exposed = {
        *itertools.product(("GET", "DELETE"), ("generate-root/attempt", "rekey/init")),
        ("PUT", "generate-root/attempt"),
    }
    assert accepted == (exposed if OPEN_STANDBYS.affects(version) else set())
    sealed = turns.standby
    sealed.restart()
    deadline = time.monotonic() + 60
    while turns.network(sealed, "GET", "sys/health")[0] != 503 and time.monotonic() < deadline:
        time.sleep(0.1)
    found = {turns.network(sealed, method, f"sys/{path}", {})[0] for method, path in ENDPOINTS}
    assert found == {503 if OPEN_STANDBYS.affects(version) else 405}
