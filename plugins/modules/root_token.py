# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: root_token
version_added: 1.0.0
short_description: Replace a generated root token with one that expires, or revoke it
description:
  - V(present) decrypts in memory the root token that the server generated, and uses it to create a root token that expires.
    The task encrypts the new token to its operator, and writes it to O(token_file). It then revokes the generated token, and
    any tokens that interrupted runs left behind.
  - V(absent) revokes the operator's token and verifies that it is invalid. O(token_file) is kept until no node has a record
    of the token.
options:
  state: {description: Whether there should be a token., type: str, choices: [present, absent], default: present}
  records: {description: "The nodes' records of the token, as JSON.", type: list, elements: str, required: true}
  token_file: {description: File on the controller for the encrypted token., type: path, required: true}
  ttl: {description: Seconds for which the token is valid., type: int, default: 1800}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.keys, egi.secrets.operation.operators]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Replace the generated root token with one that expires
  egi.secrets.root_token:
    token_file: /home/alice/egi-secrets/root-token.asc
    records: ["{{ generated.record }}"]
  run_once: true
"""

RETURN = r"""
record: {description: "The record that the nodes must store, as JSON. Empty if there is none.", returned: always, type: str}
messages: {description: What was done., returned: always, type: list, elements: str}
"""
