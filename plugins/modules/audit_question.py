# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: audit_question
version_added: 1.0.0
short_description: Build a search of the audit log from the options of a query
description:
  - Fails if no query is given, or if a time is invalid. The task contacts no host.
options:
  path: {description: Find who accessed this path or a path below it., type: str, default: ""}
  person: {description: Find the requests of this subject or operator., type: str, default: ""}
  policy: {description: Find who changed this policy., type: str, default: ""}
  tokens: {description: "Find lockers that were opened twice, too late or never.", type: bool, default: false}
  changes: {description: Leave out reads., type: bool, default: false}
  refused: {description: Find only requests that failed., type: bool, default: false}
  rotate:
    description: List the secrets that O(person) has read or written, from all audit files.
    type: bool
    default: false
  since: {description: "Start of the period in UTC. If empty, it starts one day before its end.", type: str, default: ""}
  before: {description: "End of the period in UTC. If empty, it ends now.", type: str, default: ""}
  page: {description: Page to show. Page 1 has the newest entries., type: int, default: 1}
  lines: {description: Number of entries per page., type: int, default: 200}
  people: {description: C(name) and C(subject) of each operator., type: list, elements: dict, default: []}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Turn a question into a search of the audit log
  egi.secrets.audit_question:
    policy: operator
  run_once: true
"""

RETURN = r"""
search: {description: Options of M(egi.secrets.audit_log) without C(file)., returned: success, type: dict}
"""
