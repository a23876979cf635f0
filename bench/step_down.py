"""Measure how long users cannot write when the active node steps down, as it does in a drain and in a rolling restart.

Needs a running lab (`make lab`). LAB_NAME and LAB_SUBNET select another one. Programs on the users' VM write ten times a
second through each node (testkit.lab.load). The pause of a step-down is the longest time without an acknowledged write, at
the node where that time is longest. Checks the history, and writes bench/results/step_down.json.
The published figure is from nodes with checkers, but no backups or monitoring. The most distant site did not become active.

The sites have delay and loss between them, unless --no-delay is given. The results contain the measured round trips.
"""

import argparse
import json
import statistics
import time

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.lab.load import Load
from testkit.lab.request_history import figures
from testkit.paths import ROOT

BEFORE = 1  # seconds that are measured before a step-down, so that the last write before it is included
AFTER = 15  # seconds; a node that has stepped down does not become active again for 10 s


def step_down(lab: Lab, jwt: str) -> tuple[float, float]:
    """Make the active node step down. Return the monotonic times between which to look for the pause."""
    node = lab.active()
    token = lab.api(node, "POST", "auth/jwt/login", {"jwt": jwt, "role": "operator"}).body["auth"]["client_token"]
    began = time.monotonic()
    time.sleep(BEFORE)
    response = lab.api(node, "PUT", "sys/step-down", token=token)
    assert response.status == 204, response
    time.sleep(AFTER)
    print(f"{node} stepped down, and {lab.active()} is active", flush=True)
    return began, time.monotonic()


def main() -> None:
    """Measure, print, and write the figures."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--runs", type=int, default=20, help="number of step-downs (default: %(default)s)")
    parser.add_argument("--no-delay", action="store_true", help="without delay and loss between the sites")
    options = parser.parse_args()
    lab = Lab()
    jwt = Checkin(lab).token("alice")
    with lab.delayed(not options.no_delay) as round_trips, Load(lab, name=False, rate=10) as load:
        print(f"round trips in ms: {round_trips}", flush=True)
        began = time.monotonic()
        time.sleep(BEFORE + AFTER)
        periods = [(began, time.monotonic()), *(step_down(lab, jwt) for _ in range(options.runs))]
    load.assert_sound()
    baseline, *pauses = (max(gap.length for gap in figures(load.requests, *period).gaps.values()) for period in periods)
    median = statistics.median(pauses)
    print(f"pauses in s: {', '.join(f'{pause:.2f}' for pause in pauses)}")
    print(f"median {median:.2f} s, worst {max(pauses):.2f} s")
    print(f"without a step-down {baseline:.2f} s; the median is {median / baseline:.1f} times as long")
    results = ROOT / "bench/results"
    results.mkdir(exist_ok=True)
    measured = {"pauses": pauses, "baseline": baseline, "round_trips_ms": round_trips}
    (results / "step_down.json").write_text(json.dumps(measured, indent=1) + "\n")


if __name__ == "__main__":
    main()
