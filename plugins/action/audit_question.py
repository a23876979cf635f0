"""Convert the options of ask_audit to an audit log query."""

from datetime import UTC, datetime
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.status import audit_answer


class ActionModule(Operation):
    """Fails if no query is given, or if a time is invalid. It contacts no host."""

    OPTIONS: ClassVar[specs.Spec] = {
        "path": {"type": "str", "default": ""},  # Find who accessed this path or a path below it.
        "person": {"type": "str", "default": ""},  # Find the requests of this subject or operator.
        "policy": {"type": "str", "default": ""},  # Find who changed this policy.
        "tokens": {"type": "bool", "default": False},  # Find lockers that were opened twice, too late or never.
        "changes": {"type": "bool", "default": False},  # Leave out reads.
        "refused": {"type": "bool", "default": False},  # Find only requests that failed.
        # List the secrets that `person` has read or written, from all audit files.
        "rotate": {"type": "bool", "default": False},
        "since": {"type": "str", "default": ""},  # Start of the period in UTC. If empty, it starts one day before its end.
        "before": {"type": "str", "default": ""},  # End of the period in UTC. If empty, it ends now.
        "page": {"type": "int", "default": 1},  # Page to show. Page 1 has the newest entries.
        "lines": {"type": "int", "default": 200},
        "people": {"type": "list", "elements": "dict", "default": []},  # `name` and `subject` of each operator.
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Convert the options of ask_audit to an audit log query."""
        mounts = [str(mount.get("path")) for mount in self.optional_variable("vault_config_mounts") or ()]
        question = audit_answer.question(options, options["people"], datetime.now(UTC), mounts)
        if question["problem"]:
            return {"failed": True, "msg": question["problem"]}
        return {"changed": False, "search": question["search"]}
