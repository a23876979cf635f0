"""Runs the parts of `make test-full` in a frozen copy of the checkout, and remembers which have passed.

A part is skipped if it has passed with the same files and the same server. After a failure, the other parts continue.
Ctrl-C, SIGTERM and SIGHUP end the run with its parts.
"""

import argparse
import hashlib
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass
from pathlib import Path

from testkit.server_versions import TESTED

CHECKOUT = Path(__file__).resolve().parents[1]
# Scenarios read nothing below these paths, except the files in READ_BY_SCENARIOS.
NOT_FOR_SCENARIOS = (
    "docs/",
    "tests/",
    "testkit/local/",
    "testkit/unit/",
    ".github/",
    "README.md",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
)
READ_BY_SCENARIOS = (
    "docs/acme.md",
    "docs/audit.md",
    "docs/auto-unseal.md",
    "docs/client-guide.md",
    "docs/client.md",
    "docs/dns.md",
    "docs/failover.md",
    "docs/lab.md",
    "docs/migration.md",
    "docs/orchestrators.md",
    "docs/playbooks.md",
    "docs/probe.md",
    "docs/prometheus.md",
    "docs/runbooks/damaged-node.md",
    "docs/runbooks/full-disk.md",
    "docs/runbooks/hijacked-name.md",
    "docs/runbooks/install-client.md",
    "docs/runbooks/logins-fail.md",
    "docs/runbooks/lost-mount.md",
    "docs/runbooks/operators.md",
    "docs/runbooks/restore-cluster.md",
    "docs/runbooks/revoke-root.md",
    "docs/runbooks/stolen-disk.md",
    "docs/runbooks/upgrade-cluster.md",
    "docs/runbooks/user-dns.md",
    "docs/runbooks/wrong-clock.md",
    "docs/teams.md",
    "docs/user-dns.md",
    "docs/vm-secrets.md",
    "tests/samples/",
)
# These parts need no lab, or choose the server themselves. Where they run OpenBao, it is the tested release.
ON_TESTED_RELEASE = (
    "heartbeat",
    "installed",
    "integration",
    "keep-hosts",
    "keycloak",
    "migration",
    "minimal-debian",
    "mutations",
    "new-release",
    "product",
    "sequences",
    "simulation",
    "test",
)
FIRST_SUBNET = 21  # the third octet in 10.213.x; `make test-on-hosts` uses 20
CLEAN_UP_SECONDS = 180  # for an interrupted part to remove its hosts
POLL_SECONDS = 0.1


@dataclass(frozen=True)
class Result:
    """One run of a part. `inputs` is the digest of its files, and `server` is from `server_of`."""

    part: str
    inputs: str
    passed: bool
    minutes: float
    server: str = "unknown"


@dataclass(frozen=True)
class Running:
    """A part that has started. Its process leads a process group, and `began` is monotonic time."""

    part: str
    process: subprocess.Popen[bytes]
    began: float

    def send(self, number: int) -> bool:
        """Send a signal to all processes of the part. Return whether there are any."""
        self.process.poll()  # until then, a process that has ended stays in its group
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(self.process.pid, number)
            return True
        return False


