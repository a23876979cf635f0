"""A host that accepts SSH, but hangs or cannot write, counts as down. A script replaces `ssh`, and runs commands locally."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT
from testkit.system_programs import need_user_namespaces

# The mounts exist only in the namespace of the command.
FULL = """exec unshare --map-root-user --mount sh -c 'mount -t tmpfs -o size=4k tmpfs /tmp && exec sh -c "$0"' "$command\""""
READ_ONLY = (
    "exec unshare --map-root-user --mount sh -c 'mount -t tmpfs -o ro tmpfs /tmp && mount --bind /tmp /var/tmp && "
    """cd /tmp && exec sh -c "$0"' "$command\""""
)
HANGS = 'echo $$ > "$0.pid"; exec sleep 600'

pytestmark = pytest.mark.long


@pytest.fixture
def play(tmp_path):
    """Runs tasks on a healthy host and on hosts with the given faults, and returns the exit code and the output."""
    need_user_namespaces()

    def run(tasks, **faults):
        hosts = {}
        for name, script in (faults | {"healthy": 'exec sh -c "$command"'}).items():
            (tmp_path / name).write_text(f"#!/bin/sh\nunset TMPDIR\nfor command; do :; done\n{script}\n")
            (tmp_path / name).chmod(0o700)
            hosts[name] = {"ansible_ssh_executable": str(tmp_path / name)}
        variables = {"ansible_python_interpreter": os.path.realpath(sys.executable), "ansible_pipelining": True}
        (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"hosts": hosts, "vars": variables}}))
        (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
        environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
        environment |= {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "HOME": str(tmp_path)}
        command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts.yml", "--timeout=1", "play.yml"]
        result = subprocess.run(
            command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False, timeout=300
        )
        return result.returncode, " ".join((result.stdout + result.stderr).split())

    return run


def steps(name):
    return [
        {"import_role": {"name": "egi.secrets.reachability", "tasks_from": name}},
        {"egi.secrets.end_run": {}, "run_once": True},
    ]


@pytest.mark.parametrize(("step", "exit_code"), [("main", 4), ("find", 0)])
def test_the_run_continues_without_hosts_that_cannot_write(play, step, exit_code):
    code, output = play(steps(step), full=FULL, frozen=READ_ONLY)

    assert code == exit_code, output
    (report,) = [task for task in output.split("TASK [") if "NOT REACHED: full, frozen." in task]
    assert ("No space left on device" in report, "Read-only file system" in report) == (True, True), output


def test_the_run_continues_without_a_host_that_hangs(play, tmp_path):
    code, output = play(steps("main"), slow=HANGS)

    assert (code, "slow: The host hangs" in output, "NOT REACHED: slow." in output) == (4, True, True), output
    assert not Path("/proc", (tmp_path / "slow.pid").read_text().strip(), "cwd").exists(), "the SSH client still runs"


def test_a_dropped_connection_is_retried_but_a_timeout_is_not(play):
    once = 'mkdir "$0.failed" 2> /dev/null || exec sh -c "$command"; echo "Connection {}" >&2; exit 255'

    _, output = play(steps("find"), dropped=once.format("reset by peer"), silent=once.format("timed out"))

    assert "NOT REACHED: silent." in output, output


def test_a_login_shell_that_removes_line_breaks_is_accepted(play):
    code, output = play(steps("main"), other="""exec sh -c "$(printf %s "$command" | tr -d '\\n')\"""")

    assert code == 0, output


def test_the_status_names_the_cause(play):
    read = {"egi.secrets.host_report": {}, "register": "report", "ignore_unreachable": True}
    show = {"debug": {"msg": "{{ inventory_hostname }}: {{ 'read' if 'parts' in report else report.msg }}"}}

    code, output = play([read, show], frozen=READ_ONLY)

    assert (code, "healthy: read" in output) == (0, True), output
    assert "frozen: The login works, but Ansible cannot write its temporary files to /tmp: Read-only" in output
