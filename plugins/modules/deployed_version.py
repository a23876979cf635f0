#!/usr/bin/python
# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Read which version of this collection has deployed a host."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.egi.secrets.plugins.module_utils.node import installations

DOCUMENTATION = r"""
---
module: deployed_version
version_added: 2.0.0
short_description: Internal. Read which version of this collection has deployed a host
description:
  - Internal to the playbook deploy.check. A release may change it.
  - Only nodes, DNS servers and the DynDNS server record the version. Changes nothing.
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Read which version has deployed the host
  egi.secrets.deployed_version:
  become: true
  register: deployed
"""

RETURN = r"""
version: {description: "Such as 1.7.0; empty for a new host.", returned: success, type: str}
"""


def main() -> None:
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    module.exit_json(changed=False, version=installations.deployed_version())


if __name__ == "__main__":
    main()
