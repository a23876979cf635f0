#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Load one table of the nftables ruleset."""

from __future__ import annotations

import shutil

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import nft

DOCUMENTATION = r"""
---
module: nft_table
version_added: 1.0.0
short_description: Load one table of the nftables ruleset
description:
  - Compares a table in the kernel with its definition, and replaces it in one transaction if they differ.
  - Changes no other table and no file. After a reboot, something else must load the table again.
options:
  family: {description: Address family., type: str, default: inet, choices: [inet, ip, ip6]}
  name: {description: Name of the table., type: str, required: true}
  definition: {description: "Definition for nft, from C(table) to the closing brace.", type: str, required: true}
attributes:
  check_mode:
    description: Runs with C(--check).
    support: partial
    details: Without nft on the host, the definition cannot be checked, and the module reports a change.
  diff_mode: {description: Shows changes with C(--diff)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Allow only peers on the cluster port
  egi.secrets.nft_table:
    name: openbao_peers
    definition: "{{ lookup('ansible.builtin.template', 'firewall.nft.j2') }}"
"""

RETURN = r"""
table: {description: "The table afterwards, as the kernel prints it.", returned: always, type: str}
"""


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "family": {"type": "str", "default": "inet", "choices": ["inet", "ip", "ip6"]},
            "name": {"type": "str", "required": True},
            "definition": {"type": "str", "required": True},
        },
        supports_check_mode=True,
    )
    definition = module.params["definition"]
    if shutil.which("nft") is None and module.check_mode:
        module.exit_json(changed=True, table="", diff={"before": "", "after": definition})
    try:
        table = nft.Table(module.params["family"], module.params["name"])
        before, after = nft.live(table), nft.normalised(table, definition)
        if before != after and not module.check_mode:
            nft.load(table, definition)
    except nft.NftError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=before != after, table=after, diff={"before": before, "after": after})


if __name__ == "__main__":
    main()
