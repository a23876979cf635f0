# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: audit_answer
version_added: 1.0.0
short_description: Combine the results of an audit log search on all nodes
description:
  - Reads the result of M(egi.secrets.audit_log), which each node has registered as C(audit_log). Contacts no host.
options:
  search: {description: The search that M(egi.secrets.audit_question) returned., type: dict, required: true}
  lines: {description: Number of entries per page as in the query., type: int, default: 200}
  people: {description: C(name) and C(subject) of each operator., type: list, elements: dict, default: []}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Combine what the nodes found in their audit logs
  egi.secrets.audit_answer:
    search: "{{ question.search }}"
  run_once: true
"""

RETURN = r"""
screen: {description: "A summary, the period that the files cover, and the newest lines.", returned: always, type: str}
"""
