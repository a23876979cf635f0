"""Runs the programs of the monitoring."""

import re
import subprocess
from pathlib import Path

from testkit.paths import ROOT
from testkit.system_programs import need


def output_of(*command: str | Path) -> str:
    result = subprocess.run([need(str(command[0])), *command[1:]], capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def mtail_counters(log: Path) -> list[tuple[str, str, float]]:
    """Run mtail on a log, and return each counter as (name, label `token` or "", value)."""
    programs = log.with_suffix(".programs")
    programs.mkdir()
    (programs / "audit.mtail").symlink_to(ROOT / "roles/monitoring/files/audit.mtail")
    once = ("--one_shot", "--one_shot_format=prometheus", "--emit_prog_label=false", "--port=0")
    text = output_of("mtail", "--progs", programs, "--logs", log, *once)
    found = re.findall(r"^(secrets_\w+)(?:{token=\"(\w+)\"})? ([\d.e+]+)$", text, re.MULTILINE)
    return [(name, token, float(value)) for name, token, value in found]
