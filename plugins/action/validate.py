"""Fail if the inventory or the state of the nodes does not allow a run."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation import findings


class Options(BaseOptions):
    what: list[str]  # `server.ports` is the function `check_ports` in plugin_utils/adapters/validation/server.py.
    note: str = ""  # Last sentence of the error message.


class ActionModule(Operation[Options]):
    """Reads variables, and results that earlier tasks have registered. Changes nothing, and uses no SSH."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Run the checks in their order, and fail with all problems."""
        found = findings.run([findings.check_named(name) for name in options.what], self)
        for message in found.warnings:
            self.warn(message)
        if found.problems:
            return {"failed": True, "msg": "\n".join(findings.distinct([*found.problems, options.note])).strip()}
        return {"changed": False, "warned": list(found.warnings), **found.returned}
