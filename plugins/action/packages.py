"""Install the Debian packages that a host does not have."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

_OPTIONS = {
    "names": {"type": "list", "elements": "str", "required": True},
    "start_services": {"type": "bool", "default": True},
}
_RECENT = 600  # s. Package lists of this age are used as they are, so the roles of one run share one update.
_ABSENT = ("not-installed", "config-files")  # states of dpkg-query(1)
_NO_SERVICES = 101  # exit code of policy-rc.d: see invoke-rc.d(8)


class ActionModule(ActionBase):
    """See plugins/modules/packages.py."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the task."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, given = self.validate_argument_spec(_OPTIONS)
        names = list(given["names"])
        missing = self._missing(names)
        if not missing:
            return result | {"changed": False, "missing": []}
        if self._task.check_mode:  # apt would not find the packages, because check mode does not update its lists
            return result | {"changed": True, "missing": missing, "diff": {"prepared": f"Install {', '.join(missing)}"}}

        options: dict[str, Any] = {"name": names, "install_recommends": False, "update_cache": True}
        if not given["start_services"]:
            options["policy_rc_d"] = _NO_SERVICES
        done = self._execute_module("ansible.builtin.apt", options | {"cache_valid_time": _RECENT}, task_vars=task_vars)
        # A new host can have recent but empty lists. A package whose own script has failed is not missing, and apt would
        # report success the second time.
        if done.get("failed") and self._missing(names):
            done = self._execute_module("ansible.builtin.apt", options, task_vars=task_vars)
        result |= done
        return result | {"missing": missing}

    def _missing(self, names: Sequence[str]) -> list[str]:
        """Return the packages that dpkg does not have. A module would take ten times as long, to start Python."""
        command = ["dpkg-query", "--show", r"--showformat=${Package} ${db:Status-Status}\n", "--", *names]
        answer = self._low_level_execute_command(shlex.join(command), sudoable=False)
        if answer["rc"] not in (0, 1):  # 1: it does not know one of the names
            raise AnsibleActionFail(f"dpkg-query cannot list the installed packages: {answer['stderr'].strip()}")
        states = (line.strip().partition(" ") for line in answer["stdout"].splitlines())
        installed = {name for name, _, state in states if state not in _ABSENT}
        return [name for name in names if name not in installed]
