"""Measure how long a first deployment on new hosts takes, and a run without changes.

Prints medians, ranges and two ratios: to a playbook with the same number of trivial tasks, and to the time that autopilot
needs before a new member becomes a voter. Writes bench/results/standup.json. Needs root or sudo. Creates its own hosts, and
removes them afterwards.
"""

import argparse
import json
import os
import re
import statistics
import subprocess
import time
from dataclasses import asdict, dataclass, field
from pathlib import Path

os.environ |= {"LAB_NAME": "bench", "LAB_SUBNET": "10.213.30", "LAB_HOSTS": "vault"}

from testkit.lab.hosts import Lab, Run

PROJECT = Path(__file__).resolve().parents[1]
AUTOPILOT_SECONDS = 10.0  # server_stabilization_time: a new member must be stable for this time before it votes
TIMED = re.compile(r"^(?P<name>.+?) -+ (?P<seconds>[\d.]+)s$", re.MULTILINE)


@dataclass
class Figures:
    """Seconds of each repetition, and numbers of tasks."""

    stand_up: list[float] = field(default_factory=list)
    together: list[float] = field(default_factory=list)
    no_change: list[float] = field(default_factory=list)
    trivial: list[float] = field(default_factory=list)
    stand_up_tasks: int = 0
    no_change_tasks: int = 0
    slowest: dict[str, float] = field(default_factory=dict)


def timed(lab: Lab, playbook: str, *arguments: str, operator: str = "alice") -> tuple[float, Run]:
    """Run a playbook. Return its duration in seconds and its result."""
    start = time.monotonic()
    run = lab.play(playbook, *arguments, operator=operator)
    return time.monotonic() - start, run


def hosts(verb: str) -> None:
    """Create or destroy the hosts."""
    subprocess.run(
        ["ansible-playbook", "-i", PROJECT / "inventories/lab", PROJECT / f"playbooks/lab/{verb}.yml"],
        check=True, stdout=subprocess.DEVNULL, cwd=PROJECT,
        env=os.environ | {"ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg")},
    )  # fmt: skip


def trivial_playbook(tasks: int) -> Path:
    """Write a playbook with this number of tasks that do nothing, to measure the time of Ansible itself."""
    ping = {"name": "Ping", "ansible.builtin.ping": {}}
    play = {"name": "Trivial", "hosts": "vault", "gather_facts": False, "become": True, "tasks": [ping] * tasks}
    path = PROJECT / ".cache" / "bench" / "trivial.yml"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps([play]))  # JSON is YAML
    return path


def in_turn(lab: Lab) -> tuple[float, int]:
    """Deploy with three runs of two operators. Return seconds and tasks."""
    runs = [
        timed(lab, "deploy/vault.yml", operator="alice"),
        timed(lab, "operate/unseal.yml", operator="bob"),
        timed(lab, "operate/unseal.yml", operator="alice"),
    ]
    return sum(seconds for seconds, _ in runs), sum(run.tasks for _, run in runs)


def together(lab: Lab) -> tuple[float, Run]:
    """Deploy with one run that has two operators' keyrings. Return seconds and the result."""
    homes = lab.with_keyrings()
    return timed(lab, "deploy/vault.yml", "-e", homes)


def measure(repetitions: int) -> Figures:
    """Measure all figures on fresh hosts, each `repetitions` times."""
    lab, figures = Lab(), Figures()
    os.environ["ANSIBLE_CALLBACKS_ENABLED"] = "ansible.posix.profile_tasks"
    os.environ["PROFILE_TASKS_TASK_OUTPUT_LIMIT"] = "8"
    for repetition in range(repetitions):
        hosts("destroy")
        hosts("create")
        seconds, run = together(lab)
        figures.together.append(seconds)
        figures.stand_up_tasks = run.tasks
        figures.slowest = {match["name"].strip(): float(match["seconds"]) for match in TIMED.finditer(run.output)}
        seconds, run = timed(lab, "deploy/vault.yml")
        figures.no_change.append(seconds)
        figures.no_change_tasks = run.tasks
        assert run.recap("changed") == 0
        trivial, _ = timed(lab, str(trivial_playbook(run.tasks)))
        figures.trivial.append(trivial)
        hosts("destroy")
        hosts("create")
        seconds, _ = in_turn(lab)
        figures.stand_up.append(seconds)
        print(f"{repetition + 1}/{repetitions}: together {figures.together[-1]:.1f} s, in turn {figures.stand_up[-1]:.1f} s,"
              f" no change {figures.no_change[-1]:.1f} s", flush=True)  # fmt: skip
    return figures


def spread(seconds: list[float]) -> str:
    """Format a median and its range."""
    return f"{statistics.median(seconds):5.1f} s  ({min(seconds):.1f} to {max(seconds):.1f})"


def main() -> None:
    """Measure, print, and write the figures."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--repetitions", type=int, default=3)
    repetitions = parser.parse_args().repetitions
    try:
        figures = measure(repetitions)
    finally:
        hosts("destroy")
    no_change, trivial = statistics.median(figures.no_change), statistics.median(figures.trivial)
    print(f"""
new hosts → three voters, one run with two keyrings         {spread(figures.together)}, {figures.stand_up_tasks} tasks
new hosts → three voters, three runs of two operators       {spread(figures.stand_up)}
a run without changes                                       {spread(figures.no_change)}, {figures.no_change_tasks} tasks
the same number of trivial tasks                            {spread(figures.trivial)}

no change / trivial tasks: {no_change / trivial:.2f}
stand-up / autopilot's {AUTOPILOT_SECONDS:.0f} s: {statistics.median(figures.together) / AUTOPILOT_SECONDS:.2f}

Slowest tasks of the last deployment with one run:""")
    for name, seconds in figures.slowest.items():
        print(f"  {seconds:5.1f} s  {name}")
    results = PROJECT / "bench" / "results"
    results.mkdir(exist_ok=True)
    (results / "standup.json").write_text(json.dumps(asdict(figures), indent=2) + "\n")


if __name__ == "__main__":
    main()
