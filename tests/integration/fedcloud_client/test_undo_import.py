"""`undo --recursive`, the packs that an import saves for it, and `--dry-run`."""

import json
import os
import re
import shlex
import subprocess
from unittest import mock

import pytest
from egi_secrets_client.commands import recursive
from egi_secrets_client.store import concurrency, undo_copies, undo_packs
from egi_secrets_client.store.undo_copies import fingerprint

from testkit.local.fedcloud.commands import APP, NEW, OLD, exported, imports
from testkit.local.fedcloud.faults import COPY, WRITE, failing
from testkit.local.fedcloud.undo import journals, listed_copies, lockers, pauses, to_lockers
from testkit.local.fedcloud.user import COMMAND
from testkit.local.personas import MEMBER, VO
from testkit.manual import Page

__all__ = ["pauses"]  # fixture

THEIRS = {"k": "theirs"}
DOCUMENT = {"a": NEW, "b": NEW, **APP, "db": NEW}  # two new secrets, a replaced one, and an unchanged one


@pytest.fixture
def user(quick_user):
    for path, values in APP.items():
        quick_user.store(f"app/{path}", values)
    quick_user.caches_login()
    return quick_user


def write_of(user, path):
    return tuple(f"{request}users/{user.subject}/app/{path}" for request in WRITE)


def entries(user):
    return [name for locker in lockers(user) for name in user.service.server.client(locker).names("cubbyhole")]


def test_only_the_last_import_is_reverted_however_often_the_undo_is_repeated(user):
    imports(user, {"a": OLD, "b": OLD})
    before = exported(user, "app")
    imports(user, {"a": NEW, "b": OLD, "c": NEW}, "--force")

    first, again = "1 deleted, 1 restored, 0 already undone\n", "0 deleted, 0 restored, 2 already undone\n"
    for counts, more in ((first, []), (again, []), (again, ["--force"])):
        result = user.tries("undo", "-r", "./app", *more)
        assert (result.code, result.stderr.endswith(counts), exported(user, "app")) == (0, True, before), result.stderr


@pytest.mark.parametrize(("folder", "code"), [("app", 1), (".", 2)])
def test_undo_of_a_folder_names_the_option(user, folder, code):
    result = user.tries("undo", folder)
    assert (result.code, "--recursive" in result.stderr, "operators" in result.stderr) == (code, True, False)


def test_copy_to_a_vo_is_reverted(user):
    user.caches_login(VO, [MEMBER])
    user.runs("copy", "-r", "app", user.subject, "--to-vo", VO)
    assert "no record" in user.tries("undo", "-r", user.subject).stderr
    user.runs("undo", "-r", user.subject, "--vo", VO)
    assert ("No secrets" in user.tries("list", user.subject, "--vo", VO).stderr, exported(user, "app")) == (True, APP)


def test_import_into_another_folder_is_named_and_not_reverted(user):
    user.runs("copy", "-r", "app/web", ".")
    assert "It has one for '.'" in user.tries("undo", "-r", "app").stderr
    user.runs("copy", "-r", "app/web", "sub")
    assert "does not undo your later change of the folder 'sub'" in user.tries("undo", "-r", ".").stderr
    assert user.runs("list", "-r").split() == ["app/db", "app/web/tls", "sub/tls"]


def test_changed_secrets_are_kept_and_named(user):
    imports(user, DOCUMENT, "--force")
    user.store("app/a", THEIRS)
    user.runs("delete", "app/db")

    result = user.tries("undo", "-r", "app")

    assert (result.code, re.findall("'(.*)' is kept, because it has changed", result.stderr)) == (1, ["app/a", "app/db"])
    assert exported(user, "app") == {"a": THEIRS, "web/tls": APP["web/tls"]}


