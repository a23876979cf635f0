"""What is stopped and deleted when a program is removed."""

from ansible_collections.egi.secrets.plugins.module_utils.node import removal

EXPORTER, TIMER, JOB = "/lib/systemd/system/exporter.service", "/etc/units/job.timer", "/etc/units/job.service"
PATHS = ["/etc/job/secret-id", TIMER, JOB, "/etc/job"]


def plan(*found):
    return removal.removal_plan({"stdout_lines": found}, marker="/etc/job", unit_files=[EXPORTER, TIMER, JOB], paths=PATHS)


def test_the_order_is_the_declared_one_and_the_unit_of_a_package_is_only_stopped():
    units = ["exporter.service", "job.timer", "job.service"]

    assert plan(*reversed(PATHS), EXPORTER) == {"installed": True, "units": units, "paths": PATHS}


def test_a_host_without_the_marker_keeps_everything():
    assert plan(EXPORTER, TIMER) == {"installed": False, "units": [], "paths": []}


def test_nothing_is_removed_from_a_host_that_is_down():
    removed = removal.removal_plan({"unreachable": True}, marker="/", unit_files=[JOB], paths=PATHS)

    assert removed == {"installed": False, "units": [], "paths": []}


def test_an_interrupted_removal_is_completed():
    assert plan("/etc/job", JOB) == {"installed": True, "units": ["job.service"], "paths": [JOB, "/etc/job"]}
