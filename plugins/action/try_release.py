"""Test a release of the server on the controller, before any member runs it."""

from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import CannotRunError, ServerError
from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.declared_spec import DECLARED
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import faulty_releases
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import secret_settings
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services import release

_RUNBOOK = "docs/runbooks/upgrade-cluster.md#the-test-of-a-release"


class ActionModule(Operation):
    """Fails if the release is listed as faulty, or fails its test on a temporary server. Contacts no node."""

    OPTIONS: ClassVar[specs.Spec] = {
        "product": {"type": "str", "required": True},
        "version": {"type": "str", "required": True},
        "binary": {"type": "str", "required": True},  # The server's program.
        **DECLARED,
        "policy_dir": {"type": "path", "required": True},
        # What depends on the result. A `report` has no override. An `installation` also works from another CPU architecture.
        "before": {"type": "str", "required": True, "choices": ["installation", "upgrade", "report"]},
    }

    def secrets(self, options: dict[str, Any]) -> list[str]:
        """Return the secret settings of the auth methods, so that they are masked in the result."""
        return secret_settings.values(options["declared"]["auth"])

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Test a release of the server on the controller, before any member runs it."""
        version, is_report = options["version"], options["before"] == "report"
        problems = list(filter(None, [faulty_releases.description(version, options["product"]), *self._test(options)]))
        if not problems:
            return {"changed": False}
        if is_report:
            return {"failed": True, "msg": " ".join(problems)}
        if self.optional_variable(faulty_releases.OVERRIDE) == version:
            self.warn(" ".join([f"{faulty_releases.OVERRIDE} accepts {version} despite these problems.", *problems]))
            return {"changed": False}
        advice = f"No server was started or restarted. See {_RUNBOOK}. {faulty_releases.override_advice(version)}"
        return {"failed": True, "msg": "\n".join([f"vault_version {version} is refused.", *problems, advice])}

    def _test(self, options: dict[str, Any]) -> list[str]:
        try:
            return release.differences(Path(options["binary"]), options["declared"], Path(options["policy_dir"]))
        except (SecretsError, ServerError) as error:
            if isinstance(error, CannotRunError) and options["before"] == "installation":
                self.warn(f"The release {options['version']} was not tested, because {error}. See {_RUNBOOK}.")
                return []
            return [f"The test on a temporary server has stopped: {str(error).rstrip('.')}."]
