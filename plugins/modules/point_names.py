# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: point_names
version_added: 1.0.0
short_description: Internal. Point the generic names at addresses while no failover checkers run
description:
  - Internal to the restore of a cluster and to the migration from an old Vault.
  - It sends the updates from the task's host, and waits until all DNS servers have them. It needs no login.
options:
  names: {description: The checkers' C(settings) and the C(dyndns_ca)., type: dict, required: true}
  host_secrets: {description: The host secret of each generic name., type: dict, default: {}}
  addresses: {description: The address for each generic name. Default is that of its first candidate., type: dict}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Point each name at its first candidate
  egi.secrets.point_names:
    names: "{{ endpoint_failover_declared }}"
    host_secrets: "{{ endpoint_failover_secrets }}"
  run_once: true
"""

RETURN = r"""
message: {description: Which names were moved., returned: success, type: str}
"""
