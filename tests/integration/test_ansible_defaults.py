"""Safety and results do not depend on this repository's ansible.cfg."""

import getpass
import grp
import json
import os
import re
import ssl
import sys
from pathlib import Path
from typing import Any

import pytest

from testkit.local.playbooks.default_settings import play_tasks
from testkit.paths import ROOT

SECRET = "a-secret-of-this-test"


def senders(folder: Path) -> list[dict[str, Any]]:
    """Return a task of each kind that sends a secret. While it runs, it lists the files of Ansible that contain it."""
    search = f'grep -rlF -f "$0" {folder}/ansible >> {folder}/found; true'
    file = {"path": f"{folder}/key", "secret_content": SECRET, "validate": [["sh", "-c", search, "%s"]]}
    file |= {"owner": getpass.getuser(), "group": grp.getgrgid(os.getgid()).gr_name}
    command = {"argv": ["sh", "-c", f'cat > "$0"; {search}', f"{folder}/input"], "stdin": SECRET}
    return [
        {"egi.secrets.host_files": {"files": [file]}, "no_log": True},
        {"egi.secrets.pipelined": {"module": "ansible.builtin.command", "options": command}, "no_log": True},
    ]


def test_no_secret_is_in_a_temporary_file_even_if_pipelining_is_turned_off(tmp_path: Path) -> None:
    output = play_tasks(tmp_path, senders(tmp_path), "-e", "ansible_pipelining=false")

    assert [(tmp_path / name).read_text().strip() for name in ("key", "input", "found")] == [SECRET, SECRET, ""], output


@pytest.mark.parametrize("setting", ["ANSIBLE_KEEP_REMOTE_FILES", pytest.param("ANSIBLE_DEBUG", marks=pytest.mark.long)])
def test_no_secret_is_sent_with_keep_remote_files_or_debug_enabled(tmp_path: Path, setting: str) -> None:
    output = play_tasks(tmp_path, [task | {"ignore_errors": True} for task in senders(tmp_path)], **{setting: "1"})

    assert "No secret was sent" in output
    assert "ignored=2" in output
    assert not (tmp_path / "found").exists()
    assert [file for file in (tmp_path / "ansible").rglob("*") if file.is_file() and SECRET in file.read_text()] == []


def test_no_secret_goes_to_the_journal_even_if_its_task_is_not_hidden(tmp_path: Path) -> None:
    (tmp_path / "sitecustomize.py").write_text(
        "import sys, syslog\n"
        "sys.modules['systemd'] = None\n"
        f"syslog.syslog = lambda *entry: print(entry, file=open('{tmp_path}/journal', 'a'), flush=True)\n"
    )
    tasks = [task | {"no_log": False, "environment": {"PYTHONPATH": str(tmp_path)}} for task in senders(tmp_path)]
    output = play_tasks(tmp_path, tasks)

    assert (tmp_path / "input").read_text().strip() == SECRET, output
    journal = (tmp_path / "journal").read_text()
    assert (f"{tmp_path}/key" in journal, SECRET in journal) == (True, False)
    assert f"{tmp_path}/input" not in journal, "no option is logged, so that this does not depend on Ansible's masking"


def test_output_keeps_line_breaks_and_drops_control_characters(tmp_path: Path) -> None:
    tasks: list[dict[str, Any]] = [
        {"egi.secrets.show": {"msg": 'node  "a"\n  active \x1b[2J'}},
        {"egi.secrets.show": {"msg": ["one", "two"]}},
        {"egi.secrets.show": {"msg": SECRET}, "no_log": True},
    ]
    output = play_tasks(tmp_path, tasks)

    assert '\nnode  "a"\n  active \\x1b[2J\n' in output
    assert "\none\ntwo\n" in output
    assert SECRET not in output


def test_the_error_for_a_host_without_python_lists_supported_systems(tmp_path: Path) -> None:
    output = play_tasks(tmp_path, [{"egi.secrets.platform": None}], "-e", "ansible_python_interpreter=/missing/python3")

    assert "localhost cannot be checked" in output
    assert "/missing/python3" in output
    assert "Supported: Debian 12 or later" in output


@pytest.mark.long
def test_programs_get_ansibles_interpreter_by_a_path_that_survives_an_upgrade(tmp_path: Path) -> None:
    tasks: list[dict[str, Any]] = []
    for python in (sys.executable, str(Path("/usr/bin/python3").resolve())):
        tasks += [
            {"egi.secrets.platform": {"requires": []}, "vars": {"ansible_python_interpreter": python}},
            {"egi.secrets.show": {"msg": "uses {{ ansible_facts.egi_secrets_python }}"}},
        ]
    used = [line for line in play_tasks(tmp_path, tasks).splitlines() if line.startswith("uses ")]

    assert used == [f"uses {sys.executable}", "uses /usr/bin/python3"]


def test_no_task_takes_all_its_arguments_from_one_template() -> None:
    """Ansible warns of each such task, unless inject_facts_as_vars is off."""
    whole = re.compile(r"""^ *(args|egi\.secrets\.\w+): +("\{\{|'\{\{|[>|])""", re.MULTILINE)
    files = [*ROOT.glob("roles/*/tasks/*.yml"), *ROOT.glob("playbooks/**/*.yml")]

    assert [str(file) for file in files if whole.search(file.read_text())] == []


@pytest.mark.long
def test_a_run_without_an_active_node_warns_once(tmp_path: Path) -> None:
    node = {"vault_node_id": "one", "vault_api_address": "https://localhost:1", "vault_connect_address": "127.0.0.1"}
    (tmp_path / "hosts.yml").write_text(json.dumps({"vault": {"hosts": {"one": node}}}))
    ca_file = ssl.get_default_verify_paths().cafile
    lock = {"egi.secrets.run_lock": {"required": False, "ca_file": ca_file}}
    module = {"module": "ansible.builtin.ping", "options": "{{ {'data': 'given'} }}"}
    tasks: list[dict[str, Any]] = [lock, lock, {"egi.secrets.run_module": module}]

    output = play_tasks(tmp_path, tasks, "-i", "hosts.yml", "-v")

    assert output.count("[WARNING]: This run works without a lock") == output.count("[WARNING]") == 1, output
    assert '"ping": "given"' in output
