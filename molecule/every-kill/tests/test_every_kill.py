"""Operators' playbooks are killed: the next runs converge, users lose nothing, and no secret is left."""

import os
from contextlib import nullcontext
from pathlib import Path

import pytest

from testkit.kills import walks
from testkit.kills.plan import verdicts
from testkit.kills.recovery_walks import RECOVERY_WALKS
from testkit.kills.report import clear, report
from testkit.kills.runner import Walker
from testkit.lab.hosts import Lab

WALKS = walks.WALKS | RECOVERY_WALKS


@pytest.mark.parametrize("name", os.environ.get("KILLS", "").split() or list(WALKS))
def test_a_killed_playbook_converges_when_run_again(
    lab: Lab, name: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert name in WALKS, f"KILLS must be some of: {' '.join(WALKS)}"
    clear(name)
    failed = []
    inventory = lab.own_inventory(tmp_path) if name in RECOVERY_WALKS else nullcontext()
    with inventory, capsys.disabled():  # show progress, because each kill test takes many minutes
        for verdict in verdicts(Walker(lab, WALKS[name]), os.environ):
            report(name, verdict)
            print(f"{name}, {verdict}", flush=True)
            if verdict.problems:
                failed.append(str(verdict))
    assert not failed, "\n".join(failed)
