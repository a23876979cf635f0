"""The base class of the operations on the cluster, in tasks of a real ansible-playbook."""

import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.lock_owner import read_proc
from testkit.authority import Authority
from testkit.paths import ROOT
from testkit.waiting import wait_for

TOKEN = "s.this-is-a-token-that-nobody-may-see"
NODE = {"vault_node_id": "one", "vault_api_address": "https://one.test:9", "vault_connect_address": "127.0.0.1"}
OPERATION = """
import os, sys, time
from pathlib import Path
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, PathStr
class Options(BaseOptions):
    does: str | None = None
    place: PathStr | None = None
class ActionModule(Operation[Options]):
    def operate(self, given):
        if given.does == "raise":
            raise KeyError(self.login.token)
        if given.does == "tell":
            sys.stderr.write(f"told {self.login.token}.")
            for secret in (Secret("a-share-that-nobody-may-see"), Secret("short")):
                self.warn(f"warned of {secret.reveal()}.")
        if given.does == "fail on the host":
            return self.run_on_host("egi.secrets.opened_backup", {})
        if given.does == "wait":
            try:
                sys.stderr.write("Waiting for the test\\n")
                time.sleep(60)
            finally:
                time.sleep(1)
                Path(given.place, "revoked").touch()
        if given.does == "work":  # until the test lets it finish
            Path(given.place, f"worker-{os.getpid()}").touch()
            while not Path(given.place, "finish").exists():
                time.sleep(0.05)
            Path(given.place, f"written-{os.getpid()}").touch()
        return {"told": [self.login.token], "kind": type(given.does).__name__, "checked": self.check_mode}
"""


def start(place: Path, *tasks: dict[str, Any], hosts: int = 1, launcher: tuple[str, ...] = ()) -> subprocess.Popen[str]:
    """Start a playbook for hosts without SSH. The tasks may use an operation of this test, `test.own.own`."""
    actions = place / "ansible_collections/test/own/plugins/action"
    actions.mkdir(parents=True)
    (actions / "own.py").write_text(OPERATION)
    ca_file = str(Authority(place).ca_file)
    variables = {"ansible_ssh_executable": "false", "vault_cluster_ca_file": ca_file, **NODE}
    members = dict.fromkeys(("one", "two", "three")[:hosts], variables)
    program = Path(sys.executable).with_name("ansible-playbook")
    (place / "hosts.yml").write_text(json.dumps({"all": {"children": {"vault": {"hosts": members}}}}))
    (place / "playbook.yml").write_text(json.dumps([{"hosts": "vault", "tasks": tasks}]))
    with_signals = ("env", "--default-signal")  # pytest itself can run under nohup, or in the background
    return subprocess.Popen(
        [*with_signals, *launcher, program, "-vvv", "--forks=2", "-i", place / "hosts.yml", place / "playbook.yml"],
        env={
            **os.environ,
            "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
            "ANSIBLE_COLLECTIONS_PATH": f"{ROOT}/collections:{place}",
            "ANSIBLE_REMOTE_TMP": str(place / "tmp"),  # the default is in the home directory of /etc/passwd, not in HOME
            "PYTHONUNBUFFERED": "1",
            "VAULT_TOKEN": TOKEN,
        },
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )


TASKS: dict[str, dict[str, Any]] = {
    "clocks": {"egi.secrets.clocks": {"timeout": 0.5}},
    "no duration": {
        "egi.secrets.site_hold": {"site": "infn", "duration": "soon"},
        "vars": {"vault_cluster_request_timeout": 0.5},
    },
    "no node": {"egi.secrets.step_down": {}},
    "unknown option": {"egi.secrets.step_down": {"node": "one", "nodes": []}},
    "no number": {"egi.secrets.step_down": {"node": "one", "timeout": "a"}},
    "returns": {"test.own.own": {"does": "{{ inventory_hostname }}"}, "check_mode": True},
    "tells": {"test.own.own": {"does": "tell"}},
    "raises": {"test.own.own": {"does": "raise"}},
    "module fails": {
        "test.own.own": {"does": "fail on the host"},
        "vars": {"ansible_connection": "local", "ansible_python_interpreter": sys.executable},
    },
}


