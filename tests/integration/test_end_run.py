"""A run ends with its result, or with the problems that its tasks have recorded, after Ansible's recap."""

import json
import os
import subprocess

import pytest

END = {"name": "End", "egi.secrets.end_run": {"result": ["Done.", "Next step."]}, "run_once": True}


@pytest.fixture
def play(tmp_path):
    """Runs plays, given as tasks by host pattern. Returns the exit code, and the output before and after the recap."""

    def run(plays, *options, callback="egi.secrets.brief"):
        playbook, inventory = tmp_path / "play.yml", tmp_path / "hosts.yml"
        inventory.write_text("all: {hosts: {a: , b: , c: }}")
        playbook.write_text(
            json.dumps([{"hosts": key, "gather_facts": False, "tasks": each} for key, each in plays.items()])
        )
        result = subprocess.run(
            ["ansible-playbook", "-i", inventory, "-c", "local", playbook, *options],
            env=os.environ | {"ANSIBLE_STDOUT_CALLBACK": callback},
            capture_output=True,
            text=True,
            check=False,
        )
        before, _, recap = result.stdout.partition("PLAY RECAP")
        return result.returncode, before + result.stderr, recap.partition("\n\n")[2]

    return run


def record(*problems):
    """Return the task that roles/reachability/README.md shows for a step that can run twice."""
    projection = f"hostvars[inventory_hostname].__later_copy | default([]) + {[*problems]}"
    return {"set_stats": {"data": {}}, "register": {"__later_copy": projection}}


@pytest.mark.parametrize(
    ("options", "code", "end"),
    [
        ([], 2, "FAILED: End\nShared.\nNo copy on a.\nNo copy on b.\n"),
        (
            ["--check"],
            0,
            "Done.\nNext step.\nWithout --check, this run would fail at its end:\nShared.\nNo copy on a.\nNo copy on b.\n",
        ),
    ],
    ids=["real run", "check mode"],
)
def test_recorded_problems_survive_later_tasks_and_fail_the_run_after_later_plays(play, options, code, end):
    own = {"set_fact": {"__later_host": ["No copy on {{ inventory_hostname }}."]}}
    first = [record("Shared."), record(), record() | {"when": False}, own, {"meta": "end_host"}]

    result = play({"a,b": first, "c": [{"debug": {"msg": "The later step ran."}}, END]}, *options)

    assert result == (code, "The later step ran.\n\n", end)


@pytest.mark.parametrize(
    ("callback", "options", "after_recap"),
    [("egi.secrets.brief", [], True), ("egi.secrets.brief", ["-v"], False), ("default", [], False)],
)
def test_the_result_is_printed_once(play, callback, options, after_recap):
    show = {"egi.secrets.show": {"msg": "From each host.", "last": True}}

    code, before, after = play({"all": [show, END]}, *options, callback=callback)

    assert (code, after) == (0, "From each host.\nDone.\nNext step.\n" if after_recap else "")
    assert ("Done.\nNext step.\n" in before) != after_recap


def test_a_failed_run_ends_with_its_reason_and_repeats_no_long_message(play):
    long = "The cause. " + "x" * 400
    rescued = {"block": [{"fail": {"msg": "Rescued."}}], "rescue": [{"set_stats": {"data": {}}}]}
    failures = [{"name": "Step", "fail": {"msg": text}, "when": f"inventory_hostname == '{host}'"} for host, text in
                [("b", "Short."), ("a", long)]]  # fmt: skip

    code, before, after = play({"all": [rescued, *failures, END]})

    assert (code, long in before) == (2, True)
    assert after.splitlines() == [
        "NOT FINISHED: a, b. Correct the errors above, and run this playbook again.",
        *("FAILED: Step [b]", "Short."),
        *("FAILED: Step [a]", "The cause.", "The whole message is above the recap."),
    ]
