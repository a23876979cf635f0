"""Convert the options of ask_audit to an audit log query."""

from datetime import UTC, datetime
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.status import audit_answer
from ansible_collections.egi.secrets.plugins.plugin_utils.users.people import Person


class Options(audit_answer.Query, BaseOptions):
    people: list[Person] = []


class ActionModule(Operation[Options]):
    """Fails if no query is given, or if a time is invalid. It contacts no host."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        mounts = [str(mount.get("path")) for mount in self.optional_variable("vault_config_mounts") or ()]
        question = audit_answer.question(options, options.people, datetime.now(UTC), mounts)
        if question["problem"]:
            return {"failed": True, "msg": question["problem"]}
        return {"changed": False, "search": question["search"]}
