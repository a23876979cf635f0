# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: plan_tls_rotation
version_added: 1.0.0
short_description: Decide on the next step of a change of certificates or CAs
description:
  - Reads what the role C(tls_rotation) has registered, and connects from the task's host to Check-in and the DynDNS
    service. Fails if a client could not connect after the step. Changes nothing.
options:
  listeners: {description: From M(egi.secrets.tls_listeners)., type: list, elements: dict, required: true}
  older: {description: Whether certificates may be older than the served ones., type: bool, default: false}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Decide on the next step of a change of certificates or CAs
  egi.secrets.plan_tls_rotation:
    listeners: "{{ served.listeners }}"
  run_once: true
"""

RETURN = r"""
phase: {description: The step., returned: success, type: str, sample: certificates}
description: {description: What the step does., returned: success, type: str}
next: {description: What the operator does afterwards., returned: success, type: str}
nodes: {description: Hosts that get a certificate in this order., returned: success, type: list, elements: str}
wanted: {description: SHA-256 of the certificate that each host must serve afterwards., returned: success, type: dict}
"""
