"""Measure the effects of a rolling restart of all nodes on users, and its duration.

Needs a running lab (`make lab-full`). LAB_NAME and LAB_SUBNET select another one. Programs on the users' VM write and read
through each node and the generic name (testkit.lab.load), while egi.secrets.operate.upgrade_cluster changes the log level
of all nodes with two operators' keyrings. Prints for each run the longest time without an acknowledged write, failed
requests without and with a retry, and the duration without the waits for the TTL. Checks the history. A last run without
load shows how much of the time is due to the load on this machine. Writes bench/results/upgrade.json.

The sites have delay and loss between them, unless --no-delay is given. The results contain the measured round trips.
"""

import argparse
import json
import os
import re
import time
from contextlib import nullcontext
from dataclasses import asdict, dataclass
from pathlib import Path

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.lab.load import Load
from testkit.lab.request_history import Figures

PROJECT = Path(__file__).resolve().parents[1]
WAITED = re.compile(r"Waiting (\d+) s: resolvers")


@dataclass(frozen=True)
class Upgrade:
    """One run of the playbook.

    Args:
        took: duration in seconds.
        waited: how many of these seconds were spent waiting for the TTL.
        figures: results of the load. None: there was no load.
    """

    took: float
    waited: float
    figures: Figures | None

    def __str__(self) -> str:
        """Return the figures as text."""
        duration = (
            f"took {self.took:.0f} s, of which {self.waited:.0f} s waiting for the TTL: {self.took - self.waited:.0f} s"
        )
        if self.figures is None:
            return f"{duration}, without load"
        seen, twice = self.figures, self.figures.failed_with_retry
        gaps = ", ".join(f"{place} {gap.length:.2f} s" for place, gap in seen.gaps.items())
        return (
            f"{duration}\n  longest gap between acknowledged writes: all nodes together {seen.gap.length:.2f} s; {gaps}\n"
            f"  {seen.writes} writes, {seen.reads} reads; failed at first {seen.failed}, "
            f"with a retry {sum(twice.values())}, {twice.get('name', 0)} of them through the name"
        )


def measure(lab: Lab, jwt: str, level: str, *, loaded: bool = True) -> Upgrade:
    """Change the log level of all nodes, with or without load.

    Raises:
        AssertionError: the playbook failed, or the history has violations.
    """
    homes = lab.with_keyrings()
    with Load(lab, rate=10, keep="bench-upgrade.json") if loaded else nullcontext() as load:
        began = time.monotonic()
        run = lab.play("operate/upgrade_cluster.yml", "-e", homes, "-e", f"vault_server_log_level={level}", jwt=jwt)
        took = time.monotonic() - began
    waited = sum(int(match[1]) for match in WAITED.finditer(run.text))
    return Upgrade(round(took, 1), waited, load.assert_sound() if load else None)


def main() -> None:
    """Measure, print, and write the figures."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--runs", type=int, default=2, help="number of runs under load (default: %(default)s)")
    parser.add_argument("--no-delay", action="store_true", help="without delay and loss between the sites")
    parser.add_argument("--no-idle-run", action="store_true", help="leave out the last run, which has no load")
    options = parser.parse_args()
    lab = Lab()
    jwt = Checkin(lab).token("alice")
    runs = []
    levels = (
        ["info", "debug"]
        if "debug" in lab.ssh("vault-infn", "grep log_level /etc/openbao/openbao.hcl")
        else ["debug", "info"]
    )
    with lab.delayed(not options.no_delay) as round_trips:
        print(f"round trips in ms: {round_trips}", flush=True)
        for number in range(options.runs + (0 if options.no_idle_run else 1)):
            runs.append(measure(lab, jwt, levels[number % 2], loaded=number < options.runs))
            print(runs[-1], flush=True)
    print(f"load average at the end: {os.getloadavg()[0]:.1f}")
    results = PROJECT / "bench/results"
    results.mkdir(exist_ok=True)
    figures = [asdict(each) | {"round_trips_ms": round_trips} for each in runs]
    (results / "upgrade.json").write_text(json.dumps(figures, indent=1) + "\n")


if __name__ == "__main__":
    main()
