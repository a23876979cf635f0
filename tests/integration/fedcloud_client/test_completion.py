"""Shell completion."""

import json
import os
import shlex
import socket
import subprocess
from unittest import mock

import pytest
from click.shell_completion import ShellComplete
from egi_secrets_client.commands import completion
from egi_secrets_client.commands.group import secret_group

from testkit.local.fedcloud.user import COMMAND, PACKAGE, published
from testkit.local.personas import MEMBER, VO
from testkit.local.recipes.shells import terminal

BASH = 'COMP_WORDS=($0); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _fedcloud_completion fedcloud; echo "${COMPREPLY[@]}"'


@pytest.fixture
def variables(tmp_path):
    (tmp_path / "fedcloud").write_text(f'#!/bin/sh\nexec {shlex.join(COMMAND)} "$@"\n')
    (tmp_path / "fedcloud").chmod(0o755)
    return {
        "HOME": str(tmp_path),
        "PATH": f"{tmp_path}:{os.defpath}",
        "PYTHONPATH": str(PACKAGE),
        "VAULT_ADDR": "localhost:1",
    }


def in_bash(line, variables):
    script = f'eval "$(_FEDCLOUD_COMPLETE=bash_source fedcloud)"; {BASH}'
    return subprocess.check_output(["bash", "-c", script, line], env=variables, text=True).split()


@pytest.mark.parametrize(("line", "words"), [("p", ["patch", "put"]), ("run --v", ["--vo", "--vault-token"])])
def test_bash_completes_commands_and_options(variables, line, words):
    assert in_bash(f"fedcloud secret {line}", variables) == words


def test_zsh_completes_output_formats(variables):
    asked = {"_FEDCLOUD_COMPLETE": "zsh_complete", "COMP_WORDS": "fedcloud secret get x -f e", "COMP_CWORD": "5"}
    assert subprocess.check_output(COMMAND, env=variables | asked, text=True).split() == ["plain", "env", "_"]


@pytest.fixture
def offered(quick_user, monkeypatch):
    """Returns what the Tab key offers at the end of a line."""

    def offered(line, **more):
        *words, typed = line.split(" ")
        with mock.patch.dict(os.environ, quick_user.variables | more, clear=True), mock.patch("sys.stderr"):
            items = ShellComplete(secret_group(), {}, "secret", "").get_completions(words, typed)
        return [item.value if item.type == "plain" else item.type for item in items]

    monkeypatch.setattr(completion, "TIMEOUT", 60)
    for path in ("app/db", "app/dns", "apple", "one/two/three"):
        quick_user.store(path, {"k": "v"})
    return offered


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("get a", ["app/", "apple"]),
        *((f"{command} app/d", ["app/db", "app/dns"]) for command in ("put", "delete", "undo", "copy x", "run x")),
        ("get o", ["one/two/three"]),
        ("list a", ["app"]),
        ("delete -r one/", ["one/two"]),
        ("get none/", []),
        ("get ../", []),
        ("run --env-file a", ["file"]),
        ("get x --passphrase-file a", ["file"]),
        ("run x -- cat a", ["file"]),
    ],
)
def test_paths_and_files_are_completed(quick_user, offered, line, expected):
    quick_user.caches_login()
    assert offered(line) == expected


def test_names_that_a_shell_or_the_command_would_interpret_are_not_offered(quick_user, offered):
    for name in ("ok", "ok.2", "$(id)", "a b", "a;b", "*", "é", "a,b"):
        quick_user.store_in_vo(f"tab/{name}", {"k": "v"})
    quick_user.store("--force", {"k": "v"})
    quick_user.caches_login(VO, [MEMBER])

    assert offered(f"get --vo {VO} tab/") == offered(f"copy --from-vo {VO} tab/") == ["tab/ok", "tab/ok.2"]
    assert offered("delete ") == ["app/", "apple", "one/"]


def test_only_a_cached_login_is_used(quick_user, offered):
    locker = quick_user.locker()
    with quick_user.audited() as requests:
        assert offered("get a") == offered("get a", **locker) == []
    assert requests == []
    quick_user.caches_login()
    assert offered("get a", **locker) == ["app/", "apple"]


def test_a_service_that_does_not_respond_gives_no_completion_and_no_message(variables, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        address = f"https://127.0.0.1:{silent.getsockname()[1]}"
        file = tmp_path / ".config/fedcloud/logins/1.jsonl"
        file.parent.mkdir(parents=True)
        file.touch(0o600)
        file.write_text(json.dumps({"service": address, "vo": "", "subject": "ada", "token": "t", "until": 2**40}))
        asked = {"_FEDCLOUD_COMPLETE": "bash_complete", "COMP_WORDS": "fedcloud secret get a", "COMP_CWORD": "3"}

        result = subprocess.run(COMMAND, env=variables | asked | {"VAULT_ADDR": address}, capture_output=True, check=True)

    assert (result.stdout.strip(), result.stderr) == (b"", b"")


@pytest.mark.parametrize(
    ("typed", "completed"), [("run --env-file ap", "app.env"), ("put x @ap", "@app.env"), ("put x k=@ap", "k=@app.env")]
)
def test_the_tab_key_completes_a_file_in_bash(variables, tmp_path, typed, completed):
    (tmp_path / "app.env").touch()
    with terminal(tmp_path, variables) as shell:
        shell.enter('eval "$(_FEDCLOUD_COMPLETE=bash_source fedcloud)"')
        assert f" {completed}]" in shell.enter(f"fedcloud secret {typed}\t\x01printf '[ %s]' \x05", until=r"\]reader\$ \Z")


@pytest.mark.long
def test_completion_includes_the_subcommands_of_fedcloudclient(variables):
    variables["PYTHONPATH"] += f":{published()}"
    assert in_bash("fedcloud s", variables) == ["secret", "select", "site"]
    assert in_bash("fedcloud secret get --vo", variables) == ["--vo"]
