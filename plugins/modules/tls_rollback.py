#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Back up the certificate and key that a node serves, and restore them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import host_files, tls_rollback

DOCUMENTATION = r"""
---
module: tls_rollback
version_added: 1.0.0
short_description: Back up the certificate and key that a node serves, and restore them
description:
  - Backs up the certificate and key on disk if the listeners serve them. Otherwise an existing backup is kept if it is the
    pair that the listeners serve, or if an interrupted run had started to restore it.
  - Neither the certificate nor the key is lost if the task is interrupted at any point.
  - The contents of the files never appear in an argument, a result or a log.
options:
  state: {description: Whether to back up or to restore the pair., type: str, choices: [saved, restored], required: true}
  certificate:
    description: Absolute path of the server's certificate. Its key is in the same directory, with the suffix C(.key).
    type: path
    required: true
  directory: {description: Directory of the backup., type: path, required: true}
  served:
    description: For O(state=saved), SHA-256 of the certificate that the listeners serve. Empty if it is not known.
    type: str
    default: ""
  owner: {description: Owner of all files., type: str, default: root}
  group: {description: Group of all files except the server's key., type: str, default: root}
  key_group: {description: "Group of the server's key, for O(state=restored).", type: str, default: root}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Back up the certificate and key in use
  egi.secrets.tls_rollback:
    state: saved
    certificate: /etc/openbao/tls/server.crt
    directory: /run/openbao-started-tls
    served: "{{ vault_server_state.tls.served.sha256 }}"
"""

RETURN = r"""
changed_paths: {description: Changed paths., returned: always, type: list, elements: str}
"""

ARGUMENTS: dict[str, dict[str, Any]] = {
    "state": {"type": "str", "choices": ["saved", "restored"], "required": True},
    "certificate": {"type": "path", "required": True},
    "directory": {"type": "path", "required": True},
    "served": {"type": "str", "default": ""},
    "owner": {"type": "str", "default": "root"},
    "group": {"type": "str", "default": "root"},
    "key_group": {"type": "str", "default": "root", "no_log": False},
}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    state, served, owner, group = (module.params[name] for name in ("state", "served", "owner", "group"))
    disk = tls_rollback.pair(Path(module.params["certificate"]))
    backup = tls_rollback.pair(disk.certificate, Path(module.params["directory"]))
    try:
        if state == "saved":
            entries = tls_rollback.save(disk, backup, served, owner=owner, group=group)
        else:
            entries = tls_rollback.restore(disk, backup, owner=owner, group=group, key_group=module.params["key_group"])
        changes = host_files.plan(entries)
        if not module.check_mode:
            host_files.apply(changes)
            if differing := [change.entry.path for change in host_files.plan(entries)]:
                module.fail_json(msg=f"Another process changed {', '.join(differing)} at the same time. Find and stop it.")
    except (tls_rollback.NoBackupError, host_files.HostFileError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(
        changed=bool(changes),
        changed_paths=[change.entry.path for change in changes],
        diff=[change.diff for change in changes],
    )


if __name__ == "__main__":
    main()
