"""Copying, exporting and importing a folder."""

import json
import shlex
import time
from types import SimpleNamespace

import pytest
from egi_secrets_client.base import transport
from egi_secrets_client.store import concurrency, refusals, undo_copies
from egi_secrets_client.store.folder import Folder

from testkit.awkward_texts import AWKWARD_TEXTS
from testkit.local.fedcloud.commands import APP, NEW, OLD, exported, imports
from testkit.local.fedcloud.faults import WRITE, failing
from testkit.local.fedcloud.traffic import one_request_in, variables_for_port
from testkit.local.personas import MEMBER, VO
from testkit.local.servers import server_binary
from testkit.manual import Page
from testkit.server_versions import LITERAL_PATHS, version_of
from testkit.stand_ins import broken_network as network


@pytest.fixture
def user(quick_user):
    for path, values in APP.items():
        quick_user.store(f"app/{path}", values)
    return quick_user


def test_values_survive_an_export_and_an_import(user):
    numbers = '[1.10, 1e5, -0, 12345678901234567890123, true, null, {}, "1"]'
    user.runs("put", "app/a=b ?#%41é", "-", "--allow-numbers", stdin=f'{{"k": {numbers}}}'.encode())
    user.runs("put", "app/web", "k=horse", "-e", "phrase")
    awkward = {text: text for text in (*AWKWARD_TEXTS.values(), "\0🔑", "")}
    user.store("app/awkward", awkward)

    assert user.tries("get", "-r", "app", "-o", "file").stderr == "Exported 5 secrets\n"
    result = user.tries("put", "-r", "new", "@file", "--allow-numbers")

    assert result.stderr.endswith("Imported 5 secrets: 5 new, 0 replaced, 0 unchanged\n")
    assert (user.runs("get", "new/a=b ?#%41é", "k"), user.stored("new/awkward")) == (numbers, awkward)
    assert user.runs("get", "new/web", "k", "-d", "phrase") == "horse"
    assert user.runs("get", "-r", "new") == (user.home / "file").read_text("ascii")
    assert (user.home / "file").stat().st_mode & 0o777 == 0o600


def test_the_commands_of_the_manual(user):
    user.caches_login(VO, [MEMBER])
    for line in Page("docs/client.md").block("$ fedcloud secret copy --recursive").split("$ fedcloud secret ")[1:]:
        command, _, message = line.partition("\n")
        assert user.tries(*shlex.split(command)).stderr == message
    user.runs("copy", "-r", "shared/app", ".", "--from-vo", VO)
    assert exported(user) == {top + path: APP[path] for top in ("", "app/", "test/") for path in APP}


def test_different_secret_is_replaced_only_with_force(user):
    secrets = {"a": NEW, **APP, "db": NEW}
    refused = imports(user, secrets)
    assert (refused.code, "'app/db'. To replace them" in refused.stderr, exported(user, "app")) == (1, True, APP)

    warning, count = imports(user, secrets, "--force").stderr.splitlines()

    assert "cannot be undone for 1 secret ('app/db')" in warning
    assert (count, exported(user, "app")) == ("Imported 3 secrets: 1 new, 1 replaced, 1 unchanged", secrets)


@pytest.mark.parametrize(
    ("path", "secret", "expected"),
    [
        ("../outside", NEW, "is not valid"),
        ("x" * 40_000, NEW, "too long"),
        ("z", {"k": "<" * 200_000}, "1 MiB"),
        ("z", {str(number): "v" for number in range(501)}, "500 keys"),
    ],
    ids=["outside", "long", "large", "keys"],
)
def test_one_bad_secret_prevents_all_writes(user, path, secret, expected):
    result = imports(user, {"a": NEW, path: secret}, "--force")
    assert (result.code, expected in result.stderr, len(exported(user))) == (1, True, len(APP)), result.stderr


@pytest.mark.parametrize("fault", ["interrupt", "lost"])
def test_interrupted_copy_can_be_repeated(user, fault):
    with failing(WRITE, fault, applied=True):
        assert "Stopped after" in user.tries("copy", "-r", "app", "new").stderr
    assert user.tries("copy", "-r", "app", "new").stderr == "Copied 2 secrets: 1 new, 0 replaced, 1 unchanged\n"
    assert exported(user, "new") == APP


