"""The role host_program ends early on a host that needs nothing more, and the other hosts and the caller continue."""

import json
import os
import shutil
import sys

import pytest

from testkit.local.playbooks.mock_backups import play_with_mock_backups

pytestmark = [pytest.mark.long, pytest.mark.skipif(os.geteuid() != 0, reason="the role writes files as root")]

HOME = "{{ inventory_dir }}/{{ inventory_hostname }}"
LOGIN = {"role": "backup", "hosts": ["one", "two"], "directory": HOME, "without": "it does nothing"}
PROGRAM = {"command": f"{HOME}/command", "package": "users_path", "login": LOGIN}


def install(program, tasks="main"):
    role = {"name": "egi.secrets.host_program", "tasks_from": tasks, "public": True}
    return {"include_role": role, "vars": {"__host_program_spec": program}}


def play(folder, tasks, *options):
    for host in LOGIN["hosts"]:
        (folder / host).mkdir(exist_ok=True)
    variables = {"__host_program_library": f"{HOME}/library", "ansible_facts": {"egi_secrets_python": sys.executable}}
    variables |= {"hide_secrets": True}
    (folder / "play.json").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": tasks}]))
    hosts = {host: {} for host in LOGIN["hosts"]}
    code, output = play_with_mock_backups(folder, hosts, "-e", json.dumps(variables), *options, folder / "play.json")
    assert code == 0, output
    return output


def test_only_the_host_that_lacks_bytecode_and_credentials_runs_the_last_tasks(tmp_path):
    play(tmp_path, [install(PROGRAM)])
    for cache in list((tmp_path / "two").rglob("__pycache__")):
        shutil.rmtree(cache)
    for name in ("role-id", "secret-id", "secret-id.accessor"):
        (tmp_path / "one" / name).write_text(name)
    results = {"debug": {"msg": "{{ inventory_hostname }}: {{ __host_program_compiled }} {{ __host_program_has_login }}"}}

    output = play(tmp_path, [install(PROGRAM), install(PROGRAM, "login"), results])

    assert ("one: True True" in output, "two: False False" in output) == (True, True), output
    assert output.count("command on two cannot log in to the cluster yet, so it does nothing") == 1
    assert list((tmp_path / "two").rglob("*.pyc"))


def test_a_new_account_of_one_program_does_not_count_for_the_next(tmp_path):
    with_user = PROGRAM | {"user": {"name": "no-such-account", "comment": "Only for check mode"}, "owned": [HOME]}
    result = {"debug": {"msg": "{{ __host_program_account is changed }}/{{ __host_program_written is skipped }}"}}

    output = play(tmp_path, [install(with_user), result, install(PROGRAM), result], "--check")

    assert "False/False" in output.partition("True/True")[2]
