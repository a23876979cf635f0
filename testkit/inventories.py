"""The variables of hosts in our inventories, rendered in this process as for a task. Starting Ansible takes seconds."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation import findings
from testkit.paths import ROOT


class Inventory:
    """An inventory of this repository.

    Args:
        name: lab or production, or the path of another inventory.
        facts: variables that every host gets, with priority over the inventory's.
    """

    def __init__(self, name: str | Path, **facts: Any) -> None:
        self._loader = DataLoader()
        self._hosts = InventoryManager(self._loader, [str(ROOT / "inventories" / name)])
        self._variables = VariableManager(self._loader, self._hosts)
        HostVars(self._hosts, self._variables, self._loader)  # gives hosts the variable hostvars
        for host in self._hosts.get_hosts():
            self._variables.set_nonpersistent_facts(host.name, facts)

    def hosts(self, pattern: str = "all") -> list[str]:
        return [host.name for host in self._hosts.get_hosts(pattern)]

    def variables(self, host: str) -> dict[str, Any]:
        """Return the variables of a host before they are rendered."""
        found: dict[str, Any] = self._variables.get_vars(host=self._hosts.get_host(host))
        return found

    def templar(self, host: str, role: str = "") -> Templar:
        """Return a templar with the variables of a host, and optionally those of a role."""

        def of_role(folder: str) -> dict[str, Any]:
            files = sorted((ROOT / "roles" / role / folder).rglob("*.yml"))
            loaded = [self._loader.load_from_file(str(file), trusted_as_template=True) for file in files]
            return {name: value for each in loaded for name, value in each.items()}

        return Templar(self._loader, variables=of_role("defaults") | self.variables(host) | of_role("vars"))

    def preflight_problems(self, host: str, role: str) -> list[str]:
        """Return the mistakes in the settings that the first task of a role's preflight.yml finds."""
        task = self._loader.load_from_file(str(ROOT / "roles" / role / "tasks/preflight.yml"), trusted_as_template=True)[0]
        templar = self.templar(host, role)
        if validate := task.get("egi.secrets.validate"):
            reader = SimpleNamespace(variables=templar.available_variables)
            reader.variable = lambda name: templar.template(reader.variables[name])
            reader.optional_variable = lambda name: templar.template(reader.variables.get(name))
            reader.hosts = lambda: [reader.variables["hostvars"][name] for name in reader.variables["groups"]["vault"]]
            return list(findings.run(map(findings.check_named, validate["what"]), cast("Any", reader)).problems)
        templar.available_variables = {**templar.available_variables, **task["vars"]}
        return list(templar.template(task["vars"][f"__{role}_problems"]))
