# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pipelined
version_added: 1.0.0
short_description: Run a module that has a secret in its options
description:
  - Turns pipelining on for this task, so that Ansible writes the options to no file. Fails before anything is sent if that
    is not possible.
  - The module does not log its options in the host's journal. To also hide its result, set C(no_log) for the task.
  - The result, check mode and diff are those of the module.
options:
  module:
    description: >-
      Fully qualified name of a module that works without an action plugin, which excludes C(copy) and C(template).
    type: str
    required: true
  options: {description: Options of the module., type: dict, required: true}
notes: [To write a secret to a file use M(egi.secrets.host_files).]
attributes:
  check_mode:
    description: Runs with C(--check).
    support: partial
    details: Passes check mode to O(module), which may not support it.
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Copy a zone
  egi.secrets.pipelined:
    module: ansible.builtin.command
    options:
      argv: [dig, -k, /dev/stdin, example.org, AXFR]
      stdin: "{{ tsig_key }}"
  no_log: true
"""
