"""Test the SSH connection to a host, and say how to proceed if the host is down."""

from typing import Any, override

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import broken_hosts

# If no other host remains in the play, this is the last message that the operator sees.
_ADVICE = "This run does nothing on this host. See docs/runbooks/site-down.md."


class ActionModule(ActionBase):
    """Test the SSH connection to a host.

    It needs no Python on the host. If the host is unreachable, the message names the runbook. A host that hangs, or cannot
    write temporary files, counts as unreachable.
    """

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run a test command on the host."""
        result: dict[str, Any] = super().run(tmp, task_vars) | {"changed": False}
        try:
            result |= broken_hosts.with_retry(lambda: broken_hosts.probe(self._connection, self._low_level_execute_command))
        except AnsibleConnectionFailure as error:
            if isinstance(error, broken_hosts.BrokenHostError):
                result["broken"] = f"{self._task.delegate_to or (task_vars or {})['inventory_hostname']}: {error}."
            return result | {"unreachable": True, "msg": f"{str(error).strip().rstrip('.')}. {_ADVICE}"}
        if result["rc"]:
            return result | {"failed": True, "msg": "SSH works, but no command can be run. Check the login shell and sudo."}
        return result
