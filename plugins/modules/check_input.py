# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: check_input
version_added: 1.0.0
short_description: Check the options and the variables of a run, before anything changes
description:
  - Fails if a variable or option is misspelled, Ansible has truncated a value at a space, or a key of this collection
    appears twice. It also fails for an invalid boolean, number, duration, time or path.
  - Warns about other unknown names, and about inventory files that Ansible ignores. See C(docs/playbooks.md).
options:
  options:
    description: The playbook's C(-e) options, each with its type - C(str), C(bool), C(int), C(float), C(duration), C(time)
      or C(secret), the path of a secret. For an option with a default, a list of its choices.
    type: dict
    default: {}
  applies_inventory:
    description: Also fail if Ansible ignores a file with variables of the collection, or if a name like C(backup_copy_too)
      resembles a variable of one of its roles. Leave this off in a playbook for emergencies.
    type: bool
    default: false
notes: [Runs on the controller and needs no cluster. It checks the variables of all our hosts, so run it once.]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Check the options and the variables
  egi.secrets.check_input:
    options: {site: str, for: duration}
  run_once: true
"""

RETURN = r"""
warned: {description: The warnings that it has shown., type: list, elements: str, returned: success, version_added: 1.2.0}
"""
