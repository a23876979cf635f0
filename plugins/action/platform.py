"""Check the host's platform. If the check fails or cannot run, list the supported platforms in the error."""

from typing import Any, override

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.module_utils.node import version
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import older_controller

SUPPORTED_PLATFORMS_HINT = (
    "Supported: Debian 12 or later. Other distributions need apt, systemd and Python 3.11 or later; "
    "ansible_python_interpreter selects the Python."
)


class ActionModule(ActionBase):
    """See plugins/modules/platform.py."""

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        try:
            result |= self._execute_module(task_vars=task_vars)
        except AnsibleConnectionFailure as error:
            # Let the next task report this host. With any_errors_fatal, failing here would abort the play for all hosts.
            return {"changed": False, "msg": str(error)}
        failure = {"failed": True} | {key: result[key] for key in ("installed_by", "has_bundle") if key in result}
        if result.get("failed"):
            host = self._task.delegate_to or (task_vars or {})["inventory_hostname"]
            reason = f"{result.get('msg', '')} {result.get('module_stderr', '')}".strip()
            problem = f"has {' and '.join(result['problems'])}." if "problems" in result else f"cannot be checked: {reason}"
            return failure | {"msg": f"{host} {problem} {SUPPORTED_PLATFORMS_HINT}"}
        result["deployed"] = ".".join(map(str, version.numbers(result["deployed"])))
        if refusal := older_controller.refusal(result["deployed"], task_vars or {}, self._templar.template):
            return failure | {"msg": refusal}
        return result
