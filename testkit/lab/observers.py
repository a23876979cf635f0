"""Observe DNS servers, a user's program, updates and checkers during faults.

All times are in seconds of the machine's monotonic clock, which its containers share.
"""

import json
import re
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any
from urllib.parse import parse_qs

import dns.exception
import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rdatatype

from testkit.lab.hosts import Lab
from testkit.paths import ROOT
from testkit.waiting import wait_for

PROGRAM = ROOT / "testkit/on_hosts/name_client.py"
AS_THE_CHECKER = "runuser -u endpoint-failover --"
CRON = "/etc/cron.d/endpoint-failover"
CRON_ASIDE = "/etc/endpoint-failover/cron-aside"  # outside the directory that cron reads
OLD = 15.0  # seconds after which a checker's state is stale; it is written at least every 10 s
UPDATE = re.compile(r'(?:::ffff:)?(?P<by>[0-9.]+) "GET /nic/update\?(?P<query>\S+) HTTP/[0-9.]+" (?P<status>[0-9]+) ')
SILENT = "silent"
NOTHING = "no record"


# --- DNS servers ------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Change:
    """A changed response of a DNS server.

    Args:
        at: monotonic time.
        server: inventory name.
        name: generic name.
        addresses: IP addresses, separated by commas. NOTHING: no record. SILENT: no response.
    """

    at: float
    server: str
    name: str
    addresses: str


class DnsWatch:
    """Queries each DNS server of the lab for each name, many times a second, and records the changes.

    Args:
        lab: the lab.
        names: generic names.
        servers: inventory names.
        interval: seconds between two queries to a server.
        timeout: seconds to wait for a response.
    """

    def __init__(
        self, lab: Lab, names: Sequence[str], servers: Sequence[str], *, interval: float = 0.05, timeout: float = 0.3
    ) -> None:
        self.names = tuple(names)
        self.servers = tuple(servers)
        self.changes: list[Change] = []
        self.asked = 0
        self._addresses = {server: lab.addresses[server] for server in servers}
        self._interval = interval
        self._timeout = timeout
        self._now: dict[tuple[str, str], str] = {}
        self._lock = threading.Lock()
        self._ended = threading.Event()
        self._threads = [
            threading.Thread(target=self._watch, args=(server, name), daemon=True, name=f"{server} {name}")
            for server in servers
            for name in names
        ]

    def __enter__(self) -> DnsWatch:
        """Start, and wait for the first responses."""
        for thread in self._threads:
            thread.start()
        wait_for(lambda: len(self._now) == len(self._threads), 5, "the first answers of the DNS servers")
        return self

    def __exit__(self, kind: type[BaseException] | None, value: BaseException | None, trace: TracebackType | None) -> None:
        """Stop the query threads."""
        self._ended.set()
        for thread in self._threads:
            thread.join()

    def says(self, name: str) -> dict[str, str]:
        """Return the current response of each server for a name."""
        with self._lock:
            return {server: self._now[server, name] for server in self.servers}

    def agree(self, name: str, allowed: Iterable[str]) -> bool:
        """Whether at least one DNS server responds, and all that respond agree on an address in `allowed`."""
        return agreed(self.says(name), allowed)

    def await_agreement(self, name: str, allowed: Iterable[str], seconds: float) -> float:
        """Wait until all responding DNS servers agree on an address in `allowed`. Return the time when they first agreed."""
        wanted = tuple(allowed)
        wait_for(
            lambda: self.agree(name, wanted), seconds,
            f"the DNS servers to give one of {', '.join(wanted)} for {name}; they say {self.says(name)}",
        )  # fmt: skip
        return settled_at(self.changes_of(name), wanted, self.servers)

    def changes_of(self, name: str, since: float = float("-inf")) -> list[Change]:
        """Return the changes of a name, oldest first. They begin with the first responses."""
        with self._lock:
            return [change for change in self.changes if change.name == name and change.at >= since]

    def _watch(self, server: str, name: str) -> None:
        next_query = time.monotonic()
        while not self._ended.wait(max(0.0, next_query - time.monotonic())):
            next_query = max(next_query + self._interval, time.monotonic() - self._interval)
            addresses = ask(self._addresses[server], name, self._timeout)
            with self._lock:
                self.asked += 1
                if self._now.get((server, name)) != addresses:
                    self._now[server, name] = addresses
                    self.changes.append(Change(time.monotonic(), server, name, addresses))


