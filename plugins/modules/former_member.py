#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""List the data that is left on a former member, and delete its backups."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import leftovers
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named

DOCUMENTATION = r"""
---
module: former_member
short_description: Internal. List the data that is left on a former member, and delete its backups
version_added: 1.2.0
description:
  - Internal to the roles of this collection. A release may change it.
options:
  name: {description: Name of the host in the inventory., type: str, required: true}
  product: {description: The product of its server., type: str, choices: [openbao, vault], required: true}
  backup_dirs: {description: Directories that may contain backups., type: list, elements: path, required: true}
  unlisted_dirs: {description: Backup directories that a later run will not find., type: list, elements: path, default: []}
  wiped: {description: The operator has asked to wipe the host., type: bool, default: false}
  delete_backups: {description: Delete the backups and the key that decrypts them., type: bool, default: false}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: List what remains on a removed member
  egi.secrets.former_member:
    name: vault-ifca
    product: openbao
    backup_dirs: [/var/backups/secrets]
"""

RETURN = r"""
backup_dirs: {description: O(backup_dirs) and that in the host's settings., returned: success, type: list, elements: str}
unlisted_dirs: {description: Directories that only its settings name., returned: success, type: list, elements: str}
left: {description: Lines for the operator., returned: success, type: list, elements: str}
"""


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "product": {"type": "str", "choices": ["openbao", "vault"], "required": True},
            "backup_dirs": {"type": "list", "elements": "path", "required": True},
            "unlisted_dirs": {"type": "list", "elements": "path", "default": []},
            "wiped": {"type": "bool", "default": False},
            "delete_backups": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    options = module.params
    host = leftovers.FormerMember(product_named(options["product"]), options["backup_dirs"])
    try:
        changed = options["delete_backups"] and bool(host.backup_files())
        if changed and not module.check_mode:
            host.delete_backups()
        left = leftovers.describe(options["name"], host, wiped=options["wiped"], unlisted=options["unlisted_dirs"])
        directories = host.backup_directories()
    except OSError as error:
        module.fail_json(msg=f"Files may remain on {options['name']}: {error}. Repair that, and run this again.")
    unlisted = [each for each in directories if each not in options["backup_dirs"]]
    module.exit_json(changed=changed, left=left, backup_dirs=directories, unlisted_dirs=unlisted)


if __name__ == "__main__":
    main()
