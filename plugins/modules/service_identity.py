# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: service_identity
version_added: 1.0.0
short_description: Give each host of a service its AppRole credentials
description:
  - Creates a secret ID of the service's AppRole for each host that has no valid secret ID, and revokes the secret IDs that
    no host has.
  - Returns the new secret IDs, so that the hosts can store them.
options:
  service: {description: Name of the AppRole., type: str, required: true}
  held:
    description: Maps each host to the accessor of its secret ID, which is empty if the host has none.
    type: dict
    required: true
  complete: {description: Whether O(held) has all hosts. Otherwise nothing is revoked., type: bool, default: false}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Give each checker its credentials
  egi.secrets.service_identity:
    service: checker
    held: {vault-iisas: "", vault-infn: 84896a0c-1347-aa90-a4f6-aca8b7558780}
  run_once: true
  no_log: true
"""

RETURN = r"""
role_id: {description: "Role ID of the AppRole. If it is empty, RV(not_yet) gives the reason.", returned: always, type: str}
issued: {description: New C(secret_id) and C(accessor) by host., returned: always, type: dict}
missing: {description: Hosts that had no valid secret id., returned: always, type: list, elements: str}
revoked: {description: Accessors of the revoked secret ids., returned: always, type: list, elements: str}
not_yet: {description: Why no credentials can be issued yet. Empty if they can., returned: always, type: str}
"""