def ask(address: str, name: str, timeout: float) -> str:
    """Query one DNS server for a name. A response that is not authoritative counts as no response.

    Args:
        address: the server's IP address.
        name: fully qualified.
        timeout: seconds to wait for the response.

    Returns:
        Addresses, separated by commas; NOTHING or SILENT.
    """
    query = dns.message.make_query(name, dns.rdatatype.A, flags=0)  # without recursion
    try:
        response = dns.query.udp(query, address, timeout, ignore_unexpected=True)
    except OSError, dns.exception.DNSException:
        return SILENT
    if response.rcode() not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN) or not response.flags & dns.flags.AA:
        return SILENT
    found = sorted(record.address for each in response.answer if each.rdtype == dns.rdatatype.A for record in each)
    return ",".join(found) or NOTHING


def agreed(responses: Mapping[str, str], allowed: Iterable[str]) -> bool:
    """Whether at least one DNS server responds, and all that respond agree on an address in `allowed`."""
    addresses = {each for each in responses.values() if each != SILENT}
    return len(addresses) == 1 and addresses <= set(allowed)


def settled_at(changes: Sequence[Change], allowed: Iterable[str], servers: Iterable[str]) -> float:
    """Return the time since which all responding DNS servers have agreed on an address in `allowed`.

    Args:
        changes: all changes of one name, oldest first.
        allowed: addresses.
        servers: all queried servers.

    Returns:
        Monotonic time. Infinity if they do not agree after the last change.
    """
    wanted = tuple(allowed)
    responses = dict.fromkeys(servers, SILENT)
    since = float("inf")
    for change in changes:
        responses[change.server] = change.addresses
        if not agreed(responses, wanted):
            since = float("inf")
        elif since == float("inf"):
            since = change.at
    return since


def moves(changes: Sequence[Change], servers: Sequence[str]) -> dict[str, int]:
    """Return the number of changes of the address at each server. Missing responses do not count."""
    counted = dict.fromkeys(servers, 0)
    last: dict[str, str] = {}
    for change in changes:
        if change.addresses == SILENT:
            continue
        if change.server in last and last[change.server] != change.addresses:
            counted[change.server] += 1
        last[change.server] = change.addresses
    return counted


# --- a user's program ------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Operation:
    """An operation of name_client.py; see `Operation` there."""

    at: float
    took: float
    address: str
    error: str
    retried: float
    retry_address: str
    retry_error: str

    @property
    def ok(self) -> bool:
        """Whether the first attempt succeeded."""
        return not self.error

    @property
    def ok_with_retry(self) -> bool:
        """Whether the first or the second attempt succeeded."""
        return not self.error or not self.retry_error


@dataclass(frozen=True)
class Experience:
    """Summary of a user's operations from a given time on.

    Args:
        operations: number of operations.
        failed: number of failed first attempts.
        failed_with_retry: number of operations that failed in both attempts.
        first_failure: seconds until the first operation that failed. None: no failure.
        back_after: seconds until the first success after the first failure. 0: no failure. None: no success.
        settled_after: seconds until the first success after the last failure. 0 and None as above.
        served_by: address → number of successful operations.
        errors: error of the first attempt → number of operations.
    """

    operations: int
    failed: int
    failed_with_retry: int
    first_failure: float | None
    back_after: float | None
    settled_after: float | None
    served_by: dict[str, int] = field(default_factory=dict)
    errors: dict[str, int] = field(default_factory=dict)


def experience(operations: Iterable[Operation], since: float, until: float = float("inf")) -> Experience:
    """Summarise operations.

    Args:
        operations: a user's operations, in any order.
        since: monotonic time. Operations that started earlier do not count.
        until: monotonic time. Operations that started later do not count.
    """
    begun = sorted(
        (operation for operation in operations if since <= operation.at <= until), key=lambda operation: operation.at
    )
    failed = [operation for operation in begun if not operation.ok]
    served: dict[str, int] = {}
    errors: dict[str, int] = {}
    for operation in begun:
        if operation.ok:
            served[operation.address] = served.get(operation.address, 0) + 1
        else:
            errors[operation.error] = errors.get(operation.error, 0) + 1

    def success_after(failure: Operation) -> float | None:
        later = [operation.at + operation.took - since for operation in begun if operation.ok and operation.at > failure.at]
        return min(later, default=None)

    return Experience(
        operations=len(begun),
        failed=len(failed),
        failed_with_retry=sum(not operation.ok_with_retry for operation in begun),
        first_failure=failed[0].at - since if failed else None,
        back_after=success_after(failed[0]) if failed else 0.0,
        settled_after=success_after(failed[-1]) if failed else 0.0,
        served_by=served,
        errors=errors,
    )


