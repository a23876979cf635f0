"""Measures the CPU time of a playbook, and compares it between this checkout and an earlier commit.

It counts Ansible on the controller, and all that SSH starts on the hosts. The servers and the checkers are not counted,
because they also work while the playbook waits.
"""

import json
import os
import subprocess
import tempfile
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from pathlib import Path

from bench.rounds import alternate, spread, summary
from testkit import old_release
from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, Run
from testkit.paths import ROOT
from testkit.waiting import wait_for

_SSHD = "$(systemctl show --property MainPID --value ssh)"


def _close_connections(lab: Lab, hosts: Sequence[str]) -> None:
    """Close the SSH connections that Ansible has kept, so that each run opens its own."""
    for control in (lab.state / "cp").iterdir():
        subprocess.run(["ssh", "-O", "exit", "-o", f"ControlPath={control}", "lab"], capture_output=True, check=False)
    sessions = f'grep -ls "^PPid:.{_SSHD}$" /proc/[0-9]*/status | wc -l'
    wait_for(lambda: all(int(lab.ssh(host, sessions)) == 1 for host in hosts), 60, "the end of other SSH sessions")


def _hosts_cpu(lab: Lab, hosts: Sequence[str]) -> float:
    """Return the CPU seconds of sshd and its descendants on the hosts so far.

    Ansible's connections must still be open. The sshd of Debian 12 does not wait for the session of a user other than root,
    so the CPU time of a closed session would not be counted.
    """
    tree = f"tree() {{ cat /proc/$1/stat; for child in $(pgrep --parent $1); do tree $child; done; }}; tree {_SSHD}"
    stats = [line.rpartition(")")[2].split() for host in hosts for line in lab.ssh(host, tree).splitlines()]
    return sum(int(ticks) for each in stats for ticks in each[11:15]) / os.sysconf("SC_CLK_TCK")  # utime to cstime


def _controller_cpu() -> float:
    """Return the CPU seconds of all child processes that have ended."""
    times = os.times()
    return times.children_user + times.children_system


def run(checkout: Path, playbook: str, hosts: Sequence[str], options: Mapping[str, object]) -> tuple[Run, dict[str, float]]:
    """Run a playbook of a checkout in the lab. Return its output, and its CPU seconds on the controller and on `hosts`."""
    lab = Lab()
    lab.inventory, lab.callback = checkout / "inventories/lab", "egi.secrets.brief"
    arguments = str(checkout / "playbooks" / playbook), "-e", json.dumps({**options, "egi_secrets_allow_older": True})
    jwt, settings = Checkin(lab).token("alice"), {"ANSIBLE_CONFIG": str(checkout / "ansible.cfg")}

    _close_connections(lab, hosts)
    nodes, controller = _hosts_cpu(lab, hosts), _controller_cpu()
    process = lab.start(*arguments, jwt=jwt, variables=settings)
    output = process.communicate()[0]
    controller, nodes = _controller_cpu() - controller, _hosts_cpu(lab, hosts) - nodes

    assert process.returncode == 0, output[-6000:]
    print(f"{checkout}: {controller:.1f} s on the controller, {nodes:.1f} s on the hosts", flush=True)
    return Run(process.returncode, output), {"controller": controller, "nodes": nodes, "total": controller + nodes}


def compare(measure: Callable[[Path], Mapping[str, float]], commit: str, rounds: int, file: str) -> None:
    """Measure this checkout and a commit in turns. Print the ratio, and write all figures to `file` in bench/results."""
    with tempfile.TemporaryDirectory() as folder:
        other = old_release.unpack(commit, Path(folder) / commit)
        for name in (".lab", ".cache"):
            (other / name).symlink_to(ROOT / name)
        runs = alternate({"this": partial(measure, ROOT), "other": partial(measure, other)}, rounds)
    ratio = spread([new["total"] / old["total"] for new, old in zip(runs["this"], runs["other"], strict=True)])
    print(f"this checkout / {commit}: {ratio}")
    results = ROOT / "bench/results"
    results.mkdir(exist_ok=True)
    figures = {name: summary(each) for name, each in runs.items()} | {"ratio": ratio}
    (results / file).write_text(json.dumps(figures, indent=1) + "\n")