def test_secret_that_changes_during_the_question_is_kept(user, monkeypatch):
    imports(user, DOCUMENT, "--force")
    monkeypatch.setattr(recursive, "can_confirm", lambda: True)
    monkeypatch.setattr(recursive, "confirm", lambda _: not user.store("app/a", THEIRS))
    result = user.tries("undo", "-r", "app")
    assert (result.code, "'app/a' is kept" in result.stderr, exported(user, "app")) == (1, True, APP | {"a": THEIRS})


def test_secret_that_is_stored_again_after_the_undo_is_kept(user):
    imports(user, DOCUMENT, "--force")
    user.runs("undo", "-r", "app")
    user.store("app/a", NEW)
    assert (user.tries("undo", "-r", "app").code, user.stored("app/a")) == (1, NEW)


@pytest.mark.parametrize("cause", ["undo is off", "copies fail"])
def test_import_without_copies_is_named_and_hides_the_older_import(user, cause):
    imports(user, {"a": OLD})
    with failing(COPY, 503):
        imports(user, {"b": NEW, "db": NEW}, "--force", FEDCLOUD_UNDO="0" if cause == "undo is off" else "1")
    before, result = exported(user, "app"), user.tries("undo", "-r", "app")
    assert re.findall("'(.*)' is kept, because it has no undo copy", result.stderr) == ["app/b", "app/db"]
    assert (result.code, exported(user, "app")) == (1, before)


def test_older_import_stays_hidden_after_the_login_of_the_last_one_has_ended(user):
    imports(user, {"a": NEW})
    login = user.caches_login()
    imports(user, {"b": NEW})
    login.unlink()
    result = user.tries("undo", "-r", "app")
    assert (result.code, "no undo copies" in result.stderr, user.stored("app/a")) == (1, True, NEW)


@pytest.mark.parametrize(
    ("command", "document", "fault"),
    [
        pytest.param("put -r app -", {"a": OLD}, None, id="conflict"),
        pytest.param("put -r app -", {"a": NEW}, None, id="same values"),
        pytest.param("put -r app -", {}, None, id="empty"),
        pytest.param("put -r app @missing.json", {}, None, id="no file"),
        pytest.param("put -r app", {}, None, id="no argument"),
        pytest.param("put -r app - --oidc-access-token wrong", {"b": NEW}, None, id="no login"),
        pytest.param("copy -r deleted app", {}, None, id="no source"),
        pytest.param("delete -r app", {}, None, id="not confirmed"),
        pytest.param("put -r app -", {"b": NEW}, (("GET secrets/",), "interrupt"), id="interrupted read"),
        pytest.param("put -r app -", {"b": NEW}, (COPY, "interrupt"), id="interrupted copy"),
        pytest.param("put -r app -", {"b": NEW}, (WRITE, "interrupt"), id="interrupted write"),
        pytest.param("put -r app -", {"b": NEW}, (WRITE, 400), id="refused write"),
    ],
)
def test_after_a_command_that_has_written_nothing_the_earlier_import_is_undone_only_with_force(
    user, command, document, fault
):
    imports(user, {"a": NEW})
    with failing(*fault or ((), 0)):
        user.tries(*command.split(), stdin=json.dumps({"format": 1, "secrets": document}).encode())

    result = user.tries("undo", "-r", "app")

    assert (result.code, user.stored("app/a")) == (1, NEW)
    assert re.search(r"before it is your change of the folder 'app' of \d{4}.* add --force", result.stderr), result.stderr
    user.runs("undo", "-r", "app", "--force")
    assert exported(user, "app") == APP


def test_import_after_a_failed_one_is_undone_without_force(user):
    for secrets in ({"a": NEW}, {"a": OLD}, {"b": NEW}):
        imports(user, secrets)
    imports(user, {"a": OLD}, "--dry-run")
    user.runs("undo", "-r", "app")
    assert exported(user, "app") == APP | {"a": NEW}


def test_repeated_forced_undo_of_an_unconfirmed_import_leaves_the_earlier_one(user):
    imports(user, {"a": NEW})
    with failing(WRITE, "lost", applied=True):
        imports(user, {"b": NEW})
    for _ in range(2):
        user.runs("undo", "-r", "app", "--force")
        assert exported(user, "app") == APP | {"a": NEW}


