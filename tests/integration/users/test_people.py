"""Tests blocking users, removing users, and the storage usage report. The server has the lab's configuration."""

import json
import re
import secrets
import sys
import time
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError, UnreachableError, UserError
from ansible_collections.egi.secrets.plugins.plugin_utils.api import accessors
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import TimedOutError, Transport
from ansible_collections.egi.secrets.plugins.plugin_utils.users import blocks, folders
from testkit.local import personas
from testkit.local.configured import OPERATOR
from testkit.local.people import drift_check, run_as_operator
from testkit.local.personas import MEMBER, VO, PersonaService, play, service
from testkit.local.plugins import start_plugin
from testkit.local.servers import server_binary
from testkit.messages import Mentions
from testkit.server_versions import CASE_INSENSITIVE_ALIASES, LITERAL_PATHS, version_of

__all__ = ["service"]  # fixture
SHARED = f"secrets/vos/{VO}/shared"
pytestmark = pytest.mark.long


class User:
    """A new user with one secret."""

    def __init__(self, service: PersonaService, monkeypatch: pytest.MonkeyPatch) -> None:
        self.service, self.subject = service, f"{secrets.token_hex(32)}@egi.eu"
        self.secret = f"secrets/users/{self.subject}/own"
        monkeypatch.setitem(personas.PEOPLE, self.subject, self.subject)
        monkeypatch.setitem(personas.ENTITLEMENTS, self.subject, [MEMBER])
        self.logins = {
            "jwt": lambda: service.login(self.subject, VO),
            "oidc": lambda: service.web(self.subject),
            "vo": lambda: service.device(self.subject, VO, [MEMBER]),
        }

    def use(self, *methods: str) -> list[str]:
        """Log in, and write a secret. Return the tokens, and a locker."""
        tokens = [self.logins[method]() for method in methods]
        self.service.server.client(tokens[0]).write(self.secret, {"password": "in clear"})
        return [*tokens, self.service.locker(tokens[0])]

    def works(self, token: str) -> bool:
        try:
            return bool(self.service.server.client(token).read("auth/token/lookup-self"))
        except RefusedError:
            return False

    def open_logins(self) -> list[str]:
        found = []
        for method, log_in in self.logins.items():
            try:
                found += [method] * self.works(log_in())
            except RefusedError, AssertionError:
                continue
        return found

    def wrap(self, token: str, path: str) -> str:
        client = self.service.server.client(token)._transport
        response = client.request("GET", f"/v1/{path}", {"X-Vault-Token": token, "X-Vault-Wrap-TTL": "10m"})
        return response.json()["wrap_info"]["token"]

    def change(self, state: str, **options):
        return run_as_operator(
            self.service, "person", **{"person": self.subject, "state": state, "subjects": ["*@egi.eu"], **options}
        )


def can_unwrap(service: PersonaService, wrapping_token: str) -> bool:
    try:
        return bool(service.server.client(wrapping_token).write("sys/wrapping/unwrap", {}))
    except RefusedError:
        return False


@pytest.fixture
def person(service, monkeypatch):
    user = User(service, monkeypatch)
    yield user
    user.change("unblocked")


def test_a_block_covers_every_auth_method_including_unused_ones(person):
    tokens = person.use("jwt")
    report = person.change("blocked", why="stolen laptop").succeeded()
    assert (person.open_logins(), list(filter(person.works, tokens))) == ([], [])
    assert "Logins: 1, lockers: 1" in report["messages"][1]
    assert not any(token in report.output for token in tokens)
    assert person.change("blocked")["changed"] is False


def test_unblocking_does_not_revive_tokens_and_keeps_the_secrets(person, service):
    tokens = person.use("jwt", "oidc", "vo")
    person.change("blocked").succeeded()
    person.change("unblocked").succeeded()
    assert list(filter(person.works, tokens)) == []
    assert person.open_logins() == ["jwt", "oidc", "vo"]
    assert service.server.client(person.logins["jwt"]()).read(person.secret) == {"password": "in clear"}


