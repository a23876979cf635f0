# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rotate_encryption_key
version_added: 1.0.0
short_description: Encrypt new data of the cluster with a new key
description:
  - Adds a key to the keyring that encrypts the cluster's data. Stored data stays readable. No share changes and no node is
    sealed.
  - Adds a key each time that it runs.
  - Records the members that miss the rotation, and warns of them. They cannot become active until they are restarted.
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login, egi.secrets.operation.product]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Rotate the encryption key
  egi.secrets.rotate_encryption_key:
  run_once: true
"""

RETURN = r"""
before: {description: "Term, time and number of encryptions of the previous key.", returned: always, type: dict}
after: {description: "Term, time and number of encryptions of the current key.", returned: always, type: dict}
missed: {description: The members that missed it., returned: always, type: list, elements: str, version_added: 1.4.0}
automatic:
  description: Whether the server rotates the key by itself (C(enabled)), after C(max_operations) or each C(interval).
  returned: always
  type: dict
"""
