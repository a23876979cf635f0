"""Install the Debian packages that a host does not have."""

import shlex
from collections.abc import Sequence
from typing import Any, override

from ansible.errors import AnsibleActionFail

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action

_APT_CACHE_MAX_AGE = 600  # seconds; long enough for all roles in a run to share one `apt update`
_ABSENT_STATES = ("not-installed", "config-files")  # package states in dpkg-query(1)
_FORBID_SERVICE_START = 101  # the policy-rc.d exit code that prevents services from starting: see invoke-rc.d(8)
_TIME_DAEMON, _TIMESYNCD = (
    "time-daemon",
    "systemd-timesyncd",
)  # the virtual package of all time services, and Debian's default
# Prints the state of timesyncd's unit. Prints `other` if another time service is running, or is installed: apt would
# remove that package to install timesyncd.
_TIME_SERVICES = rf"""
systemctl is-enabled {_TIMESYNCD}
dpkg-query --show --showformat='${{Package}} ${{db:Status-Status}} ${{Provides}}\n' | grep -v '^{_TIMESYNCD} ' |
  grep -Ev '^[^ ]+ ({"|".join(_ABSENT_STATES)}) ' | grep -qw {_TIME_DAEMON} && echo other
pgrep -x 'chronyd|ntpd|ntp-daemon|phc2sys' > /dev/null && echo other
"""
_SKIP_TIMESYNCD_STATES = {"enabled", "masked", "other"}


class Options(BaseOptions):
    names: list[str]  # Names of the packages, without versions or patterns.
    start_services: bool = True  # Whether the packages may start their services.


class ActionModule(Action[Options]):
    """Install the Debian packages that a host does not have.

    Asks dpkg first, and runs `ansible.builtin.apt` only if a package is missing. So a host that has its packages can be
    repaired while no Debian mirror answers. Updates the package lists if they are older than ten minutes, or if the
    installation fails with them. Installs no recommended packages. Check mode only asks dpkg. The name `time-daemon` stands
    for any time service. A host without one gets `systemd-timesyncd`, unless that unit is masked. If it cannot be installed,
    that is only a warning.
    """

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        options = self.read_options()
        names = [name for name in options.names if name != _TIME_DAEMON]
        result |= self._install(names, task_vars, start_services=options.start_services)
        if _TIME_DAEMON in options.names and not result.get("failed"):
            outcome = self._ensure_time_service(task_vars)
            if outcome.get("failed"):  # only warn, so that a mirror outage does not block repairs
                terminal.warn(
                    f"{(task_vars or {}).get('inventory_hostname')} has no time service. {_TIMESYNCD}: {outcome.get('msg')}"
                )
            elif outcome["changed"]:
                result |= {"changed": True, "missing": [*result["missing"], *outcome.get("missing", [])]}
        return result

    def _ensure_time_service(self, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Install and start systemd-timesyncd, unless it is masked or the host has another time service.

        systemd-time-wait-sync stays disabled, so that OpenBao or Vault can start even if no time server is reachable.
        """
        found = self._low_level_execute_command(_TIME_SERVICES, sudoable=False)["stdout"].split()
        if _SKIP_TIMESYNCD_STATES & set(found):
            return {"changed": False}
        outcome = self._install([_TIMESYNCD], task_vars, start_services=True)
        if outcome.get("failed") or self._task.check_mode:
            return outcome | {"changed": True}
        unit = {"name": _TIMESYNCD, "enabled": True, "state": "started", "no_block": True}
        started = self._execute_module("ansible.builtin.systemd_service", unit, task_vars=task_vars)
        return {**outcome, **started, "changed": True}

    def _install(self, names: list[str], task_vars: dict[str, Any] | None, *, start_services: bool) -> dict[str, Any]:
        missing = self._missing_packages(names) if names else []
        if not missing:
            return {"changed": False, "missing": []}
        if self._task.check_mode:  # apt would not find the packages, because check mode does not update its lists
            return {"changed": True, "missing": missing, "diff": {"prepared": f"Install {', '.join(missing)}"}}

        options: dict[str, Any] = {"name": names, "install_recommends": False, "update_cache": True}
        if not start_services:
            options["policy_rc_d"] = _FORBID_SERVICE_START
        outcome = self._execute_module(
            "ansible.builtin.apt", options | {"cache_valid_time": _APT_CACHE_MAX_AGE}, task_vars=task_vars
        )
        # Retry with a forced cache update, because a new host can have recent but empty package lists. Retry only if
        # packages are still missing: after a failed maintainer script, apt would wrongly report success.
        if outcome.get("failed") and self._missing_packages(names):
            outcome = self._execute_module("ansible.builtin.apt", options, task_vars=task_vars)
        return {**outcome, "missing": missing}

    def _missing_packages(self, names: Sequence[str]) -> list[str]:
        """Return the packages that are not installed. Calling dpkg-query directly is ten times faster than a module."""
        command = ["dpkg-query", "--show", r"--showformat=${Package} ${db:Status-Status}\n", "--", *names]
        query = self._low_level_execute_command(shlex.join(command), sudoable=False)
        if query["rc"] not in (0, 1):  # exit code 1 only means that a package is unknown
            raise AnsibleActionFail(f"dpkg-query cannot list the installed packages: {query['stderr'].strip()}")
        states = (line.strip().partition(" ") for line in query["stdout"].splitlines())
        installed = {name for name, _, state in states if state not in _ABSENT_STATES}
        return [name for name in names if name not in installed]
