"""Checkers on faulty hosts: clocks that jump, and read-only disks. Only with LONG=1."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import pytest

from testkit.lab.observers import await_quiet
from testkit.lab.rounds import Stage
from testkit.waiting import wait_for

pytestmark = pytest.mark.long
CLOCK = "/run/endpoint-failover-clock"
FAKETIME = "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1"
STATE = "/var/lib/endpoint-failover"


@contextmanager
def stepping_clock(stage: Stage, node: str) -> Iterator[Callable[[str], None]]:
    """Run only the checker of a node with a wall clock that tests can set.

    Yields:
        A function that sets the clock's offset in seconds, such as +3600.
    """
    lab = stage.lab
    lab.ssh(node, f"[ -e {FAKETIME} ] || apt-get install -qq --yes --no-install-recommends libfaketime > /dev/null")
    unit = "checker-with-a-clock-of-its-own"
    environment = {
        "LD_PRELOAD": FAKETIME,
        "FAKETIME_TIMESTAMP_FILE": CLOCK,
        "FAKETIME_NO_CACHE": "1",
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",  # the monotonic clock never steps
    }

    def set_clock(offset: str) -> None:
        lab.ssh(node, f"echo {offset} > {CLOCK}.new && chmod 0644 {CLOCK}.new && mv {CLOCK}.new {CLOCK}")

    stage.checkers.halt(node)
    try:
        set_clock("+0")
        options = " ".join(f"--setenv={name}={value}" for name, value in environment.items())
        lab.ssh(
            node,
            f"systemd-run --quiet --collect --unit={unit} --uid=endpoint-failover --gid=endpoint-failover {options} "
            "sh -c 'while :; do /usr/local/bin/endpoint-failover check; done'",
        )
        wait_for(lambda: stage.checkers.status(node).get("running", False), 30, f"the checker of {node} to run")
        yield set_clock
    finally:
        lab.ssh(node, f"systemctl stop {unit}; rm -f {CLOCK}", check=False)
        stage.checkers.resume(node)


def test_a_clock_jump_neither_causes_nor_prevents_a_failover(stage: Stage) -> None:
    """A checker with a wrong clock may consider all certificates invalid, but the other two outvote it."""
    offset = "+86400000"
    site, needed = stage.begin()
    other = next(each for each in stage.names[0].candidates if each != site)
    with stepping_clock(stage, f"vault-{other}") as set_clock:
        began = time.monotonic()
        set_clock(offset)
        await_quiet(lambda: not any(stage.changes(began).values()), 12, 14, "the names to stay")
        assert stage.updates(began) == []
        set_clock("+0")
        await_quiet(lambda: not any(stage.changes(began).values()), 5, 7, "the names to stay when it is right again")
        set_clock(offset)
        with stage.faults.killed(f"vault-{site}") as struck:
            settled = stage.await_elsewhere(needed, site, 60)
            ended = time.monotonic()
    result = stage.account(
        f"server killed, a clock {offset} s off", site, struck, ended, needed=needed, dns_after=settled - struck
    )
    assert {name: count for name, count in result.changes.items() if count} == dict.fromkeys(result.needed, 1)


@contextmanager
def read_only_state(stage: Stage, node: str) -> Iterator[None]:
    """Make the state directory of a node's checker read-only."""
    stage.lab.ssh(node, f"mount --bind {STATE} {STATE} && mount -o remount,ro,bind {STATE}")
    try:
        yield
    finally:
        stage.lab.ssh(node, f"umount -l {STATE}")


def test_read_only_state_directories_do_not_prevent_a_failover(stage: Stage) -> None:
    """All three checkers continue without their state files, log in again, and raise an alarm."""
    site, needed = stage.begin()
    nodes, writable = list(stage.lab.nodes), time.monotonic()
    with read_only_state(stage, nodes[0]), read_only_state(stage, nodes[1]), read_only_state(stage, nodes[2]):
        began = time.monotonic()
        # Wait for more than a minute, so that each checker's next run starts from a stale state file.
        await_quiet(lambda: not any(stage.changes(began).values()), 65, 70, "the names to stay")
        with stage.faults.killed(f"vault-{site}") as struck:
            settled = stage.await_elsewhere(needed, site, 60)
            ended = time.monotonic()
        journal = "\n".join(stage.checkers.journal(nodes[0], writable))
    result = stage.account(
        "server killed, memories read-only", site, struck, ended, needed=needed, dns_after=settled - struck
    )
    assert {name: count for name, count in result.changes.items() if count} == dict.fromkeys(result.needed, 1)
    assert "cannot be written" in journal
