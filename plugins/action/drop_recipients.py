"""Stop encrypting a node's backups to PGP keys that the inventory lacks."""

from __future__ import annotations

import base64
import datetime
import json
import sys
from typing import Any, ClassVar

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.keys import backup_recipients
from ansible_collections.egi.secrets.plugins.plugin_utils import broken_hosts, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation

_MODULE_SECONDS = 30  # a host that hangs must not hold back a revocation


class ActionModule(Operation):
    """Stop encrypting a node's backups to PGP keys that the inventory lacks.

    Removes those keys from the settings of the backup program, and installs renewed keys. It adds no recipient, and never
    removes all of them. It does not fail if SSH or sudo does, because a revocation must work without them.

    If it could read the host, it returns `recipients`, the keys that the host has afterwards by name, and `missing`, the
    operators whose key a host with recipients lacks.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        "settings_file": {"type": "str", "required": True},  # The settings of the backup program on the node.
        # The operators, each with `name` and `pgp_key_file`.
        "operators": {"type": "list", "elements": "dict", "required": True},
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Stop encrypting a node's backups to PGP keys that the inventory lacks."""
        host = self.variables["inventory_hostname"]
        read = self._module("ansible.builtin.slurp", src=options["settings_file"])
        if "content" not in read and "file not found" not in read.get("msg", "").lower():
            return {"changed": False, "msg": f"The backup recipients cannot be read: {read.get('msg', '')}"}
        try:
            settings = json.loads(base64.b64decode(read["content"]))
            installed = dict(zip(settings["operator_names"], settings["operators"], strict=True))
        except (KeyError, ValueError):  # without usable settings, the host takes no backups
            return {"changed": False, "recipients": {}, "missing": []}
        declared = backup_recipients.exports({each["name"]: each["pgp_key_file"] for each in options["operators"]})
        try:
            kept, dropped = backup_recipients.remaining(installed, declared, datetime.datetime.now(datetime.UTC))
            if kept != installed:
                self._write(options["settings_file"], settings, kept)
        except SecretsError as error:
            self.warn(f"The backup recipients on {host} were not updated: {error} Run egi.secrets.deploy.backup.")
            kept, dropped = installed, []
        if dropped and not self.check_mode:
            sys.stderr.write(f"New backups of {host} are not encrypted to the former PGP key of {' and '.join(dropped)}.\n")
        missing = [name for name, export in declared.items() if kept and kept.get(name) != export]
        return {"changed": kept != installed, "recipients": kept, "missing": missing}

    def _write(self, file: str, settings: dict[str, Any], recipients: dict[str, str]) -> None:
        if not recipients:
            raise SecretsError("The inventory has none of their PGP keys, and backups need at least one.")
        changes = {"operator_names": list(recipients), "operators": list(recipients.values())}
        written = self._module(
            "egi.secrets.host_files", files=[{"path": file, "content": json.dumps(settings | changes, indent=1)}]
        )
        if written.get("failed"):
            raise SecretsError(f"{written.get('msg', '').rstrip('.')}.")

    def _module(self, name: str, **options: object) -> dict[str, Any]:
        """Run a module on the host. A missing connection or sudo password gives a failed result."""
        try:
            return broken_hosts.within(_MODULE_SECONDS, self._connection, lambda: self.run_on_host(name, options))
        except AnsibleError as error:
            return {"failed": True, "msg": str(error)}
