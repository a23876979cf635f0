"""Runs in which ansible-core masks ordinary words, because they are in an encrypted file or are the sudo password."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from testkit.paths import ROOT

EXPLANATION = "A part of the output is hidden"


@pytest.fixture
def play(tmp_path):
    """Runs tasks on two hosts, with a wholly encrypted file that has these values. Returns the output."""

    def run(values, tasks, *arguments, callback="egi.secrets.brief"):
        encrypted = VaultLib().encrypt(json.dumps({"own": values}), VaultSecret(b"made for the test"))
        (tmp_path / "values.yml").write_bytes(encrypted)
        (tmp_path / "password").write_text("made for the test")
        (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
        command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "one,two,", "-c", "local", "play.yml"]
        command += ["-e", "@values.yml", "--vault-password-file", "password", *arguments]
        environment = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_INVENTORY_ENABLED": "host_list"}
        environment |= {"ANSIBLE_STDOUT_CALLBACK": callback, "ANSIBLE_NOCOLOR": "1"}
        done = subprocess.run(command, cwd=tmp_path, env=os.environ | environment, capture_output=True, check=False)
        return " ".join((done.stdout + done.stderr).decode().split())

    return run


@pytest.mark.parametrize("arguments", [[], pytest.param(["-v"], marks=pytest.mark.long)])
def test_warnings_changes_and_reasons_are_shown_although_their_keys_are_masked(play, arguments):
    lookup = "{{ lookup('file', item | default('first-file'), errors='warn') }}"
    tasks = [
        {"name": "Look", "set_fact": {"a": lookup}, "changed_when": True},
        {"set_fact": {"a": lookup}, "loop": ["second-file"]},
        {"raw": "echo the $((6 * 7))nd reason >&2; exit 3"},
    ]

    output = play(["warn", "err", "hang", "result"], tasks, *arguments)

    shown = ["first-file", "second-file", "the 42nd reason", "one]" if arguments else "Look [one, two]"]
    assert [text for text in shown if text not in output] == [], output


def test_our_warnings_are_shown_by_any_callback(play):
    tasks = [{"set_fact": {"backup_copy_too": "a"}}, {"egi.secrets.check_input": {}, "run_once": True}]

    output = play(["warn"], tasks, callback="ansible.builtin.default")

    assert ("backup_copy_too" in output, "failed=1" in output) == (True, False), output


@pytest.mark.parametrize(("text", "warnings"), [("vo2.egi.eu", 1), ("vo3.egi.eu", 0)])
def test_a_run_warns_once_if_it_hides_text(play, text, warnings):
    output = play([2], [{"egi.secrets.show": {"msg": text}}, {"debug": {"msg": text}}, {"fail": {"msg": text}}])

    assert output.count(EXPLANATION) == warnings, output
