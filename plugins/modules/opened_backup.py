#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Send key shares to the temporary server with a backup on this host."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import opened
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import control_socket

DOCUMENTATION = r"""
module: opened_backup
version_added: 1.0.0
short_description: Send key shares to the temporary server with a backup
description:
  - Sends a request to C(secrets-backup open) on this host. C(egi.secrets.backup_shares) runs it with decrypted shares.
options:
  shares: {description: The shares by their index., type: dict}
  login: {description: "An AppRole that can write to the folder: C(role_id) and C(secret_id).", type: dict}
  beside:
    description: If a secret still exists, restore it under another name.
    type: bool
    default: false
    version_added: 1.3.0
  retired:
    description: A rekey has replaced the shares, so do not record a rehearsal.
    type: bool
    default: false
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Read which backup is open
  egi.secrets.opened_backup:
  become: true
"""

RETURN = r"""
backup: {description: Name of the backup., returned: success, type: str}
folder: {description: Folder of the secrets that are restored. Empty for a rehearsal., returned: success, type: str}
suffix:
  description: With O(beside), the suffix of the restored secrets' names.
  returned: success
  type: str
  version_added: 1.3.0
bundle: {description: The backup's unseal bundle as JSON., returned: success, type: str}
threshold: {description: Number of shares that unseal the backup., returned: success, type: int}
given: {description: Indexes of the shares that were submitted., returned: success, type: list, elements: int}
done: {description: Whether the backup was used for the restore or the rehearsal., returned: success, type: bool}
problem: {description: Why the restore or the rehearsal failed. Empty if it did not fail., returned: success, type: str}
"""


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "shares": {"type": "dict", "no_log": True},
            "login": {"type": "dict", "no_log": True},
            "beside": {"type": "bool", "default": False},
            "retired": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    request = {} if module.check_mode else {name: value for name, value in module.params.items() if value}
    try:
        response = control_socket.ask(opened.SOCKET, request)
    except (BackupError, OSError, ValueError) as error:
        module.fail_json(msg=str(error))
    if response is None:
        module.fail_json(msg="No backup is open on this host.")
    module.exit_json(changed=bool(request), **response)


if __name__ == "__main__":
    main()
