"""`fedcloud secret undo`, and the copies that it needs."""

import json
import secrets
import stat
import sys
import time
from types import SimpleNamespace

import pytest
from egi_secrets_client.store.undo_copies import fingerprint
from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, invariant, rule, run_state_machine_as_test

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local.fedcloud.faults import COPY, WRITE, failing
from testkit.local.fedcloud.undo import journals, listed_copies, lockers, pauses, to_lockers
from testkit.local.personas import MEMBER, VO

__all__ = ["pauses"]  # fixture

DB = {"user": "ada", "password": "correct-horse"}
TEMPORARY = [429, 503, "lost", "unreachable"]


@pytest.fixture
def user(quick_user):
    quick_user.store("db", DB)
    quick_user.caches_login()
    return quick_user


def access_token(user):
    return {"OIDC_ACCESS_TOKEN": user.service.checkin.token(user.subject)}


def change_cached_login(user, **fields):
    (file,) = user.home.glob(".config/fedcloud/logins/*")
    file.write_text(json.dumps(json.loads(file.read_text()) | fields))
    return file


@pytest.mark.parametrize("examples", [2, pytest.param(40, marks=pytest.mark.long)])
def test_any_mix_of_changes_failures_and_undo_agrees_with_a_model(user, examples):
    paths, keys = st.sampled_from(["a", "a/b"]), st.sampled_from(["k", "before", "é"])
    contents = st.dictionaries(keys, st.sampled_from(["", "2", 2, 1.5, True, None, {"z": [], "a": "<\n"}]), min_size=1)
    # A fault of the write, and whether the server has applied the write.
    faults = st.none() | st.tuples(st.sampled_from([503, "lost", "interrupt"]), st.booleans()) | st.just((400, False))

    class Model(RuleBasedStateMachine):
        def __init__(self):
            super().__init__()
            self.folder, self.now, self.last = secrets.token_hex(4), {"a": None, "a/b": None}, {}
            self.unconfirmed, self.oldest = set(), {}

        def expect(self, command, path, *words, values=None, result, works=True, fault=None):
            kind, applied = fault or (0, True)
            with failing(WRITE if fault else (), kind, applied=applied) as failed:
                done = user.tries(command, f"{self.folder}/{path}", *words, stdin=json.dumps(values).encode())
            assert (done.code == 0) == (works and not failed), done.stderr
            if failed:
                self.unconfirmed.add(path)
            if works and applied and result != self.now[path]:
                if not (failed and command == "undo"):  # the user can repeat a failed undo
                    self.last[path] = (self.now[path], result)
                if not failed:
                    self.unconfirmed.discard(path)
                if path not in self.oldest:
                    self.oldest[path] = (listed_copies(user, f"{self.folder}/{path}")[0][0], self.now[path])
                self.now[path] = result

        @rule(path=paths, values=contents, fault=faults)
        def put(self, path, values, fault):
            self.expect("put", path, "-", "--force", values=values, result=values, fault=fault)

        @rule(path=paths, values=contents, key=keys, fault=faults)
        def patch(self, path, values, key, fault):
            rest = {name: value for name, value in (self.now[path] or {}).items() if name != key}
            remove, exists = [] if key in values else ["--remove", key], bool(self.now[path])
            self.expect(
                "patch", path, "-", "--force", *remove, values=values, result=rest | values, works=exists, fault=fault
            )

        @rule(path=paths, fault=faults)
        def delete(self, path, fault):
            is_folder = path == "a" and not self.now["a"] and bool(self.now["a/b"])
            self.expect("delete", path, result=None, works=not is_folder, fault=fault)

        @rule(path=paths, force=st.booleans(), fault=faults)
        def undo(self, path, force, fault):
            if path in self.unconfirmed and path not in self.last:  # either exit code is right, and nothing may change
                user.tries("undo", f"{self.folder}/{path}")
                return
            before, after = self.last.get(path, (None, None))
            works = path in self.last and (force or self.now[path] in (before, after))
            self.expect("undo", path, *["--force"] * force, result=before, works=works, fault=fault)

        @rule(path=paths)
        def restore_the_oldest_copy(self, path):
            if path in self.oldest:
                self.expect("undo", path, "--to", self.oldest[path][0], "--force", result=self.oldest[path][1])

        @rule(path=paths, values=contents, fault=st.sampled_from(TEMPORARY), applied=st.booleans())
        def put_while_the_copy_fails_once(self, path, values, fault, applied):
            with failing(COPY, fault, times=1, applied=applied):
                self.put(path, values, None)

        @rule(path=paths, fault=st.sampled_from([*TEMPORARY, "interrupt"]))
        def put_while_a_required_copy_fails(self, path, fault):
            with failing(COPY, fault):
                assert user.tries("put", f"{self.folder}/{path}", "never=stored", "--force", FEDCLOUD_UNDO="required").code

        @rule(path=paths, values=contents)
        def somebody_else_writes(self, path, values):
            if path not in self.unconfirmed:  # otherwise no client can know whether its own write took effect
                user.store(f"{self.folder}/{path}", values)
                self.now[path] = values

        @invariant()
        def the_server_agrees(self):
            assert {path: user.stored(f"{self.folder}/{path}") for path in self.now} == self.now

    fixed = {"deadline": None, "database": None, "derandomize": True, "suppress_health_check": list(HealthCheck)}
    run_state_machine_as_test(Model, settings=settings(max_examples=examples, stateful_step_count=20, **fixed))