def test_undo_of_a_copy_whose_source_was_deleted_loses_nothing(user):
    for command in ("copy -r app new", "delete -r app --force", "undo -r new"):
        user.runs(*command.split())
    assert user.stored("new/db") is None
    for path in APP:
        user.runs("undo", f"new/{path}")
    assert exported(user, "new") == APP


def test_undo_that_cannot_save_copies_needs_force(user):
    imports(user, {"a": NEW})
    with failing(COPY, 503):
        result = user.tries("undo", "-r", "app")
        assert (result.code, "add --force" in result.stderr, user.stored("app/a")) == (1, True, NEW)
        user.runs("undo", "-r", "app", "--force")
    assert exported(user, "app") == APP


@pytest.mark.parametrize("applied", [False, True])
@pytest.mark.parametrize(("path", "fault"), [("a", "lost"), ("b", "interrupt"), ("db", 503)])
def test_resumed_import_is_one_import(user, path, fault, applied):
    with failing(write_of(user, path), fault, applied=applied):
        assert imports(user, DOCUMENT, "--force").code
    user.caches_login()
    assert imports(user, DOCUMENT, "--force").code == 0
    user.runs("undo", "-r", "app")
    assert exported(user, "app") == APP


@pytest.mark.parametrize("second", [{"c": NEW}, {"a": OLD, "b": NEW}], ids=["other paths", "other values"])
def test_other_import_does_not_resume_an_interrupted_one(user, second):
    with failing(write_of(user, "b"), 400):
        imports(user, {"z": NEW, "a": NEW, "b": NEW})
    imports(user, second | {"z": NEW}, "--force")
    user.runs("undo", "-r", "app")
    assert exported(user, "app") == APP | {"a": NEW, "z": NEW}


def test_larger_import_does_not_resume_a_finished_one(user):
    imports(user, {"a": NEW})
    imports(user, {"a": NEW, "b": NEW})
    user.runs("undo", "-r", "app")
    assert exported(user, "app") == APP | {"a": NEW}


@pytest.mark.parametrize("applied", [False, True])
@pytest.mark.parametrize("fault", ["interrupt", "lost"])
def test_interrupted_undo_is_finished_by_repeating_it(user, monkeypatch, fault, applied):
    monkeypatch.setattr(concurrency, "AT_ONCE", 1)
    imports(user, DOCUMENT, "--force")
    with failing(write_of(user, "b"), fault, applied=applied):
        assert "Stopped after changing 1 of 3" in user.tries("undo", "-r", "app").stderr
    user.runs("undo", "-r", "app")
    assert exported(user, "app") == APP


@pytest.mark.parametrize("fault", [403, 404, 500])
@pytest.mark.parametrize("read", ["GET secrets/", "GET cubbyhole/"])
def test_failed_read_loses_no_later_change(user, read, fault):
    imports(user, DOCUMENT, "--force")
    for path in ("a", "db"):
        user.store(f"app/{path}", THEIRS)
    with failing((read,), fault):
        assert user.tries("undo", "-r", "app").code == 1
    assert (user.stored("app/a"), user.stored("app/db")) == (THEIRS, THEIRS)


@pytest.mark.parametrize(("answer", "code"), [(b"y\n", 0), (b"\n", 1), (b"no\n", 1)])
def test_terminal_is_asked_first(user, answer, code):
    imports(user, DOCUMENT, "--force")
    ours, theirs = os.openpty()
    os.write(ours, answer)
    result = subprocess.run(
        [*COMMAND, "secret", "undo", "-r", "app"], env=user.variables, stdin=theirs, capture_output=True, check=False
    )
    for descriptor in (ours, theirs):
        os.close(descriptor)
    assert b"and change 3 secrets? [y/N]" in result.stderr
    assert (result.returncode, exported(user, "app")) == (code, DOCUMENT if code else APP)