def files_of(tree: Path) -> list[str]:
    """Return the files and links of a checkout that git does not ignore."""
    listed = _git(tree, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
    return sorted({name for name in listed if name and os.path.lexists(tree / name)})


def is_input(file: str, part: str) -> bool:
    """Return whether a file can affect the result of a part. Unknown files are assumed to affect it."""
    folders = file.split("/")
    is_scenario_test = folders[0] == "molecule" and "tests" in folders
    if part in ("test", "minimal-debian", "mutations"):
        return True
    if part in ("integration", "keycloak", "sequences", "simulation"):
        return not is_scenario_test
    if file == "CHANGELOG.md":
        return part == "new-release"  # it follows the upgrade steps
    if is_scenario_test:
        return folders[1] in (["every-kill"] if part.startswith("kill-") else part.split("+"))
    return file.startswith(READ_BY_SCENARIOS) or not file.startswith(NOT_FOR_SCENARIOS)


def digests(tree: Path, parts: Sequence[str]) -> dict[str, str]:
    """Return the digest of the inputs of each part."""

    def digest(path: Path) -> str:
        content = bytes(path.readlink()) if path.is_symlink() else path.read_bytes()
        return f"{hashlib.sha256(content).hexdigest()} {os.access(path, os.X_OK)}"

    lines = {name: f"{name} {digest(tree / name)}\n" for name in files_of(tree)}
    texts = {part: "".join(line for name, line in lines.items() if is_input(name, part)) for part in parts}
    return {part: hashlib.sha256(text.encode()).hexdigest()[:12] for part, text in texts.items()}


def server_of(part: str) -> str:
    """Return the release of OpenBao that a part runs with, and the start of the checksum of LAB_BINARY if it uses that."""
    if part in ON_TESTED_RELEASE:
        return TESTED
    version = os.environ.get("LAB_VERSION") or TESTED
    if not os.environ.get("LAB_BINARY"):
        return version
    check = subprocess.run([CHECKOUT / "playbooks/lab/files/check-binary"], stdout=subprocess.PIPE, text=True, check=False)
    if check.returncode != 0:
        sys.exit(check.returncode)  # the script has printed the reason
    return f"{version} (file {check.stdout[:8]})"


@contextmanager
def frozen(checkout: Path) -> Iterator[Path]:
    """Yield a copy of a checkout as it is now, with its history. The copy shares the Python environment and the cache."""
    with tempfile.TemporaryDirectory(prefix="parts-", dir="/var/tmp") as folder:  # /tmp can be in memory
        copy = Path(folder)
        _git(checkout, "clone", "--quiet", "--shared", "--no-checkout", ".", folder)
        for name in files_of(checkout):
            (copy / name).parent.mkdir(parents=True, exist_ok=True)
            # copy2 preserves modification times, so that make does not reinstall the Python environment.
            shutil.copy2(checkout / name, copy / name, follow_symlinks=False)
        # Commit all changes in the copy, because the scenario `installed` installs from the last commit.
        _git(copy, "add", "--all")
        identity = ("-c", "user.name=test-full", "-c", "user.email=test-full@lab.test", "-c", "commit.gpgsign=false")
        _git(copy, *identity, "commit", "--quiet", "--no-verify", "--allow-empty", "--message", "The checkout as it is")
        for name in (".venv", ".cache", "artefacts"):
            (checkout / name).mkdir(exist_ok=True)
            (copy / name).symlink_to(checkout / name)
        yield copy


class Ledger:
    """The results of all runs, and the log of each part's last run."""

    def __init__(self, checkout: Path) -> None:
        self.folder = checkout / "artefacts/parts"
        self._file = self.folder / "results.jsonl"

    def runs(self, part: str) -> list[Result]:
        """Return the results of a part, oldest first."""
        lines = self._file.read_text().splitlines() if self._file.exists() else []
        return [result for result in (Result(**json.loads(line)) for line in lines) if result.part == part]

    def has_passed(self, part: str, inputs: str) -> bool:
        """Return whether the last run with these inputs and the current server has passed."""
        wanted = inputs, server_of(part)
        return [run.passed for run in self.runs(part) if (run.inputs, run.server) == wanted][-1:] == [True]

    def add(self, result: Result) -> None:
        """Append a result to the file."""
        with self._file.open("a") as file:
            file.write(json.dumps(asdict(result)) + "\n")

    def table(self, inputs: dict[str, str]) -> str:
        """Return a table with a row for each part, and for each server that the part has run with."""
        rows = [f"{'PART':<22}{'RESULT':<34}MINUTES  OPENBAO"]
        for part, digest in inputs.items():
            runs = self.runs(part)
            if not runs:
                rows.append(f"{part:<22}not run")
            for server in sorted({run.server for run in runs}):
                rows.append(_row([run for run in runs if run.server == server], digest))
        return "\n".join(rows)

    def verdict(self, inputs: dict[str, str]) -> str:
        """Return a summary that names the parts which have not passed with the current input files and server."""
        missing = [part for part, digest in inputs.items() if not self.has_passed(part, digest)]
        servers = " or ".join(sorted({server_of(part) for part in missing or inputs}))
        if not missing:
            return f"All {len(inputs)} parts have passed with these files and OpenBao {servers}."
        return f"NOT PASSED with these files and OpenBao {servers}: {', '.join(missing)}. To run them, use `make test-full`."


def _row(runs: Sequence[Result], inputs: str) -> str:
    """Return the latest of these results as a row of the table, preferring runs with the current input files."""
    same = [run for run in runs if run.inputs == inputs]
    last = (same or runs)[-1]
    status = "passed" if last.passed else "FAILED"
    if not same:
        status += ", files have changed since"
    elif last.passed and not all(run.passed for run in same):
        status += ", after a failure"
    return f"{last.part:<22}{status:<34}{last.minutes:7.1f}  {last.server}"


def run_parts(checkout: Path, parts: Sequence[str], lanes: int, command: Sequence[str]) -> bool:
    """Run the parts that have not passed yet, and print the table. Return whether all have passed.

    Args:
        checkout: the directory to test.
        parts: their names, in the order in which they start.
        lanes: how many parts run at the same time. Each lane has its own lab.
        command: runs the part that the variable PART names.
    """
    ledger, servers = Ledger(checkout), {part: server_of(part) for part in parts}
    ledger.folder.mkdir(parents=True, exist_ok=True)
    running: dict[int, Running] = {}  # by lane
    with _interruptions() as interruptions, frozen(checkout) as copy:
        inputs = digests(copy, parts)
        waiting = [part for part in parts if not ledger.has_passed(part, inputs[part])]

        def start(part: str, lane: int) -> Running:
            log = ledger.folder / f"{part}.log"
            print(f"{time.strftime('%H:%M')} {part} starts: {log}", flush=True)
            with log.open("w") as output:
                process = subprocess.Popen(
                    command, cwd=copy, env=_environment(copy, part, lane), start_new_session=True,
                    stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT,
                )  # fmt: skip
            return Running(part, process, time.monotonic())

        def record(run: Running) -> None:
            passed, minutes = run.process.returncode == 0, round((time.monotonic() - run.began) / 60, 1)
            ledger.add(Result(run.part, inputs[run.part], passed, minutes, servers[run.part]))
            print(f"{time.strftime('%H:%M')} {run.part} {'passed' if passed else 'FAILED'}", flush=True)

        try:
            while (waiting or running) and not interruptions:
                for lane in range(lanes):
                    if lane in running and running[lane].process.poll() is not None:
                        record(running.pop(lane))
                    if waiting and lane not in running:
                        running[lane] = start(waiting.pop(0), lane)
                time.sleep(POLL_SECONDS)
        finally:
            _end(list(running.values()))
    print(f"\n{ledger.table(inputs)}")
    return all(ledger.has_passed(part, inputs[part]) for part in parts)


@contextmanager
def _interruptions() -> Iterator[list[int]]:
    """Yield a list that collects the signals which end a run. A signal that is ignored, as with nohup, stays ignored."""
    received: list[int] = []
    numbers = [each for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP) if signal.getsignal(each) != signal.SIG_IGN]
    before = {each: signal.signal(each, lambda number, _: received.append(number)) for each in numbers}
    try:
        yield received
    finally:
        for each, handler in before.items():
            signal.signal(each, handler)


