"""Runs the parts of `make test-full` in a frozen copy of the checkout, and remembers which have passed.

The parts are in parts.txt. A part is skipped if it has passed with the same files and the same server.
After a failure, the other parts continue. Ctrl-C, SIGTERM and SIGHUP end the run with its parts.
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
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from pathlib import Path

from testkit.old_release import LAST_RELEASE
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
    "docs/monitoring.md",
    "docs/other-tools.md",
    "docs/playbooks.md",
    "docs/prometheus.md",
    "docs/runbooks/damaged-node.md",
    "docs/runbooks/generate-root.md",
    "docs/runbooks/hijacked-name.md",
    "docs/runbooks/logins-fail.md",
    "docs/runbooks/operators.md",
    "docs/runbooks/restore-cluster.md",
    "docs/runbooks/restore-secrets.md",
    "docs/runbooks/stolen-disk.md",
    "docs/runbooks/upgrade-cluster.md",
    "docs/runbooks/user-dns.md",
    "docs/teams.md",
    "docs/user-dns.md",
    "docs/vm-secrets.md",
    "tests/samples/",
)
FIRST_SUBNET = 21  # the third octet in 10.213.x; `make test-on-hosts` uses 20
CLEAN_UP_SECONDS = 180  # for an interrupted part to remove its hosts
POLL_SECONDS = 0.1


@dataclass(frozen=True)
class Part:
    """A row of parts.txt, which explains the columns."""

    name: str
    always: bool
    follows_lab: bool
    own_code: tuple[str, ...]

    @classmethod
    def parse(cls, row: str) -> Part:
        """Read a row, and add the folders of the part's scenarios to its own code."""
        name, release, server, *paths = row.split()
        if release not in ("always", "changed") or server not in ("lab", "tested"):
            sys.exit(f"In .ci/parts.txt, RELEASE or SERVER of the part {name} is wrong. See the top of that file.")
        return cls(name, release == "always", server == "lab", (*paths, *(f"molecule/{one}" for one in scenarios_of(name))))


def scenarios_of(part: str) -> list[str]:
    """Return the Molecule scenarios of a part, if it is one that runs scenarios."""
    return ["every-kill"] if part.startswith("kill-") else part.split("+")


_ROWS = (CHECKOUT / ".ci/parts.txt").read_text().splitlines()
PARTS = {part.name: part for part in (Part.parse(row) for row in _ROWS if row and not row.startswith("#"))}


@dataclass(frozen=True)
class Result:
    """One run of a part.

    Attributes:
        inputs: the digest of all files that can affect it.
        server: from `server_of`.
        own_code: the digest of its own code.
        commit: of the checkout. It ends with + if files were not committed.
        date: when the run began, in UTC.
    """

    part: str
    inputs: str
    passed: bool
    minutes: float
    server: str = "unknown"
    own_code: str = ""
    commit: str = "unknown"
    date: str = ""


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


