"""Stop encrypting a node's backups to PGP keys that the inventory lacks."""

import base64
import datetime
import json
import sys
from typing import Any, override

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import broken_hosts, declared_operators
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, option
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import operator_record
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import backup_recipients

_MODULE_SECONDS = 30  # a host that hangs must not hold back a revocation


class Options(BaseOptions):
    settings_file: str  # The settings of the backup program on the node.
    # The operators, each with `name` and `pgp_key_file`.
    operators: list[dict[str, Any]] = option(variable="vault_cluster_operators")
    removed_keys: list[str] = []  # These two are `removed_keys` and `allowed_recipients` of applied_inventory.
    add: list[str] = []


class ActionModule(Operation[Options]):
    """Stop encrypting a node's backups to PGP keys that the inventory lacks.

    Removes those keys from the settings of the backup program, and installs renewed keys. It adds only the recipients in
    `add`, and never removes all of them. It does not fail if SSH or sudo does, because a revocation must work without them.

    If it could read the host, it returns `recipients`, the keys that the host has afterwards by name, and `problems`, the
    reasons why a host with recipients lacks a key of the inventory.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        host = self.variables["inventory_hostname"]
        read = self._module("ansible.builtin.slurp", src=options.settings_file)
        if "content" not in read and "file not found" not in read.get("msg", "").lower():
            return {"changed": False, "msg": f"The backup recipients cannot be read: {read.get('msg', '')}"}
        try:
            settings = json.loads(base64.b64decode(read["content"]))
            installed = dict(zip(settings["operator_names"], settings["operators"], strict=True))
        except KeyError, ValueError:
            installed = {}
        if not installed:  # without usable settings, the host takes no backups
            return {"changed": False, "recipients": {}, "problems": []}
        files = declared_operators.by_name(options.operators, "pgp_key_file")
        declared, now = backup_recipients.exports(files), datetime.datetime.now(datetime.UTC)
        problems = []
        try:
            kept, dropped = backup_recipients.updated(
                installed, declared, now, removed=options.removed_keys, add=options.add
            )
            problems = self._differences(host, kept, declared, files)
            if kept != installed:
                self._write(options.settings_file, settings, kept)
        except SecretsError as error:
            problems.append(f"The backup recipients on {host} were not updated: {error} Run egi.secrets.deploy.backup.")
            self.warn(problems[-1])
            kept, dropped = installed, []
        if dropped and not self.check_mode:
            sys.stderr.write(f"New backups of {host} are not encrypted to the former PGP key of {' and '.join(dropped)}.\n")
        return {"changed": kept != installed, "recipients": kept, "problems": problems}

    def _differences(self, host: str, kept: dict[str, str], declared: dict[str, str], files: dict[str, str]) -> list[str]:
        """Return a message for each key of the inventory that the host lacks. Only warn if the host has a newer export."""
        problems, refused = [], []
        for name, export in declared.items():
            if kept.get(name) == export:
                continue
            if not backup_recipients.parse(export):
                problems.append(backup_recipients.missing_file(name, files[name]))
            elif name in kept:
                self.warn(
                    f"{files[name]} is older than the export of that key in the backup recipients, which stays. Run "
                    "`git pull`. To take a subkey out of use, its owner must revoke it."
                )
            else:
                refused.append(name)
        if refused:
            problems.append(
                f"The PGP key of {' and '.join(refused)} was not added to the backup recipients on {host}, because this run "
                "could not check whether that key was removed. Run `git pull`, log in as an operator, and run "
                "egi.secrets.deploy.backup. If no login works, and you know that the key was not removed, add "
                f"-e {operator_record.OPTION}={','.join(refused)}. See docs/playbooks.md#checkouts."
            )
        return problems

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
