# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Gives an inventory the defaults of files/inventory-defaults.yml."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.plugins.inventory import BaseInventoryPlugin

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import controller_versions

DOCUMENTATION = r"""
name: defaults
version_added: 1.0.0
short_description: Defaults for the names, addresses and files of the service
description:
  - Provides defaults for the variables that hosts read from each other, and that therefore cannot be role defaults. See
    C(docs/variables.md).
  - The defaults belong to the group C(all). Any value in your inventory overrides them.
  - Ends the run if the controller's Python or ansible-core is too old for this collection.
options:
  plugin: {description: Name of this plugin., type: str, required: true, choices: [egi.secrets.defaults]}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
# inventory/defaults.yml, beside hosts.yml
plugin: egi.secrets.defaults
"""

_DEFAULTS = Path(__file__).resolve().parents[2] / "files/inventory-defaults.yml"
_NAME = "__inventory_name"


class InventoryModule(BaseInventoryPlugin):
    """Sets the variables that no other source of the inventory has set."""

    NAME = "egi.secrets.defaults"

    def parse(self, inventory: Any, loader: Any, path: str, cache: bool = True) -> None:  # noqa: ANN401
        """Add the defaults as unrendered templates, so that DNS lookups happen only when a task needs an address."""
        controller_versions.exit_if_too_old()
        super().parse(inventory, loader, path, cache)
        defaults = {"vault_files_dir": str(Path(path).absolute().parents[1])}
        defaults |= loader.load_from_file(str(_DEFAULTS), trusted_as_template=True)
        for name in defaults.keys() - inventory.groups["all"].get_vars().keys():
            inventory.set_variable("all", name, defaults[name])
        for optional in ("user_dns", "team_hosts"):  # always define these groups, or Ansible warns about their plays
            inventory.add_group(optional)
        _set_inventory_name_variable(inventory)


def _set_inventory_name_variable(inventory: Any) -> None:  # noqa: ANN401
    """Store each host's inventory name in a plain variable, whose value does not change in a delegated task.

    Ansible reads defaults.yml before hosts.yml, and has no hook after the last inventory source. So this wraps `add_host`,
    to set the variable on hosts that are added later.
    """
    add_host = inventory.add_host

    def add_named_host(*arguments: Any, **options: Any) -> str:  # noqa: ANN401
        name: str = add_host(*arguments, **options)
        inventory.hosts[name].set_variable(_NAME, name)
        return name

    for name, host in inventory.hosts.items():
        host.set_variable(_NAME, name)
    inventory.add_host = add_named_host
