"""Measure how long show_status takes: when all is well, with a host that is off, and with one that drops all packets.

Needs a running lab (`make lab-full`). LAB_NAME and LAB_SUBNET select another one. Each time is also given as a ratio to
Ansible's own `ping` of the same hosts over new connections, in the same run. Writes bench/results/status.json.
With a login, show_status also compares the configuration. The hosts share the cores with Ansible.
"""

import argparse
import json
import statistics
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path

import yaml

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.paths import ROOT

STATUS = "operate/show_status.yml"
# Commands that cut a host off, and connect it again. Its server keeps running, so it needs no shares afterwards.
FAULTS = {
    "a host is off": ("ip link set eth0 arp off && ip neigh flush all", "ip link set eth0 arp on"),
    "a host is silent": (
        "nft 'add table inet cut; add chain inet cut in { type filter hook input priority -300; policy drop; }'",
        "nft delete table inet cut",
    ),
}


def ping_playbook() -> str:
    """Return a playbook that pings the hosts that show_status reads, over new connections."""
    first_play = yaml.safe_load((ROOT / "playbooks" / STATUS).read_text())[0]
    play = {key: first_play[key] for key in ("hosts", "gather_facts", "become")}
    return json.dumps([play | {"vars": {"ansible_control_path": "none"}, "tasks": [{"ansible.builtin.ping": None}]}])


def seconds(lab: Lab, playbook: str, runs: int, *, login: bool = False, code: int = 0) -> float:
    """Return the median time of a playbook, which must end with this exit code."""
    times = []
    for _ in range(runs):
        jwt, began = Checkin(lab).token("alice") if login else "", time.monotonic()
        run = lab.run(playbook, jwt=jwt)
        times.append(time.monotonic() - began)
        assert run.returncode == code, run.output
    return round(statistics.median(times), 1)


@contextmanager
def fault(lab: Lab, node: str, name: str) -> Iterator[None]:
    """Disconnect a host for the duration of the `with` block."""
    begin, end = FAULTS[name]
    lab.podman("exec", f"{lab.resource}-{node}", "sh", "-c", begin)
    try:
        yield
    finally:
        lab.podman("exec", f"{lab.resource}-{node}", "sh", "-c", end)


def main() -> None:
    """Print the times, and write them to a file."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=3, help="for each figure (default: %(default)s)")
    runs, lab = parser.parse_args().runs, Lab()
    node = next(each for each in lab.nodes if each != lab.active())
    with lab.brief(), tempfile.TemporaryDirectory() as place:
        Path(place, "ping.yml").write_text(ping_playbook())
        lab.run(STATUS)  # warm up, because the first run queries apt on each host
        figures = {"ping": seconds(lab, f"{place}/ping.yml", runs)}
        for name in ("all is well", *FAULTS):
            with fault(lab, node, name) if name in FAULTS else nullcontext():
                for login in (False, True):
                    took = seconds(lab, STATUS, runs, login=login, code=2 if name in FAULTS else 0)
                    figures[f"{name}, {'with' if login else 'without'} a login"] = took
    for name, took in figures.items():
        print(f"{name:40}{took:6.1f} s{took / figures['ping']:6.1f} x ping")
    (ROOT / "bench/results").mkdir(exist_ok=True)
    (ROOT / "bench/results/status.json").write_text(json.dumps(figures, indent=1) + "\n")


if __name__ == "__main__":
    main()