def test_other_users_are_not_affected(person, service, monkeypatch):
    other = User(service, monkeypatch)
    tokens = other.use("jwt", "oidc")
    wrapped = other.wrap(tokens[0], other.secret)
    person.use("jwt")
    person.change("removed", all_wrapped=True).succeeded()
    person.change("blocked", all_wrapped=True).succeeded()
    assert all(map(other.works, tokens))
    assert can_unwrap(service, wrapped)


def test_wrapped_responses_are_revoked_or_listed(person, service):
    token = person.use("jwt")[0]
    service.server.client(token).write(SHARED, {"a": "b"})
    own, shared = person.wrap(token, person.secret), person.wrap(token, SHARED)
    report = person.change("blocked").succeeded()
    assert not can_unwrap(service, own)
    assert [each["path"] for each in report["still_open"]] == [SHARED]
    assert person.change("blocked", all_wrapped=True)["still_open"] == []
    assert not can_unwrap(service, shared)


def test_the_status_lists_a_block_and_reports_no_undeclared_permission(person, service):
    person.use("jwt")
    person.change("blocked", why="stolen laptop").succeeded()
    for most in (0, 1):
        found = drift_check(service, most_entities=most)
        assert [(each["subject"], each["by"], each["why"]) for each in found["blocked"]] == [
            (person.subject, "alice", "stolen laptop")
        ]
        assert (found["open_blocks"], found["grants"], found["foreign"]) == ([], [], [])


def test_a_manual_block_from_an_earlier_release_is_reported_and_can_be_lifted(person, service):
    tokens, root = person.use("jwt"), service.server.client()
    entity = service.server.client(tokens[0]).read("auth/token/lookup-self")["entity_id"]
    root.write(f"identity/entity/id/{entity}", {"disabled": True})
    assert "can still log in through auth/oidc" in drift_check(service)["open_blocks"][0]
    person.change("unblocked").succeeded()
    assert list(filter(person.works, tokens)) == []
    assert "jwt" in person.open_logins()


def test_an_interrupted_block_grants_no_access_and_the_next_run_completes_it(service, monkeypatch):
    request = Server.request
    for allowed in range(40):
        person, written = User(service, monkeypatch), []
        tokens = person.use("jwt", "oidc")

        def dying(self, method, path, *arguments, written=written, allowed=allowed, **options):
            if method != "GET" and path.startswith(("identity/entity", "auth/token/revoke-accessor")):
                written.append(path)
            if len(written) > allowed:  # cleanup requests fail too
                raise RuntimeError("killed")
            return request(self, method, path, *arguments, **options)

        with monkeypatch.context() as patched:
            patched.setattr(Server, "request", dying)
            killed = person.change("blocked").failed
        if killed and any(map(person.works, tokens)) and drift_check(service)["blocked"]:
            assert drift_check(service)["open_blocks"], f"after {allowed} writes, the status calls it blocked"
        person.change("blocked").succeeded()
        assert (person.open_logins(), list(filter(person.works, tokens))) == ([], []), f"after {allowed} writes"
        person.change("unblocked").succeeded()
        assert list(filter(person.works, tokens)) == []
        if not killed:
            break
    assert 6 < allowed < 39
    assert drift_check(service)["foreign"] == []


@pytest.mark.parametrize("same_user", [False, True])
@pytest.mark.parametrize("during", ["auth/approle/login", "identity/entity-alias", "auth/token/revoke-accessor"])
def test_two_blocks_at_the_same_time_both_succeed(person, service, monkeypatch, during, same_user):
    other = person if same_user else User(service, monkeypatch)
    tokens, request, pending = [*person.use("jwt"), *other.use("jwt")], Server.request, [other]

    def overtaken(self, method, path, *arguments, **options):
        if path == during and pending:
            with start_plugin("person", **second_run, person=pending.pop().subject) as process:
                results.append(json.loads(process.communicate()[0]))
        return request(self, method, path, *arguments, **options)

    cluster, results = service.server.cluster, []
    second_run = {"nodes": cluster.arguments, "ca_file": str(cluster.ca_file), "jwt": service.checkin.token(OPERATOR)}
    second_run |= {"state": "blocked", "subjects": ["*@egi.eu"], "people": []}
    monkeypatch.setattr(Server, "request", overtaken)
    person.change("blocked").succeeded()

    assert [result.get("state") for result in results] == ["blocked"], results
    assert (person.open_logins(), other.open_logins(), list(filter(person.works, tokens))) == ([], [], [])
    other.change("unblocked").succeeded()


