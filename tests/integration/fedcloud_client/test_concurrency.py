"""Commands for a folder send several requests at once, and stay as safe as with one at a time."""

import json
import re
import signal
import threading
import time
from types import SimpleNamespace
from unittest import mock

import pytest
from egi_secrets_client.base import service
from egi_secrets_client.store import concurrency, undo_copies
from egi_secrets_client.store.concurrency import AT_ONCE

from testkit.local.fedcloud.commands import NEW, OLD, exported, imports
from testkit.local.fedcloud.faults import WRITE, SimulatedInterrupt, failing
from testkit.local.fedcloud.traffic import watched_requests
from testkit.local.fedcloud.undo import journals
from testkit.local.personas import running
from testkit.waiting import wait_for

NAMES = [f"{number:02}" for number in range(3 * AT_ONCE)]
BEFORE, AFTER = dict.fromkeys(NAMES, OLD), dict.fromkeys(NAMES, NEW)


@pytest.fixture
def user(quick_user):
    for name in NAMES:
        quick_user.store(f"app/{name}", OLD)
    return quick_user


def counts_in(message):
    certain, possible = re.search(r"after changing (\d+) of \d+ secrets(?:, and possibly (\d+) more)?", message).groups("0")
    return int(certain), int(possible)


@pytest.mark.parametrize(
    ("command", "method"),
    [
        ("get -r app", "GET"),
        ("usage", "GET"),
        ("copy -r app new", "POST"),
        ("delete -r app --force", "DELETE"),
        ("undo -r app", "POST"),
    ],
)
def test_a_bounded_number_of_requests_is_under_way_and_the_first_write_is_alone(user, command, method):
    if command.startswith("undo"):
        user.caches_login()
        imports(user, AFTER, "--force")
    together = threading.Barrier(AT_ONCE, timeout=60)

    def meet(line):
        if line.startswith(f"{method} secrets/") and line[-2:] in NAMES[1 : AT_ONCE + 1]:
            together.wait()

    with watched_requests(meet) as seen:
        user.runs(*command.split())

    assert max(number for _, number in seen) == AT_ONCE
    if method != "GET":
        first = next(index for index, (line, _) in enumerate(seen) if line.startswith(WRITE))
        assert [number for _, number in seen[first : first + 2]] == [1, 1]


def test_all_threads_share_the_rate_limit(user, monkeypatch):
    pauses = []
    monkeypatch.setattr(service, "time", SimpleNamespace(monotonic=lambda: 0, sleep=pauses.append))
    user.runs("get", "-r", "app")
    turns = sorted(round(pause * concurrency.REQUESTS_PER_SECOND) for pause in pauses if pause)
    assert turns[: len(NAMES)] == list(range(1, len(NAMES) + 1))


def test_listing_keeps_its_order_if_an_early_folder_responds_last(quick_user):
    paths = ["a", "a/b/c", "a/d", "b/a", "b/b/a", "c"]
    for path in paths:
        quick_user.store(path, OLD)
    overtaken = threading.Event()

    def delay(line):
        if line.endswith(f"{quick_user.subject}/a"):
            assert overtaken.wait(60)
        elif line.endswith(f"{quick_user.subject}/b"):
            overtaken.set()

    with watched_requests(delay):
        assert quick_user.runs("list", "-r").split() == paths


def test_token_with_limited_uses_sends_nothing_after_an_error(user):
    root = user.service.server.client()
    root.write("sys/policies/acl/reads-all", {"policy": 'path "secrets/*" { capabilities = ["read", "list"] }'})
    token = root.write("auth/token/create", {"policies": ["reads-all"], "num_uses": 100, "display_name": "x"})["auth"]
    folder = f"../{user.subject}/app"
    with watched_requests() as seen, failing((f"GET secrets/users/{user.subject}/app/01",), 500):
        assert user.tries("get", "-r", folder, FEDCLOUD_VAULT_TOKEN=token["client_token"]).code == 1
    assert [line.rpartition("/")[2] for line, _ in seen] == ["lookup-self", "app", "00"]


