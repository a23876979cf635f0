"""Whether a backup counts as taken, for each state of the hosts."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import backup_verdict

REQUEST = {"stdout_lines": ["100"]}
NEW = {"name": "new", "verified": True, "taken": 100, "received": 100, "problem": ""}
WITHOUT_REPORT = [
    ({"unreachable": True, "msg": "ssh: timeout"}, "down"),
    ({"skipped": True}, "skipped"),
    ({}, "skipped"),
    ({"failed": True, "msg": "Missing sudo password"}, "failed"),
    ({"rc": 127, "stdout": ""}, "failed"),
]


def status(host, *backups, now=100, problems=()):
    sent = {f"receiver-{number}": {"problem": problem} for number, problem in enumerate(problems)}
    return {"rc": 0, "stdout": json.dumps({"host": host, "now": now, "backups": backups, "sent": sent})}


def verdict(request=REQUEST, **statuses):
    return backup_verdict.verdict({"a": status("a")} | statuses, sender="a", request=request)


@pytest.mark.parametrize(("result", "state"), WITHOUT_REPORT)
def test_a_host_without_a_report_neither_gives_nor_hides_a_backup(result, state):
    found = verdict(b=result, c=status("c", NEW))

    assert (found["taken"], found["hosts"]) == (NEW, {"a": "reported", "b": state, "c": "reported"})
    assert verdict(a=result, b=result)["taken"] == {}
    assert not backup_verdict.awaits_verification(result)


def test_a_result_that_no_task_has_collected_is_an_error():
    with pytest.raises(SecretsError, match="No task has read the backups on b"):
        verdict(b=None, c=status("c", NEW))


@pytest.mark.parametrize(
    ("change", "counts"),
    [
        ({"taken": 99}, True),
        ({"taken": 98}, False),
        ({"taken": 1000, "received": 1000}, True),
        ({"taken": 1001}, False),
        ({"received": 1001}, False),
        ({"verified": None}, False),
        ({"verified": False}, False),
    ],
)
def test_a_backup_counts_if_it_is_verified_new_and_not_from_the_future(change, counts):
    assert bool(verdict(b=status("b", NEW | change, now=9000), c=status("c"))["taken"]) is counts


@pytest.mark.parametrize("result", [result for result, _ in WITHOUT_REPORT] + [{"stdout_lines": []}])
def test_no_backup_is_new_if_the_request_did_not_reach_the_sender(result):
    assert verdict(result, b=status("b", NEW))["taken"] == {}


def test_without_a_request_the_backup_that_was_received_last_counts():
    last = NEW | {"taken": 5, "received": 20}

    assert verdict(None, b=status("b", last, NEW | {"taken": 10, "received": 10}))["taken"] == last


def test_the_problem_is_that_of_the_current_attempt():
    damaged = NEW | {"verified": False, "problem": "gpg failed"}
    earlier = damaged | {"received": 50, "problem": "Was damaged"}
    hosts = {"a": status("a", problems=["No login.", "", "No login."]), "b": status("b", damaged, earlier, problems=["Old"])}

    assert verdict(**hosts)["problem"] == "No login. gpg failed."
    assert verdict(None, **hosts)["problem"] == "No login. Old."
    assert verdict()["problem"] == "See egi.secrets.operate.show_status."


@pytest.mark.parametrize(
    ("change", "waits"), [({}, False), ({"verified": None}, True), ({"verified": None, "problem": "No space"}, False)]
)
def test_only_an_untried_backup_is_waited_for(change, waits):
    assert backup_verdict.awaits_verification(status("a", NEW | change)) is waits


@pytest.mark.parametrize("probe", [result for result, _ in WITHOUT_REPORT] + [None])
def test_the_first_working_node_is_the_sender(probe):
    assert backup_verdict.first_sender({"a": probe, "b": {"rc": 0}, "c": {"rc": 0}}) == "b"
    assert backup_verdict.first_sender({"a": probe}) == ""


def test_an_attempt_warns_about_a_host_that_lacks_the_backup():
    attempt = backup_verdict.backup_attempt(
        "a", verdict(a=status("a", problems=["c is down"]), b=status("b", NEW)), ["Old key."]
    )

    assert attempt["name"] == "new"
    assert attempt["warnings"] == ["WARNING: not all hosts have received it. c is down.", "Old key."]
    assert backup_verdict.backup_attempt("a", verdict(b=status("b", NEW)), [])["warnings"] == []


def test_an_attempt_has_no_backup_in_check_mode_or_without_a_sender():
    assert backup_verdict.backup_attempt("a", None, []) == {"sender": "a", "name": "", "problem": "", "warnings": []}
    assert backup_verdict.backup_attempt("", None, [])["problem"].startswith("A backup needs SSH, sudo")


@pytest.mark.parametrize(
    ("sender", "statuses", "begins"),
    [
        ("a", {}, "Another host must verify"),
        ("a", {"a": status("a", problems=["No login"])}, "No login. Another host must verify"),
        ("", {}, "A backup needs SSH"),
    ],
    ids=["no receiver", "another cause too", "no sender"],
)
def test_a_failed_attempt_names_the_hosts_that_a_limit_leaves_out(sender, statuses, begins):
    problem = backup_verdict.backup_attempt(sender, verdict(**statuses), [], ["b", "c"])["problem"]

    assert (problem.startswith(begins), "--limit leaves out b and c." in problem) == (True, True)
    assert "--limit" not in backup_verdict.backup_attempt(sender, verdict(**statuses), [])["problem"]


def test_a_limit_is_no_problem_if_a_host_of_the_run_has_verified_the_backup():
    assert "--limit" not in str(backup_verdict.backup_attempt("a", verdict(b=status("b", NEW)), [], ["c"]))