def files_of(tree: Path, *pathspecs: str) -> list[str]:
    """Return the files and links of a checkout that git does not ignore."""
    listed = _git(tree, "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *pathspecs).split("\0")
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
        return folders[1] in scenarios_of(part)
    return file.startswith(READ_BY_SCENARIOS) or not file.startswith(NOT_FOR_SCENARIOS)


class Digests:
    """Digests of the files of a checkout, as they are now."""

    def __init__(self, tree: Path) -> None:
        def digest(path: Path) -> str:
            content = bytes(path.readlink()) if path.is_symlink() else path.read_bytes()
            return f"{hashlib.sha256(content).hexdigest()} {os.access(path, os.X_OK)}"

        self._lines = {name: f"{name} {digest(tree / name)}\n" for name in files_of(tree)}
        self.inputs = {part: self._of(name for name in self._lines if is_input(name, part)) for part in PARTS}
        self.own_code = {name: self._of(files_of(tree, *part.own_code)) for name, part in PARTS.items()}

    def _of(self, files: Iterable[str]) -> str:
        return hashlib.sha256("".join(self._lines[name] for name in files).encode()).hexdigest()[:12]


def server_of(part: str) -> str:
    """Return the release of OpenBao that a part runs with, and the start of the checksum of LAB_BINARY if it uses that."""
    if not PARTS[part].follows_lab:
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
        # Commit all changes in the copy, because the scenario `heartbeat` installs from the last commit.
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

    def table(self, parts: Sequence[str], files: Digests) -> str:
        """Return a table with a row for each part, and for each server that the part has run with."""
        rows = [f"{'PART':<22}{'RESULT':<34}{'DATE':<12}{'COMMIT':<11}MINUTES  OPENBAO"]
        for part in parts:
            runs = self.runs(part)
            if not runs:
                rows.append(f"{part:<22}not run")
            for server in sorted({run.server for run in runs}):
                rows.append(_row([run for run in runs if run.server == server], files.inputs[part]))
        return "\n".join(rows)


def _row(runs: Sequence[Result], inputs: str) -> str:
    """Return the latest of these results as a row of the table, preferring runs with the current input files."""
    same = [run for run in runs if run.inputs == inputs]
    last = (same or runs)[-1]
    status = "passed" if last.passed else "FAILED"
    if not same:
        status += ", files have changed since"
    elif last.passed and not all(run.passed for run in same):
        status += ", after a failure"
    return f"{last.part:<22}{status:<34}{last.date[:10]:<12}{last.commit:<11}{last.minutes:7.1f}  {last.server}"


class Release:
    """What the next release needs. `previous` is the commit of the release before it."""

    def __init__(self, checkout: Path, previous: str, files: Digests) -> None:
        self._checkout, self._previous, self._files, self._ledger = checkout, previous, files, Ledger(checkout)
        try:
            self._commits = _git(checkout, "rev-list", previous).split()
        except subprocess.CalledProcessError:
            sys.exit(f"The previous release, {previous}, cannot be read. In a shallow clone, run `git fetch --unshallow`.")
        self._date = _utc(int(_git(checkout, "show", "--no-patch", "--format=%ct", previous)))

    def needs(self, part: Part) -> bool:
        """Return whether the part must pass before the release."""
        changed = _git(self._checkout, "diff", "--name-only", self._previous, "--", *part.own_code)
        new = _git(self._checkout, "ls-files", "--others", "--exclude-standard", "--", *part.own_code)
        return part.always or bool(changed or new)

    def missing(self, parts: Sequence[str]) -> list[str]:
        """Return the needed parts whose last run has failed, is older than the previous release, or had other own code."""

        def counts(run: Result) -> bool:
            return run.passed and self._is_recent(run) and run.own_code == self._files.own_code[run.part]

        return [part for part in parts if self.needs(PARTS[part]) and not any(map(counts, self._runs(part)[-1:]))]

    def verdict(self, parts: Sequence[str]) -> str:
        """Name the parts that have not passed since the previous release, and those that the release still needs."""
        old = [part for part in parts if not any(run.passed and self._is_recent(run) for run in self._runs(part))]
        lines = [f"No pass since the previous release ({self._previous}): {', '.join(old)}."] if old else []
        if missing := self.missing(parts):
            return "\n".join([*lines, f"A RELEASE STILL NEEDS: {', '.join(missing)}. To run them, use `make test-release`."])
        return "\n".join([*lines, "All parts that a release needs have passed."])

    def _runs(self, part: str) -> list[Result]:
        server = server_of(part)
        return [run for run in self._ledger.runs(part) if run.server == server]

    def _is_recent(self, run: Result) -> bool:
        """The date alone would count a run on the commit of the previous release. The commit alone misses a rebase."""
        return run.date >= self._date and not any(commit.startswith(run.commit) for commit in self._commits)


def _utc(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, UTC).isoformat(timespec="seconds")


def _commit_of(checkout: Path) -> str:
    commit = _git(checkout, "rev-parse", "--short=8", "HEAD").strip()
    return f"{commit}+" if _git(checkout, "status", "--porcelain") else commit


def run_parts(checkout: Path, parts: Sequence[str], lanes: int, command: Sequence[str], *, again: bool = False) -> bool:
    """Run the parts that have not passed yet, and print the table. Return whether all have passed.

    Args:
        checkout: the directory to test.
        parts: their names, in the order in which they start.
        lanes: how many parts run at the same time. Each lane has its own lab.
        command: runs the part that the variable PART names.
        again: also run the parts that have passed with the same files.
    """
    ledger, servers = Ledger(checkout), {part: server_of(part) for part in parts}
    ledger.folder.mkdir(parents=True, exist_ok=True)
    running: dict[int, Running] = {}  # by lane
    with _interruptions() as interruptions, frozen(checkout) as copy:
        files, commit, date = Digests(copy), _commit_of(checkout), _utc(time.time())
        waiting = [part for part in parts if again or not ledger.has_passed(part, files.inputs[part])]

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
            inputs, own_code = files.inputs[run.part], files.own_code[run.part]
            ledger.add(Result(run.part, inputs, passed, minutes, servers[run.part], own_code, commit, date))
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
    print(f"\n{ledger.table(parts, files)}")
    return not interruptions and all(ledger.has_passed(part, files.inputs[part]) for part in parts)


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
    dropped = ["MAKEFLAGS", "MAKELEVEL", *([] if PARTS[part].follows_lab else ["LAB_VERSION", "LAB_BINARY"])]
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
    parser.add_argument("--release", action="store_true", help="run only the parts that a release still needs")
    parser.add_argument("parts", nargs="*", choices=list(PARTS), metavar="PART", help="default: all")
    options = parser.parse_args()
    if options.lanes < 1:
        parser.error("--lanes must be at least 1")
    parts = options.parts or list(PARTS)
    if options.results:
        files = Digests(CHECKOUT)
        print(Ledger(CHECKOUT).table(parts, files), end="\n\n", flush=True)
        print(Release(CHECKOUT, LAST_RELEASE, files).verdict(parts))
        return 0
    if options.release:
        parts = Release(CHECKOUT, LAST_RELEASE, Digests(CHECKOUT)).missing(parts)
        print(f"A release still needs: {', '.join(parts) or 'nothing'}", flush=True)
    return 0 if run_parts(CHECKOUT, parts, options.lanes, ["make", "test-part"], again=options.release) else 1


if __name__ == "__main__":
    sys.exit(main())
