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

    Removes those keys from the settings of the backup program. It adds no key, and never removes all of them. It does not
    fail if SSH or sudo does, because a revocation must work without them.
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
        if "content" not in read:
            return {"changed": False, "compared": "file not found" in read.get("msg", "").lower()}  # it takes no backups
        try:
            dropped = self._drop(json.loads(base64.b64decode(read["content"])), options)
        except (SecretsError, KeyError, ValueError) as error:
            self.warn(f"The backup recipients on {host} were not updated: {error} Run egi.secrets.deploy.backup.")
            return {"changed": False, "compared": True}
        if dropped and not self.check_mode:
            sys.stderr.write(f"New backups of {host} are not encrypted to the former PGP key of {' and '.join(dropped)}.\n")
        return {"changed": bool(dropped), "compared": True}

    def _drop(self, settings: dict[str, Any], options: dict[str, Any]) -> list[str]:
        installed = dict(zip(settings["operator_names"], settings["operators"], strict=True))
        key_files = {operator["name"]: operator["pgp_key_file"] for operator in options["operators"]}
        former = backup_recipients.former(installed, key_files, datetime.datetime.now(datetime.UTC))
        if not former:
            return []
        kept = {name: key for name, key in installed.items() if name not in former}
        if not kept:
            raise SecretsError("The inventory has none of their PGP keys, and backups need at least one.")
        content = json.dumps(settings | {"operator_names": list(kept), "operators": list(kept.values())}, indent=1)
        written = self._module("egi.secrets.host_files", files=[{"path": options["settings_file"], "content": content}])
        if written.get("failed"):
            raise SecretsError(f"{written.get('msg', '').rstrip('.')}.")
        return former

    def _module(self, name: str, **options: object) -> dict[str, Any]:
        """Run a module on the host. A missing connection or sudo password gives a failed result."""
        try:
            return broken_hosts.within(_MODULE_SECONDS, self._connection, lambda: self.run_on_host(name, options))
        except AnsibleError as error:
            return {"failed": True, "msg": str(error)}
