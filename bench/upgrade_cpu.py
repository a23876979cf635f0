"""Compare the CPU time of a rolling restart with that of an earlier release, on the same hosts and in turns.

Needs a running lab (`make lab`). LAB_NAME and LAB_SUBNET select another one. Each run changes the log level of all nodes.
It counts Ansible on the controller, and all that SSH starts on the nodes. The servers and the checkers are not counted,
because they also work while the playbook waits. Writes bench/results/upgrade-cpu.json.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import tempfile
from functools import partial
from pathlib import Path

from bench.rounds import alternate, spread, summary
from shared.checkin import Checkin
from shared.lab import PROJECT, Lab, wait_for
from shared.upgrades import log_level

RELEASE_1_2_0 = "cd0d1bbc"
SSHD = "$(systemctl show --property MainPID --value ssh)"


def unpack(commit: str, directory: Path) -> None:
    """Write the files of a commit to a directory, which shares the lab and the cache with this checkout."""
    archive = subprocess.run(["git", "-C", PROJECT, "archive", commit], capture_output=True, check=True).stdout
    subprocess.run(["tar", "--extract", "--directory", directory], input=archive, check=True)
    for name in (".lab", ".cache"):
        (directory / name).symlink_to(PROJECT / name)


def close_connections(lab: Lab) -> None:
    """Close the SSH connections that Ansible has kept, so that each run opens its own."""
    for control in (lab.state / "cp").iterdir():
        subprocess.run(["ssh", "-O", "exit", "-o", f"ControlPath={control}", "lab"], capture_output=True, check=False)
    sessions = f'grep -ls "^PPid:.{SSHD}$" /proc/[0-9]*/status | wc -l'
    wait_for(lambda: all(int(lab.ssh(node, sessions)) == 1 for node in lab.nodes), 60, "the end of other SSH sessions")


def nodes_cpu(lab: Lab) -> float:
    """Return the CPU seconds of sshd and its descendants on the nodes so far.

    Ansible's connections must still be open. The sshd of Debian 12 does not wait for the session of a user other than root,
    so the CPU time of a closed session would not be counted.
    """
    tree = f"tree() {{ cat /proc/$1/stat; for child in $(pgrep --parent $1); do tree $child; done; }}; tree {SSHD}"
    stats = [line.rpartition(")")[2].split() for node in lab.nodes for line in lab.ssh(node, tree).splitlines()]
    return sum(int(ticks) for each in stats for ticks in each[11:15]) / os.sysconf("SC_CLK_TCK")  # utime to cstime


def controller_cpu() -> float:
    """Return the CPU seconds of all child processes that have ended."""
    times = os.times()
    return times.children_user + times.children_system


def measure(checkout: Path, *, names: bool) -> dict[str, float]:
    """Restart all nodes with the playbook of a checkout, and return its CPU seconds."""
    lab = Lab()
    lab.inventory, lab.callback = checkout / "inventories/lab", "egi.secrets.brief"
    options: dict[str, object] = {
        "vault_cluster_gnupg_homes": [str(lab.state / "gpg" / name) for name in ("alice", "bob")],
        "vault_server_log_level": "info" if "debug" in log_level(lab) else "debug",
        "egi_secrets_allow_older": True,
    } | ({} if names else {"endpoint_failover_names": []})
    playbook, jwt = checkout / "playbooks/operate/upgrade_cluster.yml", Checkin(lab).token("alice")
    settings = {"ANSIBLE_CONFIG": str(checkout / "ansible.cfg")}

    close_connections(lab)
    nodes, controller = nodes_cpu(lab), controller_cpu()
    process = lab.start(str(playbook), "-e", json.dumps(options), jwt=jwt, variables=settings)
    output = process.communicate()[0]
    controller, nodes = controller_cpu() - controller, nodes_cpu(lab) - nodes

    assert process.returncode == 0, output[-6000:]
    assert "3 of 3 nodes were restarted" in output, output[-6000:]
    print(f"{checkout}: {controller:.1f} s on the controller, {nodes:.1f} s on the nodes", flush=True)
    return {"controller": controller, "nodes": nodes, "total": controller + nodes}


def main() -> None:
    """Measure, print, and write the figures."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--other", default=RELEASE_1_2_0, help="the commit to compare with (default: that of 1.2.0)")
    parser.add_argument("--rounds", type=int, default=2, help="runs of each (default: %(default)s)")
    parser.add_argument("--names", action="store_true", help="also move the generic names; the number of moves varies")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as other:
        unpack(options.other, Path(other))
        checkouts = {"this": PROJECT, "other": Path(other)}
        runs = alternate(
            {name: partial(measure, path, names=options.names) for name, path in checkouts.items()}, options.rounds
        )
    ratio = spread([new["total"] / old["total"] for new, old in zip(runs["this"], runs["other"], strict=True)])
    print(f"this checkout / {options.other}: {ratio}")
    results = PROJECT / "bench/results"
    results.mkdir(exist_ok=True)
    figures = {name: summary(each) for name, each in runs.items()} | {"ratio": ratio}
    (results / "upgrade-cpu.json").write_text(json.dumps(figures, indent=1) + "\n")


if __name__ == "__main__":
    main()