def test_one_undo_reverts_two_identical_puts(user):
    for _ in range(2):
        user.runs("put", "db", "password=new", "--force")
    user.runs("undo", "./db")
    assert user.stored("db") == DB


def test_a_later_change_is_overwritten_only_with_force_and_can_be_brought_back(user):
    user.runs("delete", "db")
    user.store("db", {"theirs": "1"})
    assert ("--force" in user.tries("undo", "db").stderr, user.stored("db")) == (True, {"theirs": "1"})
    user.runs("undo", "db", "--force")
    assert user.stored("db") == DB
    user.runs("undo", "db")
    assert user.stored("db") == {"theirs": "1"}


def test_undo_stores_one_private_file_without_values_and_logout_revokes_its_locker(user):
    for command_line in ("put db password=new-horse --force", "delete db"):
        user.runs(*command_line.split())
    for command_line in ("put password=forgotten-horse k=v", "put -r password=forgotten-horse -"):
        assert user.tries(*command_line.split()).code

    (file,), (locker,) = journals(user), lockers(user)
    on_disk, info = "".join(path.read_text() for path in user.home.rglob("*") if path.is_file()), user.look_up(locker)
    assert [each for each in ("horse", fingerprint(DB), fingerprint({"password": "new-horse"})) if each in on_disk] == []
    assert (stat.S_IMODE(file.stat().st_mode), info["policies"], info["ttl"] <= 86400) == (0o600, ["default"], True)
    user.runs("logout")
    assert journals(user) == []
    with pytest.raises(RefusedError, match="403"):
        user.service.server.client(locker).names("cubbyhole")


@pytest.mark.parametrize(("copies", "code"), [(0, 1), (400, 0)])
def test_logout_repeats_its_request_only_if_many_copies_explain_the_timeout(user, copies, code):
    user.runs("put", "db", "k=v", "--force")
    (file,) = journals(user)
    file.write_text(file.read_text() + '{"size": 1100}\n' * copies)
    with failing(("POST auth/token/revoke-self",), "lost", times=2):
        assert (user.tries("logout").code, file.exists()) == (code, bool(code))


def test_commands_at_the_same_time_share_one_locker(user):
    for process in [user.start("put", f"s{number}", "k=v") for number in range(4)]:
        assert process.communicate(timeout=120) == (b"", b"")
    for number in range(4):
        user.runs("undo", f"s{number}")
    for surplus in lockers(user)[1:]:
        with pytest.raises(RefusedError):
            user.look_up(surplus)
    assert user.runs("list") == "db\n"


@pytest.mark.parametrize("case", ["on", "turned off", "vault token", "other user", "other service"])
def test_put_keeps_a_token_only_if_undo_is_enabled(user, case):
    variables, options = access_token(user), []
    if case == "turned off":
        variables = {"FEDCLOUD_UNDO": "0"}
    elif case == "vault token":
        variables = {"FEDCLOUD_VAULT_TOKEN": user.service.login_with(variables["OIDC_ACCESS_TOKEN"])}
    elif case == "other user":
        change_cached_login(user, subject="other@egi.eu")
        options = ["--oidc-access-token", variables["OIDC_ACCESS_TOKEN"]]
    elif case == "other service":
        change_cached_login(user, service="https://localhost:1")
    user.runs("put", "db", "k=v", "--force", *options, **variables)
    assert {bool(journals(user)), user.tries("undo", "db", *options, **variables).code == 0} == {
        case in ("on", "vault token")
    }


