"""The pending Debian updates of a host, and whether they are overdue."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

OVERDUE_DAYS = 30
_OLD_REBOOT, _OLD_PACKAGES = "Old reboot", "Old packages"  # markers in the output of SCRIPT; the status does not show them
# The same checks as in read-updates.yml of the role rolling_restart. apt takes a second, so its output is cached in the file
# $kept until the packages change.
SCRIPT = rf"""
booted=$(systemctl show --timestamp=us+utc --property=UserspaceTimestamp --value)
find /boot -maxdepth 1 -name 'vmlinu*' -newerct "$booted" -print -ctime +{OVERDUE_DAYS - 1} -printf '{_OLD_REBOOT}\n'
find /run -maxdepth 1 -name reboot-required -print -mtime +{OVERDUE_DAYS - 1} -printf '{_OLD_REBOOT}\n'
find /var/lib/dpkg/status -mtime +{OVERDUE_DAYS - 1} -printf '{_OLD_PACKAGES}\n'
: "${{kept:=/run/secrets-status-updates}}"
if [ ! -f $kept ] || [ -n "$(find /var/lib/dpkg/status /var/lib/apt/lists /etc/apt -cnewer $kept -print -quit)" ]; then
  found=$(apt-get --simulate --quiet dist-upgrade) || exit
  echo "$found" > $kept || {{ rm -f $kept; echo "$found"; exit; }}
fi
cat $kept
"""


@dataclass(frozen=True)
class HostUpdates:
    """The pending updates and reboot of a host.

    Attributes:
        packages: number of packages with an update.
        security: number of those with a security update.
        reboot: earlier updates need a reboot.
        overdue: there are security updates and no package was changed for `OVERDUE_DAYS`, or a reboot has waited that long.
    """

    packages: int
    security: int
    reboot: bool
    overdue: bool = False

    @classmethod
    def from_simulation(cls, lines: Sequence[str]) -> HostUpdates:
        """Parse the output of `SCRIPT`: new kernels, Debian's reboot-required flag, and a simulated apt upgrade."""
        packages = [line for line in lines if line.startswith("Inst ")]
        security = [line for line in packages if "-security" in line]
        reboot = any(line.startswith(("/boot/", "/run/reboot-required")) for line in lines)
        overdue = _OLD_REBOOT in lines or (bool(security) and _OLD_PACKAGES in lines)
        return cls(len(packages), len(security), reboot, overdue)
