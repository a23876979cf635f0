"""Convert the options of ask_audit to an audit log query."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.status import audit_answer
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/audit_question.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Convert the options of ask_audit to an audit log query."""
        mounts = [str(mount.get("path")) for mount in self.optional_variable("vault_config_mounts") or ()]
        question = audit_answer.question(options, options["people"], datetime.now(UTC), mounts)
        if question["problem"]:
            return {"failed": True, "msg": question["problem"]}
        return {"changed": False, "search": question["search"]}