def test_a_block_removes_old_permissions_but_not_those_of_a_run_for_another_user(person, service):
    root, in_use = service.server.client(), f"change-person-0a-{int(time.time())}-0b"
    for name in ("change-person-0a-1000-0b", in_use):
        root.write(f"sys/policies/acl/{name}", {"policy": blocks.POLICY})
        root.write(f"auth/approle/role/{name}", {"token_policies": [name]})

    person.change("blocked").succeeded()

    for folder in ("sys/policies/acl", "auth/approle/role"):
        assert [name for name in root.names(folder) if name.startswith("change-person")] == [in_use]
        root.delete(f"{folder}/{in_use}")


def test_a_user_is_found_by_what_ask_audit_prints(person, service):
    token = person.use("jwt")[0]
    entity = service.server.client(token).read("auth/token/lookup-self")["entity_id"]
    for printed in (f"{person.subject[:8]}…", f"entity {entity}", f" {person.subject}\n"):
        assert person.change("blocked", person=printed, check_mode=True)["subject"] == person.subject
    assert person.works(token), "check mode"


@pytest.mark.parametrize(
    ("state", "name", "expected"),
    [
        ("blocked", "", "No user is given"),
        ("blocked", "alice", "your own account"),
        ("blocked", "mallory", "not a subject like *@egi.eu"),
        ("blocked", "deadbeef…", "nobody who has logged in"),
        ("removed", "*@egi.eu", "not a subject"),
        ("removed", "+/x@egi.eu", "not a subject"),
        ("removed", 'a" {} path "secrets/x@egi.eu', "not a subject"),
    ],
)
def test_invalid_requests_are_refused(service, state, name, expected):
    assert expected in run_as_operator(service, "person", person=name, state=state, subjects=["*@egi.eu"]).refused()


def test_another_spelling_blocks_the_user_or_names_them(person):
    token = person.use("jwt")[0]

    result = person.change("blocked", person=person.subject.upper())

    if CASE_INSENSITIVE_ALIASES.affects(version_of(server_binary())) or not result.failed:
        assert (result.succeeded()["subject"], person.works(token)) == (person.subject, False)
    else:
        assert f"-e person={person.subject}" in result.refused()


@pytest.mark.parametrize("state", ["blocked", "unblocked", "removed"])
def test_another_spelling_is_named_if_aliases_are_case_sensitive(person, monkeypatch, state):
    write = Server.write

    def case_sensitive(self, path, body):
        response = write(self, path, body)
        names = [each["name"] for each in (response.get("data") or {}).get("aliases") or ()]
        return {} if "alias_name" in body and body["alias_name"] not in names else response

    token = person.use("jwt")[0]
    monkeypatch.setattr(Server, "write", case_sensitive)
    typed = person.subject.upper().replace("@EGI.EU", "@egi.eu")

    assert f"-e person={person.subject}. Nothing was changed" in person.change(state, person=typed).refused()
    assert person.works(token)


def test_a_subject_that_nobody_has_used_is_blocked_with_a_warning(person):
    assert "nobody has ever logged in" in " ".join(person.change("blocked")["messages"])
    assert person.open_logins() == []


