"""systemd gives a oneshot service no time limit. A job that hangs would never fail, and would never run again."""

import re

import pytest

from testkit.paths import ROOT

JOBS = [file for file in sorted(ROOT.glob("roles/*/templates/*.j2")) if "Type=oneshot" in file.read_text()]


@pytest.mark.parametrize("template", JOBS, ids=lambda file: file.name)
def test_each_job_times_out_before_site_yml_stops_waiting(template):
    (minutes,) = re.findall(r"^TimeoutStartSec=(\d+)min$", template.read_text(), re.MULTILINE)
    assert 0 < int(minutes) <= 30