@pytest.fixture(scope="module")
def played(tmp_path_factory: pytest.TempPathFactory) -> tuple[dict[str, Any], str]:
    """The result of each task, and all that was printed with -vvv."""
    place = tmp_path_factory.mktemp("play")
    names = {name: f"result_{number}" for number, name in enumerate(TASKS)}
    registered = [{"register": names[name], "ignore_errors": True, **task} for name, task in TASKS.items()]
    results = "{{ {" + ", ".join(f"'{name}': {result}" for name, result in names.items()) + "} | to_json }}"
    write = {"ansible.builtin.copy": {"content": results, "dest": str(place / "results")}, "delegate_to": "localhost"}
    with start(place, *registered, write) as playbook:
        printed, _ = playbook.communicate()
    assert playbook.returncode == 0, printed
    return json.loads((place / "results").read_text()), printed


def test_the_connection_comes_from_the_inventory_and_errors_name_the_option(played: tuple[dict[str, Any], str]) -> None:
    results, _ = played
    assert (results["clocks"]["failed"], results["clocks"]["clocks"]) == (False, {}), "the node does not answer"
    words = {"no duration": "soon", "no node": "node", "unknown option": "nodes", "no number": "timeout"}
    assert [task for task, word in words.items() if not results[task]["failed"] or word not in results[task]["msg"]] == []


def test_token_is_never_printed_and_options_have_plain_python_types(played: tuple[dict[str, Any], str]) -> None:
    """Options must be plain `str`, because diffs are dumped as YAML, which fails for Ansible's string subclasses."""
    results, printed = played
    assert TOKEN not in printed + json.dumps(results)
    assert results["returns"]["told"]
    assert (results["returns"]["kind"], results["returns"]["checked"]) == ("str", True)
    assert "KeyError" in results["raises"]["msg"]


def test_the_reason_of_a_module_that_fails_on_the_host_is_shown(played: tuple[dict[str, Any], str]) -> None:
    results, _ = played
    assert (results["module fails"]["failed"], results["module fails"]["msg"]) == (True, "No backup is open on this host.")


def test_operation_can_revoke_its_token_after_ctrl_c(tmp_path: Path) -> None:
    """Also checks that an operation prints its progress while it waits."""
    with start(tmp_path, {"test.own.own": {"does": "wait", "place": str(tmp_path)}}) as playbook:
        try:
            assert playbook.stdout is not None
            assert any("Waiting for the test" in line for line in playbook.stdout)
            playbook.send_signal(signal.SIGINT)
            wait_for((tmp_path / "revoked").exists, 20)
            assert playbook.wait(120) != 0
        finally:
            playbook.kill()


@contextmanager
def working(place: Path, *before: dict[str, Any], launcher: tuple[str, ...] = ()) -> Iterator[subprocess.Popen[str]]:
    """Yield a playbook for three hosts, when both of its forks run an operation."""
    task = {"test.own.own": {"does": "work", "place": str(place)}}
    with start(place, *before, task, hosts=3, launcher=launcher) as playbook:
        try:
            wait_for(lambda: len(list(place.glob("worker-*"))) == 2, 60)
            yield playbook
        finally:
            (place / "finish").touch()
            playbook.kill()


@pytest.mark.parametrize("ending", [signal.SIGHUP, signal.SIGKILL])
def test_operations_end_with_their_playbook(tmp_path: Path, ending: signal.Signals) -> None:
    with working(tmp_path, launcher=("env", "--default-signal=HUP")) as playbook:  # the tests may run under nohup
        workers = [int(file.name.removeprefix("worker-")) for file in tmp_path.glob("worker-*")]

        playbook.send_signal(ending)

        wait_for(lambda: all(entry is None or entry.zombie for entry in map(read_proc, workers)), 60)
    assert list(tmp_path.glob("written-*")) == []


def test_operations_finish_under_nohup_with_several_forks_and_beside_an_async_task(tmp_path: Path) -> None:
    script = f"until [ -e {tmp_path}/finish ]; do sleep 0.1; done; touch {tmp_path}/async"
    background = {"shell": script, "async": 600, "poll": 0, "run_once": True, "delegate_to": "localhost"}
    background["vars"] = {"ansible_async_dir": str(tmp_path / "jobs")}
    with working(tmp_path, background, launcher=("nohup",)) as playbook:
        playbook.send_signal(signal.SIGHUP)
        (tmp_path / "finish").touch()

        printed, _ = playbook.communicate()

    assert (playbook.returncode, len(list(tmp_path.glob("written-*")))) == (0, 3), printed
    wait_for((tmp_path / "async").exists, 60)


def test_a_token_or_a_share_in_a_warning_or_a_progress_message_is_hidden(played: tuple[dict[str, Any], str]) -> None:
    _, output = played

    assert "nobody-may-see" not in output
    assert [text for text in ("warned of $REDACTED$.", "told $REDACTED$.", "warned of short.") if text not in output] == []
