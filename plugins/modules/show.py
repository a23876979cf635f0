# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: show
version_added: 1.0.0
short_description: Print text that has several lines
description:
  - Prints text with its line breaks. With Ansible's default settings, M(ansible.builtin.debug) would print the whole text as
    one line of JSON.
  - Control characters are printed as escape sequences.
options:
  msg: {description: A text or a list of lines., type: raw, required: true}
notes: [Runs on the controller and needs no cluster.]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Show the status
  egi.secrets.show:
    msg: "{{ vault_cluster_status.screen }}"
"""

RETURN = r"""
msg: {description: The value of O(msg)., returned: always, type: raw}
"""