class UserClient:
    """Runs name_client.py on the lab's VM, with the VM's resolver.

    Args:
        lab: the lab.
        name: generic name.
        port: TCP port.
        path: the path below /v1/ of a secret that the token may write.
        token: token of the user.
        interval: seconds between the starts of two operations.
        timeout: seconds for an attempt.
        host: inventory name of the VM.
    """

    def __init__(
        self,
        lab: Lab,
        name: str,
        port: int,
        path: str,
        token: str,
        *,
        interval: float = 0.2,
        timeout: float = 3.0,
        host: str = "vm",
    ) -> None:
        self.lab = lab
        self.host = host
        self.timeout = timeout
        self._operations: list[Operation] = []
        self._task = {
            "name": name,
            "port": port,
            "ca": (lab.state / "ca/ca.crt").read_text(),
            "path": path,
            "token": token,
            "interval": interval,
            "timeout": timeout,
        }
        self._process: subprocess.Popen[str] | None = None
        self._reader: threading.Thread | None = None
        self._lock = threading.Lock()

    def __enter__(self) -> UserClient:
        """Copy the program to the VM, start it, and wait for the result of its first operation."""
        place = f"/run/name_client-{id(self)}.py"
        self.lab.ssh(self.host, f"cat > {place} && chmod 0644 {place}", stdin=PROGRAM.read_text())
        hosts = self.lab.state / "ssh/known_hosts"
        command = f"trap 'rm -f {place}' EXIT; runuser -u nobody -- python3 -u {place}"
        self._process = subprocess.Popen(
            ["ssh", "-i", self.lab.state / "ssh/id_ed25519", "-o", f"UserKnownHostsFile={hosts}",
             "-o", "StrictHostKeyChecking=yes", f"root@{self.lab.addresses[self.host]}", command],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
        )  # fmt: skip
        assert self._process.stdin
        # Through stdin, because the process list would show the token.
        self._process.stdin.write(json.dumps(self._task) + "\n")
        self._process.stdin.flush()
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()
        wait_for(lambda: bool(self._operations) or self._ended, 20, "the first operation of the user's program")
        assert not self._ended, self._exit_message()
        return self

    def __exit__(self, kind: type[BaseException] | None, value: BaseException | None, trace: TracebackType | None) -> None:
        """Stop the program after its current operations."""
        assert self._process
        assert self._process.stdin
        with suppress(OSError):
            self._process.stdin.close()
        try:
            self._process.wait(2 * self.timeout + 10)
        finally:
            self._process.kill()
        assert self._reader
        self._reader.join()

    @property
    def operations(self) -> list[Operation]:
        """All finished operations, oldest first."""
        with self._lock:
            return sorted(self._operations, key=lambda each: each.at)

    def experience(self, since: float, until: float = float("inf")) -> Experience:
        """Summarise its operations; see `experience`."""
        return experience(self.operations, since, until)

    def await_success(self, since: float, seconds: float, *, in_a_row: int = 10) -> None:
        """Wait until a number of operations in a row succeed that started after `since`."""
        wait_for(lambda: self._succeeds(since, in_a_row), seconds, f"{in_a_row} operations of the user in a row to succeed")

    def _succeeds(self, since: float, in_a_row: int) -> bool:
        assert not self._ended, self._exit_message()
        last = [each for each in self.operations if each.at > since][-in_a_row:]
        return len(last) == in_a_row and all(each.ok for each in last)

    @property
    def _ended(self) -> bool:
        return self._process is None or self._process.poll() is not None

    def _exit_message(self) -> str:
        assert self._process
        assert self._process.stderr
        return f"The user's program has ended: {self._process.stderr.read()[-1000:]}"

    def _read(self) -> None:
        assert self._process
        assert self._process.stdout
        for line in self._process.stdout:
            operation = Operation(**json.loads(line))
            with self._lock:
                self._operations.append(operation)


# --- updates ------------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Update:
    """A request to the DynDNS server to move a name.

    Args:
        at: monotonic time of the response.
        by: host that sent it.
        name: the generic name.
        address: the new address.
        status: HTTP status of the response.
    """

    at: float
    by: str
    name: str
    address: str
    status: int


def updates(lab: Lab, since: float) -> list[Update]:
    """Return the updates in the access log of the DynDNS server, or of the test server in its place.

    Args:
        lab: the lab.
        since: monotonic time.
    """
    wall = time.time() - time.monotonic() + since
    # Both write to the journal, which has the monotonic time of each line.
    command = f"journalctl --no-pager -o json --output-fields=MESSAGE --since=@{wall - 1:.0f} -u dyndns -u dyndns-standin"
    found = []
    for line in lab.ssh("dyndns-iisas", command).splitlines():
        entry = json.loads(line)
        update = read_update(str(entry["MESSAGE"]), int(entry["__MONOTONIC_TIMESTAMP"]) / 1e6, lab.addresses)
        if update and update.at >= since:
            found.append(update)
    return found