def test_a_removal_deletes_the_folder_and_the_entities_and_reads_nothing(person, service, monkeypatch):
    tokens, root = person.use("jwt", "oidc"), service.server.client()
    for name in ("a/b/c", "a", "with space", "ü%2F?#"):
        root.write(f"secrets/users/{person.subject}/{name}", {"a": "in clear"})
    assert "needs the whole subject" in person.change("removed", person=f"{person.subject[:8]}…").refused()
    policies, write = [], Server.write
    monkeypatch.setattr(
        Server, "write", lambda self, path, body: policies.append(body.get("policy", "")) or write(self, path, body)
    )

    report = person.change("removed").succeeded()

    assert "Deleted secrets: 5, logins: 2, lockers: 1" in report["messages"][0]
    assert [line for text in policies for line in text.splitlines() if "secrets/" in line and "read" in line] == []
    assert root.names(f"secrets/users/{person.subject}/") == []
    assert person.subject not in json.dumps(root.request("LIST", "identity/entity/id"))
    assert list(filter(person.works, tokens)) == []
    assert person.change("removed")["changed"] is False


def test_a_removal_also_deletes_the_folder_of_the_older_layout(person, service):
    root = service.server.client()
    root.write(f"secrets/{person.subject}/a/b", {"a": "b"})

    person.change("removed").succeeded()

    assert root.names(f"secrets/{person.subject}/") == []


def test_a_blocked_user_stays_blocked_after_a_removal(person):
    person.use("jwt")
    person.change("blocked").succeeded()
    assert "stays blocked" in person.change("removed")["messages"][1]
    assert person.open_logins() == []


@pytest.mark.parametrize("blocked", [False, True])
def test_a_resumed_removal_names_the_backup_from_before_the_first_deletion(person, service, monkeypatch, blocked):
    first, second, third = ({"name": f"{time}.backup", "taken": time, "received": time + 0.5} for time in (60, 120, 180))
    root = service.server.client()
    person.use("jwt")
    root.write(f"{person.secret}2", {"a": "b"})
    if blocked:
        person.change("blocked").succeeded()

    def delete_one(server, _subject):
        server.delete(person.secret)
        raise UnreachableError("n1", "the run ends here")

    with monkeypatch.context() as patch:
        patch.setattr(folders, "remove", delete_one)
        interrupted = person.change("removed", backup=first)
    assert interrupted.failed
    assert "(60.backup)" in interrupted.output

    resumed = person.change("removed", backup=second).succeeded()

    assert " ".join(resumed["messages"]) == Mentions("Deleted secrets: 1", "(60.backup)", "-e before=1970-01-01T00:01:01")
    assert "120.backup" not in resumed.output
    root.write(person.secret, {"a": "restored"})
    assert "(180.backup)" in " ".join(person.change("removed", backup=third)["messages"]), "a new removal"
    assert person.change("removed", backup=third)["changed"] is False


def test_the_largest_folders_are_named(person, service):
    token, locker = person.use("jwt")
    for number in range(6):
        service.server.client(token).write(f"{person.secret}{number}", {"a": "x" * 500_000})
    service.server.client(locker).write("cubbyhole/large", {"a": "x" * 900_000})
    report = run_as_operator(service, "usage").succeeded()
    first, second = report["folders"][:2]
    assert (first["folder"], first["records"], round(first["size"], -5)) == (f"users/{person.subject}", 7, 3_000_000)
    assert (second["folder"], round(second["size"], -5)) == ("lockers and wrapped answers", 900_000)
    assert "3.0 MB" in report["screen"][2]
    person.change("removed").succeeded()
    assert sum(folder["size"] for folder in run_as_operator(service, "usage")["folders"]) < 900_000


def test_check_mode_says_changed_only_if_a_block_would_begin_or_end(person):
    def expected():
        return [person.change(state, check_mode=True)["changed"] for state in ("blocked", "unblocked")]

    person.use("jwt")
    assert expected() == [True, False]
    person.change("blocked").succeeded()
    assert expected() == [False, True]
    assert person.open_logins() == []


def test_user_blocked_only_by_an_interrupted_removal_is_not_listed_as_blocked(person, service):
    person.change("blocked", why=blocks.REMOVAL).succeeded()
    assert person.subject not in run_as_operator(service, "blocked_people")["subjects"]


