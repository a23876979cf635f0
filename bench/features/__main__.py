"""Time each playbook, command, page and route with a small input, and with one that is ten times larger.

Needs a new lab (`LAB_DELAY=1 make lab-full`), which it changes: run `make lab-down` afterwards. LAB_NAME and LAB_SUBNET
select another one. Prints a Markdown table, and writes bench/results/features.json.

The large input has 700 users with a token and ten secrets each, 70 VOs, and 7,000 hosts in the users' DNS. The timed user
has a folder of 450 secrets, a secret of 80 kB, 20 hosts, and undo. A team has a `pass` store of 60 entries, and a file of
130 MB. Playbooks and the commands of teams run once, with the keys of two operators. Other commands are medians of three
runs, and requests of five. bench/restore.py times the replacement of lost hosts.
"""

import argparse
import json
from itertools import groupby

from bench.features import commands, inputs, playbooks, routes
from bench.features.stopwatch import RESULTS, SCALES, Stopwatch
from testkit.lab.hosts import Lab
from testkit.paths import ROOT

CORE = (
    inputs.fill,
    playbooks.checks,
    playbooks.configuration,
    commands.users,
    commands.operators,
    routes.routes,
    playbooks.users_and_backups,
    playbooks.sites,
    playbooks.keys,
    playbooks.restarts,
)
# The optional parts come last, because they change what the other playbooks do.
STEPS = [
    *((scale, step) for scale in SCALES for step in CORE),
    *((scale, commands.teams) for scale in SCALES),
    (SCALES[-1], commands.auto_unseal),
]


def table(medians: dict[str, dict[int, float]]) -> str:
    """Return the seconds of each feature as Markdown, and their ratio to the baseline of its interface."""
    rows = ["| Feature | Small | Large | Large / baseline |", "| --- | ---: | ---: | ---: |"]
    for baseline, features in groupby(sorted(medians, key=_baseline), _baseline):
        for name in features:
            seconds, reference = medians[name], medians.get(baseline, {}).get(SCALES[-1])
            cells = [f"{seconds[scale]:.3g}" if scale in seconds else "" for scale in SCALES]
            ratio = f"{seconds[SCALES[-1]] / reference:.1f}" if reference and SCALES[-1] in seconds else ""
            rows.append(f"| {' | '.join([name, *cells, ratio])} |")
    return "\n".join(rows)


def _baseline(feature: str) -> str:
    if feature.startswith(("GET ", "POST ", "sign-in")):
        return "GET /style.css"
    is_playbook = (ROOT / "playbooks/operate" / f"{feature.partition(',')[0]}.yml").exists()
    return playbooks.BASELINE if is_playbook or feature == playbooks.BASELINE else commands.BASELINE


def main() -> None:
    """Print the table, also after a failure."""
    argparse.ArgumentParser(description=__doc__).parse_args()
    watch = Stopwatch(Lab())
    RESULTS.mkdir(exist_ok=True)
    try:
        with watch.lab.brief(), watch.lab.delayed() as round_trips:
            print(f"Round trips in ms: {round_trips}", flush=True)
            for watch.scale, step in STEPS:
                step(watch)
    finally:
        print(table(watch.medians()))
        (RESULTS / "features.json").write_text(json.dumps(watch.medians(), indent=1) + "\n")


if __name__ == "__main__":
    main()
