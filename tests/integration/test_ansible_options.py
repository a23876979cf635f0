"""Options of Ansible with which a playbook would skip or repeat its work. No host is contacted."""

import re
import sys

import pytest
import yaml

from testkit.local.playbooks.input_check import play_input_check
from testkit.paths import ROOT

PLAYBOOKS = ROOT / "collections/ansible_collections/egi/secrets/playbooks"
BLOCK = "egi.secrets.operate.block_user"
# The misspelt option fails the first task, which shows that it ran.
FIRST_TASK = ("-e", "persno=x")
OWN = """
- {import_playbook: egi.secrets.operate.block_user, tags: theirs}
- hosts: vault
  gather_facts: false
  tasks:
    - {name: Mine, debug: {msg: my task ran}, tags: mine}
    - import_role: {name: egi.secrets.endpoint_failover, tasks_from: check-names}
      vars: {endpoint_names: []}
      tags: mine
"""


def slow(*values):
    return pytest.param(*values, marks=pytest.mark.long)


@pytest.mark.parametrize(
    ("playbook", "options", "expected"),
    [
        (BLOCK, ["--tags", "x"], "without --tags"),
        slow(str(PLAYBOOKS / "operate/show_drift.yml"), ["--skip-tags", "untagged"], "without --tags"),
        slow("egi.secrets.site", ["--skip-tags", "always"], "without --tags"),
        slow("egi.secrets.operate.validate_inventory", ["--start-at-task", "End the run"], "skips the checks"),
        slow(BLOCK, ["--limit", "other"], "without --limit"),
        slow("egi.secrets.operate.show_status", ["--limit", "localhost,other"], "without --limit"),
    ],
)
def test_an_option_that_skips_work_is_refused(tmp_path, playbook, options, expected):
    code, output = play_input_check(tmp_path, "", *options, playbook=playbook)

    assert code != 0, output
    assert (expected in output, "Nothing was changed." in output, "No mistake" in output) == (True, True, False), output


@pytest.mark.long
@pytest.mark.parametrize("options", [["--tags", "all,x", "--skip-tags", "y"], ["--limit", "one"]])
def test_an_option_that_skips_nothing_is_accepted(tmp_path, options):
    assert "Did you mean -e person=?" in play_input_check(tmp_path, "", *options, *FIRST_TASK, playbook=BLOCK)[1]


@pytest.mark.long
def test_playbook_runs_if_ansible_strategy_is_set_to_free(tmp_path):
    _, output = play_input_check(tmp_path, "", *FIRST_TASK, playbook=BLOCK, ANSIBLE_STRATEGY="free")

    assert "Did you mean -e person=?" in output
    assert "free strategy" not in output, "Ansible warns of run_once with that strategy"


def test_no_play_depends_on_the_default_strategy():
    files = [*PLAYBOOKS.glob("*.yml"), *PLAYBOOKS.glob("*/*.yml"), *PLAYBOOKS.glob("deploy/parts/*.yml")]
    plays = [play for file in files for play in yaml.load(file.read_text(), yaml.CSafeLoader) if "hosts" in play]

    assert plays
    assert [play["name"] for play in plays if play.get("strategy") != "linear"] == []


@pytest.mark.long
@pytest.mark.parametrize(
    ("options", "expected"),
    [(["--tags", "mine"], "my task ran"), (["--start-at-task", "Mine"], "my task ran"), (["--tags", "theirs"], "person=?")],
)
def test_tags_in_an_importing_playbook_select_all_of_our_tasks_or_none(tmp_path, options, expected):
    (tmp_path / "own.yml").write_text(OWN)
    local = f"{{ansible_connection: local, ansible_python_interpreter: {sys.executable}}}"  # --start-at-task gathers facts

    code, output = play_input_check(tmp_path, local, *options, *FIRST_TASK, playbook="own.yml")

    assert (expected in output, code == 0) == (True, "theirs" not in options), output


@pytest.mark.long
def test_passing_only_the_hosts_file_suggests_a_working_inventory_directory(tmp_path):
    variables = 'ansible_ssh_host: "{{ vault_node_fqdn }}"\nservice_zone: invalid'
    _, output = play_input_check(tmp_path, variables, *FIRST_TASK, playbook=BLOCK, inventory="inventory/hosts.yml")
    folder = re.findall(r"has not read \S+/defaults.yml, .*? Pass the folder instead: -i (\S+)", output)[0]

    _, again = play_input_check(tmp_path, variables, *FIRST_TASK, playbook=BLOCK, inventory=folder)

    assert ("Did you mean -e person=?" in again, "has not read" in again) == (True, False), again


@pytest.mark.long
def test_an_inventory_without_the_file_for_the_defaults_says_how_to_add_it(tmp_path):
    (tmp_path / "hosts.yml").write_text("vault: {hosts: {one.invalid: {ansible_connection: local}}}")

    code, output = play_input_check(tmp_path, "", playbook="egi.secrets.operate.apply_config", inventory="hosts.yml")

    assert (code, "with this line: plugin: egi.secrets.defaults" in output, "is undefined" in output) == (2, True, False)


@pytest.mark.long
def test_single_inventory_file_is_accepted_if_it_needs_no_defaults(tmp_path):
    assert play_input_check(tmp_path, "", inventory="inventory/hosts.yml")[0] == 0


@pytest.mark.long
def test_private_role_vars_stop_a_deployment_before_any_change_but_not_an_emergency(tmp_path):
    setting = {"ANSIBLE_PRIVATE_ROLE_VARS": "true"}

    code, output = play_input_check(tmp_path, "", playbook="egi.secrets.operate.apply_config", **setting)

    assert (code, output.count("TASK ["), "with private_role_vars" in output) == (2, 1, True), output
    assert play_input_check(tmp_path, "", **setting)[0] == 0


@pytest.mark.long
def test_display_args_to_stdout_shows_no_secret_argument(tmp_path):
    tasks = [
        {"egi.secrets.host_files": {"files": [{"path": f"{tmp_path}/{{{{ item }}}}", "secret_content": "{{ word }}"}]}},
        {"egi.secrets.pipelined": {"module": "ping", "options": {"data": "{{ word }}"}}, "until": "false", "retries": 1},
    ]
    tasks = [tasks[0] | {"loop": ["a"]}, tasks[1] | {"delay": 0}]
    own = [{"hosts": "localhost", "gather_facts": False, "check_mode": True, "tasks": tasks}]
    (tmp_path / "own.yml").write_text(yaml.safe_dump(own))
    settings = {"ANSIBLE_DISPLAY_ARGS_TO_STDOUT": "true", "ANSIBLE_DISPLAY_SKIPPED_HOSTS": "false"}

    _, output = play_input_check(tmp_path, "", "-e", "word=sesame", playbook="own.yml", **settings)

    titles = re.findall(r"TASK \[(.*?)\] \*", output)
    assert (len(titles), "sesame" in output, '"ping": "$REDACTED$"' in output) == (2, False, True), output
