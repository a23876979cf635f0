# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: run_module
short_description: Internal. Run a module with options from one variable
version_added: 1.2.0
description:
  - Internal to the roles of this collection. A release may change it.
  - With its default settings, Ansible warns of each task whose arguments are one template. The result is that of the module.
options:
  module: {description: Its full name. It must not have an action plugin., type: str, required: true}
  options: {description: Its options. They must not contain secrets., type: dict, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Read the state of the node
  egi.secrets.run_module: {module: egi.secrets.node_state, options: "{{ options }}"}
"""