def test_packs_stay_within_the_limits_of_the_server_and_hashes_stay_off_the_disk(user):
    many_keys = {str(number): "horse" for number in range(500)}
    old = {f"keys{number}": many_keys for number in range(3)} | {"quotes": {"k": '"' * 400_000}}
    old |= {f"escaped{number}": {"k": "<" * (undo_packs.PACK_SIZE // 2 - 500)} for number in range(3)}
    for path, values in old.items():
        user.store(f"app/{path}", values)
    user.runs("put", "app/number", "-", stdin=b'{"k": 1.10}')

    result = imports(user, dict.fromkeys([*old, "number", "a", "b"], NEW), "--force", FEDCLOUD_UNDO="required")

    on_disk = "".join(file.read_text() for file in journals(user))
    assert (result.code, len(entries(user)), "horse" in on_disk, fingerprint(NEW) in on_disk) == (0, 5, False, False)
    user.runs("undo", "-r", "app", FEDCLOUD_UNDO="required")
    assert (exported(user, "app"), user.runs("get", "app/number", "k")) == (APP | old | {"number": {"k": 1.1}}, "1.10")


def test_copy_in_a_pack_can_be_listed_and_restored(user):
    imports(user, DOCUMENT, "--force")
    user.runs("put", "app/db", "k=later")
    _, (copy_id, keys) = listed_copies(user, "app/db")
    user.runs("undo", "app/db", "--to", copy_id)
    assert (keys, user.stored("app/db")) == ("'k'", OLD)


def test_pack_of_a_newer_format_is_not_used(user):
    with mock.patch.object(undo_packs, "FORMAT", 2):
        imports(user, {"a": NEW})
    assert ("no undo copy" in user.tries("undo", "-r", "app").stderr, user.stored("app/a")) == (True, NEW)


def test_required_copies_are_added_up_before_any_is_saved(user, monkeypatch):
    monkeypatch.setattr(undo_copies, "LIMIT", 1_000_000)
    secrets = {str(number): NEW for number in range(3)}
    for path in secrets:
        user.store(f"app/{path}", {"k": "x" * 400_000})
    with user.audited() as requests:
        result = imports(user, secrets, "--force", FEDCLOUD_UNDO="required")
    assert ("need 1.2 MB" in result.stderr, "smaller parts" in result.stderr, to_lockers(requests)) == (True, True, [])
    assert imports(user, {"0": NEW, "1": NEW}, "--force", FEDCLOUD_UNDO="required").code == 0


def test_small_copies_of_an_import_can_use_the_reserve(user):
    user.runs("put", "other", "k=v")
    (file,) = journals(user)
    file.write_text(file.read_text() + '{"size": 10000000}\n')
    for path in "ab":
        user.store(f"app/{path}", {"k": "x" * 15_000})
    assert imports(user, DOCUMENT, "--force", FEDCLOUD_UNDO="required").code == 0


def test_dry_runs_list_the_paths_and_change_nothing(user):
    imports(user, {"a": OLD, "b": NEW, "db": NEW}, "--force")
    user.store("app/b", THEIRS)
    journal = journals(user)[0].read_text()
    with user.audited() as requests:
        results = [imports(user, {"a": NEW, "c": NEW, "db": NEW}, "--dry-run", *more) for more in ([], ["--force"])]
        results += [user.tries(*line.split(), "--dry-run") for line in ("copy -r app/web .", "undo -r app")]

    assert [(each.code, each.out.decode()) for each in results] == [
        *[(code, "replaced   app/a\nnew        app/c\nunchanged  app/db\n") for code in (1, 0)],
        (0, "new        tls\n"),
        (1, "deleted    app/a\nkept       app/b\nreplaced   app/db\n"),
    ]
    assert ["add --force" in each.stderr for each in results] == [True, False, False, False]
    assert ({operation for operation, _ in requests}, journals(user)[0].read_text()) == ({"read", "list"}, journal)


@pytest.mark.parametrize(
    ("line", "document", "variables"),
    [
        ("put -r app -", {"z": {str(number): "v" for number in range(501)}}, {}),
        ("put -r app -", {"z": NEW}, {"FEDCLOUD_UNDO": "required"}),
        ("put -r app - --vo vo.reading.egi.eu", {"z": NEW}, {}),
        ("delete -r app", {}, {}),
        ("delete -r app --force", {}, {"FEDCLOUD_UNDO": "required"}),
        ("undo -r app", {}, {}),
    ],
    ids=["too many keys", "no copy", "reader", "no terminal", "deletion without a copy", "undo without a copy"],
)
def test_dry_run_fails_if_the_command_would_fail(user, monkeypatch, line, document, variables):
    imports(user, {"a": NEW})
    if "--vo" in line:
        user.caches_login("vo.reading.egi.eu", [MEMBER.replace(VO, "vo.reading.egi.eu")])
    monkeypatch.setattr(undo_copies, "LIMIT", -undo_copies.RESERVE)
    stdin = json.dumps({"format": 1, "secrets": document}).encode()
    codes = [user.tries(*line.split(), *more, stdin=stdin, **variables).code for more in (["--dry-run"], [])]
    assert codes == [1, 1]


@pytest.mark.parametrize(
    "line",
    [
        "put app/db k=v --dry-run",
        "copy app/db new --dry-run",
        "undo app/db --dry-run",
        "delete app/db --dry-run",
        "undo -r app --list",
        "undo -r ''",
    ],
)
def test_wrong_options_are_refused_without_a_request(user, line):
    with user.audited() as requests:
        assert user.tries(*shlex.split(line)).code == 2
    assert requests == []


def test_the_commands_of_the_manual(user, monkeypatch):
    monkeypatch.setattr(recursive, "can_confirm", lambda: True)
    manual, any_time = Page("docs/client.md"), re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d")
    user.store("test/db", THEIRS)
    user.runs("get", "-r", "app", "-o", "app.json")
    for recipe in (
        manual.block("$ fedcloud secret put --recursive test @app.json --force --dry-run"),
        manual.block("$ fedcloud secret undo --recursive"),
        manual.block("$ fedcloud secret delete --recursive"),
    ):
        for line in recipe.split("$ fedcloud secret ")[1:]:
            command, _, expected = line.partition("\n")
            shown = user.sees(*shlex.split(command), stdin=b"y\n")
            shown = re.sub(r"(\w[\w ]* \d( of \d)?\r)+ +\r", "", shown)  # the progress
            assert any_time.sub("", shown) == any_time.sub("", expected).replace("[y/N] y\n", "[y/N] ")
        user.runs("put", "-r", "test", "@app.json", "--force")


@pytest.mark.long
def test_2000_secrets_are_imported_over_a_folder_and_undone_and_logout_succeeds(user):
    secrets = {f"{number % 40}/{number}": {"password": f"pé{number}\n"} for number in range(2000)}
    for number, path in enumerate(list(secrets)[:500]):
        user.store(f"app/{path}", secrets[path] if number % 5 == 0 else {"old": [number]})
    before = user.runs("get", "-r", "app")

    result = imports(user, secrets, "--force", FEDCLOUD_UNDO="required")
    assert result.stderr == "Imported 2000 secrets: 1500 new, 400 replaced, 100 unchanged\n"
    assert user.tries("undo", "-r", "app").stderr.endswith("1500 deleted, 400 restored, 0 already undone\n")

    assert (user.runs("get", "-r", "app") == before, len(entries(user)) < 10) == (True, True)
    token = json.loads(next(user.home.glob(".config/fedcloud/logins/*")).read_text())["token"]
    with user.audited() as requests:
        user.runs("logout")
    assert requests == [("update", "auth/token/revoke-self")]
    assert "was revoked" in user.tries("whoami", FEDCLOUD_VAULT_TOKEN=token).stderr
