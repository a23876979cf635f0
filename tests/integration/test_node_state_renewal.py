"""The role vault_server registers the state of a node together with the decisions that follow from it."""

import json

import pytest

from testkit.local.playbooks.unreachable_hosts import play
from testkit.unit.node_state import STATE

__all__ = ["play"]  # fixture

SYSTEMCTL = "#!/bin/sh\nprintf 'LoadState=not-found\\nActiveState=inactive\\nMainPID=0\\n'\n"
FAILS = {"vars": {"__vault_server_state_options": {"unknown": "option"}}}


def step(name, **keywords):
    return {"import_role": {"name": "egi.secrets.vault_server", "tasks_from": name}} | keywords


@pytest.fixture
def after(play, tmp_path):
    """Return a function that runs a task on a host without a server, and returns its release and the decision `new_host`."""
    (tmp_path / "systemctl").write_text(SYSTEMCTL)
    (tmp_path / "systemctl").chmod(0o755)
    found = (
        "[vault_server_state.versions.current | default('not read'), __vault_server_decided.new_host | default('undecided')]"
    )
    save = {"copy": {"content": f"{{{{ {found} | to_json }}}}", "dest": str(tmp_path / "found")}}

    def run(task, *, host="two", earlier=STATE):
        tasks = [
            *([{"set_fact": {"vault_server_state": earlier}}] if earlier else []),
            task,
            save | {"delegate_to": "three"},
        ]
        settings = {"hosts": host, "gather_facts": False, "environment": {"PATH": f"{tmp_path}:/usr/bin:/bin"}}
        (tmp_path / "play.yml").write_text(json.dumps([settings | {"tasks": tasks}]))
        code, output = play("play.yml")
        assert code == 0, output
        return json.loads((tmp_path / "found").read_text())

    return run


def test_a_new_read_renews_the_decisions(after):
    assert after(step("read-state")) == [None, True]


@pytest.mark.slow
def test_a_read_shows_whether_a_rollback_copy_is_left(after, tmp_path):
    def reads(directory, expected):
        read = step("read-state", vars={"__vault_server_previous_dir": str(directory)})
        return [read, {"assert": {"that": f"vault_server_state.has_previous_dir is {expected}"}}]

    after({"block": [*reads(tmp_path, "true"), *reads(tmp_path / "missing", "false")]})


def test_a_read_records_the_time_of_the_controller_once(after):
    since = {"assert": {"that": "0 < now().timestamp() - vault_server_state.controller_time < 600"}}
    before = {"assert": {"that": "vault_server_state.controller_time < later"}}
    after({"block": [step("read-state"), {"set_fact": {"later": "{{ now().timestamp() }}"}}, since, before]})


@pytest.mark.long
@pytest.mark.parametrize(
    ("task", "host"),
    [
        (step("read-state", when=False), "two"),
        (step("read-state", ignore_errors=True, **FAILS), "two"),
        (step("read-state", ignore_unreachable=True), "one"),
        (step("wait-for-members", **FAILS), "two"),
    ],
    ids=["skipped", "failed", "unreachable", "failed while waiting"],
)
def test_a_read_without_a_result_keeps_what_is_known(after, task, host):
    assert after(task, host=host) == ["2.7.2", False]
    assert after(task, host=host, earlier=None) == ["not read", "undecided"]
