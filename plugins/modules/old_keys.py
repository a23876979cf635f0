#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Send a request to the program that keeps an old Vault's unseal keys."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.programs.migration.holder import SOCKET
from ansible_collections.egi.secrets.plugins.module_utils.snapshots.control_socket import ask

DOCUMENTATION = r"""
module: old_keys
version_added: 1.0.0
short_description: Internal. Send a request to the program that keeps an old Vault's unseal keys
description:
  - Internal to the migration from an old Vault. Neither the request nor the response contains a key.
options:
  request: {description: What C(secrets-migration hold) should do., type: dict, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Count the old unseal keys that were submitted
  egi.secrets.old_keys:
    request: {do: status}
  become: true
"""

RETURN = r"""
threshold: {description: Number of keys that unseal the old service., returned: success, type: int}
given: {description: Number of keys that were submitted., returned: success, type: int}
"""


def main() -> None:
    module = AnsibleModule(argument_spec={"request": {"type": "dict", "required": True}}, supports_check_mode=True)
    request = module.params["request"]
    changes = request.get("do") == "convert"
    if changes and module.check_mode:
        module.exit_json(changed=True)
    try:
        response = ask(SOCKET, request)
    except (BackupError, OSError, ValueError):
        module.fail_json(msg="The program with the old keys has ended. Read `journalctl -u secrets-migration-keys`.")
    if response is None:
        module.fail_json(
            msg="The first new node has no old unseal keys. Run egi.secrets.migrate.prepare, and ask the holders to "
            "submit them."
        )
    if response["problem"]:
        module.fail_json(msg=f"{response['problem']}.")
    module.exit_json(changed=changes, **response)


if __name__ == "__main__":
    main()
