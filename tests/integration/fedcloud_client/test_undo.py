"""`fedcloud secret undo`, and the copies that it needs."""

from __future__ import annotations

import json
import secrets
import stat

import pytest
from egi_secrets_client.base.service import UncertainError
from egi_secrets_client.store.folder import Folder
from egi_secrets_client.store.undo_copies import fingerprint
from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, invariant, rule, run_state_machine_as_test

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from tests.integration.test_access import MEMBER, VO

DB = {"user": "ada", "password": "correct-horse"}


@pytest.fixture
def user(quick_user):
    quick_user.store("db", DB)
    quick_user.caches_login()
    return quick_user


def journals(user):
    return sorted(user.home.glob(".config/fedcloud/undo/*"))


def lockers(user):
    events = [json.loads(line) for file in journals(user) for line in file.read_text().splitlines()]
    return [each["locker"] for each in events if "locker" in each]


def to_lockers(requests):
    return [path for _, path in requests if path.startswith("cubbyhole/")]


@pytest.mark.parametrize("examples", [2, pytest.param(25, marks=pytest.mark.long)])
def test_any_mix_of_changes_and_undo_agrees_with_a_model(user, examples):
    paths, keys = st.sampled_from(["a", "a/b"]), st.sampled_from(["k", "before", "é"])
    contents = st.dictionaries(keys, st.sampled_from(["", "2", 2, 1.5, True, None, {"z": [], "a": "<\n"}]), min_size=1)

    class Model(RuleBasedStateMachine):
        def __init__(self):
            super().__init__()
            self.folder, self.now, self.last = secrets.token_hex(4), {"a": None, "a/b": None}, {}

        def expect(self, command, path, *words, values=None, result, works=True):
            done = user.tries(command, f"{self.folder}/{path}", *words, stdin=json.dumps(values).encode())
            assert done.code == (0 if works else 1), done.said
            if works and result != self.now[path]:
                self.last[path], self.now[path] = (self.now[path], result), result

        @rule(path=paths, values=contents)
        def put(self, path, values):
            self.expect("put", path, "-", values=values, result=values)

        @rule(path=paths, values=contents, key=keys)
        def patch(self, path, values, key):
            rest = {name: value for name, value in (self.now[path] or {}).items() if name != key}
            remove = [] if key in values else ["--remove", key]
            self.expect("patch", path, "-", *remove, values=values, result=rest | values, works=bool(self.now[path]))

        @rule(path=paths)
        def delete(self, path):
            self.expect("delete", path, result=None)

        @rule(path=paths, force=st.booleans())
        def undo(self, path, force):
            before, after = self.last.get(path, (None, None))
            works = path in self.last and (force or self.now[path] in (before, after))
            self.expect("undo", path, *["--force"] * force, result=before, works=works)

        @rule(path=paths, values=contents)
        def somebody_else_writes(self, path, values):
            user.store(f"{self.folder}/{path}", values)
            self.now[path] = values

        @invariant()
        def the_server_agrees(self):
            assert {path: user.stored(f"{self.folder}/{path}") for path in self.now} == self.now

    fixed = {"deadline": None, "database": None, "derandomize": True, "suppress_health_check": list(HealthCheck)}
    run_state_machine_as_test(Model, settings=settings(max_examples=examples, stateful_step_count=20, **fixed))


def test_put_names_the_keys_that_it_drops_and_a_repeated_slip_is_undone(user):
    said = [user.tries("put", "db", "password=new").said for _ in range(2)]
    user.runs("undo", "/db/")
    assert ("dropped 'user'" in said[0], "ada" in said[0], said[1], user.stored("db")) == (True, False, "", DB)


def test_a_later_change_is_overwritten_only_with_force_and_can_be_brought_back(user):
    user.runs("delete", "db")
    user.store("db", {"theirs": "1"})
    assert ("--force" in user.tries("undo", "db").said, user.stored("db")) == (True, {"theirs": "1"})
    user.runs("undo", "db", "--force")
    assert user.stored("db") == DB
    user.runs("undo", "db")
    assert user.stored("db") == {"theirs": "1"}


def test_the_disk_has_one_private_file_without_values_and_logout_ends_the_locker(user):
    for words in ("put db password=new-horse", "delete db", "put password=forgotten-horse k=v"):
        user.runs(*words.split())

    (file,), (locker,) = journals(user), lockers(user)
    on_disk, about = "".join(each.read_text() for each in user.home.rglob("*") if each.is_file()), user.about(locker)
    assert [each for each in ("horse", fingerprint(DB), fingerprint({"password": "new-horse"})) if each in on_disk] == []
    assert (stat.S_IMODE(file.stat().st_mode), about["policies"], about["ttl"] <= 86400) == (0o600, ["default"], True)
    user.runs("logout")
    assert journals(user) == []
    with pytest.raises(RefusedError, match="403"):
        user.service.server.client(locker).names("cubbyhole")