def test_undo_covers_the_token_for_a_vo_in_vault_token(user):
    user.variables["VAULT_TOKEN"], place = user.service.device(user.subject, VO, [MEMBER]), [user.subject, "--vo", VO]
    user.runs("put", *place, "k=v")
    for arguments in (place, ["db"]):
        assert user.tries("delete", *arguments).stderr == ""
        user.runs("undo", *arguments)
    assert (user.runs("get", *place, "k"), user.stored("db")) == ("v", DB)


def test_undo_spends_no_use_of_a_limited_token_and_says_that_there_is_no_copy(user):
    root = user.service.server.client()
    root.write("auth/jwt/role/three-uses", root.read("auth/jwt/role/personal") | {"token_num_uses": 3})
    token = user.service.login_with(user.service.checkin.token(user.subject), "three-uses")
    result = user.tries("delete", "db", VAULT_TOKEN=token)
    assert (result.code, "cannot be undone" in result.stderr, user.look_up(token)["num_uses"]) == (0, True, 1)


def test_a_refused_write_keeps_the_undo_copy_of_the_previous_change(user):
    user.runs("put", "db", "k=v", "--force")
    assert user.tries("put", "db", "k=-", stdin=b"x" * 1_100_000).code == 1
    user.runs("undo", "db")
    assert user.stored("db") == DB


def test_undo_copies_survive_a_second_login_and_are_separate_for_each_folder(user):
    user.runs("put", "db", "k=v", "--force")
    user.caches_login(VO, [MEMBER])
    assert "no undo copy" in user.tries("undo", "db", "--vo", VO).stderr
    for arguments in (["put", "k=1"], ["delete"], ["undo"]):
        user.runs(arguments[0], user.subject, *arguments[1:], "--vo", VO)
    user.runs("undo", "db")
    assert (user.stored("db"), user.runs("get", user.subject, "k", "--vo", VO)) == (DB, "1")


@pytest.mark.long
def test_undo_copies_stop_after_10_mb_and_no_outdated_copy_is_offered(user):
    user.runs("put", "db", "k=v", "--force")
    messages = [user.tries("put", "big", "k=-", f"n={number}", stdin=b"x" * 990_000).stderr for number in range(12)]

    assert (messages[:11], "10 MB" in messages[11]) == ([""] * 11, True)
    assert ("no undo copy" in user.tries("undo", "big", "--force").stderr, user.stored("big")["n"]) == (True, "11")
    user.runs("undo", "db", FEDCLOUD_UNDO="required")  # a small copy still fits
    assert user.stored("db") == DB


@pytest.mark.parametrize("first", ["put db k=2 --force", "undo db"])
def test_a_revoked_locker_gets_one_request_so_that_the_theft_alert_is_not_repeated(user, first):
    user.runs("put", "db", "k=1", "--force")
    user.service.server.client().write("auth/token/revoke", {"token": lockers(user)[0]})
    with user.audited() as requests:
        results = [user.tries(*command_line.split()) for command_line in (first, "put db k=3 --force", "undo db --force")]
    assert (len(to_lockers(requests)), results[1].code, "cannot be undone" in results[1].stderr) == (1, 0, True)
    assert (results[2].code, user.stored("db")) == (1, {"k": "3"})


@pytest.mark.parametrize("case", ["expired", "readable by others", "login revoked"])
def test_an_unusable_undo_locker_gets_no_request(user, case):
    user.runs("put", "db", "k=1", "--force")
    (file,) = journals(user)
    if case == "expired":
        file.write_text(file.read_text() + '{"until": 1}\n')
    elif case == "readable by others":
        file.chmod(0o644)
    else:
        login = json.loads((file.parents[1] / "logins" / file.name).read_text())
        user.service.server.client().write("auth/token/revoke", {"token": login["token"]})
    with user.audited() as requests:
        assert user.tries("undo", "db").code == 1
        user.tries("put", "db", "k=2", "--force")
    assert to_lockers(requests) == []