def after_first_write(monkeypatch, action):
    store = Folder.store

    def store_and_act(*arguments):
        store(*arguments)
        monkeypatch.setattr(Folder, "store", store)
        action()

    monkeypatch.setattr(Folder, "store", store_and_act)


def test_import_keeps_a_secret_that_somebody_has_just_changed(user, monkeypatch):
    after_first_write(monkeypatch, lambda: user.store("app/b", OLD))
    result = imports(user, {"a": NEW, "b": NEW, "c": NEW})
    assert (result.code, "'app/b' is kept" in result.stderr) == (1, True), result.stderr
    assert exported(user, "app") == APP | {"a": NEW, "b": OLD, "c": NEW}


def test_secret_that_another_import_has_just_stored_is_unchanged(user, monkeypatch):
    after_first_write(monkeypatch, lambda: user.store("app/b", NEW))
    result = imports(user, {"a": NEW, "b": NEW, "c": NEW})
    assert (result.code, result.stderr) == (0, "Imported 3 secrets: 2 new, 0 replaced, 1 unchanged\n")


def test_import_that_the_service_refuses_does_not_advise_just_repeating_it(user):
    with failing(WRITE, 400):
        message = imports(user, {"z": NEW}).stderr
    assert message.endswith("Stopped after changing 0 of 1 secret. Solve this problem before you repeat the command\n")


@pytest.mark.parametrize("expected", ["cached token expired at", "login has expired or was revoked"])
def test_import_says_that_its_login_has_ended(user, monkeypatch, expected):
    token = json.loads(user.caches_login(until=time.time() + 3600).read_text())["token"]
    after_first_write(monkeypatch, lambda: user.service.server.client().write("auth/token/revoke", {"token": token}))
    if "cached" in expected:
        monkeypatch.setattr(refusals, "time", SimpleNamespace(time=lambda: time.time() + 3600))
    message = imports(user, {"a": NEW, "b": NEW}).stderr
    assert (expected in message, "Run: fedcloud secret login" in message, "allow" in message) == (True, True, False), message


@pytest.mark.parametrize("fault", [403, 404, 500, "lost"])
def test_failed_read_of_the_target_replaces_nothing(user, fault):
    with failing(("GET secrets/",), fault, times=1):
        assert imports(user, {"db": NEW}).code == 1
    assert user.stored("app/db") == OLD


@pytest.mark.parametrize("method", ["LIST", "GET"])
@pytest.mark.parametrize("fault", [403, "interrupt"])
def test_failed_export_writes_nothing(user, method, fault):
    (user.home / "out").mkdir()
    (user.home / "out/old").write_text("old")
    with failing((f"{method} secrets/users/{user.subject}/app/web",), fault):
        results = [user.tries("get", "-r", "app", *more) for more in ([], ["-o", "out/old"], ["-o", "out/new"])]
    assert {(bool(result.code), result.out) for result in results} == {(True, b"")}
    assert [file.read_text() for file in (user.home / "out").iterdir()] == ["old"]


def test_each_imported_secret_can_be_undone(user):
    user.caches_login()
    assert "Warning" not in imports(user, {"a": NEW, "db": NEW}, "--force").stderr
    user.runs("undo", "app/a")
    user.runs("undo", "app/db")
    assert exported(user, "app") == APP


@pytest.mark.parametrize(("mode", "expected"), [("1", "undone for 1 secret ('app/web/tls')"), ("required", "no undo copy")])
def test_missing_undo_copy_is_reported_before_the_first_write(user, monkeypatch, mode, expected):
    user.caches_login()
    user.store("app/web/tls", {"key": "x" * 30_000})
    monkeypatch.setattr(undo_copies, "LIMIT", 0)  # only small copies fit
    with failing(WRITE, "interrupt") as attempted:
        result = imports(user, dict.fromkeys(APP, NEW), "--force", FEDCLOUD_UNDO=mode)
    assert (expected in result.stderr, bool(attempted)) == (True, mode == "1"), result.stderr


