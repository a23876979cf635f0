# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: renamed
version_added: 1.0.0
short_description: Warn that a playbook uses an old name
description:
  - The first task of an entry point that is kept under its old name. The warning is shown with every C(ansible.cfg).
options:
  old: {description: What the playbook uses., type: str, required: true}
  new: {description: What it should use., type: str, required: true}
notes: [Runs on the controller and needs no cluster.]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Warn that the entry point was renamed
  egi.secrets.renamed:
    old: the entry point look of the role vault_server
    new: the entry point read-state
"""

RETURN = ""