def _end(runs: Sequence[Running]) -> None:
    """End the parts, and wait for all their processes, because a scenario needs the copy to remove its hosts."""
    deadline = time.monotonic() + CLEAN_UP_SECONDS
    for run in runs:
        run.send(signal.SIGTERM)
    for run in runs:
        while run.send(0) and time.monotonic() < deadline:
            time.sleep(POLL_SECONDS)
        run.send(signal.SIGKILL)


def _environment(copy: Path, part: str, lane: int) -> dict[str, str]:
    first = int(os.environ.get("FIRST_LANE", "0"))
    dropped = ["MAKEFLAGS", "MAKELEVEL", *(["LAB_VERSION", "LAB_BINARY"] if part in ON_TESTED_RELEASE else [])]
    inherited = {name: value for name, value in os.environ.items() if name not in dropped}
    return inherited | {
        "PART": part,
        "PYTHONPATH": f"{copy}:{copy}/molecule",  # overrides the checkout's paths in the shared Python environment
        "SCENARIO_LAB_NAME": f"lane{first + lane}",
        "SCENARIO_LAB_SUBNET": f"10.213.{FIRST_SUBNET + first + lane}",
        "LAB_KEEP_IMAGES": "1",  # another lane may be creating hosts from them
    }


def _git(tree: Path, *arguments: str) -> str:
    return subprocess.run(["git", "-C", tree, *arguments], capture_output=True, text=True, check=True).stdout


def main() -> int:
    """Run the parts, or print their results. Return 0 if all have passed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lanes", type=int, default=2, help="parts at the same time; default: %(default)s")
    parser.add_argument("--results", action="store_true", help="only print the results")
    parser.add_argument("parts", nargs="+")
    options = parser.parse_args()
    if options.lanes < 1:
        parser.error("--lanes must be at least 1")
    if options.results:
        ledger, inputs = Ledger(CHECKOUT), digests(CHECKOUT, options.parts)
        print(ledger.table(inputs), ledger.verdict(inputs), sep="\n\n")
        return 0
    return 0 if run_parts(CHECKOUT, options.parts, options.lanes, ["make", "test-part"]) else 1


if __name__ == "__main__":
    sys.exit(main())