def test_a_write_succeeds_if_the_undo_journal_cannot_be_written(user):
    (user.home / ".config/fedcloud/undo").touch()
    with user.audited() as requests:
        result = user.tries("put", "db", "k=v", "--force")
    assert (result.code, "cannot be undone" in result.stderr, ("update", "auth/token/create") in requests) == (
        0,
        True,
        False,
    )


@pytest.mark.parametrize("carried_out", [False, True])
def test_an_undo_whose_response_is_lost_can_be_repeated(user, carried_out):
    user.runs("delete", "db")
    with failing(WRITE, "lost", applied=carried_out):
        assert user.tries("undo", "db").code == 1
    user.runs("undo", "db")
    assert user.stored("db") == DB


def test_put_replaces_a_secret_nested_too_deeply_for_undo_with_a_warning(user):
    try:
        user.store("db", json.loads('{"k":' * 600 + "1" + "}" * 600))
    except RefusedError:
        pytest.skip("This server stores no secret with so many levels.")
    result = user.tries("put", "db", "k=v", "--force")
    assert (result.code, "cannot be undone" in result.stderr) == (0, True), result.stderr
    assert user.stored("db") == {"k": "v"}


def test_undo_works_with_oidc_agent_and_only_the_copy_uses_the_cached_token(user, monkeypatch):
    agent = SimpleNamespace(get_access_token=lambda *_, **__: user.service.checkin.token(user.subject))
    monkeypatch.setitem(sys.modules, "liboidcagent", agent)
    user.variables["OIDC_SOCK"] = str(user.home / "agent")
    with user.audited() as requests:
        user.runs("put", "db", "password=new", "--force")
    user.runs("undo", "db")

    assert (requests[0][1], requests[-1][1], user.stored("db")) == ("auth/jwt/login", "auth/token/revoke-self", DB)


def test_nothing_is_stored_on_the_machine_without_a_cached_login(quick_user):
    quick_user.runs("put", "db", "k=v", "--force")
    result = quick_user.tries("delete", "db", FEDCLOUD_UNDO="required")
    assert (result.code, "fedcloud secret login" in result.stderr, quick_user.stored("db")) == (1, True, {"k": "v"})
    assert list(quick_user.home.iterdir()) == []


@pytest.mark.parametrize("cause", ["expired", "revoked", "another user can read"])
def test_put_with_an_access_token_only_warns_if_the_cached_login_is_unusable(user, cause):
    user.runs("put", "db", "k=1", "--force")
    file = change_cached_login(user, until=1 if cause == "expired" else 2**40)
    if cause == "revoked":
        user.service.server.client().write("auth/token/revoke", {"token": json.loads(file.read_text())["token"]})
    elif cause != "expired":
        file.chmod(0o644)
    with user.audited() as requests:
        result = user.tries("put", "db", "k=2", "--force", **access_token(user))
        assert user.tries("undo", "--list", "db", **access_token(user)).code == 1
    assert (result.code, cause in result.stderr, user.stored("db"), to_lockers(requests)) == (0, True, {"k": "2"}, [])


@pytest.mark.parametrize("fault", TEMPORARY)
@pytest.mark.parametrize("step", ["GET auth/token/lookup-self", "POST auth/token/create", *COPY])
def test_a_temporary_failure_of_the_undo_copy_is_retried(user, step, fault):
    with failing((step,), fault, times=2) as failed:
        result = user.tries("delete", "db", **access_token(user))
    user.runs("undo", "db")
    assert (len(failed), result.stderr, user.stored("db")) == (2, "", DB)


@pytest.mark.parametrize("fault", TEMPORARY)
def test_a_change_proceeds_without_an_undo_copy_after_five_seconds_of_retries(user, pauses, fault):
    with failing(COPY, fault) as failed:
        result = user.tries("put", "db", "k=1", "--force")
    assert (result.code, "cannot be undone" in result.stderr, "`undo`" in result.stderr) == (0, True, False), result.stderr
    assert (4 < sum(pauses) <= 5, len(failed)) == (True, len(pauses) + 1)
    user.runs("delete", "db")
    user.runs("undo", "db")
    assert user.stored("db") == {"k": "1"}