@pytest.mark.parametrize(
    ("line", "code", "expected"),
    [
        ("copy -r app ./app --force", 1, "--to-vo"),
        ("copy -r . backup", 1, "inside SOURCE"),
        ("copy -r app/db new", 1, "not a folder"),
        ("copy -r app ''", 2, "is empty"),
        ("get -r nothing", 1, "No secrets found"),
        ("copy -r app /", 2, "empty part"),
        ("get -r app -d phrase", 2, "as they are stored"),
        ("put -r app - -e phrase", 2, "as they are in the document"),
        ("put -r @file", 2, "FOLDER @FILE"),
    ],
)
def test_mistakes_are_explained(user, line, code, expected):
    result = user.tries(*shlex.split(line))
    assert (result.code, result.out, expected in result.stderr) == (code, b"", True), result.stderr


@pytest.mark.parametrize("command", ["get -r app", "copy -r app new", "delete -r app --force", "list -r app", "usage"])
def test_path_with_an_extra_slash_makes_the_result_incomplete(user, command):
    user.store("app/c//d", OLD)
    result = user.tries(*command.split())
    expected = (1, True) if LITERAL_PATHS.affects(version_of(server_binary())) else (0, False)  # stored as app/c/d
    assert (result.code, "'app/c//' has an extra slash" in result.stderr) == expected, result.stderr


def test_export_writes_the_rest_and_says_how_to_get_the_secrets_of_older_clients(user):
    user.store("app", OLD)
    user.store(f"../../{user.subject}/app/older", OLD)

    result = user.tries("get", "-r", "app", "-o", "backup.json")

    assert (result.code, json.loads((user.home / "backup.json").read_text())["secrets"]) == (1, APP)
    assert "The secret app is not included" in result.stderr
    assert exported(user, result.stderr.split()[-1]) == {"older": OLD}


def test_lockers_are_refused_without_a_request(user):
    locker = user.locker()
    with user.audited() as requests:
        results = [user.tries(*line.split(), **locker) for line in ("get -r", "copy -r a b", "delete -r a --force")]
        results.append(imports(user, APP, **locker))
    assert ([result.code for result in results], requests) == ([2, 2, 2, 2], [])


def test_a_terminal_shows_the_progress(user):
    assert "Writing 2 of 2\r" in user.sees("copy", "-r", "app", "new")


@pytest.mark.long
def test_import_waits_for_a_lower_rate_limit(user):
    with one_request_in(user, "1s", "requests-secrets"):
        assert imports(user, {"a": NEW}).code == 0
    assert user.stored("app/a") == NEW


@pytest.mark.long
def test_export_stays_below_the_rate_limit(user, monkeypatch):
    monkeypatch.setattr(transport, "RATE_LIMIT_PAUSES", ())
    monkeypatch.setattr(concurrency, "REQUESTS_PER_SECOND", 0.3)
    with one_request_in(user, "1s", "requests-secrets"):
        assert len(exported(user, "app/web")) == 1


@pytest.mark.long
def test_document_can_be_much_larger_than_a_secret(user):
    secrets = {str(number): {"k": "é" * 524_000} for number in range(7)}  # 22 MB with escapes
    assert imports(user, secrets).code == 0
    assert exported(user, "app") == APP | secrets


@pytest.mark.long
def test_2000_secrets_survive_an_export_and_an_import_over_few_connections(user, monkeypatch):
    secrets = {f"{number % 40}/{number}": {"password": f"pé{number}\n", "more": [number]} for number in range(2000)}
    for path, values in secrets.items():
        user.store(f"many/{path}", values)
    monkeypatch.setattr(transport, "HEAD_START", 60)  # a slow response must not start a failover

    with network.link(user.service.server.cluster.servers[0].port) as link:
        user.caches_login(service=f"https://localhost:{link.port}")
        user.runs("get", "-r", "many", "-o", "file", **variables_for_port(link.port))
        result = user.tries(
            "put", "-r", "new", "@file", "--allow-numbers", **variables_for_port(link.port), FEDCLOUD_UNDO="required"
        )

    assert result.stderr.endswith("Imported 2000 secrets: 2000 new, 0 replaced, 0 unchanged\n")
    assert link.connections <= 2 * concurrency.AT_ONCE
    assert {path: user.stored(f"new/{path}") for path in secrets} == secrets
