# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drop_recipients
short_description: Internal. Stop encrypting a node's backups to PGP keys that the inventory lacks
description:
  - Internal to the role backup. A release may change it.
  - Removes those keys from the settings of the backup program. It adds no key, and never removes all of them.
  - It does not fail if SSH or sudo does, because a revocation must work without them.
options:
  settings_file: {description: The settings of the backup program on the node., type: str, required: true}
  operators:
    description: The operators, each with C(name) and C(pgp_key_file). Default is C(vault_cluster_operators).
    type: list
    elements: dict
    required: true
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Remove former operators from the recipients of backups
  egi.secrets.drop_recipients:
    settings_file: /etc/secrets-backup/settings.json
  become: true
"""

RETURN = r"""
compared: {description: False if the node's settings could not be read., returned: always, type: bool}
"""
