"""Compare the CPU time of an unchanged run of site.yml with that of an earlier release, on the same hosts and in turns.

Needs a running lab of `make lab`, without the optional parts. LAB_NAME and LAB_SUBNET select another one. playbook_cpu.py
says what is counted. Writes bench/results/site-cpu.json, or vault-cpu.json.
"""

import argparse
from functools import partial
from pathlib import Path

from bench import playbook_cpu
from testkit.lab.hosts import Lab
from testkit.old_release import LAST_RELEASE

HOSTS = (*Lab.nodes, "ns-iisas", "ns-ifca", "dyndns-iisas")


def measure(checkout: Path, *, playbook: str) -> dict[str, float]:
    """Run a playbook of a checkout until it changes nothing, and return the CPU seconds of that run."""
    for _ in range(2):  # the first run may replace the programs of the other release
        run, seconds = playbook_cpu.run(checkout, playbook, HOSTS, {})
        if run.recap("changed") == 0:
            return seconds
    raise AssertionError(f"The second run has changed something:\n{run.output[-6000:]}")


def main() -> None:
    """Measure, print, and write the figures."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--other", default=LAST_RELEASE, help="the commit to compare with (default: %(default)s)")
    parser.add_argument("--rounds", type=int, default=2, help="runs of each (default: %(default)s)")
    parser.add_argument("--servers", action="store_true", help="run deploy.vault in place of site")
    options = parser.parse_args()
    playbook = Path("deploy/vault.yml" if options.servers else "site.yml")
    results = f"{playbook.stem}-cpu.json"
    playbook_cpu.compare(partial(measure, playbook=str(playbook)), options.other, options.rounds, results)


if __name__ == "__main__":
    main()
