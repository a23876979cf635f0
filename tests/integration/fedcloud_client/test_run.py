"""`fedcloud secret run`."""

import json
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.local.fedcloud.commands import environment_of_run
from testkit.paths import ROOT


def test_run_prefixes_variable_names_and_removes_tokens_from_the_environment(user):
    values = {"PATH": "/theirs", "BASH_ENV": "x", "db-password": "a b\né", "port": 5432}
    user.runs("put", "app", "-", stdin=json.dumps(values).encode())
    others = dict.fromkeys(("VAULT_TOKEN", "BAO_TOKEN", "VAULT_SECRET_ID", "FEDCLOUD_MYTOKEN"), "a-token")

    seen = environment_of_run(
        user, "app", "--oidc-access-token", user.variables["OIDC_ACCESS_TOKEN"], LANG="C.UTF-8", **others
    )

    del user.variables["OIDC_ACCESS_TOKEN"]
    new = {"SECRET_PATH": "/theirs", "SECRET_BASH_ENV": "x", "SECRET_DB_PASSWORD": "a b\né", "SECRET_PORT": "5432"}
    assert seen == user.variables | {"LANG": "C.UTF-8"} | new


def test_run_passes_only_the_values_that_the_caller_selects(user):
    user.runs("put", "app/db", "password=horse", "other=x", "-e", "passphrase")

    seen = environment_of_run(user, "PGPASSWORD=app/db:password", "-d", "passphrase")

    assert (seen["PGPASSWORD"], [name for name in seen if name.startswith("SECRET_")]) == ("horse", [])
    assert "is encrypted" in user.tries("run", "app/db", "--", "true").stderr


@pytest.mark.parametrize(
    ("values", "command_line", "code", "advice"),
    [
        ({"a-b": "1", "A_B": "2"}, "x -- touch started", 1, "would both be SECRET_A_B"),
        ({"k": "a\0b"}, "x -- touch started", 1, "zero byte"),
        ({"k": "v" * 200_000}, "x -- touch started", 126, "128 KiB"),
        ({"k": "v"}, "x none -- touch started", 1, "no such secret"),
        ({"k": "v"}, "K=x:other -- touch started", 1, "other not found"),
        ({"k": "v"}, "K=x -- touch started", 2, "NAME=PATH:KEY"),
        ({"k": "v"}, "x touch started", 2, "-- COMMAND"),
        ({"k": "v"}, "x -- no-such-program", 127, "not found"),
    ],
    ids=lambda each: repr(each)[:30],
)
def test_the_command_does_not_start_without_all_of_its_values(user, values, command_line, code, advice):
    user.service.server.client().write(f"secrets/users/{user.subject}/x", values)
    result = user.tries("run", *command_line.split())
    assert (result.code, advice in result.stderr, (user.home / "started").exists()) == (code, True, False), result.stderr


def test_exit_code_input_and_signals_pass_through(user):
    user.runs("put", "x", "k=v")

    result = user.tries("run", "x", "--", "sh", "-c", 'cat; echo "$@"; exit 42', "sh", "--help", "--", stdin=b"in ")
    assert (result.code, result.out) == (42, b"in --help --\n")
    assert user.tries("run", "x", "--", "sh", "-c", "kill -PIPE $$").code == -signal.SIGPIPE
    with user.start("run", "x", "--", "sh", "-c", "echo; read line") as process:
        process.stdout.readline()
        process.send_signal(signal.SIGTERM)
        assert process.wait() == -signal.SIGTERM


@pytest.mark.parametrize("locale", [{"LANG": "C"}, {"LC_CTYPE": "POSIX"}, {"LC_CTYPE": "C.UTF-8"}])
def test_the_command_gets_the_locale_of_the_user(user, locale):
    user.store("x", {"k": "v"})
    assert environment_of_run(user, "x", **locale).get("LC_CTYPE") == locale.get("LC_CTYPE")


@pytest.mark.parametrize(
    ("script", "code", "expected"),
    [
        ('echo "$SECRET_K $1"\n', 0, "v argument\n"),
        ("#!/bin/sh\r\necho\r\n", 127, r"interpreter '/bin/sh\r' was not found. Save the script with Unix line endings"),
        ("#! /no/python -u\n", 127, "interpreter '/no/python' was not found\n"),
    ],
)
def test_a_script_starts_as_with_env(user, script, code, expected):
    user.store("x", {"k": "v"})
    (user.home / "script").write_text(script)
    (user.home / "script").chmod(0o755)

    result = user.tries("run", "x", "--", "./script", "argument")

    assert (result.code, expected in result.out.decode() + result.stderr) == (code, True), result


@pytest.mark.parametrize(
    ("script", "expected"), [('echo "[$LC_CTYPE]"; kill -PIPE $$; echo ignored', "[]\n"), ("#!/bin/sh\r\n", r"'/bin/sh\r'")]
)
def test_run_with_secrets_starts_a_script_in_the_same_way(quick_user, script, expected):
    quick_user.store("x", {"k": "v"})
    Path("script").write_text(script)
    Path("script").chmod(0o755)
    tokens = quick_user.runs("secrets-for-vm", "--tokens", "x")
    command = [sys.executable, ROOT / "files/delivery/run-with-secrets", "run", "./script"]

    result = subprocess.run(command, env=quick_user.variables, input=tokens, capture_output=True, text=True, check=False)

    assert (expected in result.stdout + result.stderr, "ignored" in result.stdout) == (True, False), result


def test_without_posix_signals_as_on_windows_the_command_runs_as_a_child(user):
    user.store("x", {"k": "v"})
    (user.home / "sitecustomize.py").write_text("import os, signal\ndel signal.SIGPIPE, signal.SIGXFSZ, os.execve\n")
    script, paths = 'echo "$SECRET_K$OIDC_ACCESS_TOKEN"; exit 42', f"{user.home}:{user.variables['PYTHONPATH']}"
    result = user.tries("run", "x", "--", "sh", "-c", script, PYTHONPATH=paths)
    assert (result.code, result.out) == (42, b"v\n")


def test_a_command_line_of_a_shell_gets_advice(quick_user):
    result = quick_user.tries("run", "x", "--", "a && b")
    assert (result.code, "write: -- sh -c" in result.stderr) == (127, True), result.stderr
