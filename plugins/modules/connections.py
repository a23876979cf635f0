#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Try TCP connections from a node. plugins/action/check_connections.py chooses them."""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import exists
from ansible_collections.egi.secrets.plugins.module_utils.node import connections

DOCUMENTATION = r"""
---
module: connections
version_added: 1.1.0
short_description: Try TCP connections from a node
description: [The part of C(egi.secrets.check_connections) that runs on the node. It sends no data.]
options:
  targets:
    description: >-
      The targets, each with C(addresses), C(port) and C(only_new). A target with C(only_new) is skipped on a host that has
      O(config_file).
    type: list
    elements: dict
    required: true
  config_file: {description: A host without this file is new., type: path, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Test the connection to the cluster port of another node
  egi.secrets.connections:
    targets: [{addresses: [192.0.2.2], port: 8201}]
    config_file: /etc/openbao/openbao.hcl
"""

RETURN = r"""
states: {description: "For each target: open, closed, blocked or unknown.", returned: success, type: list, elements: str}
new: {description: Whether the host is new., returned: success, type: bool}
"""


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "targets": {"type": "list", "elements": "dict", "required": True},
            "config_file": {"type": "path", "required": True},
        },
        supports_check_mode=True,
    )
    new, given = not exists(Path(module.params["config_file"])), module.params["targets"]
    targets = [(each["addresses"] if new or not each.get("only_new") else [], int(each["port"])) for each in given]
    module.exit_json(changed=False, new=new, states=connections.states(targets))


if __name__ == "__main__":
    main()
