# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: person
version_added: 1.0.0
short_description: Block, unblock or remove a user
description:
  - A block disables every login of the user, including auth methods that they have never used, and revokes their tokens and
    lockers.
  - The task uses a temporary AppRole that cannot read secrets. Your token must have permission to create that AppRole.
options:
  person:
    description: >-
      Subject at Check-in, or the name of an operator. To block or unblock, you can also give a shortened subject or an
      entity ID.
    type: str
    required: true
  state:
    description: >-
      New state of the user. V(removed) deletes the user's folder and entities. A user who was blocked stays blocked.
    type: str
    required: true
    choices: [blocked, unblocked, removed]
  why: {description: "Reason for a block, which the status shows.", type: str, default: ""}
  all_wrapped:
    description: Also revoke wrapped responses that may or may not belong to the user, such as those from the folders of VOs.
    type: bool
    default: false
  subjects: {description: Patterns of the subjects that can log in., type: list, elements: str, default: ["*"]}
  people: {description: C(name) and C(subject) of each operator., type: list, elements: dict, default: []}
  login_role: {description: Role to log in with., type: str, default: configurator}
extends_documentation_fragment: [egi.secrets.operation]
attributes:
  check_mode:
    description: Runs with C(--check).
    support: partial
    details: Cannot see the user's tokens and folders, so it may not predict a change of these.
"""

EXAMPLES = r"""
- name: Block a user
  egi.secrets.person:
    person: "{{ subject }}"
    state: blocked
    why: stolen laptop
  run_once: true
"""

RETURN = r"""
subject: {description: The user's full subject., returned: success, type: str}
state: {description: "O(state), or V(blocked) if a removed user stays blocked.", returned: success, type: str}
messages: {description: "What was done, and what to do next.", returned: success, type: list, elements: str}
still_open:
  description: The C(path), C(created) and C(expires) (UTC) of each wrapped response that may belong to the user.
  returned: after a block
  type: list
  elements: dict
"""
