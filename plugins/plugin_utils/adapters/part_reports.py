"""Adds optional components to the status on the controller. Each has a file in status_parts/, with two functions.

command(variable) -> str      Optional. A shell command that prints a JSON object on this host and changes nothing.
                              Empty if the part is not declared there. `$PYTHON` is the host's Python.
report(part_input) -> Report     What the status shows. Hosts may still run the programs of an earlier release.
"""

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Any

from ansible_collections.egi.secrets.plugins.filter.hosts import with_report
from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Report
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars

Variable = Callable[[str], Any]  # returns the value of a variable of one host; None if it is not set


@dataclass(frozen=True)
class PartInput:
    """The task results from which an optional component builds its status report.

    Attributes:
        part: the name of the component's module in status_parts/.
        variables: the variables of the task, with the registered results.
        blocked: `subject` and `why` of each blocked user; None if that could not be read.
    """

    part: str
    variables: Mapping[str, Any]
    blocked: Sequence[Mapping[str, str]] | None

    def hosts(self, group: str) -> list[HostVars]:
        """Return the variables of the hosts of a group."""
        return [with_report(self.variables["hostvars"][host]) for host in self.variables["groups"].get(group, [])]

    def printed(self, host: HostVars) -> dict[str, Any] | None:
        """Return the JSON output of the component's status command on a host: empty if invalid, None if it did not run."""
        result = host.get("vault_server_report", {}).get("parts", {}).get(self.part)
        if result is None:
            return None
        try:
            data = json.loads(result["stdout"])
        except ValueError:
            return {}
        return data if isinstance(data, dict) else {}


def commands(variable: Variable) -> dict[str, str]:
    """Return the status command for each component that is enabled on a host."""
    by_part = {name: part.command(variable) for name, part in _parts().items() if hasattr(part, "command")}
    if "vault" in variable("group_names"):
        sources = catalogue.sources().items()
        by_part |= {
            name: source.command for name, source in sources if not source.variable or _is_enabled(variable(source.variable))
        }
    return {name: command for name, command in by_part.items() if command}


def reports(variables: Mapping[str, Any], blocked: Sequence[Mapping[str, str]] | None) -> list[Report]:
    """Return the status report of each optional component. See `PartInput` for the arguments."""
    results = []
    for name, part in _parts().items():
        try:
            results.append(part.report(PartInput(name, variables, blocked)))
        except Exception as error:
            results.append(Report.of(catalogue.failure(f"the part {name}", error)))
    return results


def _is_enabled(value: object) -> bool:
    return bool(value) and (not isinstance(value, str) or values.boolean(value))


def _parts() -> dict[str, ModuleType]:
    files = sorted(Path(__file__).with_name("status_parts").glob("[a-z]*.py"))
    return {file.stem: import_module(f"{__package__}.status_parts.{file.stem}") for file in files}
