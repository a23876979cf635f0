# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: revoke_root
version_added: 1.0.0
short_description: Revoke the first root token, and verify that it is gone
description:
  - Decrypts the first root token in memory, revokes it, verifies that the server rejects it, and marks it as revoked in the
    unseal bundle.
  - The task needs the keyring of the operator to whom the token is encrypted. It does nothing if the bundle already marks
    the token as revoked.
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.keys, egi.secrets.operation.bundle]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Revoke the first root token
  egi.secrets.revoke_root:
  run_once: true
"""

RETURN = r"""
bundle: {description: "The unseal bundle as JSON, to be kept on every node.", returned: always, type: str}
bundle_id: {description: SHA-256 of threshold and shares., returned: always, type: str}
root_token: {description: As M(egi.secrets.initialise) returns it., returned: always, type: dict}
unproven: {description: As M(egi.secrets.initialise) returns it., returned: success, type: bool, version_added: 1.6.0}
messages: {description: What was done., returned: always, type: list, elements: str}
"""