def test_the_playbooks_for_managing_users_work(person, service, monkeypatch):
    monkeypatch.setenv("LAB_HOSTS", "vault")  # without the Dynamic DNS for users
    monkeypatch.setenv("ANSIBLE_SSH_EXECUTABLE", "false")  # a block needs no SSH
    tokens = person.use("jwt")
    for playbook, fragment in (("block_user", "is blocked"), ("unblock_user", "can log in again")):
        result = play(service, f"egi.secrets.operate.{playbook}", "-e", f"person={person.subject}")
        assert (result.returncode, fragment in result.stdout) == (0, True), result.stdout + result.stderr
        assert len(result.stdout.splitlines()) < 20
        assert ("no verified backup has it yet" in result.stdout) == (playbook == "block_user")
    assert list(filter(person.works, tokens)) == []


def test_the_playbook_names_the_backup_before_it_deletes_a_secret(person, service, tmp_path):
    backup = {"name": "first.backup", "verified": True, "taken": 60, "received": 60.5}
    report = json.dumps({"host": "store", "now": 100, "sent": {}, "backups": [backup]})
    scripts = {"secrets-backup": f"echo '{report}'", "python": f'PATH={tmp_path}:$PATH exec {sys.executable} "$@"'}
    for name, script in scripts.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    here = f"ansible_connection=local ansible_become=false ansible_python_interpreter={tmp_path}/python"
    options = f"{here} person={person.subject} new_backup=false"
    person.use("jwt")

    result = play(service, "egi.secrets.operate.remove_user", "-e", options, LAB_HOSTS="vault")

    output = " ".join(result.stdout.split())
    assert result.returncode == 0, result.stdout + result.stderr
    before, _, after = output.partition("Deleted secrets: 1")
    assert "(first.backup) is from before the removal" in before
    assert f"restore_secrets -e folder=users/{person.subject} -e before=1970-01-01T00:01:01" in after


def test_a_block_with_new_backup_false_attempts_no_backup(person, service, monkeypatch):
    monkeypatch.setenv("LAB_HOSTS", "vault")
    monkeypatch.setenv("ANSIBLE_SSH_EXECUTABLE", "false")  # so an attempt would end with a warning
    tokens = person.use("jwt")
    result = play(service, "egi.secrets.operate.block_user", "-e", f"person={person.subject}", "-e", "new_backup=false")
    assert (result.returncode, "no verified backup has it yet" in result.stdout) == (0, False), result.stdout + result.stderr
    assert list(filter(person.works, tokens)) == []


@pytest.mark.parametrize("state", ["blocked", "removed"])
def test_a_broken_token_entry_of_another_user_is_reported_and_stops_nothing(person, service, state):
    other, large = service.login("dan"), "secrets/users/dan@egi.eu/large"
    service.server.client(other).write(large, {"value": json.dumps({f"k{number}": "v" for number in range(40_000)})})
    with pytest.raises(KeyError, match="wrap_info"):  # the server responds with `internal error`
        person.wrap(other, large)
    wrapped = person.wrap(person.use("jwt")[0], person.secret)

    output = " ".join(person.change(state).succeeded()["messages"])

    assert "token entries that the server cannot read were skipped" in output
    with pytest.raises(RefusedError):
        service.server.client(wrapped).write("sys/wrapping/unwrap", {})


@pytest.mark.parametrize("state", ["blocked", "removed"])
def test_a_list_of_tokens_that_is_cut_off_fails_the_run_after_the_block(person, service, monkeypatch, state):
    tokens, send, lists = person.use("jwt"), Transport.send, []

    def cut_off(transport, method, path, *arguments, **options):
        if path != "auth/token/accessors":
            return send(transport, method, path, *arguments, **options)
        lists.append(path)
        content = {"data": {"keys": ["a"]}, "warnings": ['associated error is "context canceled"']}
        return SimpleNamespace(status_code=200, content=json.dumps(content).encode())

    monkeypatch.setattr(Transport, "send", cut_off)

    assert person.change(state).refused() == Mentions("is blocked in the cluster", "only a part of the list")
    assert (person.open_logins(), list(filter(person.works, tokens)), len(lists)) == ([], [], 1)
    assert service.server.client().read(person.secret)


