"""The results of the kill tests, as text and in artefacts/kills-<walk>.json."""

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from testkit.paths import ROOT

ARTEFACTS = ROOT / "artefacts"


@dataclass(frozen=True)
class Kill:
    """Where a run was killed.

    Attributes:
        step: number of the step, from 1.
        task: name of the task.
        module: its module.
        host: the host that it had changed. Empty: it was killed while it ran.
    """

    step: int
    task: str
    module: str
    host: str

    def __str__(self) -> str:
        return f"step {self.step}, " + (f"after '{self.task}' on {self.host}" if self.host else f"in '{self.task}'")


@dataclass
class Verdict:
    """The result of one kill test: either `Walker.chain` or `Walker.single`.

    Attributes:
        label: "chain", or the KILLS_AT value of a single kill.
        kills: where the runs were killed, in order.
        runs: number of runs after the last kill, excluding the final idempotence check.
        seconds: duration from the reset to the last check.
        remedy: message that made a manual step necessary.
        problems: error messages. Empty if the test passes.
    """

    label: str
    kills: list[Kill] = field(default_factory=list)
    runs: int = 0
    seconds: int = 0
    remedy: str = ""
    problems: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        result = "FAILED" if self.problems else f"passed after '{self.remedy}'" if self.remedy else "passed"
        return "\n  ".join([f"{self.label}: {result}, kills: {len(self.kills)}, {self.seconds} s", *self.problems])


def clear(walk: str) -> None:
    """Delete the report file of a kill test."""
    _path(walk).unlink(missing_ok=True)


def report(walk: str, verdict: Verdict) -> None:
    """Append a result to the report file of a kill test."""
    path = _path(walk)
    rows = json.loads(path.read_text()) if path.exists() else []
    ARTEFACTS.mkdir(exist_ok=True)
    path.write_text(json.dumps([*rows, asdict(verdict)], indent=1))


def _path(walk: str) -> Path:
    return ARTEFACTS / f"kills-{walk}.json"