def read_update(line: str, at: float, hosts: Mapping[str, str]) -> Update | None:
    """Return the update in a line of the access log. None: the line has no update.

    Args:
        line: a line of the access log.
        at: monotonic time when it was written.
        hosts: name → address.
    """
    match = UPDATE.match(line)
    if not match:
        return None
    query = {key: values[0] for key, values in parse_qs(match["query"]).items()}
    by = next((host for host, address in hosts.items() if address == match["by"]), match["by"])
    return Update(at, by, query.get("hostname", ""), query.get("myip", ""), int(match["status"]))


# --- checkers -----------------------------------------------------------------------------------------------------------


class Checkers:
    """The checkers of a lab.

    Args:
        lab: the lab.
    """

    def __init__(self, lab: Lab) -> None:
        self.lab = lab

    def status(self, node: str) -> dict[str, Any]:
        """Return `endpoint-failover status --json` of a node. Empty: no output."""
        output = self.lab.ssh(node, f"{AS_THE_CHECKER} endpoint-failover status --json", check=False)
        return dict(json.loads(output)) if output.strip() else {}

    def calm(self) -> bool:
        """Whether all checkers run and report no problem."""
        with ThreadPoolExecutor(len(self.lab.nodes)) as pool:
            return all(map(is_calm, pool.map(self.status, self.lab.nodes)))

    def report_serving(self, site: str) -> bool:
        """Whether all checkers report that a site serves all names."""
        statuses = [self.status(node) for node in self.lab.nodes]
        return all(each and all(entry["serving"] for entry in each["sites"][site]["names"].values()) for each in statuses)

    def journal(self, node: str, since: float) -> list[str]:
        """Return the journal of a checker since a monotonic time."""
        wall = time.time() - time.monotonic() + since
        command = f"journalctl --no-pager -o cat -t endpoint-failover --since=@{wall:.0f}"
        return self.lab.ssh(node, command, check=False).splitlines()

    def forget(self) -> None:
        """Restart each checker without its state, which contains the number of recent updates."""

        def forget(node: str) -> None:
            self.halt(node)
            self.lab.ssh(node, "rm -f /var/lib/endpoint-failover/memory.json")
            self.resume(node)

        self._on_each(forget)

    def _on_each(self, act: Callable[[str], object]) -> None:
        with ThreadPoolExecutor(len(self.lab.nodes)) as pool:
            list(pool.map(act, self.lab.nodes))

    def halt(self, node: str) -> None:
        """Stop a node's checker, and prevent cron from starting it."""
        self.lab.ssh(
            node,
            f"[ ! -e {CRON} ] || mv {CRON} {CRON_ASIDE}; pkill -TERM -u endpoint-failover; "
            "for i in $(seq 100); do pgrep -u endpoint-failover > /dev/null || exit 0; sleep 0.1; done; exit 1",
        )

    def resume(self, node: str) -> None:
        """Start a node's checker, and let cron start it again."""
        self.lab.ssh(
            node,
            f"[ ! -e {CRON_ASIDE} ] || mv {CRON_ASIDE} {CRON}; systemd-run --quiet --collect --uid=endpoint-failover "
            "--gid=endpoint-failover --property=StandardOutput=null /usr/local/bin/endpoint-failover check",
        )


def is_calm(status: Mapping[str, Any]) -> bool:
    """Whether a checker's status shows no problem.

    The checker must be running and have fresh reports from the other checkers. All sites must serve, and each generic name
    must point to a candidate site.
    """
    if not status or not status["running"] or not status["identity"] or status["age"] is None or status["age"] > OLD:
        return False
    sites = [entry for site in status["sites"].values() for entry in site["names"].values()]
    return (
        all(entry["serving"] and not entry["why"] for entry in sites)
        and all(name["at"] in name["candidates"] and not name["why"] for name in status["names"].values())
        and all(other["fresh"] is not False for other in status["observers"].values())
    )


def await_quiet(condition: Callable[[], bool], quiet: float, seconds: float, what: str) -> None:
    """Wait until a condition has held for some time without a break.

    Args:
        condition: the condition.
        quiet: seconds for which it must hold.
        seconds: time limit.
        what: description for the error message.
    """
    since = [time.monotonic()]

    def held() -> bool:
        if not condition():
            since[0] = time.monotonic()
        return time.monotonic() - since[0] >= quiet

    wait_for(held, seconds, f"{what} for {quiet:g} s without a break")
