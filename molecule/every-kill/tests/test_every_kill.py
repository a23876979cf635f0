"""Operators' playbooks are killed: the next runs converge, users lose nothing, and no secret is left."""

from __future__ import annotations

import os

import pytest

from shared.kill_plan import verdicts
from shared.kill_report import clear, report
from shared.kills import WALKS
from shared.lab import Lab
from shared.walker import Walker


@pytest.mark.parametrize("name", os.environ.get("KILLS", "").split() or list(WALKS))
def test_a_killed_playbook_converges_when_run_again(lab: Lab, name: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert name in WALKS, f"KILLS must be some of: {' '.join(WALKS)}"
    clear(name)
    failed = []
    with capsys.disabled():  # show progress, because each kill test takes many minutes
        for verdict in verdicts(Walker(lab, WALKS[name]), os.environ):
            report(name, verdict)
            print(f"{name}, {verdict}", flush=True)
            if verdict.problems:
                failed.append(str(verdict))
    assert not failed, "\n".join(failed)