@pytest.mark.parametrize(("fault", "applied", "possible"), [(400, False, 0), ("lost", False, 1), ("lost", True, 1)])
def test_counts_after_an_error_include_the_writes_of_other_threads(user, fault, applied, possible):
    user.caches_login()
    with failing((f"POST secrets/users/{user.subject}/app/05",), fault, applied=applied):
        message = imports(user, AFTER, "--force").stderr
    changed = [*exported(user, "app").values()].count(NEW)
    assert (message.startswith("Error: 'app/05'"), counts_in(message)) == (True, (changed - applied, possible))
    user.runs("undo", "-r", "app")
    assert exported(user, "app") == BEFORE


def test_ctrl_c_completes_and_counts_the_writes_that_have_begun(user, monkeypatch):
    told = threading.Event()

    def interrupt(*_):
        raise SimulatedInterrupt

    together = threading.Barrier(AT_ONCE, lambda: signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1), 60)

    def hold(line):
        if line.startswith(WRITE) and not line.endswith("/00"):
            together.wait()
            assert told.wait(60)

    monkeypatch.setattr(concurrency, "inform", lambda _: told.set())
    previous = signal.signal(signal.SIGUSR1, interrupt)
    try:
        with watched_requests(hold) as seen:
            result = imports(user, AFTER, "--force")
    finally:
        signal.signal(signal.SIGUSR1, previous)

    assert (result.code, counts_in(result.stderr)) == (-signal.SIGINT, (AT_ONCE + 1, 0))
    assert ([*exported(user, "app").values()].count(NEW), seen[-1]) == (AT_ONCE + 1, ("POST auth/token/revoke-self", 1))


def test_secret_that_is_kept_is_not_counted_as_changed(user):
    def change(line):
        if line.startswith("POST secrets/") and line.endswith("/00"):
            user.store("app/01", {"k": "theirs"})

    with watched_requests(change), failing((f"POST secrets/users/{user.subject}/app/02",), 400):
        assert counts_in(imports(user, dict.fromkeys(NAMES[:3], NEW), "--force").stderr) == (1, 0)


def test_concurrent_refusals_are_explained_once(user):
    together = threading.Barrier(AT_ONCE, timeout=60)
    with (
        failing(("GET secrets/",), 403),
        watched_requests(lambda line: line.startswith("GET secrets/") and together.wait()) as seen,
    ):
        assert "permission denied" in user.tries("get", "-r", "app").stderr
    assert sum("lookup-self" in line for line, _ in seen) == 1


def test_changes_have_different_ids_although_the_clock_stands_still(user, monkeypatch):
    user.caches_login()
    now = time.time()
    monkeypatch.setattr(undo_copies, "time", SimpleNamespace(time=lambda: now, monotonic=time.monotonic))
    with failing((f"POST secrets/users/{user.subject}/app/05",), 400):
        imports(user, AFTER, "--force")
    user.runs("undo", "-r", "app")
    assert exported(user, "app") == BEFORE


def test_put_parses_no_journal_lines_of_other_secrets(user):
    user.caches_login()
    imports(user, AFTER, "--force")
    lines = journals(user)[0].read_bytes().splitlines()
    with mock.patch("json.loads", wraps=json.loads) as loads:
        user.runs("put", "app/07", "k=other")
    parsed = [call.args[0] for call in loads.call_args_list if call.args[0] in lines]
    assert {json.loads(line)["path"][-2:] for line in parsed if b'"path"' in line or b"confirm" in line} == {"07"}


@pytest.mark.long
def test_server_is_killed_during_an_import_and_during_its_undo(quick_user, tmp_path):
    (tmp_path / "service").mkdir()
    with running(tmp_path / "service") as own:
        user, server = type(quick_user)(own, tmp_path, quick_user.subject), own.server.cluster.servers[0]
        for name in NAMES:
            user.store(f"app/{name}", OLD)
        user.caches_login()
        for command, wanted in (
            (lambda: imports(user, AFTER, "--force", FEDCLOUD_UNDO="required"), NEW),
            (lambda: user.tries("undo", "-r", "app"), OLD),
        ):
            with watched_requests(lambda line: line.startswith(WRITE) and line.endswith("/15") and server.kill()):
                result = command()
            server.restart()
            own.server.unseal(server)
            wait_for(lambda: own.server.is_active(own.server.client()), 60, server.journal)
            (certain, possible), changed = counts_in(result.stderr), [*exported(user, "app").values()].count(wanted)
            assert (result.code, 0 < certain <= changed <= certain + possible, changed < len(NAMES)) == (1, True, True)
            assert (command().code, exported(user, "app")) == (0, dict.fromkeys(NAMES, wanted))