def test_commands_at_the_same_time_share_one_locker(user):
    for process in [user.start("put", f"s{number}", "k=v") for number in range(4)]:
        assert process.communicate(timeout=120) == (b"", b"")
    for number in range(4):
        user.runs("undo", f"s{number}")
    for surplus in lockers(user)[1:]:
        with pytest.raises(RefusedError):
            user.about(surplus)
    assert user.runs("list") == "db\n"


@pytest.mark.parametrize("case", ["on", "turned off", "access token"])
def test_put_reads_and_leaves_a_token_only_while_undo_is_on(user, case):
    token = {"OIDC_ACCESS_TOKEN": user.service.checkin.token(user.subject)}
    variables = {"on": {}, "turned off": {"FEDCLOUD_UNDO": "0"}, "access token": token}[case]
    with user.audited() as requests:
        user.runs("put", "db", "k=v", **variables)
    has_read = ("read", f"secrets/users/{user.subject}/db") in requests
    assert {has_read, bool(journals(user)), user.tries("undo", "db", **variables).code == 0} == {case == "on"}


def test_a_refused_write_keeps_the_copy_of_the_change_before(user):
    user.runs("put", "db", "k=v")
    assert user.tries("put", "db", "k=-", stdin=b"x" * 1_100_000).code == 1
    user.runs("undo", "db")
    assert user.stored("db") == DB


def test_a_second_login_finds_the_copies_of_the_first_and_keeps_folders_apart(user):
    user.runs("put", "db", "k=v")
    user.caches_login(VO, [MEMBER])
    assert "no undo copy" in user.tries("undo", "db", "--vo", VO).said
    for words in (["put", "k=1"], ["delete"], ["undo"]):
        user.runs(words[0], user.subject, *words[1:], "--vo", VO)
    user.runs("undo", "db")
    assert (user.stored("db"), user.runs("get", user.subject, "k", "--vo", VO)) == (DB, "1")


@pytest.mark.long
def test_copying_ends_after_10_mb_and_an_older_copy_is_not_offered(user):
    user.runs("put", "db", "k=v")
    said = [user.tries("put", "big", "k=-", f"n={number}", stdin=b"x" * 990_000).said for number in range(12)]

    assert (said[:11], "10 MB" in said[11]) == ([""] * 11, True)
    assert ("no undo copy" in user.tries("undo", "big", "--force").said, user.stored("big")["n"]) == (True, "11")
    user.runs("undo", "db")
    assert user.stored("db") == DB


@pytest.mark.parametrize("first", ["put db k=2", "undo db"])
def test_a_revoked_locker_gets_one_request_so_that_the_theft_alert_is_not_repeated(user, first):
    user.runs("put", "db", "k=1")
    user.service.server.client().write("auth/token/revoke", {"token": lockers(user)[0]})
    with user.audited() as requests:
        done = [user.tries(*words.split()) for words in (first, "put db k=3", "undo db --force")]
    assert (len(to_lockers(requests)), done[1].code, "cannot be undone" in done[1].said) == (1, 0, True)
    assert (done[2].code, user.stored("db")) == (1, {"k": "3"})


@pytest.mark.parametrize("case", ["expired", "readable by others", "login revoked"])
def test_a_locker_that_cannot_be_used_gets_no_request(user, case):
    user.runs("put", "db", "k=1")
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
        user.tries("put", "db", "k=2")
    assert to_lockers(requests) == []


def test_a_write_goes_on_if_the_journal_cannot_be_written(user):
    (user.home / ".config/fedcloud/undo").touch()
    with user.audited() as requests:
        done = user.tries("put", "db", "k=v")
    assert (done.code, "cannot be undone" in done.said, ("update", "auth/token/create") in requests) == (0, True, False)


@pytest.mark.parametrize("carried_out", [False, True])
def test_an_undo_whose_answer_is_lost_can_be_repeated(user, monkeypatch, carried_out):
    user.runs("delete", "db")
    store = Folder.store

    def lose_the_answer(*arguments):
        if carried_out:
            store(*arguments)
        raise UncertainError("the active node did not answer")

    with monkeypatch.context() as patch:
        patch.setattr(Folder, "store", lose_the_answer)
        assert user.tries("undo", "db").code == 1
    user.runs("undo", "db")
    assert user.stored("db") == DB


def test_a_secret_with_too_many_levels_for_a_copy_can_be_replaced(user):
    try:
        user.store("db", json.loads('{"k":' * 600 + "1" + "}" * 600))
    except RefusedError:
        pytest.skip("This server stores no secret with so many levels.")
    done = user.tries("put", "db", "k=v")
    assert (done.code, "cannot be undone" in done.said) == (0, True), done.said
    assert user.stored("db") == {"k": "v"}
