"""Runs playbooks, commands and requests in the lab, and keeps their durations."""

import json
import statistics
import time
from collections import defaultdict
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, Run
from testkit.paths import ROOT

RESULTS = ROOT / "bench/results"
SCALES = (1, 10)  # the small and the large input
# Defines `timed NAME COMMAND…` in bash. It measures on the host, so that SSH does not count.
_TIMED = """
set -e -o pipefail; exec 3>&1 1>&2
timed() {
  local name=$1 began=${EPOCHREALTIME/./}; shift
  "$@" || { echo "$name has failed" >&2; exit 1; }
  printf '%s\\t%s\\n' "$name" $((${EPOCHREALTIME/./} - began)) >&3
}
"""


class Stopwatch:
    """The durations of one benchmark run.

    Attributes:
        scale: the size of the current input, one of SCALES.
        variables: what each playbook gets with `-e`.
    """

    def __init__(self, lab: Lab) -> None:
        self.lab, self.checkin, self.scale = lab, Checkin(lab), SCALES[0]
        homes = lab.keyrings()
        self.variables: dict[str, object] = {"vault_cluster_gnupg_homes": homes}
        self._seconds: dict[str, dict[int, list[float]]] = defaultdict(lambda: defaultdict(list))

    @contextmanager
    def timing(self, name: str) -> Iterator[None]:
        """Time a `with` block."""
        began = time.monotonic()
        yield
        self._seconds[name][self.scale].append(time.monotonic() - began)

    def prepare(self, playbook: str, *arguments: str) -> Run:
        """Run a playbook as alice, without timing it."""
        return self.lab.play(playbook, "-e", json.dumps(self.variables), *arguments, jwt=self.checkin.token("alice"))

    def play(self, playbook: str, *arguments: str, name: str = "") -> None:
        """Time a playbook of playbooks/operate, and keep its output in bench/results."""
        name, jwt = name or playbook, self.checkin.token("alice")
        with self.timing(name):
            run = self.lab.play(f"operate/{playbook}.yml", "-e", json.dumps(self.variables), *arguments, jwt=jwt)
        log = RESULTS / "features" / f"{Path(name).name}.{self.scale}.log"
        log.parent.mkdir(parents=True, exist_ok=True)
        log.write_text(run.output)
        print(f"{name}: {self._seconds[name][self.scale][-1]:.1f} s", flush=True)

    def shell(self, host: str, script: str, variables: Mapping[str, str] | None = None, user: str = "root") -> None:
        """Run a bash script in a user's home. The script times a command with `timed NAME COMMAND…`."""
        exports = "".join(f"export {name}='{value}'\n" for name, value in (variables or {}).items())
        whole = f"{_TIMED}{exports}{{\n{script}\n}} < /dev/null"
        for line in self.lab.ssh(host, f"runuser --login {user} --shell /bin/bash", stdin=whole).splitlines():
            name, microseconds = line.split("\t")
            self._seconds[name][self.scale].append(int(microseconds) / 1e6)

    def medians(self) -> dict[str, dict[int, float]]:
        """Return the seconds of each feature for each scale."""
        return {
            name: {scale: round(statistics.median(times), 3) for scale, times in scales.items()}
            for name, scales in self._seconds.items()
        }
