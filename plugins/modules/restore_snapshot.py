#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Replace the data of a server that is not initialised by a snapshot."""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.snapshots.local import LocalServer

DOCUMENTATION = r"""
module: restore_snapshot
version_added: 1.0.0
short_description: Replace the data of a server that is not initialised by a snapshot
description:
  - Initialises the server with one temporary key, and restores the snapshot. Restart the server afterwards. The key shares
    of the snapshot's cluster unseal it then.
  - If this was interrupted, empty the server's data before you run it again.
options:
  socket: {description: The server's Unix socket., type: path, required: true}
  data_dir: {description: Directory with its data., type: path, required: true}
  snapshot: {description: The snapshot on this host., type: path, required: true}
  timeout: {description: Seconds to wait for the server at each step., type: float, default: 300}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Restore the snapshot
  egi.secrets.restore_snapshot:
    socket: /run/openbao/openbao.sock
    data_dir: /var/lib/openbao
    snapshot: /root/restore.snap
  become: true
"""

RETURN = r""""""

ARGUMENTS: dict[str, dict[str, object]] = {
    "socket": {"type": "path", "required": True},
    "data_dir": {"type": "path", "required": True},
    "snapshot": {"type": "path", "required": True},
    "timeout": {"type": "float", "default": 300},
}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    options = module.params
    if not module.check_mode:
        server = LocalServer(Path(options["socket"]), Path(options["data_dir"]), options["timeout"])
        try:
            server.replace_data(Path(options["snapshot"]))
        except (BackupError, OSError) as error:
            module.fail_json(msg=str(error))
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()
