# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: next_step
short_description: Internal. Print the next step of the first key ceremony, and who must take it
version_added: 1.2.0
description:
  - Internal to the role vault_cluster. A release may change it.
options:
  nodes: {description: From the result of M(egi.secrets.unseal)., type: list, elements: dict, required: true}
  root_token: {description: From the result of M(egi.secrets.initialise)., type: dict, required: true}
notes: [Runs on the controller and needs no cluster.]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Print the next step for the operators
  egi.secrets.next_step:
    nodes: "{{ vault_cluster_unseal.nodes }}"
    root_token: "{{ vault_cluster_init.root_token }}"
"""

RETURN = r"""
msg: {description: What it has printed., returned: always, type: str}
"""