@pytest.mark.parametrize(("seconds", "warning"), [(30, "cannot be undone"), (400, "can be undone only until")])
def test_the_warning_about_a_missing_undo_copy_precedes_the_write(user, seconds, warning):
    change_cached_login(user, until=time.time() + seconds)
    with failing(WRITE, "interrupt"):
        result = user.tries("delete", "db")
    assert (warning in result.stderr, user.stored("db")) == (True, DB), result.stderr


@pytest.mark.parametrize("command", ["put db k=2 --force", "patch db k=2", "delete db", "copy other db --force", "undo db"])
def test_failure_of_a_required_undo_copy_keeps_the_secret_and_the_previous_copy(user, command):
    user.store("other", {"k": "2"})
    user.runs("put", "db", "k=1", "--force", FEDCLOUD_UNDO="required")
    with failing(COPY, 503):
        result = user.tries(*command.split(), FEDCLOUD_UNDO="required")
    assert (result.code, "FEDCLOUD_UNDO=required" in result.stderr, user.stored("db")) == (1, True, {"k": "1"})
    user.runs("undo", "db")
    assert user.stored("db") == DB


def test_misspelt_undo_mode_causes_a_warning(user):
    assert "0, 1 or required" in user.tries("delete", "db", FEDCLOUD_UNDO="require").stderr


def test_small_undo_copies_are_still_made_after_large_ones_reach_the_limit(user):
    user.runs("put", "big", "k=-", stdin=b"x" * 30_000)
    (file,) = journals(user)
    file.write_text(file.read_text() + '{"size": 10000000}\n')
    assert "10 MB" in user.tries("delete", "big").stderr
    user.runs("delete", "db")
    user.runs("undo", "db")
    assert user.stored("db") == DB


@pytest.mark.parametrize("requests", [WRITE, WRITE + COPY], ids=["with a copy", "without a copy"])
def test_the_previous_change_can_be_undone_after_a_failed_write(user, requests):
    user.runs("put", "db", "password=oops", "--force")
    with failing(requests, 503):
        assert user.tries("patch", "db", "k=v").code == 1
    user.runs("undo", "db")
    assert user.stored("db") == DB


def test_an_unconfirmed_write_without_a_copy_is_not_mistaken_for_an_older_change(user):
    user.runs("put", "db", "k=1", "--force")
    with failing(COPY, 503), failing(WRITE, "lost", applied=True):
        user.tries("put", "db", "k=2", "--force")
    assert ("--list" in user.tries("undo", "db", "--force").stderr, user.stored("db")) == (True, {"k": "2"})


def test_a_repeated_undo_of_an_unconfirmed_change_goes_back_only_one_step(user):
    user.runs("put", "db", "k=1", "--force")
    for command, applied in (("put db k=2 --force", True), ("put db k=3 --force", False), ("undo db", True)):
        with failing(WRITE, "lost", applied=applied):
            user.tries(*command.split())
    user.runs("undo", "db")
    assert user.stored("db") == {"k": "1"}


def test_older_copies_are_listed_without_values_and_can_be_restored(user):
    for command in ("put db pw=horse -e phrase --force", "delete db", "put db k=horse --force"):
        user.runs(*command.split())
    ids, keys = zip(*listed_copies(user, "db"), strict=True)
    assert keys == ("(the secret did not exist)", "'pw' (encrypted)", "'password', 'user'")
    assert "horse" not in user.runs("undo", "--list", "db")

    for _ in range(2):
        user.runs("undo", "db", "--to", ids[2])
        assert user.stored("db") == DB
    user.runs("undo", "db")
    assert user.stored("db") == {"k": "horse"}


def test_a_copy_is_not_restored_to_another_path_or_over_another_users_change(user):
    user.runs("delete", "db")
    ((copy_id, _),) = listed_copies(user, "db")
    user.store("db", {"theirs": "1"})
    commands = (f"other --to {copy_id}", f"db --to {copy_id}", "db --to=", f"db --list --to {copy_id}")
    assert [user.tries("undo", *command.split()).code for command in commands] == [1, 1, 2, 2]
    assert (user.stored("db"), user.stored("other")) == ({"theirs": "1"}, None)
