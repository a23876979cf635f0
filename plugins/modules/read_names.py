# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: read_names
version_added: 1.1.0
short_description: Internal. Read where the generic names point
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - The controller queries the DNS servers of the generic names.
options:
  names: {description: The checkers' C(settings)., type: dict, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Read where the generic names point
  egi.secrets.read_names:
    names: "{{ endpoint_failover_declared }}"
  run_once: true
"""

RETURN = r"""
addresses: {description: The address of each name that has one., returned: success, type: dict}
"""
