#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Read what a host has of one of our programs."""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import exists
from ansible_collections.egi.secrets.plugins.module_utils.node import accounts, program_state

DOCUMENTATION = r"""
module: program_state
short_description: Internal. Read what a host has of one of our programs
version_added: 1.7.0
description:
  - Internal to the roles of this collection. A release may change it.
  - With this one call, a role can skip the tasks that have nothing to repair. It changes nothing.
options:
  library: {description: Directory of the program's code., type: path, required: true}
  user: {description: Name of the program's user., type: str, required: true}
  owned: {description: Directories whose whole content must belong to that user., type: list, elements: path, default: []}
  credentials: {description: Directory of the AppRole credentials., type: path}
  paths: {description: Paths to look for., type: list, elements: path, default: []}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Read the state of the failover checker's installation
  egi.secrets.program_state:
    library: /usr/local/lib/endpoint-failover
    user: endpoint-failover
    owned: [/var/lib/endpoint-failover]
    credentials: /etc/endpoint-failover
"""

RETURN = r"""
account:
  description: The user's comment, home, shell, group, and password (V(!), V(*) or empty). Empty if the user does not exist.
  returned: success
  type: dict
compiled: {description: "The Python files in O(library), if all are compiled.", returned: success, type: list, elements: str}
owns_all: {description: Whether the user owns everything in O(owned)., returned: success, type: bool}
accessor: {description: The accessor of the secret id. Empty without complete credentials., returned: success, type: str}
present: {description: Those of O(paths) that exist., returned: success, type: list, elements: str}
"""


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "library": {"type": "path", "required": True},
            "user": {"type": "str", "required": True},
            "owned": {"type": "list", "elements": "path", "default": []},
            "credentials": {"type": "path"},
            "paths": {"type": "list", "elements": "path", "default": []},
        },
        supports_check_mode=True,
    )
    user, credentials = module.params["user"], module.params["credentials"]
    module.exit_json(
        changed=False,
        account=accounts.read(user),
        compiled=program_state.compiled_files(Path(module.params["library"])),
        owns_all=program_state.owns_all(user, map(Path, module.params["owned"])),
        accessor=program_state.accessor(Path(credentials)) if credentials else "",
        present=[path for path in module.params["paths"] if exists(Path(path))],
    )


if __name__ == "__main__":
    main()
