# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: run_lock
version_added: 1.0.0
short_description: Take, renew or release the lock of a run that changes the service
description:
  - The lock is a lease in the cluster, which prevents two operators from changing the service at the same time. A run is
    identified by its C(ansible-playbook) process.
  - If a lock has expired, or its process on this controller has ended, the task takes the lock over and prints a message.
  - A lock whose content cannot be read counts as held. You can take it only with O(take_over).
  - In check mode, the task writes nothing, but still fails if another run holds the lock.
options:
  state:
    description: V(held) takes or renews the lock. V(released) releases it and never fails. V(read) only says who holds it.
    type: str
    choices: [held, released, read]
    default: held
  lease: {description: Seconds after which the lock expires unless it is renewed., type: int, default: 600}
  kept:
    description: >-
      The RV(version) that this run last received, or 0 to take the lock for the first time. The task fails if another run
      has held the lock since that version.
    type: int
    default: 0
  required:
    description: >-
      Whether to fail if the lock cannot be taken because the operator is not logged in or no node is active. If another run
      holds the lock, the task always fails.
    type: bool
    default: true
  take_over:
    description: Label of a lock to take over from a run that has died. The error message about the lock shows the label.
    type: str
    default: ""
  people: {description: Maps the subject of each operator to their name., type: dict, default: {}}
  checkout:
    description: >-
      With V(recorded), the task then checks that your checkout of the inventory is up to date, and records its commit.
      If that fails, the run still holds the lock, and must release it.
    type: str
    choices: [ignored, recorded]
    default: ignored
    version_added: 3.0.0
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Take the lock
  egi.secrets.run_lock:
  run_once: true
"""

RETURN = r"""
held: {description: "Whether this run holds the lock, or may still hold it after a failure.", returned: always, type: bool}
version:
  description: The value to pass as O(kept) next time, or 0 if this run does not hold the lock.
  returned: always
  type: int
until: {description: "Expiry in seconds since the epoch by the cluster's clock, or 0.", returned: always, type: int}
messages: {description: Messages for the operator., returned: always, type: list, elements: str}
checkout: {description: Internal. The result of the check., returned: with O(checkout=recorded), type: dict}
"""