def with_policy(service: PersonaService, policy: str) -> Server:
    root = service.server.client()
    root.write("sys/policies/acl/limited", {"policy": policy})
    return service.server.client(root.write("auth/token/create", {"policies": ["limited"]})["auth"]["client_token"])


def test_a_denied_token_lookup_is_not_mistaken_for_broken_entries(service):
    with pytest.raises(RefusedError, match="lookup-accessor: HTTP 403"):
        accessors.look_up_all(with_policy(service, 'path "auth/token/accessors/*" { capabilities = ["list", "sudo"] }'))


def test_secrets_with_unusual_names_are_removed(person, service):
    token = person.use("jwt")[0]
    send = service.server.client(token)._transport.request
    for name, status in {"%FF": 500, "a%2F%2Fb": 204, "%2F%2F%2Fc": 204, "%252e": 204, "x" * 2000: 204}.items():
        assert send("POST", f"/v1/{person.secret}{name}", {"X-Vault-Token": token}, json={"a": "b"}).status_code == status
    assert "Deleted secrets: 5" in person.change("removed").succeeded()["messages"][0]


def test_a_removal_ends_if_a_newer_server_cannot_reach_a_path_with_an_extra_slash(service, monkeypatch):
    root, folder, request, sent = service.server.client(), "secrets/users/slash@egi.eu/", Server.request, []
    for name in ("a//b", "a/c"):
        root.write(folder + name, {"a": "b"})

    def without_extra_slashes(self, method, path, *arguments, **options):
        sent.append(path)
        assert len(sent) < 100, "the removal does not end"
        return request(self, method, re.sub("/+", "/", path), *arguments, **options)

    monkeypatch.setattr(Server, "request", without_extra_slashes)

    if LITERAL_PATHS.affects(version_of(server_binary())):
        with pytest.raises(UserError, match=r"Deleted secrets: 1\. .*/a// is left, because its secrets have an extra slash"):
            folders.remove(root, "slash@egi.eu")
    else:
        assert folders.remove(root, "slash@egi.eu") == 2


def test_a_refused_entry_does_not_stop_the_removal_of_the_others(service):
    root, folder = service.server.client(), "secrets/users/stuck@egi.eu/"
    for name in ("a", "a/b", "c", "d/e"):
        root.write(folder + name, {"a": "b"})
    limited = with_policy(
        service, folders.removal_policy("stuck@egi.eu") + f'path "{folder}a*" {{ capabilities = ["deny"] }}'
    )
    with pytest.raises(UserError, match=r"Deleted secrets: 2\. Entries that are left: 2"):
        folders.remove(limited, "stuck@egi.eu")
    assert root.names(folder) == ["a", "a/"]


def time_out(monkeypatch, is_slow):
    """Let the requests for some paths time out, as they do on a busy server."""
    send = Transport.send

    def send_or_time_out(transport, method, path, *arguments, **options):
        if is_slow(path):
            raise TimedOutError
        return send(transport, method, path, *arguments, **options)

    monkeypatch.setattr(Transport, "send", send_or_time_out)


def test_long_names_that_time_out_are_shortened_and_do_not_stop_a_removal(service, monkeypatch):
    root, folder, slow = service.server.client(), "secrets/users/slow@egi.eu/", "x" * 2000
    for name in ("a", slow, f"{slow}/b", "y" * 3000, "z/z/z"):
        root.write(folder + name, {"a": "b"})
    time_out(monkeypatch, lambda path: slow in path)

    with pytest.raises(UserError, match=r"secrets: 3\. Entries that are left: 2\..*/x{1,200}\.\.\. \(202. characters\)"):
        folders.remove(root, "slow@egi.eu")
    assert root.names(folder) == [slow, f"{slow}/"]


def test_a_node_that_stops_responding_ends_a_removal(service, monkeypatch):
    root = service.server.client()
    root.write("secrets/users/cut@egi.eu/" + "x" * 2000, {"a": "b"})
    time_out(monkeypatch, lambda path: not path.endswith("/"))

    with pytest.raises(UnreachableError):
        folders.remove(root, "cut@egi.eu")
