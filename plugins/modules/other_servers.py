#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Find servers that this collection did not install."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import identity, installations
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named

DOCUMENTATION = r"""
---
module: other_servers
version_added: 1.0.0
short_description: Find servers that this collection did not install
description:
  - Looks for configurations, units and data of OpenBao and HashiCorp Vault, whether they run or not. Changes nothing.
  - With O(node_id), it also tells whether the connection has reached the server of another node.
options:
  product: {description: The product to install., type: str, choices: [openbao, vault], required: true}
  data_dir: {description: Its data directory., type: path, required: true}
  data_is_ours: {description: Accept data in O(data_dir) on a host without our configuration., type: bool, default: false}
  node_id: {description: Raft node id that this host must have., type: str}
  members: {description: Raft node ids of all members., type: list, elements: str, default: []}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Look for other servers
  egi.secrets.other_servers:
    product: openbao
    data_dir: /var/lib/openbao
  register: others
"""

RETURN = r"""
refused: {description: Paths that forbid an installation., returned: success, type: list, elements: str}
another_node: {description: "The host's node, if it is not O(node_id); else empty.", returned: success, type: str}
"""


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "product": {"type": "str", "choices": ["openbao", "vault"], "required": True},
            "data_dir": {"type": "path", "required": True},
            "data_is_ours": {"type": "bool", "default": False},
            "node_id": {"type": "str"},
            "members": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        found = installations.find(product_named(params["product"]), params["data_dir"], data_is_ours=params["data_is_ours"])
        another = identity.another_node(params["node_id"], params["members"]) if params["node_id"] else ""
    except OSError as error:
        module.fail_json(msg=f"This host cannot be searched for other servers: {error}. The play needs `become: true`.")
    if found.beside:
        module.warn(f"Files of another server are left alone: {', '.join(found.beside)}. Archive them, and remove them.")
    module.exit_json(changed=False, refused=found.refused, another_node=another)


if __name__ == "__main__":
    main()
