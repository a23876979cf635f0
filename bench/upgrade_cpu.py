"""Compare the CPU time of a rolling restart with that of an earlier release, on the same hosts and in turns.

Needs a running lab (`make lab`). LAB_NAME and LAB_SUBNET select another one. Each run changes the log level of all nodes.
playbook_cpu.py says what is counted. Writes bench/results/upgrade-cpu.json.
"""

import argparse
from functools import partial
from pathlib import Path

from bench import playbook_cpu
from testkit.lab.hosts import Lab
from testkit.lab.upgrades import log_level
from testkit.old_release import LAST_RELEASE


def measure(checkout: Path, *, names: bool) -> dict[str, float]:
    """Restart all nodes with the playbook of a checkout, and return its CPU seconds."""
    lab = Lab()
    options: dict[str, object] = {
        "vault_cluster_gnupg_homes": lab.keyrings(),
        "vault_server_log_level": "info" if "debug" in log_level(lab) else "debug",
    } | ({} if names else {"endpoint_failover_names": []})
    run, seconds = playbook_cpu.run(checkout, "operate/upgrade_cluster.yml", lab.nodes, options)
    assert "3 of 3 nodes were restarted" in run.output, run.output[-6000:]
    return seconds


def main() -> None:
    """Measure, print, and write the figures."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--other", default=LAST_RELEASE, help="the commit to compare with (default: %(default)s)")
    parser.add_argument("--rounds", type=int, default=2, help="runs of each (default: %(default)s)")
    parser.add_argument("--names", action="store_true", help="also move the generic names; the number of moves varies")
    options = parser.parse_args()
    playbook_cpu.compare(partial(measure, names=options.names), options.other, options.rounds, "upgrade-cpu.json")


if __name__ == "__main__":
    main()
