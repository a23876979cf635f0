"""Load on the lab: programs on the users' VM write and read secrets. Afterwards, their history is checked."""

import json
import subprocess
import threading
import time
import uuid
from collections.abc import Iterable, Sequence
from dataclasses import asdict
from itertools import groupby

from testkit.lab.checkin import Checkin
from testkit.lab.history_gaps import silent, unread, unserved
from testkit.lab.hosts import Lab
from testkit.lab.observers import Operation
from testkit.lab.request_history import Figures, Request, figures, parse, violations
from testkit.on_hosts.workload_client import RETRY_AFTER, keys
from testkit.paths import ROOT
from testkit.waiting import wait_for

PROGRAM = ROOT / "testkit/on_hosts/workload_client.py"
PERSON = "ada"
NAME = ("name", "vault.services.lab.test", 8200)
# A step-down can outlast a retry after a second: a standby that connects before the new active node is ready waits for
# gRPC's backoff of about a second. This can happen twice, because the node that stepped down can win the first election.
STEP_DOWN_INTERRUPTIONS = 2
HANG_SECONDS = 30  # a longer outage is not explained by a busy machine


class Load:
    """Clients on the VM: two for each node, and two for the generic name. One of each pair retries (see client.py).

    Args:
        lab: the lab.
        name: whether to use the generic name too.
        rate: writes per second of each client. Each reads before a write, and the retrying one also after it.
        timeout: seconds for a request.
        ca: CA that the programs trust, as PEM. Empty: the lab's CA.
        keep: file in artefacts/ for the history. Empty: no file.
        nodes: nodes that the programs use. Empty: all.
    """

    def __init__(
        self,
        lab: Lab,
        *,
        name: bool = True,
        rate: float = 2.0,
        timeout: float = 2.0,
        ca: str = "",
        keep: str = "",
        nodes: Sequence[str] = (),
    ) -> None:
        self.lab = lab
        self.keep = keep
        self._ca = ca or (lab.state / "ca/ca.crt").read_text()
        self.marks: list[tuple[str, float]] = []
        self.requests: list[Request] = []
        self.status: int | None = None
        self.stderr = ""
        self._lines: list[str] = []
        self._lanes: list[dict[str, object]] = [
            {"label": node, "host": f"{node}.lab.test", "port": 8200, "address": lab.addresses[node]}
            for node in nodes or lab.nodes
        ]
        if name:
            self._lanes.append(dict(zip(("label", "host", "port"), NAME, strict=True)))
        self._places = [str(lane["label"]) for lane in self._lanes]
        self._lanes += [
            {**lane, "label": f"{lane['label']}-at-once", "place": lane["label"], "patient": False} for lane in self._lanes
        ]
        self._labels = [str(lane["label"]) for lane in self._lanes]
        self._rate = rate
        self._timeout = timeout
        self._process: subprocess.Popen[str] | None = None
        self._reader: threading.Thread | None = None

    def __enter__(self) -> Load:
        """Copy the program to the VM, start it, and wait until each lane has written."""
        place = f"/run/workload-{id(self)}.py"
        self.lab.ssh("vm", f"cat > {place} && chmod 0644 {place}", stdin=PROGRAM.read_text())
        token, path = self._login()
        task = {
            "lanes": self._lanes,
            "ca": self._ca,
            "path": path,
            "token": token,
            "rate": self._rate,
            "timeout": self._timeout,
        }
        hosts = self.lab.state / "ssh/known_hosts"
        self._process = subprocess.Popen(
            ["ssh", "-i", self.lab.state / "ssh/id_ed25519", "-o", f"UserKnownHostsFile={hosts}",
             "-o", "StrictHostKeyChecking=yes", f"root@{self.lab.addresses['vm']}",
             f"trap 'rm -f {place}' EXIT; runuser -u nobody -- python3 -u {place}"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
        )  # fmt: skip
        assert self._process.stdin
        self._process.stdin.write(json.dumps(task) + "\n")  # through stdin, because the process list would show the token
        self._process.stdin.flush()
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

        def every_lane_works() -> bool:
            assert self._process is not None
            assert self._process.poll() is None, (self._process.stderr.read() if self._process.stderr else "")[-2000:]
            written = {each.lane for each in parse(list(self._lines)) if each.kind == "write" and each.done}
            return len(written) == len(self._lanes)

        try:
            wait_for(every_lane_works, 30, "a successful write of each program")
        except BaseException:
            self._process.kill()  # __exit__ is not called if this method fails
            raise
        self.mark("begin")
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        """Stop the programs, which read everything once more before they end."""
        self.mark("end")
        assert self._process is not None
        assert self._reader is not None
        assert self._process.stdin is not None
        self._process.stdin.close()
        if kind is not None:
            self._process.kill()  # the test has failed, so the last reads are not needed
        self._reader.join(120)
        self.status = self._process.wait(10)
        self.stderr = self._process.stderr.read() if self._process.stderr else ""
        self.requests = parse(self._lines)
        if self.keep:
            (ROOT / "artefacts").mkdir(exist_ok=True)
            kept = {
                "marks": self.marks,
                "figures": asdict(self.figures()),
                "requests": [asdict(each) for each in self.requests],
            }
            (ROOT / "artefacts" / self.keep).write_text(json.dumps(kept))

    def mark(self, label: str) -> float:
        """Record the current time under a label, and return it."""
        now = time.monotonic()
        self.marks.append((label, now))
        return now

    def figures(self) -> Figures:
        """Return the request statistics for the period in which the load ran."""
        moments = dict(self.marks)
        return figures(self.requests, moments["begin"], moments["end"])

    def assert_sound(self, longest_down: float | None = 90) -> Figures:
        """Assert that no acknowledged write was lost, no read returned an old or unknown value, and all programs ran.

        Args:
            longest_down: maximum seconds that a node or the generic name may go without a successful write. None: no limit.
        """
        assert self.status == 0, f"The programs ended with {self.status}: {self.stderr[-2000:]}"
        found = violations(self.requests)
        assert not found, "\n".join(each.message for each in found[:20])
        moments = dict(self.marks)
        begin, ended = moments["begin"], moments["end"]
        work = [each for each in self.requests if not each.last]
        # Connecting, TLS, the request and its response may take a timeout each.
        quiet = silent(work, self._labels, ended - RETRY_AFTER - 4 * self._timeout)
        assert not quiet, f"These programs stopped before the end: {', '.join(quiet)}."
        idle = unserved(work, self._places, begin, ended)
        assert not idle, f"No write was acknowledged at: {', '.join(idle)}."
        missing = unread(self.requests, self._places, keys(self._labels))
        pairs = ", ".join(f"{key} by {lane}" for lane, key in missing[:40])
        assert not missing, f"Not read at the end, {len(missing)} in all: {pairs}."
        seen = self.figures()
        down = {place: gap for place, gap in seen.gaps.items() if longest_down is not None and gap.length > longest_down}
        outages = ", ".join(
            f"{place} for {gap.length:.1f} s from {gap.begin - begin:.1f} s on" for place, gap in down.items()
        )
        assert not down, f"No write was acknowledged for longer than {longest_down} s at: {outages}."
        return seen

    def turned_away(self) -> list[Request]:
        """Return the retries that failed although the cluster had acknowledged another write since the first attempt.

        Timeouts do not count, because a busy machine causes them too. Neither do the attempts during an election.
        """
        written = [each for each in self.requests if each.kind == "write" and each.done]
        failed_at: dict[str, float] = {}
        found = []
        for one in sorted((each for each in self.requests if not each.done and not each.last), key=lambda each: each.begin):
            if not one.retry:
                failed_at[one.lane] = one.end
            elif not timed_out(one.error) and any(failed_at[one.lane] <= w.begin and w.end <= one.begin for w in written):
                found.append(one)
        return found

    def _read(self) -> None:
        assert self._process is not None
        assert self._process.stdout is not None
        for line in self._process.stdout:
            self._lines.append(line)

    def _login(self) -> tuple[str, str]:
        """Return a user's token, and a new folder for the secrets of this load."""
        checkin = Checkin(self.lab)
        login = {"jwt": checkin.token(PERSON), "role": ""}
        response = self.lab.api(self.lab.active(), "POST", "auth/jwt/login", login)
        assert response.status == 200, response.body.get("errors")
        return str(response.body["auth"]["client_token"]), f"secrets/users/{checkin.people[PERSON]}/load-{uuid.uuid4()}"


def timed_out(error: str) -> bool:
    """Return whether the error of a user's program is a timeout."""
    return error.startswith("TimeoutError")


def count_interruptions(operations: Iterable[Operation]) -> int:
    """Return how often a user was interrupted in spite of one retry after a second.

    Consecutive failures count as one, and timeouts are ignored, because both depend on the speed of the machine.
    """
    answered = [each for each in operations if not timed_out(each.retry_error)]
    return sum(not served for served, _ in groupby(each.ok_with_retry for each in answered))


def longest_interruption(operations: Iterable[Operation]) -> float:
    """Return the seconds from the first to the last of the longest series of failed operations, including timeouts."""
    series = (list(group) for served, group in groupby(operations, lambda each: each.ok_with_retry) if not served)
    return max((failed[-1].at - failed[0].at for failed in series), default=0)


def assert_served(seen: Figures, together: float = HANG_SECONDS, name: float = HANG_SECONDS) -> None:
    """Assert that the service did not hang. `Load.turned_away` finds shorter outages, and bench/upgrade.py measures them.

    Args:
        seen: the figures of the load.
        together: maximum seconds without an acknowledged write anywhere.
        name: maximum seconds without an acknowledged write through the generic name.
    """
    assert seen.gap.length < together, f"No write was acknowledged anywhere for {seen.gap.length:.1f} s."
    through = seen.gaps.get(NAME[0])
    assert through is None or through.length < name, (
        f"No write was acknowledged through the name for {through.length:.1f} s."
    )
