"""What the service needs from the operating system: inodes, log rotation and time."""

from __future__ import annotations

from collections.abc import Iterator

from ...node import pages
from ..facts import Facts, rule
from ..model import ALL_HOSTS, CRITICAL, FOUND, HOST, WARNING, Check, Finding

MIN_INODES_PERCENT = 5.0  # minimum free inodes in a filesystem

# fmt: off
# The alert uses the node exporter's metrics, because a node without free inodes may be unable to write its check results.
# The exporter also covers other filesystems and hosts.
INODES = Check("InodesLow", CRITICAL, HOST, pages.FULL_DISK,
    f"Less than {MIN_INODES_PERCENT:g} % of the inodes of a filesystem are free.",
    "Find the directory with many small files (`du -x --inodes`), and delete those that are not needed.",
    delay="2m", labels=("mountpoint",),
    promql=f"node_filesystem_files_free{{{ALL_HOSTS}}} / node_filesystem_files{{{ALL_HOSTS}}} < {MIN_INODES_PERCENT / 100}"
    f" or on (instance) {FOUND}")
ROTATION = Check("AuditNotRotated", WARNING, HOST, pages.FULL_DISK, "logrotate.timer is stopped or disabled.",
    "Run `systemctl enable --now logrotate.timer` on the node.", delay="15m")
TIME = Check("ClockNotSynchronised", WARNING, HOST, pages.CLOCK, "The time service is stopped, or reaches no time server.",
    "Start the host's time service, and allow it to reach a time server (UDP port 123).",
    delay="15m")
# fmt: on


@rule(INODES)
def inodes(facts: Facts) -> Iterator[Finding]:
    """Yield the filesystems with few free inodes."""
    for name, state in facts.states.items():
        for path, filesystem in state["filesystems"].items():
            if filesystem and (free := filesystem.get("free_inodes_percent", 100)) < MIN_INODES_PERCENT:
                what = f"The filesystem of {path} on {name} has only {free} % of its inodes free. Delete unneeded files."
                yield INODES.found(what, name, mountpoint=path)


@rule(ROTATION, TIME)
def services(facts: Facts) -> Iterator[Finding]:
    """Yield the hosts without log rotation or time synchronisation."""
    for host, system in facts.systems.items():
        if system.get("rotates_logs") is False and host in facts.states:
            what = f"The audit log of {host} is not rotated daily. Run `systemctl enable --now logrotate.timer` there."
            yield ROTATION.found(what, host)
        if system.get("clock_synchronised") is False:
            what = f"The clock of {host} is not synchronised. Start its time service, and let it reach a server (123/udp)."
            yield TIME.found(what, host)
